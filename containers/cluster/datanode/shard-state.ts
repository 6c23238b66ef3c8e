/**
 * State of one shard on a datanode: its role, log, committed records and deduplication tables.
 *
 * A shard starts as `absent`. Its role changes as follows:
 * - Any role → `promoting`: a newer view names this node as primary.
 * - `promoting` → `primary`: the view is durable here, and every member has this node's log.
 * - Any role → `secondary`: a newer view lists this node as a member, but not as primary.
 * - Any role → `learner`: a primary starts sending a snapshot to this node, which is not a member of its view.
 * - `promoting` or `primary` → `deposed`: a follower reports a higher epoch. The shard waits for the newer view.
 * - Any role → `absent`: a newer view omits this node. The shard's data is deleted.
 * - Any role but `absent` → `restarted`: the process restarts, and the shard waits for a newer epoch. A learner with an
 *   incomplete snapshot becomes `absent` instead.
 */
import { ChurnMap } from '../algorithms/churn-map.ts';
import type { StoredOperation } from '../protocol/store-messages.ts';
import type { WriteEntry } from '../protocol/record-codec.ts';
import type { ShardView } from '../../shared/protocol/stream.ts';
import type { PrimaryState } from './lead-state.ts';
import { isExpired, RETRY_PREFIX, Retries } from './retries.ts';

export type ShardRole = 'absent' | 'restarted' | 'learner' | 'secondary' | 'promoting' | 'primary' | 'deposed';

export class Shard {
  readonly shard: number;
  /** Epoch of the newest known view; messages of older epochs are rejected. */
  epoch = 0;
  view: ShardView | null = null;
  role: ShardRole = 'absent';
  /**
   * The last epoch in which this log was reconciled with the primary's. Replicated writes (PREPARE) are accepted only
   * in that epoch.
   */
  reconciledEpoch = 0;
  /** Whether the view of `reconciledEpoch` has been written to this secondary's disk. */
  isViewDurable = false;
  /** Committed state: the newest write of each key; deletes stay as tombstones. */
  records = new Map<string, WriteEntry>();
  /** Deduplication table for committed writes with a client's Idempotency-Key, by operation id, oldest first. */
  operations = new Map<string, StoredOperation>();
  /** Deduplication table for committed writes with a retry id that a gateway generated. */
  retries = new Retries();
  /**
   * The highest version of any tombstone that was dropped. A key without a record starts above it, so that the versions
   * of a key never repeat.
   */
  versionFloor = 0;
  /** Seq of the last committed entry. */
  committed = 0;
  /** Seq of the last entry on this node's disk. It may lag behind `committed` while a new view is being persisted. */
  durable = 0;
  /** Seq of the last appended entry. */
  last = 0;
  /**
   * Log entries `logFloor + 1` to `last`, by seq. Only uncommitted entries and those that a learner (a new replica)
   * still needs are kept.
   */
  log = new ChurnMap<number, WriteEntry>();
  logFloor = 0;
  /** Cache of the non-deleted keys in sorted order, for list requests. Null when the set of keys has changed. */
  sortedKeys: string[] | null = null;
  liveRecords = 0;
  valueBytes = 0;
  /** Total encoded size of the writes in `records`. */
  storedBytes = 0;
  /** Total encoded size of the writes in `log`. */
  logBytes = 0;
  /** Keys whose checksum failure has been reported. */
  damaged = new Set<string>();
  /** The primary's replication state. Null unless the role is `promoting` or `primary`. */
  lead: PrimaryState | null = null;
  /**
   * A learner's progress in receiving a snapshot: of `chunks` in total, `taken` have arrived and `durable` are on disk.
   * `base` is the seq at which the snapshot was taken.
   */
  learned: { taken: number; durable: number; chunks: number; base: number } | null = null;

  /** Creates an empty shard in role `absent`. */
  constructor(shard: number) {
    this.shard = shard;
  }

  /** False for a learner that has not received the complete snapshot. */
  get isComplete(): boolean {
    return this.learned === null || this.learned.taken === this.learned.chunks;
  }

  /** Whether this node holds a complete replica of the shard, which may be stale. */
  get hasData(): boolean {
    return this.role !== 'absent' && this.role !== 'learner' && this.isComplete;
  }
}

/** Clears all data, but keeps the epoch and the view. */
export function wipe(shard: Shard): void {
  const { epoch, view } = shard;
  Object.assign(shard, new Shard(shard.shard), { epoch, view });
}

/**
 * How long operation ids are kept for deduplication, by the primary's clock: `idempotencyKeyMs` for clients'
 * Idempotency-Keys, and `retryMs` for gateways' retry ids.
 */
export type OperationWindows = { idempotencyKeyMs: number; retryMs: number };

/**
 * Returns the id by which an operation is deduplicated. A client's opId is combined with the record key, so it applies
 * only to that key.
 */
export function operationId(opId: string, key: string): string {
  return isRetry(opId) ? opId : `${opId}\n${key}`;
}

/**
 * Whether a gateway generated this operation id. A gateway never reuses an id, so it need not be combined with the
 * record key or checked against the request's content.
 */
function isRetry(id: string): boolean {
  return id.startsWith(RETRY_PREFIX);
}

