import { describe, expect, test } from 'vitest';
import type { MonitorEvent, ShardView, StoreSnapshot, StoreReason } from '#protocol/stream.ts';
import type { ClusterSnapshot } from './cluster-snapshot.ts';
import { reduceAll } from './reducer.ts';
import type { JournalBody, JournalEvent } from './journal.ts';
import {
  unavailableNodes,
  repairStepsOf,
  exposureMs,
  repairIncidentsOf,
  storeIncidentsOf,
  progressOf,
  underReplicationOf,
} from './recovery.ts';
import { shardGrid } from '../../cluster/records/shard-grid.ts';

const NODES = ['datanode-1', 'datanode-2', 'datanode-3', 'datanode-4'];
const view = (shard: number, epoch: number, ...members: string[]): ShardView => ({
  shard,
  epoch,
  primary: members[0] ?? null,
  members,
});
const serving: StoreSnapshot = {
  mode: 'linearizable',
  state: 'serving',
  waitingFor: [],
  replicas: 3,
  minInSync: 2,
  rereplicationDelayMs: 5_000,
  short: [],
  repairs: [],
};
const pictured = (views: ShardView[], store: StoreSnapshot): JournalBody => ({
  type: 'monitor-picture',
  monitor: 'headnode',
  members: NODES.map((node) => ({ node, health: 'ready', incarnation: 1 })),
  views,
  store,
});
const says = (event: MonitorEvent): JournalBody => ({ type: 'monitor-event', monitor: 'headnode', hlc: 'h', event });
const changed = (next: ShardView, reason: StoreReason, repair?: string): JournalBody =>
  says({ type: 'view-changed', view: next, reason, ...(repair !== undefined && { repair }) });

/** Four datanodes, two shards of three replicas each. */
const begin: [number, JournalBody][] = [
  ...NODES.flatMap((node): [number, JournalBody][] => [
    [1, { type: 'node-wanted', node, role: 'datanode', by: 'user' }],
    [1, { type: 'node-launched', node, role: 'datanode' }],
    [1, { type: 'node-started', node, atMs: 1 }],
    [1, says({ type: 'member-ready', node, incarnation: 1 })],
  ]),
  [
    2,
    pictured(
      [view(0, 1, 'datanode-1', 'datanode-2', 'datanode-3'), view(1, 1, 'datanode-2', 'datanode-3', 'datanode-4')],
      serving,
    ),
  ],
];
const DEAD = { type: 'member-dead', incarnation: 1, cause: 'engine', phi: 0, silentMs: 0 } as const;
const REASON = { code: 'dead', node: 'datanode-2' } as const;
/** datanode-2 is killed; both shards lose it, and re-replication begins after the delay. */
const killed: [number, JournalBody][] = [
  ...begin,
  [1_000, { type: 'node-kill-asked', node: 'datanode-2', by: 'user' }],
  [1_040, { type: 'node-exited', node: 'datanode-2', cause: 'killed', exitCode: 137, atMs: 1_039 }],
  [1_050, says({ ...DEAD, node: 'datanode-2' })],
  [1_060, changed(view(0, 2, 'datanode-1', 'datanode-3'), REASON)],
  [1_061, changed(view(1, 2, 'datanode-3', 'datanode-4'), REASON)],
];
const started = (shard: number, to: string, epoch = 2): JournalBody =>
  says({ type: 'repair-started', shard, from: 'datanode-3', to, repair: `${shard}.${epoch}.${to}`, reason: REASON });
const copying: [number, JournalBody][] = [
  ...killed,
  [6_100, started(0, 'datanode-4')],
  [6_101, started(1, 'datanode-1')],
];
const copied: [number, JournalBody][] = [
  ...copying,
  [
    7_100,
    says({
      type: 'repair-finished',
      shard: 0,
      to: 'datanode-4',
      records: 10,
      bytes: 4_000,
      tookMs: 1_000,
      repair: '0.2.datanode-4',
    }),
  ],
  [
    7_101,
    changed(
      view(0, 3, 'datanode-1', 'datanode-3', 'datanode-4'),
      { code: 'joined', node: 'datanode-4' },
      '0.2.datanode-4',
    ),
  ],
];
const done: [number, JournalBody][] = [
  ...copied,
  [
    8_100,
    says({
      type: 'repair-finished',
      shard: 1,
      to: 'datanode-1',
      records: 5,
      bytes: 4_000,
      tookMs: 2_000,
      repair: '1.2.datanode-1',
    }),
  ],
  [
    8_102,
    changed(
      view(1, 3, 'datanode-3', 'datanode-4', 'datanode-1'),
      { code: 'joined', node: 'datanode-1' },
      '1.2.datanode-1',
    ),
  ],
];

