/** Webhook workers in the master's core. */
import { describe, expect, test } from 'vitest';
import { BALANCER_POLICIES } from '../../../shared/protocol/balancing.ts';
import { WebhookRig } from './webhook-rig.testing.ts';
import type { WebhookCallResult } from './webhook-task.ts';

const NODE = 'slave-1a2b3c4d';
const URL = 'http://localhost:6000';

function withWebhook(node = NODE, url = URL): WebhookRig {
  const rig = new WebhookRig();
  rig.boot();
  register(rig, node, url);
  return rig;
}

function register(rig: WebhookRig, node = NODE, url = URL, request = 900, replaces: string | null = null): void {
  const row = { node, url, registeredAtMs: Math.round(rig.nowMs) };
  rig.decide((out) => rig.workers.join(out, request, row, replaces));
}

function submit(rig: WebhookRig, id: string, payload: unknown = '1 + 1', wait = false): void {
  const form = typeof payload === 'string' ? 'expression' : 'operation';
  rig.submit(Number(id.slice(1)), { id, kind: 'calculator', form, payload, keyed: form === 'operation' }, { wait });
}

const healthy = (state: 'idle' | 'busy' | undefined, id: unknown = NODE): WebhookCallResult => ({
  reached: true,
  status: 200,
  id,
  state,
});
const SILENT: WebhookCallResult = { reached: false, reason: 'no answer within 5 s' };

/** Responds to the health checks that are due; returns their number. */
function check(rig: WebhookRig, facts: WebhookCallResult, node = NODE): number {
  const due = rig.takeChecks().filter((one) => one.node === node);
  for (const asked of due) rig.decide((out) => rig.workers.noteHealth(out, asked, facts));
  return due.length;
}

/** Advances time, responding to every health check with `facts`. */
function live(rig: WebhookRig, ms: number, facts: WebhookCallResult): void {
  for (let passed = 0; passed < ms; passed += 1_000) {
    rig.advance(1_000);
    check(rig, facts);
  }
}

const statusOf = (rig: WebhookRig, id: string): string | undefined => rig.state.queue.rows.get(id)?.state;

describe('a registration', () => {
  test('is durable before the response, and unique per URL', () => {
    const rig = new WebhookRig();
    rig.boot();
    rig.autoSync = false;
    register(rig);
    expect(rig.responses.get(900)).toBeUndefined();
    rig.sync();
    expect(rig.responses.get(900)).toEqual({ kind: 'set' });
    register(rig, 'slave-00000000', URL, 901);
    expect(rig.responses.get(901)).toMatchObject({ code: 'already-registered', details: { slave_id: NODE } });
  });

  test('of a restarted process replaces the old one, whose task is reassigned', () => {
    const rig = withWebhook();
    submit(rig, 't1');
    rig.takeWebhookAssignments();
    register(rig, 'slave-00000000', URL, 901, NODE);
    expect(rig.responses.get(901)).toEqual({ kind: 'set' });
    expect(rig.takeWebhookAssignments()).toMatchObject([{ node: 'slave-00000000', task: { id: 't1' } }]);
    expect([...rig.workers.known.keys(), ...rig.state.membership.members.keys()]).toEqual([
      'slave-00000000',
      'slave-00000000',
    ]);
  });

  test('survives a master crash, along with the worker’s lease', () => {
    const rig = withWebhook();
    submit(rig, 't1');
    rig.crash();
    rig.boot();
    expect(rig.takeEvents()).toContainEqual(expect.objectContaining({ type: 'member-joined', node: NODE }));
    live(rig, 60_000, healthy('busy'));
    rig.result(7, 't1', '2');
    expect(rig.responses.get(7)).toEqual({ kind: 'set' });
    expect(rig.state.queue.rows.get('t1')).toMatchObject({ state: 'DONE', result: '2', worker: NODE });
  });

  test('does not strand a task whose result was posted while the master was down', () => {
    const rig = withWebhook();
    submit(rig, 't1');
    rig.advance(1_000);
    rig.crash();
    rig.boot();
    // The program failed to post its result and reports busy indefinitely.
    live(rig, 100_000, healthy('busy'));
    expect(rig.state.queue.rows.get('t1')).toMatchObject({ state: 'READY', lease: null });
    rig.join('worker-1');
    expect(rig.takeOrders().map(({ task }) => task)).toEqual(['t1']);
  });

  test('leaves no state behind after 100 workers join and drain', () => {
    const rig = new WebhookRig();
    rig.boot();
    for (let n = 0; n < 100; n++) register(rig, `slave-0000${1000 + n}`, `http://h:${6_000 + n}`, 1_000 + n);
    for (let n = 0; n < 100; n++) rig.feed({ kind: 'drain', node: `slave-0000${1000 + n}` });
    rig.advance(1_000);
    expect([rig.workers.known.size, rig.state.queue.webhooks.size, rig.state.membership.members.size]).toEqual([
      0, 0, 0,
    ]);
  });
});

