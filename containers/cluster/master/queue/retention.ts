/**
 * Task retention in memory and in the log: one day, within count and memory limits. Eviction order: completed
 * synchronous requests, done tasks, then failed tasks over their quota. Unfinished tasks are never evicted; new ones
 * are rejected instead.
 *
 * Each of these groups has a list of ids, oldest first: `completedRequests`, `finished` (done) and `dead` (failed).
 * `row.kept` means that a task is in the log, and `row.keyed` that its client chose its id or sent an idempotency key.
 */
import { crc32c } from '../../algorithms/crc32c.ts';
import { DEFAULT_TENANT } from '../../../shared/protocol/tasks.ts';
import type { Fifo } from './fifo.ts';
import type { MasterLogEntry } from './log-entry.ts';
import type { TaskQueue } from './queue-state.ts';
import type { MasterSettings } from './settings.ts';
import {
  canonical,
  copyOfRow,
  type Idempotency,
  type IdempotencyRow,
  type TaskRow,
  type TaskSpec,
} from './task-row.ts';

/**
 * Client-chosen ids are stored in the same table as idempotency keys. Returns the table key for an id. It starts with a
 * newline, which an `Idempotency-Key` header cannot contain, so the two never collide.
 */
const idKey = (what: 'task' | 'batch', id: string): string => `\n${what} ${id}`;
/** Fraction of the task memory that failed tasks may use. */
const DEAD_RATIO = 0.5;
/** Minimum length of a text that is spilled to disk. For shorter ones the placeholder would save too little memory. */
const STORED_LENGTH_MIN = 2_000;

/** Writes a task of the synchronous lane to the log. From then on all its changes are logged too. */
export function ensureLogged(row: TaskRow): MasterLogEntry[] {
  if (row.kept) return [];
  row.kept = true;
  return [{ e: 'kept', row: copyOfRow(row) }];
}

/**
 * Keeps a completed synchronous task in memory, and evicts the oldest one if there are too many. Under heavy load, the
 * task would be evicted before anyone could read it, so it is dropped at once, which also makes garbage collection
 * cheaper. A task with an idempotency key is exempt, because its client may retry.
 */
export function retainCompletedRequest(queue: TaskQueue, row: TaskRow, { completedRequestsMax }: MasterSettings): void {
  const isHeavyLoad = queue.recentlyCompleted >= completedRequestsMax;
  if (isHeavyLoad && row.idempotency === undefined) {
    queue.rows.delete(row.id);
    return;
  }
  if (!isHeavyLoad) queue.recentlyCompleted++;
  queue.completedRequests.push(row.id);
  if (queue.completedRequests.length > completedRequestsMax) queue.rows.delete(queue.completedRequests.shift() ?? '');
}

/** Retains a finished task, so that it can be read or redriven. */
export function retainFinished(queue: TaskQueue, row: TaskRow): void {
  if (row.state === 'DEAD') queue.dead.push(row.id);
  else queue.finished.push(row.id);
}

/**
 * Returns log entries for the synchronous tasks that finished most recently, so that task lists still show them after a
 * restart. This is best effort: under heavy load, only some tasks are logged.
 */
export function logUnlogged(queue: TaskQueue, settings: MasterSettings): MasterLogEntry[] {
  const rows = queue.unlogged.slice(-settings.loggedPerTickMax);
  queue.unlogged = [];
  return rows.flatMap(ensureLogged);
}

/**
 * Queues a finished task for `logUnlogged`. The queue is bounded, because under load far more tasks finish per tick
 * than are logged.
 */
export function logLater(queue: TaskQueue, row: TaskRow, { loggedPerTickMax }: MasterSettings): void {
  if (!queue.rows.has(row.id)) return;
  queue.unlogged.push(row);
  if (queue.unlogged.length > 2 * loggedPerTickMax) queue.unlogged.splice(0, loggedPerTickMax);
}

/**
 * Evicts finished tasks, batches and keys that exceed their limits. Eviction is not logged, so a replay may bring some
 * of them back. The next tick evicts them again.
 */
export function evictExpired(queue: TaskQueue, nowMs: number, settings: MasterSettings): void {
  const { finishedMax, deadMax, finishedKeepMs, batchesMax, keysMax, completedRequestsPerTick } = settings;
  const cutoffMs = nowMs - finishedKeepMs;
  queue.recentlyCompleted = Math.max(0, queue.recentlyCompleted - completedRequestsPerTick);
  for (const [name, { atMs }] of queue.keys) {
    if (queue.keys.size <= keysMax && atMs >= cutoffMs) break;
    queue.keys.delete(name);
  }
  for (const [id, { endedAtMs, hash }] of queue.batches) {
    if (endedAtMs === null) continue;
    if (queue.batches.size <= batchesMax && endedAtMs >= cutoffMs) break;
    queue.batches.delete(id);
    // Remember the batch id, so that a resubmitted batch does not run again. An empty hash means that the client gave
    // no id or idempotency key, so there is nothing to remember.
    if (hash !== '') storeIdempotencyKey(queue, { key: idKey('batch', id), hash }, 'batch', id, nowMs);
  }
  while (queue.finished.length > finishedMax || isHeadOlder(queue, queue.finished, cutoffMs)) dropDone(queue, nowMs);
  while (queue.dead.length > deadMax || isHeadOlder(queue, queue.dead, cutoffMs)) dropDead(queue, nowMs);
  makeRoom(queue, 0, nowMs, settings);
}

