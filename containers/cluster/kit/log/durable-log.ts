/**
 * The write-ahead log that holds all of a container's durable state: segment files and snapshots.
 *
 *   <folder>/<index of the first entry>.log      segments, see log-format.ts
 *   <folder>/<index it covers>.snapshot          see log-snapshots.ts
 */
import { setImmediate as turnOver } from 'node:timers/promises';
import { OrreryError, toOrreryError } from '../../../shared/protocol/errors.ts';
import {
  encodedBytes,
  encodeEntries,
  ENTRY_BYTES_MAX,
  hasLaterWrite,
  isUnmarked,
  markWrite,
  scanEntries,
} from './log-format.ts';
import {
  encodeSnapshot,
  findSnapshot,
  listIndexes,
  readSnapshot,
  snapshotPath,
  type VisitPart,
} from './log-snapshots.ts';
import type { Disk, DiskFile } from '../ports.ts';
import { atTurnEnd } from '../turn-end.ts';

const SEGMENT_BYTES_MAX = 16 * 1024 * 1024;
const BATCH_BYTES_MAX = 4 * 1024 * 1024;

export type DurableLogOptions = {
  disk: Disk;
  folder: string;
  /** A new segment is started when the current one reaches this size. */
  segmentBytesMax?: number;
  /** Name of this node, for error messages. */
  node?: string;
};

type Append = {
  kind: 'append';
  entries: readonly Uint8Array[];
  bytes: number;
  resolve(index: number): void;
  reject(error: OrreryError): void;
};
/** Work that must not overlap with appends: rolling or dropping segments, closing. */
type Exclusive = { kind: 'exclusive'; run(): Promise<void>; reject(error: OrreryError): void };

/**
 * Opens the log in `folder`, creating it if absent, and truncates an incomplete last write. Throws `log-corrupt` if
 * acknowledged entries are missing or damaged. Damage in older segments is detected only by `replay`.
 */
export async function openLog(options: DurableLogOptions): Promise<DurableLog> {
  const log = new DurableLog(options);
  await log.open();
  return log;
}

/**
 * A write-ahead log of opaque entries, indexed from 1 without gaps. It uses group commit: an idle log syncs
 * immediately, and appends that arrive during a sync share the next one. A failed write or sync is never retried. It
 * makes the log unusable, and all later appends reject with `disk-full` or `log-corrupt`.
 */
export class DurableLog {
  readonly #disk: Disk;
  readonly #folder: string;
  readonly #segmentBytesMax: number;
  readonly #node: string;
  /** The index of the first entry of each segment file, ascending. */
  #segments: number[] = [];
  #snapshotIndex: number = 0;
  #lastIndex: number = 0;
  #file: DiskFile | null = null;
  #fileBytes = 0;
  #queue: (Append | Exclusive)[] = [];
  #running = false;
  #snapshotting: Promise<void> = Promise.resolve();
  /** Set once the log has failed or is closed. All later writes reject with it. */
  #poison: OrreryError | null = null;
  #buffer = Buffer.allocUnsafe(64 * 1024);

  constructor({ disk, folder, segmentBytesMax = SEGMENT_BYTES_MAX, node = 'this node' }: DurableLogOptions) {
    this.#disk = disk;
    this.#folder = folder;
    this.#segmentBytesMax = segmentBytesMax;
    this.#node = node;
  }

  get lastIndex(): number {
    return this.#lastIndex;
  }

