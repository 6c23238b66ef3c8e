import { describe, expect, test } from 'vitest';
import { MasterRig } from '../master.testing.ts';
import type { MasterSettings } from '../queue/settings.ts';
import type { TaskSpec } from '../queue/task-row.ts';

function ready(settings: Partial<MasterSettings> = {}): MasterRig {
  const rig = new MasterRig(() => 0.5, settings);
  rig.boot();
  return rig;
}

function rowOf(rig: MasterRig, id: string) {
  const row = rig.state.queue.rows.get(id);
  expect(row).toBeDefined();
  return row ?? expect.fail(`no task ${id}`);
}

/** Submits the result of the only task dispatched since the last call. */
function finish(rig: MasterRig, outcome: object = { ok: true, result: 'x' }, node = 'worker-1'): void {
  const [order] = rig.takeOrders();
  if (order === undefined) expect.fail('nothing was dispatched');
  const { task, token, link } = order;
  const result = { task, token, serviceMs: 1, outcome: outcome as never };
  rig.feed({ kind: 'results', link, node, reply: 1, results: [result] });
}

describe('submission', () => {
  test('is acknowledged only when it is durable', () => {
    const rig = ready();
    rig.autoSync = false;
    rig.submit(1);
    expect(rig.responses.get(1)).toBeUndefined();
    rig.sync();
    expect(rig.responses.get(1)).toEqual({ kind: 'accepted', task: 't1' });
  });

  test('dispatches no tasks before the boot epoch is durable', () => {
    const rig = new MasterRig();
    rig.autoSync = false;
    rig.feed({ kind: 'boot' });
    rig.submit(1);
    rig.join('worker-1');
    expect(rig.takeOrders()).toEqual([]);
    rig.sync();
    rig.feed({ kind: 'tick' });
    expect(rig.takeOrders()).toEqual([{ link: 1, task: 't1', token: [1, 1] }]);
  });

  test('same id and same body is the same task; another body is a conflict', () => {
    const rig = ready();
    rig.submit(1, { id: 'mine', keyed: true, payload: { a: 1, b: 2 } });
    rig.submit(2, { id: 'mine', keyed: true, payload: { b: 2, a: 1 } });
    rig.submit(3, { id: 'mine', keyed: true, payload: { a: 1, b: 3 } });
    expect(rig.responses.get(2)).toEqual({ kind: 'accepted', task: 'mine' });
    expect(rig.responses.get(3)).toMatchObject({ kind: 'refused', code: 'conflict' });
    expect(rig.state.queue.rows.size).toBe(1);
  });

  test('a full queue rejects tasks, with a separate limit and error code for each lane', () => {
    const rig = ready({ depthMax: 3, syncDepthMax: 1 });
    rig.submit(1, {}, { wait: true });
    rig.submit(2, {}, { wait: true });
    expect(rig.responses.get(2)).toMatchObject({ code: 'overloaded', details: { retryAfterS: 1 } });
    rig.submit(3);
    rig.submit(4);
    rig.submit(5);
    expect(rig.responses.get(5)).toMatchObject({ code: 'too-many', details: { limit: 3 } });
  });

  test('queue=false is rejected unless a worker has capacity', () => {
    const rig = ready();
    rig.submit(1, {}, { queue: false });
    expect(rig.responses.get(1)).toMatchObject({ code: 'no-worker' });
    rig.join('worker-1');
    rig.submit(2, {}, { queue: false });
    rig.submit(3, {}, { queue: false });
    expect(rig.responses.get(2)).toMatchObject({ kind: 'accepted' });
    expect(rig.responses.get(3)).toMatchObject({ code: 'no-worker' });
  });

  test('queue=false does not count the capacity of an ejected worker', () => {
    const rig = ready();
    rig.join('worker-1');
    const record = rig.state.membership.members.get('worker-1')?.record;
    if (record === undefined) throw new Error('worker-1 is no member');
    record.ejectedUntilMs = rig.nowMs + 1;
    rig.submit(1, {}, { queue: false });
    expect(rig.responses.get(1)).toMatchObject({ code: 'no-worker' });
    rig.nowMs += 1;
    rig.submit(2, {}, { queue: false });
    expect(rig.responses.get(2)).toMatchObject({ kind: 'accepted' });
  });
});