/** Summarises an operation's content. A retry with the same id must have the same fingerprint. */
export function fingerprintOf(
  entry: { isDelete: boolean; checksum: number; contentType: string },
  bytes: number,
): string {
  return entry.isDelete ? 'delete' : `${entry.checksum}:${bytes}:${entry.contentType}`;
}

/** Appends to the log; the entry's seq must be last + 1. */
export function appendEntry(shard: Shard, entry: WriteEntry): void {
  shard.log.set(entry.seq, entry);
  shard.logBytes += entry.bytes.length;
  shard.last = entry.seq;
}

function dropEntry(shard: Shard, seq: number): void {
  shard.logBytes -= shard.log.get(seq)?.bytes.length ?? 0;
  shard.log.delete(seq);
}

export function truncateLog(shard: Shard, keepTo: number): void {
  for (let seq = keepTo + 1; seq <= shard.last; seq++) dropEntry(shard, seq);
  shard.last = Math.min(shard.last, keepTo);
  shard.durable = Math.min(shard.durable, keepTo);
}

/** Commits entries up to `target` (at most `last`) and calls `applied` for each. Does not trim the log. */
export function commitTo(
  shard: Shard,
  target: number,
  windows: OperationWindows,
  applied: (entry: WriteEntry) => void = () => undefined,
): void {
  const end = Math.min(target, shard.last);
  while (shard.committed < end) {
    const entry = shard.log.get(shard.committed + 1);
    if (entry === undefined) throw new Error(`shard ${shard.shard} lacks entry ${shard.committed + 1}`);
    shard.committed = entry.seq;
    putRecord(shard, entry);
    recordOperation(shard, entry, windows);
    applied(entry);
  }
}

/** Drops committed log entries up to `upTo`. */
export function trimLog(shard: Shard, upTo: number): void {
  const end = Math.min(upTo, shard.committed);
  while (shard.logFloor < end) dropEntry(shard, ++shard.logFloor);
}

export function putRecord(shard: Shard, entry: WriteEntry): void {
  const before = shard.records.get(entry.key);
  const wasLive = before !== undefined && !before.isDelete;
  if (wasLive) {
    shard.liveRecords -= 1;
    shard.valueBytes -= before.valueBytes;
  }
  if (!entry.isDelete) {
    shard.liveRecords += 1;
    shard.valueBytes += entry.valueBytes;
  }
  shard.storedBytes += entry.bytes.length - (before?.bytes.length ?? 0);
  // The set of keys changes when a live record is deleted or an absent one is created.
  if (wasLive === entry.isDelete) shard.sortedKeys = null;
  shard.damaged.delete(entry.key);
  shard.records.set(entry.key, entry);
}

function recordOperation(shard: Shard, entry: WriteEntry, windows: OperationWindows): void {
  const { opId, key, seq, version, isCreation, atMs } = entry;
  if (opId !== '') {
    const operation = { id: operationId(opId, key), seq, version, isCreation, atMs };
    if (isRetry(opId)) shard.retries.add(operation);
    else shard.operations.set(operation.id, { ...operation, fingerprint: fingerprintOf(entry, entry.valueBytes) });
  }
  expireOperations(shard.operations, atMs - windows.idempotencyKeyMs);
  shard.retries.expire(atMs - windows.retryMs);
}

export function putOperation(shard: Shard, operation: StoredOperation): void {
  if (isRetry(operation.id)) shard.retries.add(operation);
  else shard.operations.set(operation.id, operation);
}

export function findOperation(shard: Shard, id: string): StoredOperation | undefined {
  return isRetry(id) ? shard.retries.find(id) : shard.operations.get(id);
}

/**
 * Removes expired deduplication entries. On commit, the cutoff comes from the log entry rather than the local clock, so
 * that all replicas agree.
 */
function expireOperations(operations: Map<string, StoredOperation>, beforeMs: number): void {
  if (operations.size === 0) return;
  for (const [id, { atMs }] of operations) {
    if (!isExpired(atMs, beforeMs)) return;
    operations.delete(id);
  }
}

/** Expires operations and tombstones by the local clock, without waiting for the next write. */
export function expireOld(shard: Shard, windows: OperationWindows, nowMs: number): void {
  expireOperations(shard.operations, nowMs - windows.idempotencyKeyMs);
  shard.retries.expire(nowMs - windows.retryMs);
  // Keep tombstones while a snapshot transfer is iterating over the records.
  const isBeingCopied = [...(shard.lead?.followers.values() ?? [])].some(({ transfer }) => transfer !== null);
  if (!isBeingCopied) dropTombstones(shard, nowMs - windows.idempotencyKeyMs);
}

/** Drops tombstones older than `beforeMs`, and raises `versionFloor` so that their versions are never reused. */
export function dropTombstones(shard: Shard, beforeMs: number): void {
  for (const [key, entry] of shard.records) {
    if (!entry.isDelete || !isExpired(entry.atMs, beforeMs)) continue;
    shard.versionFloor = Math.max(shard.versionFloor, entry.version);
    shard.storedBytes -= entry.bytes.length;
    shard.records.delete(key);
  }
}
