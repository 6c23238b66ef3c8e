/**
 * Splits a shard's committed state into chunks, to send to a learner (a new replica) or to write to this node's own log
 * snapshot.
 */
import type { WriteEntry } from '../protocol/record-codec.ts';
import type { StoredOperation } from '../protocol/store-messages.ts';
import type { Shard } from './shard-state.ts';

export type Chunk = { entries: WriteEntry[]; operations: StoredOperation[] };
type Limits = { chunkBytes: number; chunkOperations: number };

/**
 * A snapshot transfer in progress. Only one chunk is in memory; the others are read from the shard on demand. `base` is
 * the last committed seq when the transfer began. Later writes are skipped, because they are sent from the log after
 * the snapshot.
 */
export type SnapshotTransfer = {
  readonly base: number;
  /** Total number of chunks; at least 1, even for an empty shard. */
  readonly chunks: number;
  readonly totalBytes: number;
  /** Number of the chunk in flight, counted from 1. It is 0 while the `learn-begin` message is in flight. */
  number: number;
  chunk: Chunk | null;
  sentBytes: number;
  /** True while the rate limiter delays the next chunk. */
  isThrottled: boolean;
  /** Number of records in each chunk. */
  readonly counts: readonly number[];
  readonly records: Iterator<WriteEntry>;
  readonly operations: Iterator<StoredOperation>;
  readonly operationsPerChunk: number;
};

/** Plans a snapshot of the shard's committed state. No record may be removed from the shard until the transfer ends. */
export function beginTransfer(shard: Shard, { chunkBytes, chunkOperations }: Limits): SnapshotTransfer {
  const counts: number[] = [];
  let count = 0;
  let bytes = 0;
  let totalBytes = 0;
  for (const entry of shard.records.values()) {
    if (count > 0 && bytes + entry.bytes.length > chunkBytes) {
      counts.push(count);
      count = 0;
      bytes = 0;
    }
    count += 1;
    bytes += entry.bytes.length;
    totalBytes += entry.bytes.length;
  }
  counts.push(count);
  const operations = shard.operations.size + shard.retries.size;
  return {
    base: shard.committed,
    chunks: Math.max(counts.length, Math.ceil(operations / chunkOperations)),
    totalBytes,
    number: 0,
    chunk: null,
    sentBytes: 0,
    isThrottled: false,
    counts,
    records: shard.records.values(),
    operations: operationsOf(shard, shard.committed),
    operationsPerChunk: chunkOperations,
  };
}

export function nextChunk(transfer: SnapshotTransfer): Chunk {
  const entries = takeCommitted(transfer.records, transfer.counts[transfer.number] ?? 0, transfer.base);
  const operations = takeCommitted(transfer.operations, transfer.operationsPerChunk, transfer.base);
  transfer.number += 1;
  transfer.chunk = { entries, operations };
  return transfer.chunk;
}

export function* chunksOf(shard: Shard, limits: Limits): Generator<Chunk> {
  const transfer = beginTransfer(shard, limits);
  while (transfer.number < transfer.chunks) yield nextChunk(transfer);
}

/** Reads the next `count` items and keeps those with a seq up to `base`. */
function takeCommitted<Item extends { seq: number }>(from: Iterator<Item>, count: number, base: number): Item[] {
  const items: Item[] = [];
  for (let at = 0; at < count; at++) {
    const { done, value } = from.next();
    if (done === true) break;
    if (value.seq <= base) items.push(value);
  }
  return items;
}

/**
 * Yields the deduplication entries up to seq `base`. The chunks were planned for exactly these entries, so later ones
 * are skipped.
 */
function* operationsOf({ operations, retries }: Shard, base: number): Generator<StoredOperation> {
  for (const operation of operations.values()) if (operation.seq <= base) yield operation;
  for (const operation of retries.values()) if (operation.seq <= base) yield operation;
}
