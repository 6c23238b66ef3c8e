import { describe, expect, test } from 'vitest';
import { pageOf } from '../api/task-list-routes.ts';
import { MasterRig } from '../master.testing.ts';
import { encodeSnapshot } from './log-entry.ts';
import { QueueReplay } from './queue-replay.ts';
import type { MasterSettings } from './settings.ts';
import { takeSnapshot } from './queue-replay.ts';

function ready(settings: Partial<MasterSettings> = {}): MasterRig {
  const rig = new MasterRig(() => 0.5, settings);
  rig.boot();
  rig.join('worker-1');
  return rig;
}

/** Has the worker complete its assigned tasks until none is left. */
function work(rig: MasterRig, failing: ReadonlySet<string> = new Set(), result = 'x'): void {
  for (let orders = rig.takeOrders(); orders.length > 0; orders = rig.takeOrders()) {
    const results = orders.map(({ task, token }) => ({
      task,
      token,
      serviceMs: 1,
      outcome: failing.has(task)
        ? ({ ok: false, error: 'no', retry: false } as const)
        : ({ ok: true, result } as const),
    }));
    rig.feed({ kind: 'results', link: 1, node: 'worker-1', reply: 1, results });
  }
}

const longText = (mark: number, length = 10_000): string => String(mark).padEnd(length, '.');

describe('beyond the retention limit', () => {
  function flooded(): MasterRig {
    const rig = ready({ finishedMax: 5 });
    rig.submit(1, { id: 'bad' });
    rig.submit(2, { id: 'mine', keyed: true, payload: 'once' });
    const batch = { id: 'salad', name: null, hash: 'h' };
    const tasks = [{ id: '', kind: 'echo', form: 'kind', payload: 'a', keyed: false } as const];
    rig.feed({ kind: 'submit-batch', request: 3, batch, tasks, idempotency: null });
    work(rig, new Set(['bad']));
    for (let request = 10; request < 30; request++) {
      rig.submit(request);
      work(rig);
    }
    rig.advance(1_000, () => rig.beat('worker-1', rig.nowMs));
    expect(rig.state.queue.rows.has('mine')).toBe(false);
    return rig;
  }

  test('a failed task is retained and can be redriven', () => {
    const rig = flooded();
    rig.feed({ kind: 'redrive', request: 90, preview: false, ids: ['bad'], filter: null });
    expect(rig.responses.get(90)).toMatchObject({ kind: 'redriven', count: 1, skipped: [] });
  });

  test.each(['live', 'after a crash', 'from a snapshot'])(
    'a task resubmitted with the same id does not run again: %s',
    (how) => {
      const rig = flooded();
      if (how === 'from a snapshot') {
        const parts = [...encodeSnapshot(takeSnapshot(rig.state.queue))];
        rig.snapshot = { index: rig.durable.length, parts };
      }
      if (how !== 'live') {
        rig.crash();
        rig.boot();
        rig.join('worker-1');
      }
      rig.takeOrders();
      rig.submit(91, { id: 'mine', keyed: true, payload: 'once' });
      rig.submit(92, { id: 'mine', keyed: true, payload: 'other' });
      expect(rig.responses.get(91)).toEqual({ kind: 'accepted', task: 'mine' });
      expect(rig.responses.get(92)).toMatchObject({ code: 'conflict' });
      expect(rig.takeOrders()).toEqual([]);
    },
  );

  test('a batch resubmitted with the same id does not run again', () => {
    const rig = ready({ batchesMax: 2 });
    for (const [at, id] of ['first', 'second', 'third', 'fourth'].entries()) {
      const batch = { id, name: null, hash: `h${id}` };
      const tasks = [{ id: '', kind: 'echo', form: 'kind', payload: 'a', keyed: false } as const];
      rig.feed({ kind: 'submit-batch', request: at, batch, tasks, idempotency: null });
      work(rig);
      rig.feed({ kind: 'tick' });
    }
    expect(rig.state.queue.batches.has('first')).toBe(false);
    const again = { id: 'first', name: null, hash: 'hfirst' };
    rig.feed({ kind: 'submit-batch', request: 9, batch: again, tasks: [], idempotency: null });
    expect(rig.responses.get(9)).toMatchObject({ code: 'conflict' });
  });
});

test('a task that is redriven repeatedly counts once toward the limit of failed tasks', () => {
  const rig = ready({ deadMax: 3 });
  const failing = new Set(['bad', 'worse']);
  for (const id of failing) rig.submit(1, { id });
  work(rig, failing);
  for (let request = 10; request < 15; request++) {
    rig.feed({ kind: 'redrive', request, preview: false, ids: [...failing], filter: null });
    expect(rig.responses.get(request)).toMatchObject({ count: 2 });
    work(rig, failing);
    rig.feed({ kind: 'tick' });
  }
  expect([...rig.state.queue.rows.keys()]).toEqual(['bad', 'worse']);
});

