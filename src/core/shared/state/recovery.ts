/**
 * Derives missing replicas, re-replication progress and the cause of each repair from the store's history. A repair is
 * one transfer that creates a replica. `store-history.ts` documents the types.
 */
import type { RecoveryProgress, ShardView, StoreReason } from '#protocol/stream.ts';
import type { NodeSnapshot } from './cluster-snapshot.ts';
import type { Actor, ExitCause } from './journal.ts';
import type { Exposure, Loss, NodeEnd, Repair, StoreHistory } from './store-history.ts';

export type UnderReplication = {
  shards: number;
  /**
   * Number of under-replicated shards. Of these, `unwritable` have too few replicas for writes, and `lost` have none.
   */
  underReplicated: number;
  unwritable: number;
  lost: number;
  replicasMissing: number;
  transfersRunning: number;
  /** Number of missing replicas that cannot be re-created, because no spare datanode is ready. */
  replicasWithoutNode: number;
  /**
   * When the oldest current under-replication began; null if there is none. If `isSinceKnown` is false, it may have
   * begun earlier.
   */
  exposedSinceMs: number | null;
  isSinceKnown: boolean;
  /**
   * When the next re-replication is due to start; null if none is scheduled. Re-replication is delayed, in case the
   * lost node returns.
   */
  dueAtMs: number | null;
};

type StoreNow = { views: readonly ShardView[]; nodes: readonly NodeSnapshot[]; store: StoreHistory };

/** Summarises the current under-replication; null until the headnode has reported the replication factor. */
export function underReplicationOf({ views, nodes, store }: StoreNow): UnderReplication | null {
  const { settings, short, repairs } = store;
  if (settings === null) return null;
  const { replicas, minInSync, rereplicationDelayMs } = settings;
  const shardsInRepair = new Set(repairs.filter(({ end }) => end === null).map(({ shard }) => shard));
  const readyDatanodes = nodes.filter(({ role, state }) => role === 'datanode' && state === 'ready').length;
  const replicaCounts = views.map(({ members }) => members.length);
  const missing = replicaCounts.map((count) => Math.max(0, replicas - count));
  const shortShards = Object.entries(short);
  const waiting = shortShards.filter(([shard, { loss }]) => loss !== null && !shardsInRepair.has(Number(shard)));
  const dueTimesMs = waiting.map(([, { loss }]) => (loss?.atMs ?? 0) + rereplicationDelayMs);
  const knownStartsMs = shortShards.flatMap(([, { sinceMs }]) => sinceMs ?? []);
  return {
    shards: views.length,
    underReplicated: replicaCounts.filter((count) => count < replicas).length,
    unwritable: replicaCounts.filter((count) => count < minInSync).length,
    lost: replicaCounts.filter((count) => count === 0).length,
    replicasMissing: sum(missing),
    transfersRunning: shardsInRepair.size,
    // A datanode holds at most one replica of a shard, so replicas beyond the number of ready datanodes have no place.
    replicasWithoutNode: sum(replicaCounts.map((count) => Math.max(0, replicas - Math.max(count, readyDatanodes)))),
    exposedSinceMs: knownStartsMs.length === 0 ? null : Math.min(...knownStartsMs),
    isSinceKnown: knownStartsMs.length === shortShards.length,
    dueAtMs: dueTimesMs.length === 0 ? null : Math.min(...dueTimesMs),
  };
}

/** Re-replication progress; null where nothing has been measured yet. */
export type RepairProgress = { bytesRemaining: number | null; bytesPerSecond: number | null; etaMs: number | null };

/**
 * Estimates the remaining repair time from the transfer rate of the current repairs. The rate is in bytes per second if
 * byte counts are available, and otherwise in replicas per second. There is no estimate while a missing replica has no
 * datanode to go to.
 */