describe('waiting for a known task', () => {
  test('gets a response only once the outcome is durable', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.submit(1);
    rig.feed({ kind: 'await', request: 2, task: 't1' });
    rig.autoSync = false;
    finish(rig);
    expect(rig.responses.get(2)).toBeUndefined();
    rig.sync();
    expect(rig.responses.get(2)).toMatchObject({ kind: 'task', row: { state: 'DONE', result: 'x' } });
  });

  test('that has already finished still waits until its outcome is durable', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.submit(1);
    rig.autoSync = false;
    finish(rig);
    rig.feed({ kind: 'await', request: 2, task: 't1' });
    expect(rig.responses.get(2)).toBeUndefined();
    rig.sync();
    expect(rig.responses.get(2)).toMatchObject({ row: { state: 'DONE' } });
  });

  test('makes a synchronous task durable', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.submit(1, {}, { wait: true });
    rig.feed({ kind: 'await', request: 2, task: 't1' });
    rig.autoSync = false;
    finish(rig);
    expect(rig.responses.get(2)).toBeUndefined();
    rig.sync();
    expect(rig.responses.get(2)).toMatchObject({ row: { state: 'DONE' } });
    rig.crash();
    expect(rowOf(rig, 't1')).toMatchObject({ state: 'DONE', result: 'x' });
  });

  test('returns its current state on timeout, and not-found for an unknown task', () => {
    const rig = ready();
    rig.submit(1);
    rig.feed({ kind: 'await', request: 2, task: 't1' }, { kind: 'await', request: 3, task: 'none' });
    expect(rig.responses.get(3)).toMatchObject({ kind: 'refused', code: 'not-found' });
    expect(rig.responses.get(2)).toBeUndefined();
    rig.feed({ kind: 'wait-ended', request: 2 });
    expect(rig.responses.get(2)).toMatchObject({ row: { state: 'READY' } });
    rig.feed({ kind: 'await', request: 4, task: 't1' }, { kind: 'client-gone', request: 4 });
    expect(rowOf(rig, 't1')).toMatchObject({ state: 'READY' });
  });
});

describe('the synchronous lane', () => {
  test('responds with the finished task without waiting for the disk', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.autoSync = false;
    rig.submit(1, {}, { wait: true });
    finish(rig);
    expect(rig.responses.get(1)).toMatchObject({
      kind: 'task',
      row: { state: 'DONE', result: 'x', worker: 'worker-1' },
    });
    expect(rig.unsynced).toEqual([]);
  });

  test('waits for the disk if the client chose the id, because the task may be resubmitted', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.autoSync = false;
    rig.submit(1, { keyed: true }, { wait: true });
    finish(rig);
    expect(rig.responses.get(1)).toBeUndefined();
    rig.sync();
    expect(rig.responses.get(1)).toMatchObject({ row: { state: 'DONE' } });
    rig.crash();
    expect(rowOf(rig, 't1')).toMatchObject({ state: 'DONE', result: 'x' });
  });

  test("responds with the task's current state on timeout, once that is durable", () => {
    const rig = ready();
    rig.join('worker-1');
    rig.autoSync = false;
    rig.submit(1, {}, { wait: true });
    rig.feed({ kind: 'wait-ended', request: 1 });
    expect(rig.responses.get(1)).toBeUndefined();
    rig.sync();
    expect(rig.responses.get(1)).toMatchObject({ kind: 'task', row: { state: 'LEASED' } });
    rig.crash();
    expect(rowOf(rig, 't1')).toMatchObject({ state: 'LEASED', worker: 'worker-1', attempts: 1 });
  });

  test('logs finished tasks by the next tick', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.submit(1, {}, { wait: true });
    finish(rig);
    rig.advance(rig.settings.tickMs);
    rig.crash();
    expect(rowOf(rig, 't1')).toMatchObject({ state: 'DONE', result: 'x' });
  });

  test('does not start a task whose client has disconnected', () => {
    const rig = ready();
    rig.submit(1, {}, { wait: true });
    rig.feed({ kind: 'client-gone', request: 1 });
    rig.join('worker-1');
    expect(rig.takeOrders()).toEqual([]);
    expect(rig.state.queue.rows.size).toBe(0);
    expect(rig.state.counters).toMatchObject({ accepted: 1, failed: 1 });
  });

  test('has priority, but gives every fifth dispatch to the durable lane', () => {
    const rig = ready();
    for (let n = 1; n <= 5; n++) rig.submit(n, { id: `d${n}` });
    for (let n = 11; n <= 20; n++) rig.submit(n, { id: `s${n}` }, { wait: true });
    rig.join('worker-1', { info: { capacity: 15 } });
    const order = rig.takeOrders().map(({ task }) => task[0]);
    expect(order.join('')).toBe('ssssdssssdssddd');
  });
});

