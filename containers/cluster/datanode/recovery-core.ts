/**
 * Encodes log entries and recovers the datanode's state from them. A recovered shard does not resume its former role:
 * it stays `restarted` until it receives a newer epoch. A shard's data is stored as a header entry followed by
 * `learn-chunk` entries. The header is `shard` in this node's own snapshot, and `learn-begin` in a snapshot received
 * from the primary.
 */
import { OrreryError } from '../../shared/protocol/errors.ts';
import { decodeWrite, pack, unpack, type WriteEntry } from '../protocol/record-codec.ts';
import type { StoredOperation } from '../protocol/store-messages.ts';
import type { ShardView } from '../../shared/protocol/stream.ts';
import { chunksOf } from './snapshot-chunks-core.ts';
import { shardOf, applyChunk } from './follow-core.ts';
import { appendEntry, commitTo, truncateLog, trimLog, wipe, type Shard } from './shard-state.ts';
import type { DatanodeState, DatanodeLogEntry } from './types.ts';

/**
 * Tags in the first byte of a log entry, which identify its encoding. A write gets no extra tag byte, because its own
 * encoding starts with the format version, 1.
 */
const WRITE = 1;
const PLAIN = 2;
const PACKED = 3;

/**
 * The entry that starts a shard in a log snapshot. It is followed by the shard's committed data as `learn-chunk`
 * entries, and then by its uncommitted writes.
 */
type ShardHead = {
  kind: 'shard';
  shard: number;
  epoch: number;
  view: ShardView | null;
  chunks: number;
  base: number;
  /** The highest version of any dropped tombstone. New records start above it, so that versions never repeat. */
  versionFloor: number;
};
type StoredEntry = DatanodeLogEntry | ShardHead;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function encodeLogEntry(entry: StoredEntry): Uint8Array {
  if (entry.kind === 'write') return entry.bytes;
  if (entry.kind === 'learn-chunk') {
    const { entries, ...meta } = entry;
    return tagged(PACKED, pack([encoder.encode(JSON.stringify(meta)), ...entries.map(({ bytes }) => bytes)]));
  }
  return tagged(PLAIN, encoder.encode(JSON.stringify(entry)));
}

/**
 * Decodes a log entry. The result does not reference `bytes`, so the caller may reuse that buffer. Throws
 * `log-corrupt`.
 */
export function decodeLogEntry(bytes: Uint8Array): StoredEntry {
  try {
    if (bytes[0] === WRITE) return decodeWrite(bytes);
    if (bytes[0] === PLAIN) return JSON.parse(decoder.decode(bytes.subarray(1))) as StoredEntry;
    if (bytes[0] === PACKED) {
      const [head, ...entries] = unpack(bytes.subarray(1));
      const meta = JSON.parse(decoder.decode(head)) as { shard: number; number: number; operations: StoredOperation[] };
      return { ...meta, kind: 'learn-chunk', entries: entries.map(decodeWrite) };
    }
  } catch {
    // The entry is malformed although its checksum is valid. Throw the error below.
  }
  throw new OrreryError('log-corrupt', { node: 'this datanode', where: `an entry of ${bytes.length} bytes` });
}

/** Applies one log entry during recovery. */
export function replay(state: DatanodeState, entry: StoredEntry): void {
  switch (entry.kind) {
    case 'identity':
      state.store = entry.store;
      return;
    case 'write':
      return replayWrite(state, shardOf(state, entry.shard), entry);
    case 'view': {
      const shard = shardOf(state, entry.view.shard);
      truncateLog(shard, entry.keepTo);
      Object.assign(shard, { epoch: entry.view.epoch, view: entry.view, role: 'restarted' });
      return;
    }
    case 'drop': {
      const shard = shardOf(state, entry.shard);
      wipe(shard);
      Object.assign(shard, { epoch: entry.epoch, view: entry.view ?? null });
      return;
    }
    case 'shard':
    case 'learn-begin': {
      const { chunks, base, versionFloor, view } = entry;
      const shard = shardOf(state, entry.kind === 'shard' ? entry.shard : entry.view.shard);
      wipe(shard);
      const epoch = entry.kind === 'shard' ? entry.epoch : entry.view.epoch;
      Object.assign(shard, { epoch, view, versionFloor, role: 'restarted' });
      shard.learned = { taken: 0, durable: 0, chunks, base };
      return;
    }
    case 'learn-chunk': {
      const shard = shardOf(state, entry.shard);
      applyChunk(shard, entry);
      if (shard.learned !== null) shard.learned.durable = shard.learned.taken;
    }
  }
}