describe('dispatch', () => {
  test.each(BALANCER_POLICIES)('an idle webhook worker is preferred to built-in workers under %s', (policy) => {
    const rig = withWebhook();
    rig.state.settings = { ...rig.settings, balancer: { ...rig.settings.balancer, policy } };
    rig.join('worker-1');
    submit(rig, 't1', '4 * (2 + 3)', true);
    submit(rig, 't2');
    const orders = rig.takeOrders();
    const [given, ...more] = rig.takeWebhookAssignments();
    expect(more).toEqual([]);
    expect(given).toMatchObject({
      node: NODE,
      url: URL,
      task: { id: 't1', payload: '4 * (2 + 3)', status: 'assigned' },
    });
    expect(Object.keys(given?.task ?? {})).toEqual([
      'id',
      'payload',
      'status',
      'assigned_to',
      'created_at',
      'updated_at',
      'result',
    ]);
    expect(orders.map(({ task }) => task)).toEqual(['t2']);
  });

  test('the lease is durable before the task is sent', () => {
    const rig = withWebhook();
    rig.autoSync = false;
    submit(rig, 't1');
    rig.sync(1);
    expect(rig.takeWebhookAssignments()).toHaveLength(1);
    rig.crash();
    expect(rig.state.queue.rows.get('t1')?.lease?.worker).toBe(NODE);
  });

  test('an operation is sent as an expression, and its result becomes a number', () => {
    const rig = withWebhook();
    submit(rig, 't1', { operation: 'Multiplicación', operands: [5, -3, 0.5] });
    expect(rig.takeWebhookAssignments()[0]?.task.payload).toBe('5 * (-3) * 0.5');
    rig.result(7, 't1', '-7.5');
    expect(rig.state.queue.rows.get('t1')).toMatchObject({ state: 'DONE', result: -7.5 });
  });

  test('an operation that has no expression goes to a built-in worker if there is one', () => {
    const rig = withWebhook();
    submit(rig, 't1', { operation: 'sqrt', operands: [2] });
    expect(rig.takeWebhookAssignments()[0]?.task.payload).toEqual({ operation: 'sqrt', operands: [2] });
    rig.result(7, 't1', 'no idea');
    expect(rig.state.queue.rows.get('t1')).toMatchObject({ state: 'DEAD', error: expect.stringContaining('no idea') });
    rig.join('worker-1');
    rig.advance(1_000);
    rig.beat('worker-1', 2);
    submit(rig, 't2', { operation: 'sqrt', operands: [2] });
    expect(rig.takeOrders().map(({ task }) => task)).toEqual(['t2']);
  });

  test.each([['1 / 0'], [`${'('.repeat(150)}1${')'.repeat(150)}`], ['9 ** 9 ** 9']])('%s is never sent', (payload) => {
    const rig = withWebhook();
    submit(rig, 't1', payload);
    expect(rig.takeWebhookAssignments()).toEqual([]);
    expect(rig.state.queue.rows.get('t1')).toMatchObject({ state: 'DEAD', error: expect.any(String) });
  });

  test.each([false, true])(
    'tasks that webhook workers cannot run do not block the queue (clients wait: %s)',
    (wait) => {
      const rig = withWebhook();
      for (let n = 1; n <= 20; n++) rig.submit(n, { kind: n % 2 === 0 ? 'echo' : 'work' }, { wait });
      rig.submit(21, { kind: 'echo' }, { wait });
      const spec = { kind: 'calculator', form: 'expression', payload: '1 + 1' } as const;
      for (const n of [22, 23, 24, 25]) rig.submit(n, spec, { wait });
      const given: string[] = [];
      for (let n = 0; n < 4; n++) {
        const [one] = rig.takeWebhookAssignments();
        given.push(one?.task.id ?? 'none');
        rig.result(50 + n, one?.task.id ?? '', '2');
        rig.advance(250);
      }
      expect(given).toEqual(['t22', 't23', 't24', 't25']);
      expect(statusOf(rig, 't1')).toBe('READY');
      rig.join('worker-1', { info: { capacity: 100 } });
      const rest = Array.from({ length: 21 }, (_, at) => `t${at + 1}`);
      expect(rig.takeOrders().map(({ task }) => task)).toEqual(rest);
    },
  );

  test('with queue=false a task is accepted only while the worker is idle', () => {
    const rig = withWebhook();
    const spec = { kind: 'calculator', form: 'expression', payload: '1' } as const;
    rig.submit(1, { ...spec, id: 't1' }, { queue: false });
    rig.submit(2, { ...spec, id: 't2' }, { queue: false });
    expect(rig.responses.get(1)).toMatchObject({ kind: 'accepted' });
    expect(rig.responses.get(2)).toMatchObject({ code: 'no-worker' });
  });

  test('a 503 response does not count as an attempt, but a 500 does', () => {
    const rig = withWebhook();
    submit(rig, 't1');
    const refuse = (facts: WebhookCallResult): boolean => {
      const [given] = rig.takeWebhookAssignments();
      if (given === undefined) return false;
      rig.decide((out) => rig.workers.noteTaskResponse(out, given, facts));
      return true;
    };
    expect(refuse({ reached: true, status: 503, id: undefined, state: undefined })).toBe(true);
    expect(statusOf(rig, 't1')).toBe('READY');
    expect(rig.state.queue.rows.get('t1')?.attempts).toBe(0);
    let refusals = 0;
    for (let second = 0; second < 60 && statusOf(rig, 't1') !== 'DEAD'; second++) {
      if (refuse({ reached: true, status: 500, id: undefined, state: undefined })) refusals++;
      rig.advance(1_000);
    }
    expect(refusals).toBe(rig.settings.attemptsMax);
    expect(rig.state.queue.rows.get('t1')?.error).toContain('it answered 500');
  });
});

