/**
 * Load shedding: rejects requests that cannot finish in time. Requests are checked on arrival, at dequeue and at their
 * deadline. Only unacknowledged synchronous tasks (`isRequest`) are shed. Once a client receives or queries a task's
 * id, the task is logged and is never shed.
 */
import { retryAfterS, waitOf } from '../balancing/balancing-state.ts';
import type { MasterEffect } from './core-types.ts';
import type { ErrorCode, ErrorDetails } from '../../../shared/protocol/errors.ts';
import type { MasterOutbox } from './outbox.ts';
import { noteTimeout } from './retry-tracking.ts';
import { respondToAll, recordFinished, stopWaiting, deadlineExceeded } from './outcomes.ts';
import { lanesOf } from '../queue/queue-state.ts';
import { abandon } from '../queue/task-queue.ts';
import { isRequest, type TaskRow } from '../queue/task-row.ts';

/** Rejects a request whose deadline has already passed. Returns true if rejected. */
export function rejectExpired(out: MasterOutbox, request: number, deadlineMs: number | undefined): boolean {
  if (deadlineMs === undefined || deadlineMs > 0) return false;
  out.state.counters.deadlineMissed++;
  out.reject(request, 'deadline-exceeded', { ms: deadlineMs });
  return true;
}

/** Rejects a request if its estimated wait exceeds its deadline or the queue is full. Returns true if rejected. */
export function shedOnArrival(
  out: MasterOutbox,
  request: number,
  kind: string,
  deadlineMs: number | undefined,
): boolean {
  const { queue, settings, balancing, counters } = out.state;
  const waiting = lanesOf(queue, kind).readyCount.sync;
  const waitMs = deadlineMs === undefined ? null : waitOf(waiting, balancing);
  const missesDeadline = waitMs !== null && deadlineMs !== undefined && waitMs > deadlineMs;
  if (!missesDeadline && waiting < settings.syncDepthMax) return false;
  const reason = missesDeadline
    ? `its turn would come in ${Math.round(waitMs)} ms, its deadline is in ${deadlineMs} ms`
    : `${settings.syncDepthMax} requests wait already`;
  counters.shed++;
  out.reject(request, 'overloaded', { reason, retryAfterS: retryAfterS(waiting, balancing) });
  return true;
}

/**
 * Rejects a request at dequeue if it has waited too long, even though a worker is now free. Returns true if rejected.
 */
export function shedOnDequeue(out: MasterOutbox, row: TaskRow): boolean {
  if (row.lane !== 'sync') return false;
  const { nowMs, state } = out;
  const { balancing, counters, queue } = state;
  const { balancer, autoscaler } = state.settings;
  const waitedMs = nowMs - row.updatedAtMs;
  // Every synchronous task's wait counts towards detecting overload, even if the task itself cannot be shed.
  const hasWaitedTooLong = balancing.delay.noteWait(waitedMs, nowMs, autoscaler.thresholdMs);
  if (!isRequest(row)) return false;
  if (isPastDeadline(row, nowMs)) {
    missDeadline(out, row);
    return true;
  }
  const isRetry = row.attempts > 0;
  const settingAllowsShedding = row.deadlineAtMs !== undefined || balancer.shed === 'all';
  if (!hasWaitedTooLong || isRetry || !settingAllowsShedding) return false;
  counters.shed++;
  const reason = `it has waited ${Math.round(waitedMs)} ms for its turn`;
  drop(out, row, 'overloaded', {
    reason,
    retryAfterS: retryAfterS(lanesOf(queue, row.kind).readyCount.sync, balancing),
  });
  return true;
}

/** Fails a request whose deadline has passed. Its task is dropped unless another request is waiting for it. */
export function expireRequest(out: MasterOutbox, request: number): void {
  const { state } = out;
  const row = stopWaiting(out, request);
  if (row === undefined) return;
  out.do({ kind: 'respond', request, response: deadlineExceeded(out, row) });
  if (isRequest(row) && !state.waiters.has(row.id)) missDeadline(out, row);
}

export function isPastDeadline(row: TaskRow, nowMs: number): boolean {
  return row.deadlineAtMs !== undefined && row.deadlineAtMs <= nowMs && isRequest(row);
}

/** Drops a task whose deadline has passed and fails all its waiters. */
export function missDeadline(out: MasterOutbox, row: TaskRow): void {
  if (row.lease !== null) noteTimeout(out, row.lease.worker);
  drop(out, row, 'deadline-exceeded', { ms: Math.round(out.nowMs - row.createdAtMs) });
}

/**
 * Removes a task as if it had never been submitted: frees its id, cancels it on its worker and ignores a late result.
 */
function drop(out: MasterOutbox, row: TaskRow, code: ErrorCode, details: ErrorDetails): void {
  const { state } = out;
  const { lease } = row;
  if (lease !== null) {
    state.counters.count(lease.worker, 'failed');
    const member = state.membership.members.get(lease.worker);
    if (member !== undefined) out.send(member, { t: 'cancel', tokens: [lease.token] });
  }
  abandon(state.queue, row);
  const effects: MasterEffect[] = [{ kind: 'finished', finished: recordFinished(out, row, lease?.sinceMs ?? null) }];
  respondToAll(out, row, { kind: 'refused', code, details }, effects);
  out.do(...effects);
}
