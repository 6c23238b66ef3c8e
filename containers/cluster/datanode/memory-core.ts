/**
 * Memory accounting for records. When this node's memory is full, writes that grow a record are rejected, both by this
 * node and by every primary that replicates to it. Deletes are still accepted.
 */
import type { WriteEntry } from '../protocol/record-codec.ts';
import type { StoreResponse } from '../protocol/store-messages.ts';
import type { PrimaryState } from './lead-state.ts';
import { expireOld, type Shard } from './shard-state.ts';
import type { DatanodeState, DatanodeOutbox } from './types.ts';

/** Estimated memory overhead per stored write: the object, the key string and the map slot. */
const WRITE_BYTES = 600;
/** Estimated memory per deduplication entry for a client's Idempotency-Key. */
const OPERATION_BYTES = 400;
/** Estimated memory per deduplication entry for a gateway's retry id. */
const RETRY_BYTES = 80;
/** How often a node repeats to its primaries that its memory is full, in case a report was lost. */
const REPORT_INTERVAL_MS = 500;
/** How long a primary trusts a follower's report that its memory is full. */
const REPORT_TTL_MS = 2_000;
const MEBIBYTE = 1024 * 1024;
/**
 * Hard limit, as a multiple of the memory limit. Up to this, a record may still be overwritten with a value of the same
 * size. Writes that shrink a record are always accepted.
 */
const HARD_LIMIT_FACTOR = 1.25;

export class Memory {
  usedBytes = 0;
  /** When this node last reported that its memory is full; null while it has memory available. */
  reportedAtMs: number | null = null;
  /** For each peer that reported full memory, the time at which that report expires. */
  fullUntilMs = new Map<string, number>();
}

function bytesOf({ storedBytes, logBytes, records, log, operations, retries }: Shard): number {
  const writes = (records.size + log.size) * WRITE_BYTES;
  return storedBytes + logBytes + writes + operations.size * OPERATION_BYTES + retries.size * RETRY_BYTES;
}

export function isMemoryFull({ memory, settings }: DatanodeState): boolean {
  return memory.usedBytes >= settings.memoryBytesMax;
}

/** Adds a write to the estimated memory use. The next tick recomputes the estimate from scratch. */
export function accountForWrite({ memory }: DatanodeState, entry: WriteEntry): void {
  memory.usedBytes += entry.bytes.length + WRITE_BYTES;
}

/** Recomputes memory use and notifies the primaries of local shards when this node is full, or no longer full. */
export function tickMemory(out: DatanodeOutbox): void {
  const { state, nowMs } = out;
  const { memory, settings, shards } = state;
  let usedBytes = 0;
  for (const shard of shards.values()) usedBytes += bytesOf(shard);
  memory.usedBytes = usedBytes;
  const isFull = isMemoryFull(state);
  if (!isFull && memory.reportedAtMs === null) return;
  if (isFull && memory.reportedAtMs !== null && nowMs - memory.reportedAtMs < REPORT_INTERVAL_MS) return;
  memory.reportedAtMs = isFull ? nowMs : null;
  if (isFull) for (const shard of shards.values()) expireOld(shard, settings.windows, nowMs);
  const primaries = new Set([...shards.values()].map(({ view }) => view?.primary ?? settings.node));
  primaries.delete(settings.node);
  for (const to of primaries) out.send(to, { t: 'memory', isFull });
}

export function onMemoryReport({ memory }: DatanodeState, from: string, isFull: boolean, nowMs: number): void {
  if (isFull) memory.fullUntilMs.set(from, nowMs + REPORT_TTL_MS);
  else memory.fullUntilMs.delete(from);
}

/** Returns `store-full` if this node or a follower lacks the memory to grow a record by `bytes`; otherwise null. */
export function checkGrowth(
  state: DatanodeState,
  lead: PrimaryState,
  bytes: number,
  nowMs: number,
): StoreResponse | null {
  if (bytes < 0) return null;
  const { memory, settings } = state;
  const limit = Math.round(settings.memoryBytesMax / MEBIBYTE);
  const storeFull = (node: string): StoreResponse => ({ t: 'refused', code: 'store-full', details: { node, limit } });
  // Above the hard limit, reject even an overwrite of the same size. It needs extra memory until all followers have
  // acknowledged it.
  if (memory.usedBytes >= settings.memoryBytesMax * HARD_LIMIT_FACTOR) return storeFull(settings.node);
  if (bytes === 0) return null;
  if (isMemoryFull(state)) return storeFull(settings.node);
  if (memory.fullUntilMs.size === 0) return null;
  for (const { node, isInAckSet } of lead.followers.values()) {
    if (isInAckSet && (memory.fullUntilMs.get(node) ?? 0) > nowMs) return storeFull(node);
  }
  return null;
}
