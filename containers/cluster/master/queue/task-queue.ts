/**
 * Operations on the task queue. Every change is a log entry applied by `applyEntry`, both live and during replay, so a
 * restart reaches the same state.
 *
 * Entries are persisted only for tasks that are in the log (`row.kept`). A synchronous task starts out unlogged.
 * `row.keyed` means that the client chose the task's id or sent an idempotency key. The indexes (`ready`, `delayed`,
 * `leased`) are not logged: they are maintained here and rebuilt after a replay.
 */
import { ChurnMap } from '../../algorithms/churn-map.ts';
import type { TaskOutcome, LeaseToken } from '../../protocol/compute-messages.ts';
import type { FruitPayload } from '../../../shared/protocol/tasks.ts';
import { endsWith, type Tally } from './batch-row.ts';
import { isPuller } from './external-name.ts';
import { ensureLogged, logLater, makeRoom, retainCompletedRequest, retainFinished, scoped } from './retention.ts';
import type { MasterLogEntry } from './log-entry.ts';
import { headOf, SCAN_MAX, readyIn } from './next-ready.ts';
import { applyEntry } from './queue-replay.ts';
import { countReady, lanesOf, type Lanes, type TaskQueue } from './queue-state.ts';
import type { MasterSettings } from './settings.ts';
import { createRow, isDemo, isFinal, type TaskLane, type TaskRow, type TaskSpec } from './task-row.ts';

/** A FIFO of ready tasks is compacted when it holds more ids than 2 × its ready tasks + this number. */
const STALE_IDS_MAX = 1_000;

/**
 * Rebuilds the indexes after a replay. Running leases and backoffs get their full time again, because it is not known
 * how long the master was down.
 */
export function rebuildIndexes(queue: TaskQueue, nowMs: number, settings: MasterSettings): void {
  const finished: TaskRow[] = [];
  for (const row of queue.rows.values()) {
    row.kept = true;
    if (isFinal(row)) finished.push(row);
    else if (row.lease !== null) {
      row.lease.untilMs = nowMs + leaseMsOf(row, settings);
      addToLeased(queue, row);
    } else {
      row.notBeforeMs = Math.min(row.notBeforeMs, nowMs + settings.backoffCapMs);
      makeReady(queue, row, nowMs, 'back');
    }
  }
  finished.sort((a, b) => a.updatedAtMs - b.updatedAtMs);
  for (const row of finished) retainFinished(queue, row);
  queue.publishedEvent = queue.lastEvent;
}

/**
 * Adds a new task and returns the log entries to persist. A synchronous task has none, because it is not logged on
 * submission.
 */
export function addTask(queue: TaskQueue, spec: TaskSpec, lane: TaskLane, nowMs: number): MasterLogEntry[] {
  if (lane === 'sync') {
    const row = createRow(spec, lane, nowMs);
    applyEntry(queue, { e: 'kept', row });
    makeReady(queue, row, nowMs, 'back');
    return [];
  }
  const entry: MasterLogEntry = { e: 'new', spec, atMs: nowMs };
  applyEntry(queue, entry);
  enqueueById(queue, spec.id, nowMs);
  return [entry];
}

/** Enqueues an existing READY task in its lane. */
export function enqueueById(queue: TaskQueue, id: string, nowMs: number): void {
  const row = queue.rows.get(id);
  if (row !== undefined) makeReady(queue, row, nowMs, 'back');
}

/** Puts a ready task in a worker's queue: at the back, or at the front for a retry. */
export function enqueueAtWorker(queue: TaskQueue, row: TaskRow, worker: string, end: 'front' | 'back'): void {
  queue.workerQueues.add(worker, row.id, end);
  const fifo = lanesOf(queue, row.kind).ready[row.lane];
  if (fifo.peek() === row.id) fifo.shift();
}

/** Moves the tasks in a worker's queue back to the front of their lanes, preserving order. */
export function requeueFromWorker(queue: TaskQueue, worker: string): void {
  for (const id of queue.workerQueues.recall(worker).toReversed()) {
    const row = queue.rows.get(id);
    if (row !== undefined) lanesOf(queue, row.kind).ready[row.lane].unshift(id);
  }
}

