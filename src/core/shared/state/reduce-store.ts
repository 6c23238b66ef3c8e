/**
 * Reducer for the record store's history, whose fields `store-history.ts` documents. It never mutates its input, and
 * reuses the objects that did not change.
 */
import type { MonitorEvent, ShardView, StoreSnapshot } from '#protocol/stream.ts';
import type { JournalBody } from './journal.ts';
import {
  EXPOSURES_KEPT,
  REPAIRS_KEPT,
  type Exposure,
  type Loss,
  type NodeEnd,
  type Repair,
  type RepairEnd,
  type UnderReplicatedShard,
  type StoreHistory,
} from './store-history.ts';

/**
 * Applies the snapshot that the headnode sends when its event stream connects. If that snapshot has no store section
 * (`reported`), the history is unchanged.
 */
export function applyStoreSnapshot(
  store: StoreHistory,
  reported: StoreSnapshot | undefined,
  views: readonly ShardView[],
  atMs: number,
): StoreHistory {
  if (reported === undefined) return store;
  const { mode, state, waitingFor, replicas, minInSync, rereplicationDelayMs } = reported;
  const reportedSinceMs = new Map(reported.short);
  const short: Record<number, UnderReplicatedShard> = {};
  for (const { shard, members } of views) {
    if (members.length >= replicas) continue;
    const existing = store.short[shard];
    short[shard] = { sinceMs: earliest(existing?.sinceMs, reportedSinceMs.get(shard)), loss: existing?.loss ?? null };
  }
  const running = new Set(reported.repairs.map(({ repair }) => repair));
  // A repair that is no longer reported ended while the stream was disconnected, with an unknown outcome.
  const knownRepairs = store.repairs.map((repair) =>
    repair.end === null && !running.has(repair.repair) ? { ...repair, end: { how: 'unseen' as const, atMs } } : repair,
  );
  const added = reported.repairs
    .filter(({ repair }) => !knownRepairs.some((other) => other.repair === repair))
    .map(({ startedMs, ...repair }) => ({ ...newRepair(store, repair), startedAtMs: startedMs }));
  return updateExposures(
    {
      ...store,
      status: { mode, state, waitingFor },
      settings: { replicas, minInSync, rereplicationDelayMs },
      short,
      repairs: [...knownRepairs, ...added].slice(-REPAIRS_KEPT),
    },
    atMs,
  );
}

/** Applies an event from the headnode. `before` is the affected shard's replica set (view) before this event. */
export function applyStoreEvent(
  store: StoreHistory,
  event: MonitorEvent,
  before: ShardView | undefined,
  atMs: number,
): StoreHistory {
  switch (event.type) {
    case 'view-changed':
      return viewChanged(store, event, before, atMs);
    case 'repair-started': {
      const { shard, from, to, repair, reason } = event;
      const started = { ...newRepair(store, { repair, shard, from, to, reason }), startedAtMs: atMs };
      return { ...store, repairs: [...store.repairs, started].slice(-REPAIRS_KEPT) };
    }
    case 'repair-finished': {
      const { records, bytes, tookMs } = event;
      return withRepairEnd(store, event, { how: 'finished', atMs, records, bytes, tookMs });
    }
    case 'repair-abandoned':
      return withRepairEnd(store, event, { how: 'abandoned', atMs, reason: event.reason });
    case 'member-dead':
      return withNodeExit(store, event.node, { deadAtMs: atMs });
    case 'views-lost':
      return withStatus(store, { state: 'views-lost', waitingFor: event.waitingFor });
    case 'views-rebuilt': {
      const { by, doubtful, lost } = event;
      const rebuilt = { atMs, by, doubtful, lost };
      return { ...withStatus(store, { state: 'serving', waitingFor: [] }), rebuilt };
    }
    default:
      return store;
  }
}

/** Records the panel's own events about a datanode: kill and remove requests, exits and relaunches. */
export function applyDatanodeEvent(store: StoreHistory, body: Extract<JournalBody, { node: string }>, atMs: number) {
  switch (body.type) {
    case 'node-kill-asked':
    case 'node-remove-asked':
      return withNodeExit(store, body.node, { asked: { by: body.by, atMs } });
    case 'node-exited':
      return withNodeExit(store, body.node, { exited: { cause: body.cause, atMs: body.atMs } });
    case 'node-launched': {
      const existing = store.ends[body.node];
      if (existing === undefined || existing.backAtMs !== null) return store;
      return { ...store, ends: { ...store.ends, [body.node]: { ...existing, backAtMs: atMs } } };
    }
    default:
      return store;
  }
}

const NO_END: NodeEnd = { asked: null, exited: null, deadAtMs: null, backAtMs: null };

