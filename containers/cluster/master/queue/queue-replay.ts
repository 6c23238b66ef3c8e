/**
 * Applies log entries to the queue, both live and during replay, and converts between queues and snapshots.
 *
 * A row's `kept` flag means that the task is in the log. Fruit orders are the batches of a course exercise; their tasks
 * are marked `pulled`.
 */
import type { OrderState } from '../../../shared/protocol/tasks.ts';
import { endEvent, type BatchEnd, type BatchRow, type Tally } from './batch-row.ts';
import { freeReplayMemory, storeIdempotencyKey, scoped } from './retention.ts';
import { decodeSnapshot, type MasterLogEntry, type QueueSnapshot } from './log-entry.ts';
import { TaskQueue } from './queue-state.ts';
import type { MasterSettings } from './settings.ts';
import { appendHistory } from './task-history.ts';
import { copyOfRow, createRow, loggedLaneOf, type TaskRow } from './task-row.ts';

/** Number of batch-end events retained for clients that were disconnected. */
const EVENTS_MAX = 1_000;
const FREE_MEMORY_FACTOR = 1.1;

/** Rebuilds a queue entry by entry, within the memory limit for tasks. */
export class QueueReplay {
  readonly queue = new TaskQueue();
  entries = 0;
  readonly #settings: MasterSettings;
  readonly #store: (text: string) => unknown;
  #freeMemoryAtBytes: number;

  /** `store` moves a text out of memory and returns a placeholder that serializes to the text. */
  constructor(settings: MasterSettings, store: (text: string) => unknown = (text) => text) {
    this.#settings = settings;
    this.#store = store;
    this.#freeMemoryAtBytes = settings.taskBytesMax;
  }

  /** Restores one part of a snapshot. Call it for all parts before `apply`. */
  restore(part: Uint8Array): void {
    const { queue } = this;
    const { rows = [], batches = [], keys = [], webhooks = [], ...rest } = decodeSnapshot(part);
    Object.assign(queue, rest);
    for (const row of rows) queue.rows.set(row.id, row);
    for (const batch of batches) queue.batches.set(batch.id, batch);
    for (const [key, row] of keys) queue.keys.set(key, row);
    for (const row of webhooks) queue.webhooks.set(row.node, row);
    this.#freeMemory();
  }

  apply(entry: MasterLogEntry): void {
    applyEntry(this.queue, entry);
    this.entries += 1;
    this.#freeMemory();
  }