/** Returns the arrival time in ms of the oldest request at the head of any queue of a pool. Null if none is waiting. */
export function oldestSyncMs(queue: TaskQueue, lanes: Lanes): number | null {
  const heads = queue.workerQueues.workers().map((worker) => queue.rows.get(queue.workerQueues.peek(worker) ?? ''));
  const times = [...heads, headOf(queue, 'sync', lanes)].flatMap((row) =>
    row && lanesOf(queue, row.kind) === lanes ? [row.createdAtMs] : [],
  );
  return times.length === 0 ? null : Math.min(...times);
}

/** Returns how many asynchronous tasks are waiting for a worker of a pool, and since when the oldest has waited. */
export function asyncBacklogOf(
  queue: TaskQueue,
  { orders }: MasterSettings,
  pool: Lanes,
): { count: number; oldestMs: number | null } {
  const lanes = orders.native ? (['durable', 'pulled'] as const) : (['durable'] as const);
  const times = lanes.flatMap((lane) => headOf(queue, lane, pool)?.updatedAtMs ?? []);
  const count = lanes.reduce((sum, lane) => sum + pool.readyCount[lane], 0);
  return { count, oldestMs: times.length === 0 ? null : Math.min(...times) };
}

/** Leases a ready task to a worker under a new token, and returns the log entries to persist. */
export function lease(
  queue: TaskQueue,
  row: TaskRow,
  to: { worker: string; incarnation: number },
  nowMs: number,
  settings: MasterSettings,
): MasterLogEntry[] {
  queue.syncDispatchStreak = row.lane === 'sync' ? queue.syncDispatchStreak + 1 : 0;
  removeFromReady(queue, row);
  const token: LeaseToken = [queue.epoch, ++queue.lastToken];
  const entries = applyChange(queue, row, {
    e: 'leased',
    id: row.id,
    worker: to.worker,
    incarnation: to.incarnation,
    token,
    attempts: row.attempts + 1,
    atMs: nowMs,
  });
  if (row.lease !== null) row.lease.untilMs = nowMs + leaseMsOf(row, settings);
  addToLeased(queue, row);
  return entries;
}

/** Returns the row whose current lease has this token. Null when the lease has ended or never existed. */
export function findLease(queue: TaskQueue, task: string, token: LeaseToken): TaskRow | null {
  const row = queue.rows.get(task);
  const current = row?.lease?.token;
  return row !== undefined && current !== undefined && sameToken(current, token) ? row : null;
}

/**
 * Ends a lease with the worker's outcome and returns the log entries. For a retryable failure, `retryAtMs` gives the
 * time of the retry, or null to fail the task for good.
 */
export function complete(
  queue: TaskQueue,
  row: TaskRow,
  outcome: TaskOutcome,
  nowMs: number,
  settings: MasterSettings,
  retryAtMs: () => number | null,
): MasterLogEntry[] {
  if (outcome.ok) return finish(queue, row, { state: 'DONE', result: outcome.result, error: null }, nowMs, settings);
  const notBeforeMs = outcome.retry ? retryAtMs() : null;
  if (notBeforeMs !== null) return release(queue, row, outcome.error, notBeforeMs, nowMs);
  return finish(queue, row, { state: 'DEAD', result: null, error: outcome.error }, nowMs, settings);
}

/** Removes a task that was never acknowledged and whose client has gone, freeing its id. */
export function abandon(queue: TaskQueue, row: TaskRow): void {
  removeFromReady(queue, row);
  removeFromLeased(queue, row);
  queue.rows.delete(row.id);
  row.lease = null;
  row.state = 'DEAD';
  if (row.idempotency !== undefined) queue.keys.delete(scoped(row.idempotency, row).key);
}