/**
 * Adds fields to the record of a node's last exit. If the node has been relaunched since that exit, starts a new
 * record.
 */
function withNodeExit(store: StoreHistory, node: string, added: Partial<NodeEnd>): StoreHistory {
  const existing = store.ends[node];
  const base = existing === undefined || existing.backAtMs !== null ? NO_END : existing;
  return { ...store, ends: { ...store.ends, [node]: { ...base, ...added } } };
}

function withStatus(store: StoreHistory, added: Pick<NonNullable<StoreHistory['status']>, 'state' | 'waitingFor'>) {
  return { ...store, status: { mode: store.status?.mode ?? 'linearizable', ...added } as const };
}

/** Applies a change of a shard's replica set: updates the repair that caused it, and the shard's entry in `short`. */
function viewChanged(
  store: StoreHistory,
  { view, reason, repair }: Extract<MonitorEvent, { type: 'view-changed' }>,
  before: ShardView | undefined,
  atMs: number,
): StoreHistory {
  const { shard, epoch, members } = view;
  // Ignore a stale or repeated change.
  if (before !== undefined && before.epoch >= epoch) return store;
  const next = repair === undefined ? store : withReplicaJoined(store, repair, epoch, atMs);
  const replicas = store.settings?.replicas;
  if (replicas === undefined) return next;

  const previous = store.short[shard];
  const isFullyReplicated = members.length >= replicas;
  if (isFullyReplicated) {
    if (previous === undefined) return next;
    const { [shard]: _, ...otherShards } = next.short;
    return updateExposures({ ...next, short: otherShards }, atMs);
  }

  const lostNodes = before?.members.filter((node) => !members.includes(node)) ?? [];
  const loss: Loss | null = lostNodes.length > 0 ? { epoch, atMs, reason, nodes: lostNodes } : (previous?.loss ?? null);
  const entry: UnderReplicatedShard = { sinceMs: previous === undefined ? atMs : previous.sinceMs, loss };
  return updateExposures({ ...next, short: { ...next.short, [shard]: entry } }, atMs);
}

/** Records that the replica which a repair created has joined its shard. */
function withReplicaJoined(store: StoreHistory, repair: string, epoch: number, atMs: number): StoreHistory {
  return withRepair(store, repair, (existing) =>
    existing.joined === null ? { ...existing, joined: { epoch, atMs } } : existing,
  );
}

function newRepair(store: StoreHistory, repair: Pick<Repair, 'repair' | 'shard' | 'from' | 'to' | 'reason'>) {
  const loss = store.short[repair.shard]?.loss ?? null;
  const [lost] = loss?.nodes ?? [];
  const nodeEnd = lost === undefined ? null : (store.ends[lost] ?? null);
  return { ...repair, loss, nodeEnd, end: null, joined: null };
}

function withRepairEnd(
  store: StoreHistory,
  { shard, to, repair = `${shard}>${to}` }: { shard: number; to: string; repair?: string },
  end: RepairEnd,
): StoreHistory {
  return withRepair(store, repair, (existing) => (existing.end === null ? { ...existing, end } : existing));
}

/**
 * Updates the newest repair with this id. An id can occur more than once, because an aborted transfer may be restarted
 * in the same epoch.
 */
function withRepair(store: StoreHistory, repair: string, change: (repair: Repair) => Repair): StoreHistory {
  const at = store.repairs.findLastIndex((existing) => existing.repair === repair);
  const existing = store.repairs[at];
  if (existing === undefined) return store;
  const next = change(existing);
  return next === existing ? store : { ...store, repairs: store.repairs.with(at, next) };
}

/**
 * Starts an `Exposure` (a period of under-replication) when the first shard becomes under-replicated. Ends the period
 * when the last such shard recovers.
 */
function updateExposures(store: StoreHistory, atMs: number): StoreHistory {
  const rows = Object.values(store.short);
  const last = store.exposures.at(-1);
  const isOpen = last !== undefined && last.toMs === null;
  if (rows.length === 0) {
    return isOpen ? { ...store, exposures: store.exposures.with(-1, { ...last, toMs: atMs }) } : store;
  }
  if (isOpen) {
    if (rows.length <= last.shards) return store;
    return { ...store, exposures: store.exposures.with(-1, { ...last, shards: rows.length }) };
  }
  const fromMs = rows.reduce((first, { sinceMs }) => Math.min(first, sinceMs ?? atMs), atMs);
  const opened: Exposure = { fromMs, toMs: null, shards: rows.length };
  return { ...store, exposures: [...store.exposures, opened].slice(-EXPOSURES_KEPT) };
}

function earliest(existing: number | null | undefined, reported: number | undefined): number | null {
  if (existing === undefined || existing === null) return reported ?? null;
  return reported === undefined ? existing : Math.min(existing, reported);
}