  #freeMemory(): void {
    const { rows } = this.queue;
    if (rows.bytes <= this.#freeMemoryAtBytes) return;
    freeReplayMemory(this.queue, this.#settings, this.#store);
    // Freeing memory scans all rows, so do not repeat it until memory use has grown by FREE_MEMORY_FACTOR.
    this.#freeMemoryAtBytes = Math.max(this.#settings.taskBytesMax, rows.bytes) * FREE_MEMORY_FACTOR;
  }
}

/** Copies the queue, omitting unlogged synchronous tasks and their keys, which do not outlive the process. */
export function takeSnapshot(queue: TaskQueue): QueueSnapshot {
  const { epoch, rows, batches, events, lastEvent, keys, tuning, webhooks, lastFruit } = queue;
  return {
    epoch,
    lastEvent,
    lastFruit,
    events: [...events],
    tuning: { ...tuning },
    webhooks: [...webhooks.values()],
    batches: [...batches.values()].map((batch) => ({ ...batch })),
    keys: [...keys].filter(([, { what, id }]) => what === 'batch' || rows.get(id)?.kept !== false),
    rows: [...rows.values()].filter(({ kept }) => kept).map(copyOfRow),
  };
}

/**
 * Applies a log entry to the queue. Skips an entry whose task is no longer in memory, which happens if the task was
 * evicted before the snapshot was taken.
 */
export function applyEntry(queue: TaskQueue, entry: MasterLogEntry): void {
  switch (entry.e) {
    case 'boot':
      queue.epoch = Math.max(queue.epoch, entry.epoch);
      return;
    case 'new':
      putRow(queue, createRow(entry.spec, 'durable', entry.atMs));
      return;
    case 'kept':
      putRow(queue, entry.row);
      return;
    case 'batch':
      queue.batches.set(entry.batch.id, { ...entry.batch });
      for (const spec of entry.specs) putRow(queue, createRow(spec, loggedLaneOf(spec), entry.atMs));
      if (entry.idempotency !== null)
        storeIdempotencyKey(queue, scoped(entry.idempotency, entry.batch), 'batch', entry.batch.id, entry.atMs);
      return;
    case 'sealed': {
      const batch = queue.batches.get(entry.id);
      if (batch === undefined) return;
      batch.sealed = true;
      batch.updatedAtMs = entry.atMs;
      if (entry.end !== null) endBatch(queue, batch, entry.end, entry.atMs);
      return;
    }
    case 'removed':
      for (const task of entry.tasks) queue.rows.delete(task);
      if (entry.batch !== null) queue.batches.delete(entry.batch);
      return;
    case 'tuned':
      Object.assign(queue.tuning, entry.tuning);
      return;
    case 'webhook':
      queue.webhooks.set(entry.row.node, entry.row);
      return;
    case 'webhook-gone':
      queue.webhooks.delete(entry.node);
      return;
    case 'announced':
      markOrder(queue, entry.id, entry.e);
      return;
    case 'handed-over':
      for (const id of entry.ids) markOrder(queue, id, entry.e, entry.atMs);
      for (const task of entry.tasks) queue.rows.delete(task);
      return;
    default:
      applyToRow(queue, entry);
      if (entry.e === 'finished' || entry.e === 'redriven') applyTally(queue, entry);
  }
}

function markOrder({ batches }: TaskQueue, id: string, order: OrderState, endedAtMs?: number): void {
  const batch = batches.get(id);
  if (batch !== undefined) Object.assign(batch, { order, ...(endedAtMs !== undefined && { endedAtMs }) });
}

type RowEntry = Extract<MasterLogEntry, { e: 'leased' | 'released' | 'finished' | 'redriven' }>;

function applyToRow({ rows }: TaskQueue, entry: RowEntry): void {
  const row = rows.get(entry.id);
  if (row !== undefined) rows.change(row, () => changeRow(row, entry));
}

function changeRow(row: TaskRow, entry: RowEntry): void {
  const { atMs } = entry;
  // The row's error and timestamp are the only record of the task's last failure. A redrive overwrites both, so copy
  // them to the history first.
  if (entry.e === 'redriven') appendHistory(row, { what: 'failed', atMs: row.updatedAtMs, reason: row.error });
  row.updatedAtMs = atMs;
  row.lease = null;
  switch (entry.e) {
    case 'leased': {
      const { worker, incarnation, token } = entry;
      row.state = 'LEASED';
      row.attempts = entry.attempts;
      row.worker = worker;
      row.lease = { token, worker, incarnation, sinceMs: atMs, untilMs: atMs };
      appendHistory(row, { what: 'leased', atMs, worker, token });
      return;
    }
    case 'released':
      row.state = 'READY';
      row.attempts = entry.attempts ?? row.attempts;
      row.notBeforeMs = entry.notBeforeMs;
      row.error = entry.reason;
      appendHistory(row, { what: 'retried', atMs, reason: entry.reason, notBeforeMs: entry.notBeforeMs });
      return;
    case 'finished':
      row.state = entry.state;
      row.result = entry.result;
      row.error = entry.error;
      row.tookMs = Math.round(Math.max(0, atMs - (row.redrivenAtMs ?? row.createdAtMs)) * 1_000) / 1_000;
      return;
    case 'redriven':
      row.state = 'READY';
      row.lane = loggedLaneOf(row);
      row.attempts = 0;
      row.notBeforeMs = atMs;
      row.tookMs = null;
      row.redrivenAtMs = atMs;
      appendHistory(row, { what: 'redriven', atMs });
  }
}

/** Sets a batch's counts from the entry, so they are correct even if the task's row was evicted. */
function applyTally(queue: TaskQueue, entry: { batch?: string; tally?: Tally; atMs: number; e: string }): void {
  const { tally } = entry;
  const batch = queue.batches.get(entry.batch ?? '');
  if (batch === undefined || tally === undefined) return;
  batch.done = tally.done;
  batch.dead = tally.dead;
  batch.updatedAtMs = entry.atMs;
  if (entry.e === 'redriven') batch.endedAtMs = null;
  if (tally.end !== undefined) endBatch(queue, batch, tally.end, entry.atMs);
}

function endBatch(queue: TaskQueue, batch: BatchRow, { number, round }: BatchEnd, atMs: number): void {
  batch.endedAtMs = atMs;
  batch.round = round;
  // Do not add the batch-end event twice: the restored snapshot may already contain it.
  if (number <= queue.lastEvent) return;
  queue.lastEvent = number;
  queue.events.push(endEvent(batch, number, atMs));
  if (queue.events.length > EVENTS_MAX) queue.events.shift();
}

function putRow(queue: TaskQueue, row: TaskRow): void {
  queue.rows.set(row.id, row);
  // The id of a fruit-order task ends in its sequence number. Track the highest, so that no number is reused.
  if (row.pulled === true) queue.lastFruit = Math.max(queue.lastFruit, Number(row.id.replace(/^\D+/, '')));
  if (row.idempotency !== undefined)
    storeIdempotencyKey(queue, scoped(row.idempotency, row), 'task', row.id, row.createdAtMs);
}
