import { expect, test } from 'vitest';
import type { StoreReason } from '#protocol/stream.ts';
import type { FaultSpec } from '#core/shared/faults/fault.ts';
import { EMPTY_SNAPSHOT, type ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { JournalBody, JournalEvent } from '#core/shared/state/journal.ts';
import {
  effectOf,
  isReadyForRepair,
  restorationOf,
  resumeAt,
  stepAfter,
  TOUR_STEPS,
  type Change,
  type TourStep,
} from './tour-steps.ts';

const events = (...bodies: JournalBody[]): JournalEvent[] =>
  bodies.map((body, at) => ({ seq: at + 1, hlc: '', atMs: at, body }));
const cut: FaultSpec = { kind: 'partition', sideA: ['a'], sideB: ['b'], oneWay: false, forMs: 1_000 };
const asked = (spec: FaultSpec): JournalBody => ({ type: 'fault-asked', fault: 'f', spec, by: 'user', endsAtMs: 1 });
const exited = (cause: 'killed' | 'crashed') => ({
  type: 'node-exited' as const,
  node: 'a',
  cause,
  exitCode: 137,
  atMs: 1,
});
const repaired = (reason: StoreReason): JournalBody => ({
  type: 'monitor-event',
  monitor: 'headnode',
  hlc: '',
  event: { type: 'repair-finished', shard: 1, to: 'datanode-4', records: 1, bytes: 1, tookMs: 1, reason },
});
const datanodeKilled: JournalBody = { ...exited('killed'), node: 'datanode-1' };
const proved = (clean: boolean | null): JournalBody => ({ type: 'faults-proved', clean, unknown: null, checks: [] });

const dead = (node: string): JournalBody => ({
  type: 'monitor-event',
  monitor: 'headnode',
  hlc: '',
  event: { type: 'member-dead', node, incarnation: 1, cause: 'engine', phi: 9, silentMs: 1 },
});
const loadStarted: JournalBody = { type: 'load-started', run: 'r', name: 'n', by: 'user' };
const wanted: JournalBody = { type: 'node-wanted', node: 'a', role: 'worker', by: 'user' };
const pause: FaultSpec = { kind: 'pause', nodes: ['a'], forMs: 1 };

test.each<[TourStep, JournalBody[], JournalBody[]]>([
  [
    'spawn',
    [wanted, { type: 'node-ready', node: 'headnode', tookMs: 1 }],
    [wanted, { type: 'node-ready', node: 'a', tookMs: 1 }],
  ],
  ['load', [], [loadStarted]],
  ['kill', [exited('killed')], [exited('killed'), dead('a')]],
  ['kill', [exited('crashed'), dead('a')], [exited('killed'), dead('a')]],
  ['partition', [asked(pause), dead('a')], [asked(cut), dead('a')]],
  ['partition', [asked(cut)], [asked(cut), dead('a')]],
  ['heal', [proved(null), proved(false)], [proved(true)]],
  [
    'repair',
    [datanodeKilled, repaired({ code: 'rebalanced' })],
    [datanodeKilled, repaired({ code: 'dead', node: 'datanode-1' })],
  ],
])('%s is completed by its effect, not by its request or by another event', (step, before, after) => {
  const seen = { responses: 100, missing: 0 };
  expect(effectOf(step, { events: events(...before), ...seen })).toBeNull();
  expect(effectOf(step, { events: events(...after), ...seen })?.body).toEqual(after.at(-1));
});

test('the load step needs responses, and the repair step needs all replicas', () => {
  const repair = events(datanodeKilled, repaired({ code: 'dead', node: 'datanode-1' }));
  expect(effectOf('load', { events: events(loadStarted), responses: 5, missing: 0 })).toBeNull();
  expect(effectOf('repair', { events: repair, responses: 0, missing: 3 })).toBeNull();
});

test('the steps follow each other to the end', () => {
  expect(TOUR_STEPS.map(stepAfter)).toEqual(['load', 'kill', 'partition', 'heal', 'repair', null]);
});

test.each([
  ['ready', 3, true],
  ['starting', 3, false],
  ['ready', 2, false],
])('with a replacement that is %s and %i replicas, a datanode may be killed: %s', (state, replicas, expected) => {
  const nodes = ['ready', 'ready', 'ready', state].map((one, at) => ({ node: `d${at}`, role: 'datanode', state: one }));
  const views = [{ shard: 0, members: ['d0', 'd1', 'd2'].slice(0, replicas) }];
  const store = { ...EMPTY_SNAPSHOT.store, settings: { replicas: 3, minInSync: 2, rereplicationDelayMs: 0 } };
  expect(isReadyForRepair({ ...EMPTY_SNAPSHOT, nodes, views, store } as ClusterSnapshot, 'd0')).toBe(expected);
});

test('after a restart the tour continues where it was left, if that step is still possible', () => {
  expect(['kill', 'heal', 'unknown'].map((saved) => resumeAt(saved, { faults: [] }))).toEqual([
    'kill',
    'partition',
    'spawn',
  ]);
});

const loadRun = (run: string): JournalBody => ({ type: 'load-started', run, name: '', by: 'user' });

test('closing the tour undoes its own changes that are still in effect, and no others', () => {
  const states = { 'worker-1': 'dead', 'worker-2': 'ready', 'worker-4': 'dead', 'datanode-1': 'dead' };
  const snapshot = {
    nodes: Object.entries(states).map(([node, state]) => ({ node, state })),
    faults: [{ fault: 'f' }, { fault: 'own' }],
  } as ClusterSnapshot;
  const changes: Change[] = [
    { kind: 'spawn', id: 'worker-4' },
    { kind: 'load', id: 'tour' },
    { kind: 'fault', id: 'f' },
    ...['worker-2', 'worker-4', 'datanode-1'].map((id) => ({ kind: 'kill' as const, id })),
  ];
  expect(restorationOf(changes, snapshot, events(loadRun('tour')))).toEqual({
    stopsLoad: true,
    heal: ['f'],
    remove: ['worker-4'],
    respawn: ['datanode-1'],
  });
  expect(restorationOf(changes, snapshot, events(loadRun('tour'), loadRun('own'))).stopsLoad).toBe(false);
});
