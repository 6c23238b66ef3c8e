import { expect, test } from 'vitest';
import type { MonitorEvent, ShardView } from '#protocol/stream.ts';
import { applyStoreEvent } from '#core/shared/state/reduce-store.ts';
import { EMPTY_STORE } from '#core/shared/state/store-history.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { repairStatusOf, startedSince } from './repair-status.ts';

const REASON = { code: 'short' } as const;

/** Two shards with two replicas each, on `a` and `b`. Each step applies one event of the headnode. */
function store(ready: string[]) {
  let atMs = 0;
  const state: Parameters<typeof repairStatusOf>[0] = {
    phase: 'running',
    nodes: ready.map((node) => ({ node, role: 'datanode', state: 'ready' }) as NodeSnapshot),
    views: [0, 1].map((shard) => ({ shard, epoch: 1, primary: 'a', members: ['a', 'b'] })),
    store: { ...EMPTY_STORE, settings: { replicas: 2, minInSync: 1, rereplicationDelayMs: 5_000 } },
  };
  const apply = (event: MonitorEvent, before?: ShardView): void => {
    state.store = applyStoreEvent(state.store, event, before, (atMs += 1));
  };
  const setMembers = (shard: number, members: string[], repair?: string): void => {
    const view = { shard, epoch: atMs + 2, primary: 'a', members };
    apply({ type: 'view-changed', view, reason: REASON, ...(repair && { repair }) }, state.views[shard]);
    state.views = state.views.with(shard, view);
  };
  return {
    state,
    loseB: () => [0, 1].forEach((shard) => setMembers(shard, ['a'])),
    start: (shard: number, to: string) =>
      apply({ type: 'repair-started', shard, from: 'a', to, repair: `${shard}${to}`, reason: REASON }),
    finish: (shard: number, to: string) =>
      apply({ type: 'repair-finished', shard, to, repair: `${shard}${to}`, records: 0, bytes: 0, tookMs: 1 }),
    join: (shard: number, to: string) => setMembers(shard, ['a', to], `${shard}${to}`),
  };
}

test('a repair is counted from the loss to the last new replica, and later rebalancing is not', () => {
  const { state, loseB, start, finish, join } = store(['a', 'c', 'd']);
  expect(repairStatusOf(state)).toBeNull();
  loseB();
  expect(repairStatusOf(state)).toEqual({ phase: 'waiting', shards: 2 });
  start(0, 'c');
  finish(0, 'c');
  expect(repairStatusOf(state)).toEqual({ phase: 'transferring', done: 0, total: 2 });
  join(0, 'c');
  expect(repairStatusOf(state)).toEqual({ phase: 'transferring', done: 1, total: 2 });
  for (const step of [start, finish, join]) step(1, 'c');
  expect(repairStatusOf(state)).toEqual({ phase: 'finished', done: 2 });
  for (const step of [start, finish, join]) step(1, 'd');
  expect(repairStatusOf(state)).toEqual({ phase: 'finished', done: 2 });
});

test('without a spare datanode, the status says so', () => {
  const { state, loseB } = store(['a']);
  loseB();
  expect(repairStatusOf(state)).toEqual({ phase: 'too-few-datanodes', replicas: 2 });
});

test('each transfer is new exactly once', () => {
  const { state, loseB, start, finish } = store(['a', 'c']);
  loseB();
  start(0, 'c');
  const before = state.store.repairs;
  finish(0, 'c');
  start(1, 'c');
  expect(startedSince(before, state.store.repairs).map(({ shard }) => shard)).toEqual([1]);
});