/** Removes logged tasks in any state, and also `batch` unless it is null. */
export function removeTasks(queue: TaskQueue, rows: readonly TaskRow[], batch: string | null): MasterLogEntry[] {
  for (const row of rows) {
    removeFromReady(queue, row);
    removeFromLeased(queue, row);
  }
  const entry: MasterLogEntry = { e: 'removed', tasks: rows.map(({ id }) => id), batch };
  applyEntry(queue, entry);
  return [entry];
}

/** Makes a DEAD task READY again and resets its attempts. From now on it is logged. */
export function redrive(queue: TaskQueue, row: TaskRow, nowMs: number): MasterLogEntry[] {
  const rowEntries = ensureLogged(row);
  // Remove the id from `dead`. It is added again if the task fails again, and must not be listed twice.
  queue.dead.remove(row.id, queue.dead.length);
  const batch = queue.batches.get(row.batch ?? '');
  const inBatch = batch !== undefined && { batch: batch.id, tally: { done: batch.done, dead: batch.dead - 1 } };
  const entries = applyChange(queue, row, { e: 'redriven', id: row.id, ...inBatch, atMs: nowMs });
  makeReady(queue, row, nowMs, 'back');
  return [...rowEntries, ...entries];
}

/** Enqueues the tasks whose backoff has ended. */
export function wakeDelayed(queue: TaskQueue, nowMs: number): void {
  for (const id of queue.delayed) {
    const row = queue.rows.get(id);
    if (row !== undefined && row.notBeforeMs > nowMs) continue;
    queue.delayed.delete(id);
    if (row !== undefined && row.state === 'READY') enqueue(queue, row, 'back');
  }
}

/**
 * Returns how long a lease lasts without renewal. A worker that polls for tasks sends no heartbeats to renew it. Its
 * lease therefore lasts 1.5 × the task's execution time + 10 s. `execution_time` is in seconds.
 */
function leaseMsOf({ lane, lease: held, payload }: TaskRow, { leaseMs }: MasterSettings): number {
  const isHeldByPullingWorker = lane === 'pulled' && held !== null && isPuller(held.worker);
  if (!isHeldByPullingWorker) return leaseMs;
  const { execution_time = 0 } = payload as FruitPayload;
  return execution_time * 1_500 + 10_000;
}

export function heldBy(queue: TaskQueue, worker: string): TaskRow[] {
  return [...(queue.leased.get(worker)?.values() ?? [])];
}

export function inFlightOf(queue: TaskQueue, worker: string): number {
  return queue.leased.get(worker)?.size ?? 0;
}

/** Counts unfinished tasks: `waiting` without a worker (backoff included), `inFlight` with one. */
export function depth(queue: TaskQueue): { waiting: number; inFlight: number } {
  const ready = countReady(queue, 'sync') + countReady(queue, 'durable') + queue.readyCount.pulled;
  return { waiting: ready + queue.delayed.size, inFlight: queue.leasedCount };
}

export function sameToken(a: LeaseToken, b: LeaseToken): boolean {
  return a[0] === b[0] && a[1] === b[1];
}

/**
 * Ends a task for good and returns the log entries to persist. A finished task stays until it expires or is evicted,
 * with two exceptions. Demo traffic is discarded at once. A successful synchronous request stays only briefly, unless
 * its client chose an id or an idempotency key.
 */
function finish(
  queue: TaskQueue,
  row: TaskRow,
  { state, result, error }: { state: 'DONE' | 'DEAD'; result: string | number | null; error: string | null },
  nowMs: number,
  settings: MasterSettings,
): MasterLogEntry[] {
  removeFromReady(queue, row);
  removeFromLeased(queue, row);
  const entry: MasterLogEntry = { e: 'finished', id: row.id, state, result, error, atMs: nowMs };
  if (row.batch !== undefined) {
    entry.batch = row.batch;
    entry.tally = tallyAfter(queue, row.batch, state);
  }
  const entries = applyChange(queue, row, entry);
  const isCompletedRequest = state === 'DONE' && !row.kept && !row.keyed;
  if (isDemo(row)) queue.rows.delete(row.id);
  else if (isCompletedRequest) retainCompletedRequest(queue, row, settings);
  else retainFinished(queue, row);
  makeRoom(queue, 0, nowMs, settings);
  // Log a task with a client-chosen id before responding. The client may resubmit the id and must get the same result,
  // even after a restart.
  if (!row.kept && row.keyed) return ensureLogged(row);
  if (!row.kept) logLater(queue, row, settings);
  return entries;
}