describe('leases', () => {
  test('a stale token changes nothing', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.submit(1);
    const [first] = rig.takeOrders();
    if (first === undefined) expect.fail('nothing was dispatched');
    rig.feed({ kind: 'engine-event', node: 'worker-1', type: 'exited', atMs: rig.nowMs });
    rig.join('worker-2', { link: 2 });
    const [second] = rig.takeOrders();
    expect(second?.token).not.toEqual(first.token);
    const before = structuredClone(rowOf(rig, 't1'));
    const late = { task: 't1', token: first.token, serviceMs: 1, outcome: { ok: true as const, result: 'late' } };
    rig.feed({ kind: 'results', link: 2, node: 'worker-2', reply: 7, results: [late] });
    expect(rig.take('settle')).toEqual([{ kind: 'settle', link: 2, reply: 7, verdicts: ['stale'] }]);
    expect(rowOf(rig, 't1')).toEqual(before);
  });

  test('a result is acknowledged only once it is durable', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.submit(1);
    rig.autoSync = false;
    finish(rig);
    expect(rig.take('settle')).toEqual([]);
    rig.sync();
    expect(rig.take('settle')).toMatchObject([{ verdicts: ['accepted'] }]);
  });

  test('heartbeats that list the task renew its lease; one that omits it ends the lease', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.submit(1);
    const [order] = rig.takeOrders();
    let seq = 1;
    rig.advance(60_000, () => rig.beat('worker-1', ++seq, { holding: order === undefined ? [] : [order.token] }));
    expect(rowOf(rig, 't1')).toMatchObject({ state: 'LEASED', attempts: 1 });
    rig.beat('worker-1', ++seq);
    expect(rowOf(rig, 't1')).toMatchObject({ attempts: 2, lease: { token: [1, 2] } });
  });

  test('a lease expires without heartbeats', () => {
    const rig = ready({ phi: { ...new MasterRig().settings.phi, thresholdRoute: 1e9, thresholdDead: 1e9 } });
    rig.join('worker-1');
    rig.submit(1);
    rig.advance(29_000);
    expect(rowOf(rig, 't1')).toMatchObject({ state: 'LEASED', attempts: 1 });
    rig.advance(2_000);
    expect(rowOf(rig, 't1')).toMatchObject({ attempts: 2, lease: { token: [1, 2] } });
  });

  test('a task whose lease has ended is cancelled on its worker', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.take('send');
    rig.beat('worker-1', 2, { holding: [[0, 9]] });
    expect(rig.take('send')).toMatchObject([{ message: { t: 'cancel', tokens: [[0, 9]] } }]);
  });

  test('a retryable failure backs off with jitter, for at most five attempts', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.submit(1);
    let seq = 1;
    const waitsMs: number[] = [];
    for (let attempt = 1; attempt <= 5; attempt++) {
      finish(rig, { ok: false, error: 'flaky', retry: true });
      waitsMs.push(rowOf(rig, 't1').notBeforeMs - rig.nowMs);
      rig.advance(10_000, () => {
        const { lease } = rowOf(rig, 't1');
        rig.beat('worker-1', ++seq, { holding: lease === null ? [] : [lease.token] });
      });
    }
    // Backoffs of 1, 2, 4 and 8 s, halved by the fixed jitter of 0.5. The fifth failure is final.
    expect(waitsMs.slice(0, 4)).toEqual([500, 1_000, 2_000, 4_000]);
    expect(rowOf(rig, 't1')).toMatchObject({ state: 'DEAD', attempts: 5, error: 'flaky' });
  });

  test('a task fails after losing its worker five times', () => {
    const rig = ready();
    rig.submit(1);
    for (let incarnation = 1; incarnation <= 5; incarnation++) {
      rig.join('worker-1', { link: incarnation, incarnation });
      expect(rig.takeOrders()).toHaveLength(1);
      rig.feed({ kind: 'engine-event', node: 'worker-1', type: 'exited', atMs: rig.nowMs });
    }
    expect(rowOf(rig, 't1')).toMatchObject({ state: 'DEAD', attempts: 5, error: expect.stringContaining('given up') });
  });

  test('a non-retryable failure is final at once', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.submit(1);
    finish(rig, { ok: false, error: 'division by zero', retry: false });
    expect(rowOf(rig, 't1')).toMatchObject({ state: 'DEAD', attempts: 1, error: 'division by zero' });
  });

  test('a worker keeps its task across a master restart and reports it under its old token', () => {
    const rig = ready();
    rig.join('worker-1', { info: { capacity: 1 } });
    rig.submit(1);
    const [order] = rig.takeOrders();
    if (order === undefined) expect.fail('nothing was dispatched');
    rig.crash();
    rig.boot();
    rig.join('worker-1', { link: 9, info: { holding: [order.token] } });
    expect(rig.takeOrders()).toEqual([]);
    const result = { task: 't1', token: order.token, serviceMs: 1, outcome: { ok: true as const, result: 'x' } };
    rig.feed({ kind: 'results', link: 9, node: 'worker-1', reply: 1, results: [result] });
    expect(rowOf(rig, 't1')).toMatchObject({ state: 'DONE', attempts: 1 });
  });

  test('a task is requeued at once if its worker rejoins without it', () => {
    const rig = ready();
    rig.join('worker-1');
    rig.submit(1);
    rig.takeOrders();
    rig.crash();
    rig.boot();
    rig.join('worker-1', { link: 9, incarnation: 2 });
    expect(rig.takeOrders()).toMatchObject([{ task: 't1', token: [2, 1], link: 9 }]);
    expect(rowOf(rig, 't1').attempts).toBe(1);
  });
});

