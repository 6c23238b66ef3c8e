import { expect, test } from 'vitest';
import { MasterRig } from '../master.testing.ts';
import { depth } from '../queue/task-queue.ts';
import { scalingSnapshot } from './scaling-core.ts';

const COUNT = { kinds: ['count', 'count@v1'], standby: null };
const chunk = (id: string, kind = 'count@v1') => ({ id, kind, payload: '{}' });

function rigWithFunction(): MasterRig {
  const rig = new MasterRig();
  rig.boot();
  rig.feed({ kind: 'set-functions', request: 100, change: { names: ['count'], runs: ['run'] } });
  return rig;
}

const add = (rig: MasterRig, chunks: ReturnType<typeof chunk>[], remove: string[] = []) =>
  rig.feed({ kind: 'change-chunks', request: 101, run: 'run', change: { add: chunks, remove } });
const ordersOf = (rig: MasterRig) => rig.takeOrders().map(({ link, task }) => [link, task]);

test.each(['pull', 'round-robin'] as const)('under %s, no pool waits behind the tasks of another', (policy) => {
  const rig = rigWithFunction();
  rig.feed({ kind: 'set-balancer', request: 102, change: { policy } });
  rig.join('worker-1', { link: 1 });
  add(rig, [chunk('a')]);
  rig.submit(1, { kind: 'count' }, { wait: true });
  rig.submit(2, {}, { wait: true });
  rig.submit(3);
  expect(ordersOf(rig)).toEqual([[1, 't2']]);
  rig.join('worker-2', { link: 2, info: COUNT });
  rig.join('worker-3', { link: 3, info: COUNT });
  expect(ordersOf(rig)).toEqual([
    [2, 't1'],
    [3, 'a'],
  ]);
});

test('a chunk goes only to a worker with its version of the code', () => {
  const rig = rigWithFunction();
  rig.join('worker-1', { link: 1, info: COUNT });
  add(rig, [chunk('a', 'count@v2')]);
  expect(ordersOf(rig)).toEqual([]);
  rig.join('worker-2', { link: 2, info: { kinds: ['count', 'count@v2'] } });
  expect(ordersOf(rig)).toEqual([[2, 'a']]);
});

test('adding is idempotent, and what the panel has removed stays removed after a crash', () => {
  const rig = rigWithFunction();
  add(rig, [chunk('a'), chunk('b')]);
  add(rig, [chunk('b'), chunk('c')], ['a']);
  rig.crash();
  expect([[...rig.state.queue.rows.keys()], depth(rig.state.queue).waiting]).toEqual([['b', 'c'], 2]);
  expect(rig.state.settings.functions).toEqual(['count']);
});

test('the end of a run cancels its chunks, but leaves queued calls', () => {
  const rig = rigWithFunction();
  rig.join('worker-1', { info: COUNT });
  add(rig, [chunk('a'), chunk('b')]);
  rig.submit(1, { kind: 'count' });
  const [running] = rig.takeOrders();
  rig.feed({ kind: 'set-functions', request: 103, change: { names: [], runs: [] } });
  expect(rig.take('send')[0]?.message).toEqual({ t: 'cancel', tokens: [running?.token] });
  rig.crash();
  expect([[...rig.state.queue.rows.keys()], rig.state.queue.batches.size]).toEqual([['t1'], 0]);
});

test("the autoscaler sees only its own pool's workers and backlog, and stops with its function", () => {
  const rig = rigWithFunction();
  rig.join('worker-1', { link: 1 });
  rig.join('worker-2', { link: 2, info: COUNT });
  rig.feed({
    kind: 'set-autoscaler',
    request: 104,
    change: { enabled: true, function: 'count', maximum: 4, standby: 0 },
  });
  const snapshot = () => scalingSnapshot(rig.state, rig.nowMs);
  for (const request of [1, 2, 3]) rig.submit(request);
  rig.advance(500);
  expect(snapshot()).toMatchObject({ active: 1, desired: 1, facts: { queued: 0 } });
  add(rig, [chunk('a'), chunk('b')]);
  rig.advance(500);
  expect(snapshot()).toMatchObject({ active: 1, desired: 2, facts: { queued: 1, waitMs: 500 } });
  rig.feed({ kind: 'set-functions', request: 105, change: { names: [], runs: [] } });
  expect([snapshot().settings.enabled, snapshot().settings.function]).toEqual([false, undefined]);
});
