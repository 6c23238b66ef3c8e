/** The datanode's volume: recovery, identity and log compaction. */
import { randomUUID } from 'node:crypto';
import { rename } from 'node:fs/promises';
import { retryWhileLocked } from '../../shared/platform.ts';
import type { DurableLog } from '../kit/log/durable-log.ts';
import { openStoredLog } from '../kit/log/log-version.ts';
import type { Disk } from '../kit/ports.ts';
import { toOrreryError, type OrreryError } from '../../shared/protocol/errors.ts';
import { unpack } from '../protocol/record-codec.ts';
import { createDatanode } from './core.ts';
import { decodeLogEntry, encodeLogEntry, encodeSnapshot, finishReplay, replay } from './recovery-core.ts';
import { expireOld } from './shard-state.ts';
import type { DatanodeState } from './types.ts';

const RECORDS = 'records';
/**
 * Name prefix of damaged logs that were moved aside. They are never deleted, because one may hold the last replica of a
 * record.
 */
export const QUARANTINE_PREFIX = `${RECORDS}.damaged-`;
/** The log is compacted when its obsolete entries exceed both this size and the size of the live data. */
const LOG_BYTES_MIN = 64 * 1024 * 1024;
/** Replaces `LOG_BYTES_MIN` while disk space is low, so that the log is compacted much sooner. */
const GARBAGE_BYTES_MIN = 256 * 1024;

/** Backoff after a failed snapshot, typically for lack of space. */
const RETRY_MS = 10_000;

export type Storage = { log: DurableLog; state: DatanodeState; entries: number; logBytes: number };
type StorageOptions = { disk: Disk; folder: string; settings: Parameters<typeof createDatanode>[0] };
type OpenOptions = StorageOptions & {
  nowMs: number;
  /** Resolves when other datanodes are confirmed to hold replicas of the damaged data. */
  awaitOtherReplicas(damage: string): Promise<void>;
};

/**
 * Opens the volume and recovers the state. If acknowledged entries are corrupt or missing, any shard may have lost its
 * last write. In that case the log is moved aside (quarantined), and the node starts empty and receives its replicas
 * from peers.
 */
export async function openStorage(options: OpenOptions): Promise<Storage & { quarantined: string | null }> {
  const { disk, folder, settings } = options;
  try {
    return { ...(await recoverStorage(options)), quarantined: null };
  } catch (caught) {
    const error = toOrreryError(caught);
    if (error.code !== 'log-corrupt') throw caught;
    await options.awaitOtherReplicas(error.message);
    await retryWhileLocked(() => rename(`${folder}/${RECORDS}`, `${folder}/${QUARANTINE_PREFIX}${options.nowMs}`));
    await disk.syncFolder(folder);
    return { ...(await recoverStorage({ disk, folder, settings })), quarantined: error.message };
  }
}

async function recoverStorage({ disk, folder, settings }: StorageOptions): Promise<Storage> {
  const { node } = settings;
  const log = await openStoredLog({ disk, folder: `${folder}/${RECORDS}`, node });
  const state = createDatanode(settings);
  let entries = 0;
  let logBytes = 0;
  await log.readSnapshot((part, layout) => {
    logBytes += part.length;
    for (const entry of layout === 'whole' ? unpack(part) : [part]) replay(state, decodeLogEntry(entry));
  });
  await log.replay((bytes) => {
    logBytes += bytes.length;
    replay(state, decodeLogEntry(bytes));
    entries += 1;
  });
  finishReplay(state);
  // A new volume has no id yet.
  if (state.store === '') {
    state.store = randomUUID();
    await log.append([encodeLogEntry({ kind: 'identity', store: state.store })]);
  }
  return { log, state, entries, logBytes };
}

/** Reads the whole log back from disk. Returns a description of any corruption, or null if there is none. */
export async function damageOf(log: DurableLog): Promise<string | null> {
  try {
    await log.readSnapshot(() => undefined);
    await log.replay(() => undefined);
    return null;
  } catch (caught) {
    const error = toOrreryError(caught);
    // Only `log-corrupt` means damage. Other errors can occur when compaction deletes a segment that is being read.
    return error.code === 'log-corrupt' ? error.message : null;
  }
}

/** Decides when to compact the log, and replaces it with a snapshot. */
export class Compaction {
  readonly #log: DurableLog;
  readonly #state: DatanodeState;
  /** Approximate size of the newest snapshot and all entries after it. */
  logBytes: number;
  #isRunning = false;
  /** Monotonic times of the last check and of the last failed snapshot. */
  #checkedMs = 0;
  #failedMs = -Infinity;

  constructor(log: DurableLog, state: DatanodeState, logBytes: number) {
    this.#log = log;
    this.#state = state;
    this.logBytes = logBytes;
  }

  /** Estimated size of a snapshot of the current state. */
  get snapshotBytes(): number {
    let bytes = 0;
    for (const { storedBytes } of this.#state.shards.values()) bytes += storedBytes;
    return bytes;
  }

  /** Whether the log should be compacted now. Low disk space lowers the threshold. */
  isDue(isSpaceLow: boolean, monotonicMs: number): boolean {
    this.#checkedMs = monotonicMs;
    if (this.#isRunning || monotonicMs - this.#failedMs < RETRY_MS) return false;
    const liveBytes = this.snapshotBytes;
    const thresholdBytes = isSpaceLow
      ? Math.max(GARBAGE_BYTES_MIN, liveBytes / 16)
      : Math.max(LOG_BYTES_MIN, liveBytes);
    return this.logBytes - liveBytes > thresholdBytes;
  }

  /** Compacts the log. Call it between two steps of the core, when the state exactly matches the appended entries. */
  async run(nowMs: number): Promise<void> {
    this.#isRunning = true;
    const { windows } = this.#state.settings;
    for (const shard of this.#state.shards.values()) expireOld(shard, windows, nowMs);
    const parts = encodeSnapshot(this.#state);
    const [coveredBytes, snapshotBytes] = [this.logBytes, this.snapshotBytes];
    try {
      await this.#log.writeSnapshot(await this.#log.rollSegment(), parts);
      this.logBytes += snapshotBytes - coveredBytes;
    } catch (error) {
      this.#failedMs = this.#checkedMs;
      throw error;
    } finally {
      this.#isRunning = false;
    }
  }
}

/**
 * Wraps the log so that a full disk makes the node read-only instead of crashing it. Calls `onDiskFull` for the first
 * append that fails for lack of space. The promises of all such appends never settle, so their entries are never
 * acknowledged.
 */
export function guardLog(log: DurableLog, onDiskFull: (error: OrreryError) => void): Pick<DurableLog, 'append'> {
  let isFull = false;
  return {
    append: (entries) =>
      log.append(entries).catch((caught: unknown) => {
        const error = toOrreryError(caught);
        if (error.code !== 'disk-full') throw error;
        if (!isFull) onDiskFull(error);
        isFull = true;
        return new Promise<number>(() => undefined);
      }),
  };
}