describe('health', () => {
  test('a lease is renewed while the worker reports that it is busy', () => {
    const rig = withWebhook();
    submit(rig, 't1');
    live(rig, 300_000, healthy('busy'));
    expect(statusOf(rig, 't1')).toBe('LEASED');
    expect(rig.state.queue.rows.get('t1')?.attempts).toBe(1);
  });

  test.each(['busy', undefined] as const)('a lease is not renewed forever (state: %s)', (state) => {
    const rig = withWebhook();
    submit(rig, 't1');
    live(rig, 620_000, healthy(state));
    expect(rig.state.queue.rows.get('t1')?.history).toContainEqual(
      expect.objectContaining({ reason: expect.stringContaining('no result') }),
    );
  });

  test('only a successful health check counts as a heartbeat', () => {
    const rig = withWebhook();
    const beats = (facts: WebhookCallResult): unknown[] => {
      rig.advance(5_000);
      rig.performed = [];
      check(rig, facts);
      return rig.take('beat').map(({ beat }) => [beat.node, beat.gapMs]);
    };
    expect(beats(healthy('idle'))).toEqual([[NODE, null]]);
    expect(beats(healthy('idle'))).toEqual([[NODE, 5_000]]);
    expect(beats(SILENT)).toEqual([]);
  });

  test('a task is retried if its worker reports that it is idle', () => {
    const rig = withWebhook();
    submit(rig, 't1');
    live(rig, 11_000, healthy('idle'));
    expect(rig.state.queue.rows.get('t1')?.attempts).toBe(2);
  });

  test.each([
    ['silence', SILENT],
    ['another status', { reached: true, status: 500, id: NODE, state: 'idle' } as WebhookCallResult],
    ['another id', healthy('idle', 'slave-ffffffff')],
  ])('%s: the worker is dead immediately, and its task is reassigned', (_, facts) => {
    const rig = withWebhook();
    submit(rig, 't1');
    rig.join('worker-1');
    rig.advance(250);
    check(rig, facts);
    expect(rig.takeOrders().map(({ task }) => task)).toEqual(['t1']);
    expect(rig.state.membership.members.get(NODE)?.health).toBe('dead');
  });

  test('a dead worker that recovers gets a new incarnation, and one that does not is removed', () => {
    const rig = withWebhook();
    const before = rig.state.membership.members.get(NODE)?.incarnation ?? 0;
    live(rig, 10_000, SILENT);
    expect(rig.state.membership.members.get(NODE)?.health).toBe('dead');
    live(rig, 10_000, healthy('idle'));
    expect(rig.state.membership.members.get(NODE)).toMatchObject({ health: 'ready' });
    expect(rig.state.membership.members.get(NODE)?.incarnation).toBeGreaterThan(before);
    live(rig, 70_000, SILENT);
    expect(rig.state.membership.members.has(NODE)).toBe(false);
    rig.crash();
    rig.boot();
    expect(rig.workers.known.size).toBe(0);
  });

  test('a missing id marks a worker dead only if it reported its id before', () => {
    const silent = withWebhook();
    live(silent, 20_000, healthy('idle', null));
    expect(silent.state.membership.members.get(NODE)?.health).toBe('ready');
    const told = withWebhook();
    live(told, 6_000, healthy('idle'));
    live(told, 6_000, healthy('idle', null));
    expect(told.state.membership.members.get(NODE)?.health).toBe('dead');
  });
});