function after(bodies: [number, JournalBody][]): ClusterSnapshot {
  return reduceAll(bodies.map(([atMs, body], at): JournalEvent => ({ seq: at + 1, hlc: String(at), atMs, body })));
}

describe('under-replicated shards', () => {
  test('are counted, with the start of the under-replication and the time at which repair is due', () => {
    expect(underReplicationOf(after(begin))).toMatchObject({
      shards: 2,
      underReplicated: 0,
      replicasMissing: 0,
      exposedSinceMs: null,
    });
    expect(underReplicationOf(after(killed))).toEqual({
      shards: 2,
      underReplicated: 2,
      unwritable: 0,
      lost: 0,
      replicasMissing: 2,
      transfersRunning: 0,
      replicasWithoutNode: 0,
      exposedSinceMs: 1_060,
      isSinceKnown: true,
      dueAtMs: 6_060,
    });
    expect(underReplicationOf(after(copying))).toMatchObject({
      replicasMissing: 2,
      transfersRunning: 2,
      dueAtMs: null,
    });
    expect(underReplicationOf(after(done))).toMatchObject({
      underReplicated: 0,
      replicasMissing: 0,
      exposedSinceMs: null,
    });
  });

  test('are not counted until the headnode reports the replication factor', () => {
    expect(underReplicationOf(after(begin.slice(0, -1)))).toBeNull();
  });

  test('have their replicas without a spare datanode counted separately', () => {
    const two = after([
      ...killed,
      [2_000, { type: 'node-exited', node: 'datanode-1', cause: 'crashed', exitCode: 1, atMs: 2_000 }],
    ]);
    expect(underReplicationOf(two)).toMatchObject({ replicasMissing: 2, replicasWithoutNode: 2 });
  });

  test("form one exposure, from the first shard's loss to the last shard's repair", () => {
    expect(after(killed).store.exposures).toEqual([{ fromMs: 1_060, toMs: null, shards: 2 }]);
    const [exposure] = after(done).store.exposures;
    expect(exposure).toEqual({ fromMs: 1_060, toMs: 8_102, shards: 2 });
    expect(exposure && exposureMs(exposure, 99_999)).toBe(7_042);
  });

  test('keep their start time across a stream reconnect, or mark it as unknown', () => {
    const short = [view(0, 2, 'datanode-1', 'datanode-3'), view(1, 1, 'datanode-2', 'datanode-3', 'datanode-4')];
    const again = after([...killed, [9_000, pictured(short, { ...serving, short: [[0, 8_900]] })]]);
    expect(again.store.short).toMatchObject({ 0: { sinceMs: 1_060 } });
    expect(underReplicationOf(after([[1, pictured(short, serving)]]))).toMatchObject({
      underReplicated: 1,
      exposedSinceMs: null,
      isSinceKnown: false,
    });
  });
});

describe('a repair', () => {
  test('has steps from the kill to the view that includes the new replica', () => {
    const [incident, ...others] = repairIncidentsOf(after(done).store.repairs);
    expect(others).toEqual([]);
    expect(incident && repairStepsOf(incident).map(({ what, atMs }) => [what, atMs])).toEqual([
      ['asked', 1_000],
      ['exited', 1_039],
      ['dead', 1_050],
      ['lost', 1_060],
      ['started', 6_100],
      ['finished', 8_100],
      ['joined', 8_102],
    ]);
    expect(incident).toMatchObject({ reason: REASON, endedAtMs: 8_100 });
    expect(incident && repairStepsOf(incident)).toContainEqual({
      what: 'finished',
      atMs: 8_100,
      transfers: 2,
      records: 15,
      bytes: 8_000,
    });
  });

  test('that is abandoned and restarted under a new id stays in one incident', () => {
    const given = says({
      type: 'repair-abandoned',
      shard: 0,
      to: 'datanode-4',
      repair: '0.2.datanode-4',
      reason: { code: 'view-changed' },
    });
    const { repairs } = after([...copying, [6_500, given], [6_600, started(0, 'datanode-4', 3)]]).store;
    expect(repairs.map(({ repair, end }) => [repair, end?.how])).toEqual([
      ['0.2.datanode-4', 'abandoned'],
      ['1.2.datanode-1', undefined],
      ['0.3.datanode-4', undefined],
    ]);
    expect(repairIncidentsOf(repairs)).toHaveLength(1);
  });

  test('is unseen if it ended while disconnected, and is taken from the snapshot if it still runs', () => {
    const running = {
      repair: '1.2.datanode-1',
      shard: 1,
      from: 'datanode-3',
      to: 'datanode-1',
      reason: REASON,
      startedMs: 6_101,
    };
    const views = [view(0, 3, 'datanode-1', 'datanode-3', 'datanode-4'), view(1, 2, 'datanode-3', 'datanode-4')];
    const snapshot = pictured(views, { ...serving, short: [[1, 1_061]], repairs: [running] });
    expect(after([...copying, [7_000, snapshot]]).store.repairs.map(({ end }) => end?.how)).toEqual([
      'unseen',
      undefined,
    ]);
    expect(after([[7_000, snapshot]]).store.repairs).toMatchObject([
      { repair: '1.2.datanode-1', startedAtMs: 6_101, end: null },
    ]);
  });

  test('that only rebalances is an incident without a loss', () => {
    const spread = says({
      type: 'repair-started',
      shard: 0,
      from: 'datanode-1',
      to: 'datanode-4',
      repair: 'x',
      reason: { code: 'rebalanced' },
    });
    const [incident] = repairIncidentsOf(after([...begin, [50, spread]]).store.repairs);
    expect(incident).toMatchObject({ reason: { code: 'rebalanced' }, loss: null, endedAtMs: null });
  });
});

