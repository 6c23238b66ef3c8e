/** Counts finished tasks and responds to the requests waiting for them. */
import type { TaskResult } from '../../protocol/compute-messages.ts';
import type { MasterResponse, Finished, MasterEffect } from './core-types.ts';
import { CLIENT } from './counters.ts';
import type { MasterOutbox } from './outbox.ts';
import type { TaskRow } from '../queue/task-row.ts';
import { isMeasured } from '../scaling/state.ts';

export type WorkerTimings = Pick<TaskResult, 'serviceMs' | 'startedAtMs'>;

/** Counts a finished task and returns its summary for telemetry. `leasedAtMs` is null if it ended without a lease. */
export function recordFinished(
  out: MasterOutbox,
  row: TaskRow,
  leasedAtMs: number | null,
  measured?: WorkerTimings,
): Finished {
  const { counters, scaling, settings } = out.state;
  const isDone = row.state === 'DONE';
  if (isDone) counters.done++;
  else counters.failed++;
  counters.count(CLIENT, isDone ? 'ok' : 'failed');
  if (isMeasured(row, settings.autoscaler)) scaling.window.responded(out.nowMs, out.nowMs - row.createdAtMs);
  const successOutcome = row.attempts > 1 ? 'retried' : 'ok';
  return {
    row,
    series: row.lane === 'sync' ? 'task-sync' : 'task-durable',
    acceptedAtMs: row.redrivenAtMs ?? row.createdAtMs,
    leasedAtMs: leasedAtMs ?? out.nowMs,
    finishedAtMs: out.nowMs,
    worker: leasedAtMs === null ? null : row.worker,
    outcome: isDone ? successOutcome : 'error',
    serviceMs: measured?.serviceMs ?? null,
    startedAtMs: measured?.startedAtMs ?? null,
    explanation: out.state.balancing.explanations.take(row.id),
  };
}

/** Registers a request as waiting for a task's outcome. `deadlineMs` is the client's timeout, counted from now. */
export function awaitOutcome(out: MasterOutbox, task: string, request: number, deadlineMs?: number): void {
  const { waiters, waitingFor, deadlines } = out.state;
  waitingFor.set(request, task);
  if (deadlineMs !== undefined) deadlines.set(request, out.nowMs + deadlineMs);
  const requests = waiters.get(task);
  if (requests === undefined) waiters.set(task, [request]);
  else requests.push(request);
}

/** Unregisters a waiting request. Returns the task it was waiting for, if that still exists. */
export function stopWaiting(out: MasterOutbox, request: number): TaskRow | undefined {
  const { waiters, waitingFor, deadlines, queue } = out.state;
  const task = waitingFor.get(request);
  if (task === undefined) return undefined;
  waitingFor.delete(request);
  deadlines.delete(request);
  const others = waiters.get(task)?.filter((other) => other !== request) ?? [];
  if (others.length === 0) waiters.delete(task);
  else waiters.set(task, others);
  return queue.rows.get(task);
}

export function respondToWaiters(out: MasterOutbox, row: TaskRow, effects: MasterEffect[]): void {
  // Copy the row of a logged (`kept`) task, because the row may change while the response waits for the disk. An
  // unlogged task needs no copy, because its response is sent at once.
  if (out.state.waiters.has(row.id))
    respondToAll(out, row, { kind: 'task', row: row.kept ? { ...row } : row }, effects);
}

export function respondToAll(out: MasterOutbox, row: TaskRow, response: MasterResponse, effects: MasterEffect[]): void {
  const { waiters, waitingFor, deadlines } = out.state;
  const requests = waiters.get(row.id);
  if (requests === undefined) return;
  waiters.delete(row.id);
  for (const request of requests) {
    waitingFor.delete(request);
    // Check the deadline here, because it may have passed before its timer has fired.
    const isPastDeadline = (deadlines.get(request) ?? Infinity) <= out.nowMs;
    deadlines.delete(request);
    effects.push({ kind: 'respond', request, response: isPastDeadline ? deadlineExceeded(out, row) : response });
  }
}

/** Counts a missed deadline and returns the error for its client. */
export function deadlineExceeded({ state, nowMs }: MasterOutbox, row: TaskRow): MasterResponse {
  state.counters.deadlineMissed++;
  return { kind: 'refused', code: 'deadline-exceeded', details: { ms: Math.round(nowMs - row.createdAtMs) } };
}