export function progressOf(
  store: StoreHistory,
  shortage: UnderReplication,
  recovery: RecoveryProgress | undefined,
  nowMs: number,
): RepairProgress {
  const isFullyReplicated = shortage.replicasMissing + shortage.transfersRunning === 0;
  const bytesRemaining = isFullyReplicated ? 0 : (recovery?.bytesRemaining ?? null);
  // Use the running repairs, and all others that started since the store became under-replicated.
  const sinceMs = shortage.exposedSinceMs ?? -Infinity;
  const currentRepairs = store.repairs.filter(({ end, startedAtMs }) => end === null || startedAtMs >= sinceMs);
  const finished = currentRepairs.flatMap(({ end }) => (end?.how === 'finished' ? end : []));
  const isTransferring = currentRepairs.some(({ end }) => end === null);
  if (!isTransferring) return { bytesRemaining, bytesPerSecond: null, etaMs: null };

  const spentMs = nowMs - Math.min(...currentRepairs.map(({ startedAtMs }) => startedAtMs));
  const bytesOfRunning = sum((recovery?.running ?? []).map(([, sentBytes]) => sentBytes));
  const bytesDone = sum(finished.map(({ bytes }) => bytes)) + bytesOfRunning;
  const bytesPerSecond = bytesDone > 0 && spentMs > 0 ? (bytesDone / spentMs) * 1_000 : null;
  const replicasLeft = Math.max(shortage.replicasMissing, shortage.transfersRunning);
  const etaByBytesMs = bytesPerSecond === null || !bytesRemaining ? null : (bytesRemaining / bytesPerSecond) * 1_000;
  const etaByReplicasMs = finished.length === 0 ? null : (replicasLeft * spentMs) / finished.length;
  const etaMs = shortage.replicasWithoutNode > 0 ? null : (etaByBytesMs ?? etaByReplicasMs);
  return { bytesRemaining, bytesPerSecond, etaMs };
}

/** The repairs that one event caused. `endedAtMs` is null until at least one repair has started and all have ended. */
export type RepairIncident = {
  id: string;
  reason: StoreReason;
  loss: Loss | null;
  nodeEnd: NodeEnd | null;
  /** Oldest first. */
  repairs: Repair[];
  /** The number of shards that lost a replica and whose transfer has not started. */
  waitingShards: number;
  startedAtMs: number;
  endedAtMs: number | null;
};

/**
 * Replica losses with the same reason form one incident if they occur within this time. The same limit groups transfers
 * that no loss caused.
 */
const INCIDENT_WINDOW_MS = 10_000;

/** Groups repairs into incidents, newest first. */
export function repairIncidentsOf(repairs: readonly Repair[]): RepairIncident[] {
  const incidents: RepairIncident[] = [];
  for (const repair of repairs) {
    const existing = incidents.findLast((incident) => belongsTo(repair, incident));
    if (existing === undefined) {
      const { loss, nodeEnd, startedAtMs, shard } = repair;
      const id = `${startedAtMs}/${shard}/${repair.to}`;
      const reason = loss?.reason ?? repair.reason;
      incidents.push({ id, reason, loss, nodeEnd, repairs: [repair], waitingShards: 0, startedAtMs, endedAtMs: null });
    } else existing.repairs.push(repair);
  }
  for (const incident of incidents) {
    const ends = incident.repairs.map(({ end }) => end?.atMs ?? null);
    incident.endedAtMs = ends.includes(null) ? null : Math.max(...ends.map(Number));
  }
  return incidents.toReversed();
}

/** Like `repairIncidentsOf`, but also includes replica losses whose repair has not started yet. */
export function storeIncidentsOf({ repairs, short, ends }: StoreHistory): RepairIncident[] {
  const incidents = repairIncidentsOf(repairs);
  for (const [shard, { loss }] of Object.entries(short)) {
    if (loss === null) continue;
    const hasRepair = repairs.some((repair) => repair.shard === Number(shard) && repair.loss?.epoch === loss.epoch);
    if (hasRepair) continue;
    const existing = incidents.find((incident) => incident.loss !== null && isSameLoss(loss, incident.loss));
    if (existing !== undefined) existing.waitingShards++;
    else {
      const { reason, atMs, nodes } = loss;
      const nodeEnd = reason.code === 'dead' ? (ends[reason.node] ?? null) : null;
      const id = `${atMs}/${nodes.join()}`;
      incidents.push({ id, reason, loss, nodeEnd, repairs: [], waitingShards: 1, startedAtMs: atMs, endedAtMs: null });
    }
  }
  return incidents.toSorted((a, b) => b.startedAtMs - a.startedAtMs);
}

const isSameLoss = (a: Loss, b: Loss): boolean =>
  isSameReason(a.reason, b.reason) && Math.abs(a.atMs - b.atMs) <= INCIDENT_WINDOW_MS;

function belongsTo(repair: Repair, { reason, loss, repairs }: RepairIncident): boolean {
  if ((repair.loss === null) !== (loss === null)) return false;
  if (repair.loss !== null && loss !== null) return isSameLoss(repair.loss, loss);
  const last = repairs.at(-1);
  return (
    isSameReason(repair.reason, reason) &&
    repair.startedAtMs - (last?.end?.atMs ?? last?.startedAtMs ?? 0) <= INCIDENT_WINDOW_MS
  );
}