/** Returns the counts of a batch after one more of its tasks has ended. */
function tallyAfter(queue: TaskQueue, id: string, state: 'DONE' | 'DEAD'): Tally {
  const batch = queue.batches.get(id);
  if (batch === undefined) return { done: 0, dead: 0 };
  const done = batch.done + (state === 'DONE' ? 1 : 0);
  const dead = batch.dead + (state === 'DEAD' ? 1 : 0);
  if (!endsWith(batch, done, dead)) return { done, dead };
  return { done, dead, end: { number: queue.lastEvent + 1, round: batch.round + 1 } };
}

/** Ends a lease and requeues the task for a retry at `notBeforeMs`. */
function release(queue: TaskQueue, row: TaskRow, reason: string, notBeforeMs: number, nowMs: number): MasterLogEntry[] {
  removeFromLeased(queue, row);
  const { id, attempts } = row;
  const entries = applyChange(queue, row, { e: 'released', id, reason, attempts, notBeforeMs, atMs: nowMs });
  makeReady(queue, row, nowMs, 'front');
  return entries;
}

/**
 * Applies a log entry to the queue and returns the entries to persist. There are none if the task is not in the log.
 */
function applyChange(queue: TaskQueue, row: TaskRow, entry: MasterLogEntry): MasterLogEntry[] {
  applyEntry(queue, entry);
  return row.kept ? [entry] : [];
}

function makeReady(queue: TaskQueue, row: TaskRow, nowMs: number, end: 'front' | 'back'): void {
  if (row.notBeforeMs > nowMs) queue.delayed.add(row.id);
  else enqueue(queue, row, end);
}

function enqueue(queue: TaskQueue, row: TaskRow, end: 'front' | 'back'): void {
  const { ready, readyCount } = lanesOf(queue, row.kind);
  readyCount[row.lane]++;
  const fifo = ready[row.lane];
  if (end === 'front') fifo.unshift(row.id);
  else fifo.push(row.id);
}

/**
 * Removes a ready task from its queue. Searches only the first `SCAN_MAX` ids. An id further back is left in place as a
 * stale id, and is dropped when it reaches the head. If too many stale ids pile up, for example while there are no
 * workers, the queue is compacted.
 */
export function removeFromReady(queue: TaskQueue, row: TaskRow): void {
  if (row.state !== 'READY') return;
  if (queue.delayed.size > 0 && queue.delayed.delete(row.id)) return;
  const { ready, readyCount } = lanesOf(queue, row.kind);
  readyCount[row.lane]--;
  if (queue.workerQueues.has(row.id)) {
    queue.workerQueues.remove(row.id);
    return;
  }
  const fifo = ready[row.lane];
  fifo.remove(row.id, SCAN_MAX);
  if (fifo.length > STALE_IDS_MAX + 2 * readyCount[row.lane])
    fifo.retain((id) => readyIn(queue, row.lane, id) !== null);
}

function addToLeased(queue: TaskQueue, row: TaskRow): void {
  if (row.lease === null) return;
  const { worker } = row.lease;
  let rows = queue.leased.get(worker);
  if (rows === undefined) {
    rows = new ChurnMap();
    queue.leased.set(worker, rows);
  }
  rows.set(row.id, row);
  queue.leasedCount++;
}

function removeFromLeased(queue: TaskQueue, row: TaskRow): void {
  if (row.lease === null) return;
  const rows = queue.leased.get(row.lease.worker);
  if (rows?.delete(row.id) === true) queue.leasedCount--;
  if (rows?.size === 0) queue.leased.delete(row.lease.worker);
}