test('abandoned requests do not accumulate in a stalled queue', () => {
  const rig = new MasterRig();
  rig.boot();
  rig.submit(1, {}, { wait: true });
  rig.feed({ kind: 'wait-ended', request: 1 });
  for (let round = 1; round <= 100; round++) {
    const requests = Array.from({ length: 100 }, (_, at) => 100 * round + at);
    for (const request of requests) rig.submit(request, {}, { wait: true });
    for (const request of requests.toReversed()) rig.feed({ kind: 'client-gone', request });
  }
  expect(rig.state.queue.ready.sync.length).toBeLessThan(3_000);
  rig.join('worker-1');
  expect(rig.takeOrders()).toMatchObject([{ task: 't1' }]);
});

describe('the memory limit for tasks', () => {
  const taskBytesMax = 200_000;

  test('rejects tasks that do not fit, until finished tasks free memory', () => {
    const rig = new MasterRig(() => 0.5, { taskBytesMax });
    rig.boot();
    for (let request = 1; request <= 20; request++) rig.submit(request, { payload: longText(request) });
    const refused = [...rig.responses.values()].filter(({ kind }) => kind === 'refused');
    expect(refused).toHaveLength(11);
    expect(refused[0]).toMatchObject({ code: 'too-many', details: { retryAfterS: 1 } });
    expect(rig.state.queue.rows.bytes).toBeLessThanOrEqual(taskBytesMax);
    rig.join('worker-1');
    work(rig, new Set(), longText(0));
    for (let request = 21; request <= 60; request++) {
      rig.submit(request, { payload: longText(request) });
      expect(rig.responses.get(request)).toMatchObject({ kind: 'accepted' });
      work(rig, new Set(), longText(0));
      expect(rig.state.queue.rows.bytes).toBeLessThanOrEqual(taskBytesMax);
    }
  });

  test('shortens a page of large tasks, and the next page continues after it', () => {
    const rig = new MasterRig();
    rig.boot();
    for (let request = 1; request <= 30; request++) rig.submit(request, { payload: longText(request, 1_000_000) });
    const { rows } = rig.state.queue;
    const ids: string[] = [];
    for (let page = pageOf(rows, { limit: 100 }); page !== null && page.length > 0;) {
      expect(page.length).toBeLessThan(10);
      ids.push(...page.map(({ id }) => id));
      page = pageOf(rows, { limit: 100, after: ids.at(-1) });
    }
    expect(ids).toEqual([...rows.keys()].toReversed());
  });

  test('is not used up by failed tasks', () => {
    const rig = ready({ taskBytesMax });
    for (let request = 1; request <= 40; request++) {
      rig.submit(request, { payload: longText(request) });
      expect(rig.responses.get(request)).toMatchObject({ kind: 'accepted' });
      work(rig, new Set([`t${request}`]));
    }
    expect(rig.state.queue.rows.deadBytes).toBeGreaterThan(taskBytesMax / 4);
  });

  test('holds during the replay of a larger log, and no unfinished task is lost', () => {
    const before = new MasterRig();
    before.boot();
    for (let request = 1; request <= 50; request++) before.submit(request, { payload: longText(request) });
    before.join('worker-1', { info: { capacity: 10 } });
    const [order] = before.takeOrders();
    const outcome = { ok: true, result: longText(0) } as const;
    const results = [{ task: 't1', token: order?.token ?? [0, 0], serviceMs: 1, outcome }];
    before.feed({ kind: 'results', link: 1, node: 'worker-1', reply: 1, results });
    const stored: string[] = [];
    const store = (text: string): unknown => {
      stored.push(text);
      return { toJSON: () => text };
    };
    const replay = new QueueReplay({ ...before.settings, taskBytesMax }, store);
    for (const entry of before.durable) replay.apply(entry);
    const { rows } = replay.queue;
    expect(rows.bytes).toBeLessThan(1.2 * taskBytesMax);
    expect(rows.size).toBe(50);
    for (const { id, payload } of rows.values())
      expect(JSON.parse(JSON.stringify(payload))).toBe(longText(Number(id.slice(1))));
    expect(stored.length).toBeGreaterThan(30);
  });
});

test('with low disk space, only synchronous requests are accepted, and finished tasks are evicted', () => {
  const rig = ready();
  for (let request = 1; request <= 8; request++) {
    rig.submit(request);
    work(rig);
  }
  const tick = (isLow: boolean): void => rig.feed({ kind: 'tick', log: { needsSnapshot: isLow, isDiskLow: isLow } });
  tick(true);
  expect(rig.state.queue.finished.length).toBe(4);
  expect(rig.take('snapshot')).toHaveLength(1);
  rig.submit(11);
  rig.submit(12, {}, { wait: true });
  work(rig);
  expect(rig.responses.get(11)).toMatchObject({ kind: 'refused', code: 'disk-full' });
  expect(rig.responses.get(12)).toMatchObject({ kind: 'task', row: { state: 'DONE' } });
  tick(false);
  rig.submit(13);
  expect(rig.responses.get(13)).toMatchObject({ kind: 'accepted' });
});