describe('the repair time estimate', () => {
  const of = (bodies: [number, JournalBody][], nowMs: number, bytesRemaining: number | null) => {
    const { store, ...rest } = after(bodies);
    const shortage = underReplicationOf({ store, ...rest });
    return (
      shortage &&
      progressOf(store, shortage, bytesRemaining === null ? undefined : { bytesRemaining, running: [] }, nowMs)
    );
  };

  test('uses the rate of the current transfers, and is null until that is known', () => {
    expect(of(copying, 6_600, 8_000)).toEqual({ bytesRemaining: 8_000, bytesPerSecond: null, etaMs: null });
    expect(of(copied, 8_100, 4_000)).toEqual({ bytesRemaining: 4_000, bytesPerSecond: 2_000, etaMs: 2_000 });
    expect(of(copied, 8_100, null)).toMatchObject({ bytesRemaining: null, etaMs: 2_000 });
  });

  test('is null while no transfer is running', () => {
    expect(of(killed, 2_000, 8_000)).toMatchObject({ etaMs: null });
    expect(of(done, 9_000, null)).toEqual({ bytesRemaining: 0, bytesPerSecond: null, etaMs: null });
  });
});

test('lists the unavailable datanodes, and since when they are down', () => {
  expect(unavailableNodes(after(killed).nodes)).toEqual([{ node: 'datanode-2', state: 'dead', sinceMs: 1_039 }]);
});

test('records the loss and the rebuild of the views', () => {
  const lost = after([...begin, [100, says({ type: 'views-lost', waitingFor: ['datanode-2'] })]]);
  expect(lost.store.status).toEqual({ mode: 'linearizable', state: 'views-lost', waitingFor: ['datanode-2'] });
  const found = says({ type: 'views-rebuilt', by: 'unsafe-recovery', shards: 2, doubtful: [0], lost: [1] });
  const { status, rebuilt } = after([
    ...begin,
    [100, says({ type: 'views-lost', waitingFor: ['datanode-2'] })],
    [200, found],
  ]).store;
  expect([status?.state, rebuilt]).toEqual(['serving', { atMs: 200, by: 'unsafe-recovery', doubtful: [0], lost: [1] }]);
});

test('the grid shows existing, joining and missing replicas', () => {
  const rows = (bodies: [number, JournalBody][]) => {
    const { views, nodes, store } = after(bodies);
    return shardGrid(views, nodes, store).rows.map(({ cells }) =>
      cells.map(({ state }) => state.slice(0, 4)).join(' '),
    );
  };
  expect(rows(begin)).toEqual(['prim none', 'seco prim', 'seco seco', 'none seco']);
  expect(rows(killed)).toEqual(['prim none', 'miss miss', 'seco prim', 'none seco']);
  expect(rows(copying)).toEqual(['prim join', 'miss miss', 'seco prim', 'join seco']);
  expect(rows(done)).toEqual(['prim seco', 'none none', 'seco prim', 'seco seco']);
});

test('a loss is listed as a repair before its first transfer, and only once afterwards', () => {
  const [waiting, ...others] = storeIncidentsOf(after(killed).store);
  expect(others).toEqual([]);
  expect(waiting).toMatchObject({ reason: REASON, waitingShards: 2, repairs: [] });
  expect(waiting && repairStepsOf(waiting).map(({ what }) => what)).toEqual(['asked', 'exited', 'dead', 'lost']);
  expect(storeIncidentsOf(after(copying.slice(0, -1)).store)).toMatchObject([
    { waitingShards: 1, repairs: [{ shard: 0 }] },
  ]);
  expect(storeIncidentsOf(after(done).store)).toMatchObject([{ waitingShards: 0 }]);
});