  async open(): Promise<void> {
    await this.#disk.makeFolder(this.#folder);
    this.#snapshotIndex = (await this.#newestSnapshot()) ?? 0;
    this.#segments = listIndexes(await this.#disk.list(this.#folder), '.log');
    const firstSegment = this.#segments[0];
    const hasGapAfterSnapshot = firstSegment !== undefined && firstSegment > this.#snapshotIndex + 1;
    if (hasGapAfterSnapshot) throw this.#corrupt(`entry ${this.#snapshotIndex + 1}, which is missing`);
    this.#lastIndex = this.#snapshotIndex;
    const lastSegment = this.#segments.at(-1);
    if (lastSegment !== undefined) await this.#openLastSegment(lastSegment);
    // If the newest snapshot is damaged, an older one is usable only if the log holds all entries between the two.
    const newestSnapshot = listIndexes(await this.#disk.list(this.#folder), '.snapshot').at(-1) ?? 0;
    if (this.#lastIndex < newestSnapshot)
      throw this.#corrupt(`the snapshot ${snapshotPath(this.#folder, newestSnapshot)}`);
    await this.#dropCovered();
  }

  async #openLastSegment(firstIndex: number): Promise<void> {
    const path = this.#segmentPath(firstIndex);
    const bytes = bufferOf(await this.#disk.read(path));
    const { entries, validBytes } = scanEntries(bytes);
    if (validBytes < bytes.length) {
      // If the log was written to again after the damaged entry, that entry had been acknowledged, so data is lost.
      // Otherwise a crash only interrupted the last write, which can be truncated.
      if (hasLaterWrite(bytes, validBytes)) throw this.#corrupt(`entry ${firstIndex + entries} in ${path}`);
      await this.#disk.truncate(path, validBytes);
    }
    this.#lastIndex = firstIndex + entries - 1;
    // A segment in format version 1 does not mark where each write starts. Treat it as full, so that new entries go to
    // a new segment and the formats are never mixed.
    const isOld = entries > 0 && isUnmarked(bytes);
    this.#fileBytes = isOld ? Math.max(validBytes, this.#segmentBytesMax) : validBytes;
    // If the snapshot is ahead of the last entry in the log, all segments are obsolete.
    if (this.#lastIndex < this.#snapshotIndex) await this.#dropAll();
  }

  /**
   * Appends entries, and resolves with the index of the last one once they and all earlier entries are durable. Appends
   * resolve in order.
   */
  append(entries: readonly Uint8Array[]): Promise<number> {
    if (this.#poison !== null) return Promise.reject(this.#poison);
    for (const { length } of entries) {
      if (length === 0)
        return Promise.reject(new OrreryError('bad-request', { reason: 'a log entry cannot be empty' }));
      if (length > ENTRY_BYTES_MAX) return Promise.reject(new OrreryError('too-large', { limit: ENTRY_BYTES_MAX }));
    }
    if (entries.length === 0 && !this.#running) return Promise.resolve(this.#lastIndex);
    return new Promise((resolve, reject) => {
      this.#enqueue({ kind: 'append', entries, bytes: encodedBytes(entries), resolve, reject });
    });
  }

  /** Calls `visit` for every entry after the newest snapshot, oldest first. */
  async replay(visit: (entry: Uint8Array, index: number) => void): Promise<void> {
    const lastIndex = this.#lastIndex;
    const segments = [...this.#segments];
    for (const [position, first] of segments.entries()) {
      const endIndex = (segments[position + 1] ?? lastIndex + 1) - 1;
      if (endIndex <= this.#snapshotIndex) continue;
      const path = this.#segmentPath(first);
      const { entries } = scanEntries(bufferOf(await this.#disk.read(path)), (entry, offset) => {
        const index = first + offset;
        if (index > this.#snapshotIndex && index <= endIndex) visit(entry, index);
      });
      if (first + entries - 1 < endIndex) throw this.#corrupt(`entry ${first + entries} in ${path}`);
    }
  }

  /**
   * Visits the parts of the newest snapshot and returns the last index it covers; null if there is none. Parts share
   * memory with the read buffer.
   */
  async readSnapshot(visit: VisitPart): Promise<number | null> {
    const index = await this.#newestSnapshot();
    if (index !== null) await readSnapshot(this.#disk, snapshotPath(this.#folder, index), visit);
    return index;
  }

  /**
   * Ends the current segment, so that a snapshot taken now can replace all existing segments. Resolves with the index
   * of the segment's last entry, once that entry is durable.
   */
  async rollSegment(): Promise<number> {
    let index = 0;
    await this.#exclusive(() => {
      index = this.#lastIndex;
      // Mark the segment as full; the next write starts a new one.
      if (this.#fileBytes > 0) this.#fileBytes = Math.max(this.#fileBytes, this.#segmentBytesMax);
      return Promise.resolve();
    });
    return index;
  }

  /**
   * Writes a snapshot durably, then drops the segments it covers. `parts` is consumed lazily during the write, so its
   * source data must not change.
   */
  writeSnapshot(index: number, parts: Iterable<Uint8Array>): Promise<void> {
    // Write one snapshot at a time, because each removes the files of the previous one.
    const written = this.#snapshotting.then(() => this.#writeSnapshot(index, parts));
    this.#snapshotting = written.catch(() => {});
    return written;
  }

  async #writeSnapshot(index: number, parts: Iterable<Uint8Array>): Promise<void> {
    if (this.#poison !== null) throw this.#poison;
    // Skip a snapshot that is older than the current one. Do not skip one with the same index, because it may replace a
    // damaged file.
    if (index < this.#snapshotIndex) return;
    try {
      await this.#disk.writeWhole(snapshotPath(this.#folder, index), encodeSnapshot(parts));
    } catch (error) {
      // The log stays usable after this failure, because the previous snapshot and all segments are intact.
      throw this.#failureOf(error);
    }
    await this.#exclusive(async () => {
      this.#snapshotIndex = index;
      if (this.#lastIndex <= index) await this.#dropAll();
      await this.#dropCovered();
    });
  }

  async close(): Promise<void> {
    // After a failure the handle is unusable; errors while closing it do not matter.
    if (this.#poison === null) await this.#exclusive(() => this.#closeFile());
    else await this.#closeFile().catch(() => {});
    this.#poison ??= new OrreryError('internal', { reason: 'the log is closed', node: this.#node });
  }

  #exclusive(run: () => Promise<void>): Promise<void> {
    if (this.#poison !== null) return Promise.reject(this.#poison);
    return new Promise((resolve, reject) => {
      this.#enqueue({ kind: 'exclusive', run: async () => resolve(await run()), reject });
    });
  }

  #enqueue(work: Append | Exclusive): void {
    this.#queue.push(work);
    if (this.#running) return;
    this.#running = true;
    // Start at the end of the event loop turn, so that all appends of this turn share one sync and pending network
    // writes go out first.
    atTurnEnd(() => {
      this.#drainQueue().catch((error: unknown) => this.#fail(error));
    });
  }

  async #drainQueue(): Promise<void> {
    while (this.#queue.length > 0) {
      const [next] = this.#queue;
      if (next?.kind === 'exclusive') {
        this.#queue.shift();
        await next.run().catch((error: unknown) => {
          const failure = this.#failureOf(error);
          next.reject(failure);
          // An error other than an OrreryError comes from the disk. Rethrow it, which marks the whole log as failed.
          if (!(error instanceof OrreryError)) throw failure;
        });
        continue;
      }
      const batch = this.#takeBatch();
      try {
        await this.#writeBatch(batch);
      } catch (error) {
        const failure = this.#failureOf(error);
        for (const { reject } of batch) reject(failure);
        throw failure;
      }
      for (const { entries, resolve } of batch) {
        this.#lastIndex += entries.length;
        resolve(this.#lastIndex);
      }
      this.#resolveEmptyAppends();
      // Yield so that this batch's callers run first. Appends that arrive meanwhile share the next sync.
      if (this.#queue.length > 0) await turnOver();
    }
    this.#running = false;
  }

  /**
   * Resolves the appends at the front of the queue that have no entries. Such an append only waits for earlier entries
   * to be durable, and they now are.
   */
  #resolveEmptyAppends(): void {
    for (let [next] = this.#queue; next?.kind === 'append' && next.bytes === 0; [next] = this.#queue) {
      this.#queue.shift();
      next.resolve(this.#lastIndex);
    }
  }

  #takeBatch(): Append[] {
    const batch: Append[] = [];
    let bytes = 0;
    for (const work of this.#queue) {
      if (work.kind !== 'append' || (batch.length > 0 && bytes + work.bytes > BATCH_BYTES_MAX)) break;
      batch.push(work);
      bytes += work.bytes;
    }
    this.#queue.splice(0, batch.length);
    return batch;
  }

  async #writeBatch(batch: readonly Append[]): Promise<void> {
    let bytes = 0;
    for (const work of batch) bytes += work.bytes;
    if (bytes === 0) return;
    if (bytes > this.#buffer.length) this.#buffer = Buffer.allocUnsafe(2 * bytes);
    let offset = 0;
    for (const { entries } of batch) offset = encodeEntries(entries, this.#buffer, offset);
    markWrite(this.#buffer);
    const file = await this.#fileToWrite();
    await file.write(this.#buffer.subarray(0, bytes));
    this.#fileBytes += bytes;
    await file.sync();
  }

  async #fileToWrite(): Promise<DiskFile> {
    const lastSegment = this.#segments.at(-1);
    if (this.#file !== null && this.#fileBytes < this.#segmentBytesMax) return this.#file;
    await this.#closeFile();
    if (lastSegment === undefined || this.#fileBytes >= this.#segmentBytesMax) {
      const newSegment = this.#lastIndex + 1;
      this.#file = await this.#disk.openForAppend(this.#segmentPath(newSegment));
      await this.#disk.syncFolder(this.#folder);
      this.#segments.push(newSegment);
      this.#fileBytes = 0;
      return this.#file;
    }
    this.#file = await this.#disk.openForAppend(this.#segmentPath(lastSegment));
    return this.#file;
  }

  async #closeFile(): Promise<void> {
    const file = this.#file;
    this.#file = null;
    await file?.close();
  }

  /** Deletes older snapshots, and the segments whose entries are all in the current snapshot. */
  async #dropCovered(): Promise<void> {
    const obsolete: string[] = [];
    // A segment's last entry comes just before the next segment's first. Drop the oldest segment while the snapshot
    // includes that last entry.
    while (this.#segments[1] !== undefined && this.#segments[1] <= this.#snapshotIndex + 1) {
      obsolete.push(this.#segmentPath(this.#segments[0] ?? 0));
      this.#segments.shift();
    }
    const names = await this.#disk.list(this.#folder);
    for (const index of listIndexes(names, '.snapshot')) {
      if (index < this.#snapshotIndex) obsolete.push(snapshotPath(this.#folder, index));
    }
    for (const name of names) if (name.endsWith('.tmp')) obsolete.push(`${this.#folder}/${name}`);
    for (const path of obsolete) await this.#disk.remove(path);
    if (obsolete.length > 0) await this.#disk.syncFolder(this.#folder);
  }

  /** Drops all segments, when the snapshot covers every entry. */
  async #dropAll(): Promise<void> {
    await this.#closeFile();
    for (let first = this.#segments.shift(); first !== undefined; first = this.#segments.shift()) {
      await this.#disk.remove(this.#segmentPath(first));
      await this.#disk.syncFolder(this.#folder);
    }
    this.#fileBytes = 0;
    this.#lastIndex = Math.max(this.#lastIndex, this.#snapshotIndex);
  }

  async #newestSnapshot(): Promise<number | null> {
    const index = await findSnapshot(this.#disk, this.#folder);
    if (index === 'damaged') throw this.#corrupt(`the snapshot in ${this.#folder}`);
    return index;
  }

  #segmentPath(first: number): string {
    return `${this.#folder}/${first}.log`;
  }

  #corrupt(where: string): OrreryError {
    return new OrreryError('log-corrupt', { node: this.#node, where });
  }

  #failureOf(error: unknown): OrreryError {
    if (error instanceof OrreryError) return error;
    const code = (error as { code?: unknown } | null)?.code;
    if (code === 'ENOSPC' || code === 'EDQUOT')
      return new OrreryError('disk-full', { node: this.#node }, { cause: error });
    const where = `${this.#folder} (${toOrreryError(error).details['reason'] ?? 'unknown'})`;
    return new OrreryError('log-corrupt', { node: this.#node, where }, { cause: error });
  }

  /** Rejects all queued and future work, because the disk's state is unknown after a failed write or sync. */
  #fail(error: unknown): void {
    this.#poison = this.#failureOf(error);
    const queue = this.#queue;
    this.#queue = [];
    for (const { reject } of queue) reject(this.#poison);
  }
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
