/** The master's log entries and their encoding. Entries hold absolute values, not deltas, so replay is idempotent. */
import type { LeaseToken } from '../../protocol/compute-messages.ts';
import type { BatchEnd, BatchRow, Tally } from './batch-row.ts';
import type { WebhookRow } from './external-row.ts';
import { upgradedEntry, upgradedSnapshot } from './legacy-entries.ts';
import type { TaskQueue } from './queue-state.ts';
import type { Tuning } from './settings.ts';
import type { Idempotency, IdempotencyRow, TaskRow, TaskSpec } from './task-row.ts';

export type MasterLogEntry =
  /**
   * The master started. `epoch` is higher than all earlier epochs, which invalidates the lease tokens of earlier runs.
   */
  | { e: 'boot'; epoch: number; atMs: number }
  /** An asynchronous task was submitted. */
  | { e: 'new'; spec: TaskSpec; atMs: number }
  /** The full state of a synchronous task that was not logged before. Its later changes are logged too. */
  | { e: 'kept'; row: TaskRow }
  /** A batch with its new tasks, in a single entry so that the write is atomic. */
  | { e: 'batch'; batch: BatchRow; specs: TaskSpec[]; idempotency: Idempotency | null; atMs: number }
  | { e: 'sealed'; id: string; end: BatchEnd | null; atMs: number }
  | { e: 'leased'; id: string; worker: string; incarnation: number; token: LeaseToken; attempts: number; atMs: number }
  /**
   * A lease ended and the task is ready again. `attempts` counts only the attempts that apply towards the attempt
   * limit. The field is absent in entries from earlier releases, where every attempt counted.
   */
  | { e: 'released'; id: string; reason: string; attempts?: number; notBeforeMs: number; atMs: number }
  /** A task ended. If it belongs to a batch, `tally` holds the batch's new counts, so both change atomically. */
  | {
      e: 'finished';
      id: string;
      state: 'DONE' | 'DEAD';
      result: string | number | null;
      error: string | null;
      batch?: string;
      tally?: Tally;
      atMs: number;
    }
  | { e: 'redriven'; id: string; batch?: string; tally?: Tally; atMs: number }
  /** The panel has stored the results of these chunks, or has ended their run, whose `batch` is then set. */
  | { e: 'removed'; tasks: string[]; batch: string | null }
  /** Settings were changed at runtime. */
  | { e: 'tuned'; tuning: Partial<Tuning> }
  /** A webhook worker registered. `webhook-gone` removes its registration. */
  | { e: 'webhook'; row: WebhookRow }
  | { e: 'webhook-gone'; node: string }
  /** A client has been notified that the fruit order with this id is complete. */
  | { e: 'announced'; id: string }
  /** An external master took over the fruit orders `ids`, and their `tasks` were removed from the queue. */
  | { e: 'handed-over'; ids: string[]; tasks: string[]; atMs: number };

export type QueueSnapshot = Partial<Pick<TaskQueue, 'epoch' | 'events' | 'lastEvent' | 'lastFruit' | 'tuning'>> & {
  rows?: TaskRow[];
  batches?: BatchRow[];
  keys?: [string, IdempotencyRow][];
  webhooks?: WebhookRow[];
};

const KEYS_PER_PART = 1_000;

const decoder = new TextDecoder();

/** Encodes an entry as JSON. Buffer is used because it pools small allocations, which TextEncoder does not. */
export function encodeEntry(entry: MasterLogEntry | QueueSnapshot): Uint8Array {
  return Buffer.from(JSON.stringify(entry));
}

/** Decodes an entry without validation, because the log verifies checksums and only Orrery writes to it. */
export function decodeEntry(bytes: Uint8Array): MasterLogEntry {
  return upgradedEntry(JSON.parse(decoder.decode(bytes)) as Record<string, unknown>);
}

/** Encodes a snapshot as a sequence of parts. Tasks may be large, so each task gets a separate part. */
export function* encodeSnapshot({ rows = [], keys = [], ...head }: QueueSnapshot): Generator<Uint8Array> {
  yield encodeEntry(head);
  for (let at = 0; at < keys.length; at += KEYS_PER_PART)
    yield encodeEntry({ keys: keys.slice(at, at + KEYS_PER_PART) });
  for (const row of rows) yield encodeEntry({ rows: [row] });
}

export function decodeSnapshot(part: Uint8Array): QueueSnapshot {
  return upgradedSnapshot(JSON.parse(decoder.decode(part)) as Record<string, unknown>);
}