/** Evicts the older half of the done tasks. Used when the disk has no room for a snapshot. */
export function evictHalfOfDone(queue: TaskQueue, nowMs: number): void {
  for (let count = Math.ceil(queue.finished.length / 2); count > 0; count--) dropDone(queue, nowMs);
}

/** Evicts finished tasks until `bytes` more fit. Returns false if they still do not. */
export function makeRoom(queue: TaskQueue, bytes: number, nowMs: number, settings: MasterSettings): boolean {
  const { rows, completedRequests, finished, dead } = queue;
  const limit = settings.taskBytesMax;
  while (rows.bytes + bytes > limit && completedRequests.length > 0) rows.delete(completedRequests.shift() ?? '');
  while (rows.bytes + bytes > limit && finished.length > 0) dropDone(queue, nowMs);
  while (rows.bytes + bytes > limit && rows.deadBytes > limit * DEAD_RATIO && dead.length > 0) dropDead(queue, nowMs);
  return rows.bytes + bytes <= limit;
}

/**
 * Frees memory while the log is replayed. Normal eviction cannot be used, because its lists of finished tasks are built
 * only after the replay. First evicts done tasks. If that is not enough, calls `store` to move long `echo` payloads to
 * disk.
 */
export function freeReplayMemory(queue: TaskQueue, settings: MasterSettings, store: (text: string) => unknown): void {
  const { rows } = queue;
  for (const row of rows.values()) {
    if (rows.bytes <= settings.taskBytesMax) return;
    if (row.state === 'DONE') drop(queue, row, row.updatedAtMs);
  }
  for (const row of rows.values()) {
    if (rows.bytes <= settings.taskBytesMax) return;
    const { kind, payload } = row;
    if (kind !== 'echo' || typeof payload !== 'string' || payload.length < STORED_LENGTH_MIN) continue;
    rows.change(row, () => (row.payload = store(payload)));
  }
}

function isHeadOlder(queue: TaskQueue, fifo: Fifo, cutoffMs: number): boolean {
  const id = fifo.peek();
  return id !== undefined && (queue.rows.get(id)?.updatedAtMs ?? 0) < cutoffMs;
}

function dropDone(queue: TaskQueue, nowMs: number): void {
  const row = queue.rows.get(queue.finished.shift() ?? '');
  if (row?.state === 'DONE') drop(queue, row, nowMs);
}

function dropDead(queue: TaskQueue, nowMs: number): void {
  const row = queue.rows.get(queue.dead.shift() ?? '');
  if (row !== undefined) drop(queue, row, nowMs);
}

/** Evicts a finished task but retains a client-chosen id, so that a resubmission does not run again. */
function drop(queue: TaskQueue, row: TaskRow, nowMs: number): void {
  queue.rows.delete(row.id);
  if (!row.keyed || row.idempotency !== undefined) return;
  storeIdempotencyKey(queue, { key: idKey('task', row.id), hash: fingerprintOf(row) }, 'task', row.id, nowMs);
}

export function storeIdempotencyKey(
  { keys }: TaskQueue,
  { key, hash }: Idempotency,
  what: IdempotencyRow['what'],
  id: string,
  atMs: number,
): void {
  keys.set(key, { hash, what, id, atMs });
}

/** Prefixes an idempotency key with its tenant, because keys are per tenant. The default tenant has no prefix. */
export function scoped(idempotency: Idempotency, { tenant }: Pick<TaskSpec, 'tenant'>): Idempotency {
  return tenant === undefined || tenant === DEFAULT_TENANT
    ? idempotency
    : { ...idempotency, key: `${tenant}\n${idempotency.key}` };
}

/** Returns whether the evicted task or batch with this id had the same content. Null if the id is unknown. */
export function matchesEvicted(queue: TaskQueue, what: 'task' | 'batch', id: string, hash: string): boolean | null {
  const stored = queue.keys.get(idKey(what, id));
  return stored === undefined ? null : stored.hash === hash;
}

export function fingerprintOf({ kind, payload }: Pick<TaskSpec, 'kind' | 'payload'>): string {
  return `${kind} ${crc32c(encoder.encode(canonical(payload)))}`;
}

const encoder = new TextEncoder();