describe('results', () => {
  test('the first result wins, even from a worker that was declared dead', () => {
    const rig = withWebhook();
    submit(rig, 't1');
    live(rig, 1_000, SILENT);
    expect(statusOf(rig, 't1')).toBe('READY');
    rig.result(7, 't1', '2');
    rig.result(8, 't1', '3');
    expect([rig.responses.get(7), rig.responses.get(8)]).toEqual([{ kind: 'set' }, { kind: 'set' }]);
    expect(rig.state.queue.rows.get('t1')).toMatchObject({ state: 'DONE', result: '2' });
    expect(rig.state.queue.readyCount).toEqual({ sync: 0, durable: 0, pulled: 0 });
  });

  test('a late result completes a task that was reassigned to a built-in worker', () => {
    const rig = withWebhook();
    submit(rig, 't1');
    rig.advance(250);
    rig.join('worker-1');
    check(rig, SILENT);
    expect(rig.takeOrders().map(({ task }) => task)).toEqual(['t1']);
    rig.result(7, 't1', '2');
    expect(rig.state.queue.rows.get('t1')).toMatchObject({ state: 'DONE', result: '2' });
    expect(rig.state.queue.leasedCount).toBe(0);
  });

  test('a worker that responds only when it has finished gets the task once', () => {
    const rig = withWebhook();
    submit(rig, 't1');
    let times = 0;
    for (let passed = 0; passed < 60_000; passed += 5_000) {
      const given = rig.takeWebhookAssignments();
      live(rig, 5_000, healthy(undefined));
      for (const one of given) rig.decide((out) => rig.workers.noteTaskResponse(out, one, { ...SILENT, isLate: true }));
      times += given.length;
    }
    rig.result(7, 't1', '2');
    expect([times, statusOf(rig, 't1')]).toEqual([1, 'DONE']);
  });

  test('are rejected for a task that is unknown or was never sent to a webhook worker', () => {
    const rig = withWebhook();
    rig.join('worker-1');
    submit(rig, 't1');
    submit(rig, 't2');
    rig.result(7, 'nothing', '2');
    rig.result(8, 't2', '2');
    expect(rig.responses.get(7)).toMatchObject({ code: 'not-found' });
    expect(rig.responses.get(8)).toMatchObject({ code: 'conflict' });
  });

  test('an error message as the result fails the task', () => {
    const rig = withWebhook();
    submit(rig, 't1');
    rig.result(7, 't1', 'Error: unsupported');
    expect(rig.state.queue.rows.get('t1')).toMatchObject({ state: 'DEAD', error: 'Error: unsupported' });
  });

  test('the next task is sent after a short cooldown', () => {
    const rig = withWebhook();
    submit(rig, 't1');
    submit(rig, 't2');
    rig.takeWebhookAssignments();
    rig.result(7, 't1', '2');
    expect(rig.takeWebhookAssignments()).toEqual([]);
    rig.advance(250);
    expect(rig.takeWebhookAssignments().map(({ task }) => task.id)).toEqual(['t2']);
  });
});
