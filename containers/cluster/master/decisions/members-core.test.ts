import { describe, expect, test } from 'vitest';
import { nextIncarnation } from '../../algorithms/incarnation.ts';
import { MasterRig, WORKER_INFO } from '../master.testing.ts';
import { defaultSettings, type MasterSettings } from '../queue/settings.ts';

function ready(settings: Partial<MasterSettings> = {}): MasterRig {
  const rig = new MasterRig(() => 0.5, settings);
  rig.boot();
  return rig;
}

function rowOf(rig: MasterRig, id: string) {
  return rig.state.queue.rows.get(id) ?? expect.fail(`no task ${id}`);
}

describe('members', () => {
  test('a silent worker gets no new tasks, is probed and declared dead, and its task is requeued', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.submit(1);
    rig.join('worker-2', { link: 2 });
    rig.performed = [];
    let seq = 1;
    rig.advance(3_000, () => rig.beat('worker-2', ++seq, { link: 2 }));
    expect(rig.takeEvents()).toMatchObject([{ type: 'member-suspect', node: 'worker-1' }]);
    rig.submit(2);
    expect(rig.takeOrders()).toMatchObject([{ link: 2, task: 't2' }]);
    const token = rowOf(rig, 't2').lease?.token ?? expect.fail('t2 has no lease');
    rig.advance(2_000, () => rig.beat('worker-2', ++seq, { link: 2, holding: [token] }));
    expect(rig.take('probe')).toMatchObject([{ node: 'worker-1', incarnation: 1, timeoutMs: 500 }]);
    rig.feed({ kind: 'probed', node: 'worker-1', incarnation: 1, isAlive: false });
    expect(rig.takeEvents()).toMatchObject([
      { type: 'member-dead', cause: 'phi-and-probe' },
      { type: 'leases-lost', requeued: 1 },
    ]);
    expect(rowOf(rig, 't1').state).toBe('READY');
  });

  test('a task fails once its attempts are lost to dead workers, and completes after a redrive', () => {
    const rig = ready();
    rig.submit(1);
    const { attemptsMax } = rig.settings;
    for (let link = 1; link <= attemptsMax; link++) {
      const node = `worker-${link}`;
      rig.join(node, { link });
      expect(rig.takeOrders()).toMatchObject([{ link, task: 't1' }]);
      expect(rowOf(rig, 't1')).toMatchObject({ state: 'LEASED', attempts: link });
      rig.feed({ kind: 'engine-event', node, type: 'exited', atMs: rig.nowMs });
    }
    const error = expect.stringContaining(`given up after ${attemptsMax} attempts`) as string;
    expect(rowOf(rig, 't1')).toMatchObject({ state: 'DEAD', error });
    rig.feed({ kind: 'redrive', request: 2, preview: false, ids: ['t1'], filter: null });
    expect(rig.responses.get(2)).toMatchObject({ count: 1 });
    rig.join('worker-9', { link: 9 });
    const { token } = rig.takeOrders()[0] ?? expect.fail('no order');
    const result = { task: 't1', token, serviceMs: 1, outcome: { ok: true, result: 'x' } as const };
    rig.feed({ kind: 'results', link: 9, node: 'worker-9', reply: 1, results: [result] });
    expect(rowOf(rig, 't1')).toMatchObject({ state: 'DONE', attempts: 1 });
  });

  test("cluster restarts do not use up a task's attempts", () => {
    const rig = ready();
    rig.submit(1);
    for (let incarnation = 1; incarnation <= 7; incarnation++) {
      rig.join('worker-1', { link: incarnation, incarnation });
      expect(rig.takeOrders()).toHaveLength(1);
      // A worker may be quick enough to leave before the master ends.
      if (incarnation % 2 === 0) rig.feed({ kind: 'leave', link: incarnation, node: 'worker-1' });
      rig.crash();
      rig.boot();
    }
    rig.join('worker-1', { link: 8, incarnation: 8 });
    // Nor do they count as a slow response of the worker.
    expect(rig.state.membership.members.get('worker-1')?.record.ewmaMs).toBeNull();
    const { token } = rig.takeOrders()[0] ?? expect.fail('no order');
    const result = { task: 't1', token, serviceMs: 1, outcome: { ok: true, result: 'x' } as const };
    rig.feed({ kind: 'results', link: 8, node: 'worker-1', reply: 1, results: [result] });
    expect(rowOf(rig, 't1')).toMatchObject({ state: 'DONE', attempts: 1 });
  });

  test('with a long heartbeat interval keep the leases of long tasks', () => {
    const intervalMs = 60_000;
    const rig = ready(defaultSettings(intervalMs));
    rig.join('worker-1');
    rig.submit(1);
    const holding = rig.takeOrders().map(({ token }) => token);
    for (let seq = 2; seq <= 4; seq++) {
      rig.advance(intervalMs);
      rig.beat('worker-1', seq, { holding });
    }
    expect(rowOf(rig, 't1')).toMatchObject({ state: 'LEASED', attempts: 1 });
  });

  test('count as free while only tasks for pulling workers are queued', () => {
    const rig = ready();
    rig.join('worker-1');
    const fruit = {
      id: '',
      kind: 'fruit',
      form: 'kind',
      payload: { fruit: 'fig' },
      keyed: false,
      pulled: true,
    } as const;
    const batch = { id: 'order', name: null, hash: '' };
    rig.feed({ kind: 'submit-batch', request: 1, batch, tasks: [fruit, fruit], idempotency: null });
    rig.submit(2, {}, { queue: false });
    expect(rig.responses.get(2)).toMatchObject({ kind: 'accepted' });
  });

  test('a successful probe keeps a suspect worker alive', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.advance(5_000);
    expect(rig.take('probe')).toHaveLength(1);
    rig.feed({ kind: 'probed', node: 'worker-1', incarnation: 1, isAlive: true });
    expect(rig.state.membership.members.get('worker-1')?.health).toBe('suspect');
    rig.beat('worker-1', 2);
    expect(rig.takeEvents()).toMatchObject([{ type: 'member-trusted' }]);
  });

  test('a stalled master declares no worker dead', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.submit(1);
    rig.performed = [];
    rig.nowMs += 3_600_000;
    rig.feed({ kind: 'tick' }, { kind: 'tick' });
    expect(rig.performed).toEqual([]);
    expect(rig.state.membership.members.get('worker-1')?.health).toBe('ready');
    expect(rowOf(rig, 't1').state).toBe('LEASED');
  });

  test('a dead incarnation is rejected when it reconnects, and a new one may join', () => {
    const rig = ready();
    rig.join('worker-1', { incarnation: 5 });
    rig.feed({ kind: 'engine-event', node: 'worker-1', type: 'exited', atMs: rig.nowMs });
    rig.performed = [];
    rig.join('worker-1', { link: 2, incarnation: 5 });
    expect(rig.performed).toMatchObject([
      { kind: 'send', link: 2, message: { t: 'dead', incarnation: 5, known: 5 } },
      { kind: 'hang-up', link: 2 },
    ]);
    rig.join('worker-1', { link: 3, incarnation: 6 });
    expect(rig.state.membership.members.get('worker-1')).toMatchObject({ health: 'ready', incarnation: 6 });
  });

  test('an exit report for an earlier incarnation does not affect a later one', () => {
    const rig = ready();
    rig.join('worker-1', { incarnation: rig.nowMs });
    rig.feed({ kind: 'engine-event', node: 'worker-1', type: 'exited', atMs: rig.nowMs - 1 });
    expect(rig.state.membership.members.get('worker-1')?.health).toBe('ready');
  });

  test('a worker whose clock was set back learns the last known incarnation and rejoins', () => {
    const rig = ready();
    rig.join('worker-1', { link: 1, incarnation: 1_000 });
    rig.feed({ kind: 'disconnected', link: 1, node: 'worker-1' });
    rig.performed = [];
    rig.join('worker-1', { link: 2, incarnation: 10 });
    expect(rig.performed).toMatchObject([
      { kind: 'send', link: 2, message: { t: 'dead', incarnation: 10, known: 1_000 } },
      { kind: 'hang-up', link: 2 },
    ]);
    const incarnation = nextIncarnation(11, 10, 1_000);
    rig.join('worker-1', { link: 3, incarnation });
    expect(rig.state.membership.members.get('worker-1')).toMatchObject({ health: 'ready', incarnation: 1_001 });
  });

  test('a newer incarnation replaces the older one, which is then rejected', () => {
    const rig = ready();
    rig.join('worker-1', { incarnation: 1 });
    rig.performed = [];
    rig.feed({ kind: 'hello', link: 2, node: 'worker-1', incarnation: 2, info: WORKER_INFO });
    expect(rig.takeEvents()).toMatchObject([{ type: 'member-dead', cause: 'replaced' }, { type: 'member-joined' }]);
    rig.join('worker-1', { link: 3, incarnation: 1 });
    expect(rig.take('hang-up')).toMatchObject([{ link: 3 }]);
    expect(rig.state.membership.members.get('worker-1')).toMatchObject({ incarnation: 2, link: 2 });
  });

  test('a disconnected worker gets no tasks until it reconnects', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.feed({ kind: 'disconnected', link: 1, node: 'worker-1' });
    rig.submit(1);
    expect(rig.takeOrders()).toEqual([]);
    rig.feed({ kind: 'hello', link: 2, node: 'worker-1', incarnation: 1, info: WORKER_INFO });
    rig.beat('worker-1', 2, { link: 2 });
    expect(rig.takeOrders()).toMatchObject([{ link: 2, task: 't1' }]);
  });

  test('a draining worker gets no new tasks and leaves when idle', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.submit(1);
    const [order] = rig.takeOrders();
    if (order === undefined) expect.fail('nothing was dispatched');
    rig.feed({ kind: 'drain', node: 'worker-1' });
    rig.submit(2);
    expect(rig.takeOrders()).toEqual([]);
    const result = { task: 't1', token: order.token, serviceMs: 1, outcome: { ok: true as const, result: null } };
    rig.feed({ kind: 'results', link: 1, node: 'worker-1', reply: 1, results: [result] });
    rig.advance(rig.settings.tickMs);
    expect(rig.takeEvents()).toMatchObject([{ type: 'member-left' }]);
  });

  test('draining ends at its timeout, and unfinished tasks are requeued', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.submit(1);
    const token = rowOf(rig, 't1').lease?.token ?? expect.fail('t1 has no lease');
    rig.feed({ kind: 'drain', node: 'worker-1' });
    let seq = 1;
    rig.advance(rig.settings.drainTimeoutMs + 1_000, () => rig.beat('worker-1', ++seq, { holding: [token] }));
    expect(rig.state.membership.members.get('worker-1')?.health).toBe('left');
    expect(rowOf(rig, 't1').state).toBe('READY');
  });

  test('the faster of two workers gets the next task', () => {
    const rig = ready();
    rig.join('worker-1', { link: 1 });
    rig.join('worker-2', { link: 2 });
    const slow = rig.state.membership.members.get('worker-1');
    const fast = rig.state.membership.members.get('worker-2');
    if (slow === undefined || fast === undefined) expect.fail('not joined');
    slow.record.ewmaMs = 100;
    fast.record.ewmaMs = 10;
    rig.submit(1);
    expect(rig.takeOrders()).toMatchObject([{ link: 2 }]);
    rig.submit(2);
    expect(rig.takeOrders()).toMatchObject([{ link: 1 }]);
  });
});

test('only the most recently departed workers are remembered', () => {
  const rig = new MasterRig();
  rig.boot();
  for (let at = 1; at <= 1_500; at++) {
    rig.join(`worker-${at}`, { link: at });
    rig.submit(at, {}, { wait: true });
    const [order] = rig.takeOrders();
    const outcome = { ok: true, result: 'x' } as const;
    const results = [{ task: order?.task ?? '', token: order?.token ?? ([0, 0] as const), serviceMs: 1, outcome }];
    rig.feed({ kind: 'results', link: at, node: `worker-${at}`, reply: 1, results });
    rig.feed({ kind: 'leave', link: at, node: `worker-${at}` });
  }
  const { membership, counters, scaling } = rig.state;
  for (const { size } of [membership.members, counters.edges, scaling.served]) expect(size).toBeLessThan(1_010);
  expect(membership.members.get('worker-1500')?.health).toBe('left');
  expect(membership.members.has('worker-1')).toBe(false);
});