const isSameReason = (a: StoreReason, b: StoreReason): boolean => JSON.stringify(a) === JSON.stringify(b);

/**
 * One step in an incident's timeline.
 * - Node steps: `asked` (a kill or removal was requested), `exited`, `dead` (declared dead) and `back` (relaunched).
 * - Replica steps: `lost` and `joined` (new replicas joined their shards).
 * - All others are transfer steps. `unseen` transfers ended while the headnode's stream was disconnected.
 */
export type RepairStep = { atMs: number; node?: string } & (
  | { what: 'asked'; by: Actor }
  | { what: 'exited'; cause: ExitCause }
  | { what: 'dead' | 'back' }
  | { what: 'lost'; reason: StoreReason; nodes: string[]; shards: number }
  | { what: 'started'; transfers: number }
  | { what: 'finished'; transfers: number; records: number; bytes: number }
  | { what: 'abandoned'; transfers: number; reason: StoreReason }
  | { what: 'unseen'; transfers: number }
  | { what: 'joined'; shards: number }
);

/** The steps of an incident in order, from the node's exit to the last new replica. */
export function repairStepsOf({ loss, nodeEnd, repairs, waitingShards }: RepairIncident): RepairStep[] {
  const steps: RepairStep[] = [];
  const [node = ''] = loss?.nodes ?? [];
  if (nodeEnd?.asked) steps.push({ what: 'asked', node, ...nodeEnd.asked });
  if (nodeEnd?.exited) steps.push({ what: 'exited', node, ...nodeEnd.exited });
  if (nodeEnd && nodeEnd.deadAtMs !== null) steps.push({ what: 'dead', node, atMs: nodeEnd.deadAtMs });
  if (nodeEnd && nodeEnd.backAtMs !== null) steps.push({ what: 'back', node, atMs: nodeEnd.backAtMs });
  if (loss) {
    const shards = new Set(repairs.map(({ shard }) => shard)).size + waitingShards;
    steps.push({ what: 'lost', atMs: loss.atMs, reason: loss.reason, nodes: loss.nodes, shards });
  }
  if (repairs.length > 0)
    steps.push({
      what: 'started',
      atMs: Math.min(...repairs.map((transfer) => transfer.startedAtMs)),
      transfers: repairs.length,
    });
  steps.push(...endSteps(repairs));
  const joined = repairs.flatMap((repair) => repair.joined ?? []);
  if (joined.length > 0) {
    steps.push({ what: 'joined', atMs: Math.max(...joined.map(({ atMs }) => atMs)), shards: joined.length });
  }
  return steps.toSorted((a, b) => a.atMs - b.atMs);
}

function endSteps(repairs: readonly Repair[]): RepairStep[] {
  const ends = repairs.flatMap(({ end }) => end ?? []);
  const steps: RepairStep[] = [];
  const finished = ends.filter((end) => end.how === 'finished');
  if (finished.length > 0) {
    const records = sum(finished.map((end) => end.records));
    const bytes = sum(finished.map((end) => end.bytes));
    steps.push({ what: 'finished', atMs: latest(finished), transfers: finished.length, records, bytes });
  }
  const abandoned = Map.groupBy(
    ends.filter((end) => end.how === 'abandoned'),
    ({ reason }) => reason,
  );
  for (const [reason, group] of abandoned) {
    steps.push({ what: 'abandoned', atMs: latest(group), transfers: group.length, reason });
  }
  const unseen = ends.filter((end) => end.how === 'unseen');
  if (unseen.length > 0) steps.push({ what: 'unseen', atMs: latest(unseen), transfers: unseen.length });
  return steps;
}

/** Duration of a current or past period of under-replication, ms. */
export function exposureMs({ fromMs, toMs }: Exposure, nowMs: number): number {
  return Math.max(0, (toMs ?? nowMs) - fromMs);
}

/** Unavailable datanodes, longest outage first. */
export function unavailableNodes(
  nodes: readonly NodeSnapshot[],
): { node: string; state: NodeSnapshot['state']; sinceMs: number }[] {
  return nodes
    .filter(({ role, state }) => role === 'datanode' && (state === 'dead' || state === 'suspect' || state === 'paused'))
    .map(({ node, state, sinceMs, tombstone }) => ({ node, state, sinceMs: tombstone?.atMs ?? sinceMs }))
    .toSorted((a, b) => a.sinceMs - b.sinceMs);
}

const latest = (ends: readonly { atMs: number }[]): number => Math.max(...ends.map(({ atMs }) => atMs));
const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);
