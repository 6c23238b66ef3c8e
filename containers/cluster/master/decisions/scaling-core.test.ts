import { describe, expect, test } from 'vitest';
import { autoscalerDefaults, type AutoscalerChange } from '../../../shared/protocol/autoscaler.ts';
import { MasterRig } from '../master.testing.ts';

/** A master with the autoscaler enabled; workers join as if the panel had started them. */
class ElasticRig extends MasterRig {
  readonly seqs = new Map<string, number>();
  #lastRequest = 0;

  constructor(change: AutoscalerChange = {}) {
    super(() => 0.5, { autoscaler: { ...autoscalerDefaults(0), maximum: 6, enabled: true, ...change } as never });
    this.boot();
  }

  /** Starts a worker's process; with `warm`, the worker also completes its warm-up. */
  start(number: number, { warm = true, standby = null as boolean | null } = {}): void {
    const node = `worker-${number}`;
    this.join(node, { link: number, incarnation: number, info: { standby } });
    this.seqs.set(node, 1);
    if (warm) this.feed({ kind: 'warmed', link: number, node, tookMs: 12 });
  }

  pass(ms: number): void {
    this.advance(ms, () => {
      for (const [node, seq] of this.seqs) {
        const number = Number(node.slice(7));
        this.beat(node, seq + 1, { link: number, incarnation: number, holding: this.tokensOf(node) });
        this.seqs.set(node, seq + 1);
      }
    });
  }