function replayWrite(state: DatanodeState, shard: Shard, entry: WriteEntry): void {
  if (entry.seq !== shard.last + 1) {
    throw new OrreryError('log-corrupt', {
      node: state.settings.node,
      where: `shard ${entry.shard}: entry ${entry.seq} after ${shard.last}`,
    });
  }
  appendEntry(shard, entry);
  commitTo(shard, entry.committed, state.settings.windows);
  trimLog(shard, shard.committed);
}

/**
 * Ends the replay: discards shards that were only partly received from their primary, and marks all entries as durable.
 */
export function finishReplay(state: DatanodeState): void {
  for (const shard of state.shards.values()) {
    if (!shard.isComplete) wipe(shard);
    shard.learned = null;
    shard.durable = shard.last;
    if (shard.role !== 'absent') shard.role = 'restarted';
  }
}

/** Yields the contents of a log snapshot: entries that rebuild the node's state. */
export function* snapshotEntries(state: DatanodeState): Generator<StoredEntry> {
  yield { kind: 'identity', store: state.store };
  for (const shard of state.shards.values()) {
    const { shard: shardNumber, epoch, view, versionFloor, committed: base } = shard;
    if (shard.role === 'absent') {
      yield { kind: 'drop', shard: shardNumber, epoch, ...(view !== null && { view }) };
      continue;
    }
    const head = { kind: 'shard', shard: shardNumber, epoch, view, versionFloor } as const;
    if (shard.learned !== null && !shard.isComplete) {
      // This shard is still being received from its primary. Save the chunks so far; the remaining ones will be
      // appended to the log after this snapshot.
      yield { ...head, chunks: shard.learned.chunks, base: shard.learned.base };
      yield* partialChunks(shard, shard.learned.taken);
      continue;
    }
    const chunks = [...chunksOf(shard, state.settings)];
    yield { ...head, chunks: chunks.length, base };
    for (const [at, chunk] of chunks.entries())
      yield { kind: 'learn-chunk', shard: shardNumber, number: at + 1, ...chunk };
    for (let seq = shard.committed + 1; seq <= shard.last; seq++) {
      const entry = shard.log.get(seq);
      if (entry !== undefined) yield entry;
    }
  }
}

/** Splits the data of a partly received shard into as many chunks as have been received so far (`taken`). */
function* partialChunks(shard: Shard, taken: number): Generator<StoredEntry> {
  const entries = [...shard.records.values()];
  const operations = [...shard.operations.values(), ...shard.retries.values()];
  const part = <Item>(items: Item[], chunkNumber: number): Item[] => {
    const perChunk = Math.ceil(items.length / taken);
    return items.slice((chunkNumber - 1) * perChunk, chunkNumber * perChunk);
  };
  for (let chunkNumber = 1; chunkNumber <= taken; chunkNumber++) {
    const content = { entries: part(entries, chunkNumber), operations: part(operations, chunkNumber) };
    yield { kind: 'learn-chunk', shard: shard.shard, number: chunkNumber, ...content };
  }
}

/**
 * Captures the current state for a log snapshot, as a sequence of encoded entries. Writes are immutable, so they are
 * captured by reference and encoded lazily, without duplicating the values in memory.
 */
export function encodeSnapshot(state: DatanodeState): Iterable<Uint8Array> {
  return encoded([...snapshotEntries(state)]);
}

function* encoded(entries: readonly StoredEntry[]): Generator<Uint8Array> {
  for (const entry of entries) yield encodeLogEntry(entry);
}

function tagged(tag: number, bytes: Uint8Array): Uint8Array {
  const result = new Uint8Array(1 + bytes.length);
  result[0] = tag;
  result.set(bytes, 1);
  return result;
}