describe('eviction and snapshots', () => {
  test('finished tasks beyond the limit are evicted, unfinished ones never', () => {
    const rig = ready({ finishedMax: 2 });
    rig.submit(100, { kind: 'work', id: 'open' });
    rig.join('worker-1', { info: { kinds: ['echo'] } });
    for (let n = 1; n <= 5; n++) {
      rig.state.queue.ready.durable.shift();
      rig.submit(n);
      finish(rig);
    }
    rig.advance(rig.settings.tickMs);
    expect([...rig.state.queue.rows.keys()]).toEqual(['open', 't4', 't5']);
  });

  test('completed synchronous tasks have a lower retention limit, and only the newest are logged', () => {
    const rig = ready({ completedRequestsMax: 3, loggedPerTickMax: 2 });
    rig.submit(100);
    rig.join('worker-1');
    finish(rig);
    for (let n = 1; n <= 5; n++) {
      rig.submit(n, {}, { wait: true });
      finish(rig, n === 1 ? { ok: false, error: 'no', retry: false } : undefined);
    }
    rig.submit(6, { keyed: true }, { wait: true });
    finish(rig);
    rig.advance(rig.settings.tickMs);
    expect([...rig.state.queue.rows.keys()]).toEqual(['t100', 't1', 't2', 't3', 't4', 't6']);
    rig.crash();
    expect([...rig.state.queue.rows.keys()].sort()).toEqual(['t100', 't3', 't4', 't6']);
  });

  test('under heavy load, only some completed synchronous tasks are retained, plus those with an idempotency key', () => {
    const rig = ready({ completedRequestsMax: 3, completedRequestsPerTick: 1 });
    rig.join('worker-1');
    const answered = (n: number, spec: Partial<TaskSpec> = {}) => {
      rig.submit(n, spec, { wait: true });
      finish(rig);
    };
    for (let n = 1; n <= 5; n++) answered(n);
    expect([...rig.state.queue.rows.keys()]).toEqual(['t1', 't2', 't3']);
    answered(6, { idempotency: { key: 'k', hash: 'h' } });
    expect([...rig.state.queue.rows.keys()]).toEqual(['t2', 't3', 't6']);
    rig.advance(rig.settings.tickMs);
    for (let n = 7; n <= 9; n++) answered(n);
    expect([...rig.state.queue.rows.keys()]).toEqual(['t3', 't6', 't7']);
  });

  test('a snapshot is due after snapshotEvery entries', () => {
    const rig = ready({ snapshotEvery: 10 });
    for (let n = 1; n <= 12; n++) rig.submit(n);
    rig.performed = [];
    rig.advance(rig.settings.tickMs);
    expect(rig.take('snapshot')).toHaveLength(1);
    rig.advance(rig.settings.tickMs);
    expect(rig.take('snapshot')).toHaveLength(0);
  });
});