  ask(): number {
    this.#lastRequest += 1;
    this.submit(this.#lastRequest, {}, { wait: true });
    return this.#lastRequest;
  }

  /** Sends `perSecond` requests a second, each occupying a worker for `serviceMs`, until all complete. */
  load(perSecond: number, seconds: number, serviceMs: number): void {
    const due: { atMs: number; finish: () => void }[] = [];
    const endMs = this.nowMs + seconds * 1_000;
    let nextMs = this.nowMs;
    while (this.nowMs < endMs || due.length > 0) {
      this.pass(10);
      while (nextMs <= this.nowMs && nextMs < endMs) {
        this.ask();
        nextMs += 1_000 / perSecond;
      }
      for (const { finish } of due.splice(0, due.findIndex(({ atMs }) => atMs > this.nowMs) >>> 0)) finish();
      for (const { link, task, token } of this.takeOrders()) {
        const result = { task, token, serviceMs, outcome: { ok: true as const, result: 'x' } };
        const finish = () => this.feed({ kind: 'results', link, node: `worker-${link}`, reply: 1, results: [result] });
        due.push({ atMs: this.nowMs + serviceMs, finish });
      }
    }
  }

  healths(): Record<string, string> {
    return Object.fromEntries([...this.state.membership.members.values()].map(({ node, health }) => [node, health]));
  }

  tokensOf(node: string): (readonly [number, number])[] {
    return [...(this.state.queue.leased.get(node)?.values() ?? [])].flatMap(({ lease }) =>
      lease ? [lease.token] : [],
    );
  }
}

describe('standby', () => {
  test('the first worker is promoted; the next warms up, becomes a standby and gets no tasks', () => {
    const rig = new ElasticRig();
    rig.start(1, { warm: false });
    expect(rig.healths()).toEqual({ 'worker-1': 'ready' });
    rig.start(2, { warm: false });
    expect(rig.take('send').map(({ message }) => message.t)).toContain('stand-by');
    expect(rig.healths()['worker-2']).toBe('joining');
    rig.feed({ kind: 'warmed', link: 2, node: 'worker-2', tookMs: 12 });
    expect(rig.healths()).toEqual({ 'worker-1': 'ready', 'worker-2': 'standby' });
    rig.ask();
    rig.ask();
    expect(rig.takeOrders()).toMatchObject([{ link: 1 }]);
  });

  test('the stand-by message is resent if a worker does not report its warm-up', () => {
    const rig = new ElasticRig();
    rig.start(1);
    rig.start(2, { warm: false });
    rig.take('send');
    rig.pass(9_000);
    expect(rig.take('send')).toEqual([]);
    rig.pass(3_000);
    expect(rig.take('send')).toEqual([{ kind: 'send', link: 2, message: { t: 'stand-by' } }]);
  });

  test("the standby takes over a dead worker's tasks at once", () => {
    const rig = new ElasticRig();
    rig.start(1);
    rig.start(2);
    rig.ask();
    rig.performed = [];
    rig.feed({ kind: 'engine-event', node: 'worker-1', type: 'exited', atMs: rig.nowMs });
    expect(rig.healths()['worker-2']).toBe('ready');
    expect(rig.takeOrders()).toMatchObject([{ link: 2 }]);
  });

  test('when a suspect worker recovers, one worker becomes the standby and none is removed', () => {
    const rig = new ElasticRig();
    rig.start(1);
    rig.start(2);
    rig.feed({ kind: 'disconnected', link: 1, node: 'worker-1' });
    expect(rig.healths()).toEqual({ 'worker-1': 'suspect', 'worker-2': 'ready' });
    rig.join('worker-1', { link: 3, incarnation: 1 });
    rig.beat('worker-1', 9, { link: 3, incarnation: 1 });
    rig.feed({ kind: 'tick' });
    expect(Object.values(rig.healths()).sort()).toEqual(['ready', 'standby']);
  });

  test('a suspect standby that recovers is a standby again, not ready', () => {
    const rig = new ElasticRig();
    rig.start(1);
    rig.start(2);
    rig.seqs.delete('worker-2');
    rig.pass(3_000);
    expect(rig.healths()['worker-2']).toBe('suspect');
    rig.takeEvents();
    rig.beat('worker-2', 5, { link: 2, incarnation: 2 });
    expect(rig.healths()['worker-2']).toBe('standby');
    expect(rig.takeEvents().map(({ type }) => type)).toContain('member-standby');
  });
});

describe('scaling up and down', () => {
  test('a load spike promotes the standby and raises the desired worker count', () => {
    const rig = new ElasticRig();
    rig.start(1);
    rig.start(2);
    rig.load(2, 20, 100);
    expect(rig.healths()).toEqual({ 'worker-1': 'ready', 'worker-2': 'standby' });
    rig.load(40, 2, 100);
    expect(rig.healths()['worker-2']).toBe('ready');
    expect(rig.state.scaling.memory.desired).toBeGreaterThan(3);
  });

  test("a promoted worker's first response reports the takeover time", () => {
    const rig = new ElasticRig();
    const told: object[] = [];
    rig.onEffect = (effect) => {
      if (effect.kind === 'publish' && effect.event.type === 'took-over') told.push(effect.event);
    };
    rig.start(1);
    rig.start(2);
    rig.load(2, 20, 100);
    rig.load(40, 2, 100);
    expect(told).toMatchObject([
      { node: 'worker-1', wasStandby: false },
      { node: 'worker-2', wasStandby: true, givenMs: expect.any(Number) },
    ]);
    const [, second] = told as { givenMs: number; answeredMs: number }[];
    expect(second?.givenMs).toBeLessThan(50);
    expect(second?.answeredMs).toBeGreaterThanOrEqual(100);
  });

  test('after a sustained drop in load, workers are drained down to the minimum plus the standby', () => {
    const rig = new ElasticRig({ shrinkAfterMs: 10_000 });
    for (let number = 1; number <= 5; number++) rig.start(number);
    rig.load(30, 12, 100);
    expect(rig.state.scaling.memory.desired).toBeGreaterThan(3);
    rig.pass(90_000);
    expect(rig.state.scaling.memory.desired).toBe(1);
    const left = Object.values(rig.healths());
    expect(left.filter((health) => health === 'ready')).toHaveLength(1);
    expect(left.filter((health) => health === 'standby')).toHaveLength(1);
    expect(left.filter((health) => health === 'left')).toHaveLength(3);
  });

  test('a service time above the threshold is reported as unachievable, and neither scales up nor blocks scale-down', () => {
    const rig = new ElasticRig({ shrinkAfterMs: 5_000, thresholdMs: 300 });
    const verdicts = new Set<string>();
    rig.onEffect = (effect) => {
      if (effect.kind === 'publish' && effect.event.type === 'scaling-decided')
        verdicts.add(effect.event.decision.verdict);
    };
    rig.start(1);
    rig.start(2);
    rig.load(2, 30, 400);
    expect(verdicts).toContain('unachievable');
    expect(rig.state.scaling.memory.desired).toBeLessThanOrEqual(2);
    rig.pass(90_000);
    expect(rig.state.scaling.memory.desired).toBe(1);
    expect(rig.state.scaling.verdict).toBe('enough');
  });

  test('no worker is drained while the panel is disconnected, because none could be started again', () => {
    const rig = new ElasticRig({ shrinkAfterMs: 5_000, minimum: 3 });
    for (let number = 1; number <= 4; number++) rig.start(number);
    rig.feed({ kind: 'set-autoscaler', request: 1, change: { minimum: 1 } });
    for (let at = 0; at < 100; at++) {
      rig.nowMs += 250;
      for (let number = 1; number <= 4; number++)
        rig.beat(`worker-${number}`, at + 2, { link: number, incarnation: number });
      rig.feed({ kind: 'tick', isPanelConnected: false });
    }
    expect(Object.values(rig.healths()).filter((health) => health === 'left')).toEqual([]);
    expect(rig.state.scaling.verdict).toBe('unwatched');
    rig.pass(1_000);
    expect(Object.values(rig.healths()).filter((health) => health === 'left')).toHaveLength(1);
  });

  test('scale-down waits until the queue of accepted tasks is empty', () => {
    const rig = new ElasticRig({ shrinkAfterMs: 5_000, minimum: 3, maximum: 3, standby: 0 });
    for (let number = 1; number <= 3; number++) rig.start(number);
    rig.feed({ kind: 'set-autoscaler', request: 99, change: { minimum: 1 } });
    const finish = (): void => {
      for (const { link, task, token } of rig.takeOrders()) {
        const result = { task, token, serviceMs: 3_000, outcome: { ok: true as const, result: 'x' } };
        rig.feed({ kind: 'results', link, node: `worker-${link}`, reply: 1, results: [result] });
      }
    };
    for (let n = 1; n <= 60; n++) rig.submit(n);
    const active = new Set<number>();
    while (rig.state.queue.readyCount.durable > 0) {
      rig.pass(3_000);
      active.add(Object.values(rig.healths()).filter((health) => health === 'ready').length);
      finish();
    }
    expect([[...active], rig.state.scaling.memory.desired]).toEqual([[3], 3]);
    rig.pass(60_000);
    expect(rig.state.scaling.memory.desired).toBe(1);
  });

  test('a draining worker keeps the lease of a long task', () => {
    const rig = new ElasticRig({ minimum: 2, standby: 0 });
    rig.start(1);
    rig.start(2);
    for (const n of [1, 2]) rig.submit(n, { kind: 'work' });
    rig.feed({ kind: 'set-autoscaler', request: 9, change: { minimum: 1, maximum: 1 } });
    rig.pass(60_000);
    expect(Object.values(rig.healths()).sort()).toEqual(['draining', 'ready']);
    expect(rig.state.queue.leasedCount).toBe(2);
  });

  test('a draining worker stays until its task is done, and the task is requeued if it dies', () => {
    const rig = new ElasticRig({ minimum: 2, standby: 0 });
    rig.start(1);
    rig.start(2);
    rig.ask();
    rig.ask();
    rig.takeOrders();
    rig.feed({ kind: 'set-autoscaler', request: 9, change: { minimum: 1, maximum: 1 } });
    expect(Object.values(rig.healths()).sort()).toEqual(['draining', 'ready']);
    rig.pass(2_000);
    const draining = Object.entries(rig.healths()).find(([, health]) => health === 'draining')?.[0] ?? '';
    expect(draining).not.toBe('');
    rig.feed({ kind: 'engine-event', node: draining, type: 'exited', atMs: rig.nowMs });
    expect(rig.healths()[draining]).toBe('dead');
    expect(rig.state.queue.readyCount.sync).toBe(1);
  });
});

describe('settings', () => {
  test('a minimum above the maximum is rejected, and nothing changes', () => {
    const rig = new ElasticRig();
    rig.feed({ kind: 'set-autoscaler', request: 7, change: { minimum: 9, maximum: 3 } });
    expect(rig.responses.get(7)).toMatchObject({ kind: 'refused', code: 'bad-request' });
    expect(rig.state.settings.autoscaler).toMatchObject({ minimum: 1, maximum: 6 });
  });

  test('new bounds apply immediately', () => {
    const rig = new ElasticRig({ minimum: 3 });
    for (let number = 1; number <= 4; number++) rig.start(number);
    rig.feed({ kind: 'set-autoscaler', request: 1, change: { minimum: 1, maximum: 2 } });
    expect(Object.values(rig.healths()).filter((health) => health === 'ready')).toHaveLength(2);
    rig.feed({ kind: 'set-autoscaler', request: 2, change: { minimum: 2 } });
    expect(rig.state.scaling.memory.desired).toBe(2);
  });

  test('disabling the autoscaler promotes the standbys', () => {
    const rig = new ElasticRig();
    rig.start(1);
    rig.start(2);
    rig.feed({ kind: 'set-autoscaler', request: 1, change: { enabled: false } });
    expect(rig.healths()).toEqual({ 'worker-1': 'ready', 'worker-2': 'ready' });
  });

  test('a standby that was disconnected when the autoscaler was disabled becomes ready on reconnecting', () => {
    const rig = new ElasticRig();
    rig.start(1);
    rig.start(2);
    expect(rig.healths()['worker-2']).toBe('standby');
    rig.feed({ kind: 'disconnected', link: 2, node: 'worker-2' });
    rig.feed({ kind: 'set-autoscaler', request: 99, change: { enabled: false } });
    rig.join('worker-2', { link: 2, incarnation: 2, info: { standby: true } });
    rig.pass(1_000);
    expect(rig.healths()).toEqual({ 'worker-1': 'ready', 'worker-2': 'ready' });
  });

  test('survive a restart, and workers rejoin in their previous roles', () => {
    const rig = new ElasticRig({ enabled: false });
    rig.feed({ kind: 'set-autoscaler', request: 1, change: { enabled: true, thresholdMs: 250, minimum: 2 } });
    rig.crash();
    rig.boot();
    expect(rig.state.settings.autoscaler).toMatchObject({ enabled: true, thresholdMs: 250 });
    rig.start(1, { standby: false });
    rig.start(2, { standby: false });
    rig.start(3, { standby: false });
    rig.start(4, { standby: true });
    expect(rig.healths()).toMatchObject({ 'worker-1': 'ready', 'worker-3': 'ready', 'worker-4': 'standby' });
    expect(rig.state.scaling.memory.desired).toBe(3);
  });

  test('an empty change emits no event and is not logged', () => {
    const rig = new ElasticRig();
    const { length } = rig.durable;
    rig.performed = [];
    rig.feed({ kind: 'set-autoscaler', request: 1, change: {} });
    expect(rig.responses.get(1)).toEqual({ kind: 'set' });
    expect(rig.takeEvents()).toEqual([]);
    expect(rig.durable).toHaveLength(length);
  });
});

test('the default maximum number of workers depends on memory, and is at least three', () => {
  const GIBIBYTE = 1024 ** 3;
  expect([0, 4, 16].map((gibibytes) => autoscalerDefaults(gibibytes * GIBIBYTE).maximum)).toEqual([3, 16, 64]);
});
