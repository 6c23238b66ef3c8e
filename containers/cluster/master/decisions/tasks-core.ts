/**
 * Task lifecycle: submission, waiting, results and lease expiry.
 *
 * A task is synchronous if its client waits for the result (`wait`), and otherwise durable. `row.kept` means that the
 * task is in the log. A synchronous task starts out unlogged, and `isRequest` is true until it is logged. `keyed` means
 * that the client chose the task's id or sent an idempotency key, and so may resubmit it. Demo traffic (`isDemo`) is
 * not measured for the autoscaler.
 */
import type { ResultVerdict, TaskOutcome } from '../../protocol/compute-messages.ts';
import { isEjected } from '../balancing/ejection.ts';
import type { MasterResponse, MasterEventOf, MasterEffect } from './core-types.ts';
import { fingerprintOf, ensureLogged, makeRoom, matchesEvicted, scoped } from '../queue/retention.ts';
import { acceptsTasks } from '../workers/worker-member.ts';
import type { MasterOutbox } from './outbox.ts';
import {
  respondToAll,
  respondToWaiters,
  awaitOutcome,
  recordFinished,
  stopWaiting,
  type WorkerTimings,
} from './outcomes.ts';
import { isPastDeadline, missDeadline, expireRequest, shedOnArrival, rejectExpired } from './overload-core.ts';
import { retryAtMs, recordWorkerOutcome, requeueElsewhere } from './retry-core.ts';
import { noteTimeout } from './retry-tracking.ts';
import { abandon, asyncBacklogOf, addTask, complete, depth, findLease, inFlightOf } from '../queue/task-queue.ts';
import { classOf } from '../scaling/service-by-load.ts';
import { lanesOf } from '../queue/queue-state.ts';
import { completeTakeOver, isMeasured, recordServiceTime } from '../scaling/state.ts';
import { isFinal, isRequest, isSameTask, type TaskRow, type TaskSpec } from '../queue/task-row.ts';
import { bytesOfSpec } from '../queue/task-rows.ts';

type Submit = MasterEventOf<'submit'>;

const MEBIBYTE = 1024 * 1024;

/** Queues a new task, unless it repeats an earlier submission or the master has no capacity for it. */
export function onSubmit(out: MasterOutbox, event: Submit): void {
  const { request, spec, wait, queue: mayQueue, deadlineMs } = event;
  const { state, nowMs } = out;
  if (rejectExpired(out, request, deadlineMs)) return;
  const existing = state.queue.rows.get(spec.id);
  if (existing !== undefined) {
    if (isSameTask(existing, spec)) resubmit(out, existing, event);
    else out.reject(request, 'conflict', { reason: `task ${spec.id} already exists with a different body` });
    return;
  }
  if (respondToDuplicate(out, event) || respondToEvicted(out, event)) return;
  const lane = wait ? 'sync' : 'durable';
  if (!mayQueue && !hasCapacity(out, spec.kind)) {
    out.reject(request, 'no-worker', {});
    return;
  }
  if (wait && shedOnArrival(out, request, spec.kind, deadlineMs)) return;
  // If the disk is full, reject tasks that must be logged. Asynchronous tasks are logged now. Tasks with a
  // client-chosen id or idempotency key (`keyed`) are logged when they end.
  const needsDisk = !wait || spec.keyed;
  if (needsDisk && rejectOnFullDisk(out, request)) return;
  if (rejectWhenFull(out, request, [spec])) return;
  const entries = addTask(state.queue, spec, lane, nowMs);
  state.counters.accept();
  if (wait) startWaiting(out, event);
  else out.respond(request, { kind: 'accepted', task: spec.id }, entries);
}

/** Counts a new synchronous task for the autoscaler and the retry budget, and registers its client as waiting. */
function startWaiting(out: MasterOutbox, { request, spec, deadlineMs }: Submit): void {
  const { state, nowMs } = out;
  const row = state.queue.rows.get(spec.id);
  if (row !== undefined && isMeasured(row, state.settings.autoscaler)) state.scaling.window.arrived(nowMs);
  state.balancing.budget.request(nowMs);
  awaitOutcome(out, spec.id, request, deadlineMs);
  if (row !== undefined && deadlineMs !== undefined) row.deadlineAtMs = nowMs + deadlineMs;
}

/** Responds to a request whose idempotency key was already used. Returns false if the key is new. */
function respondToDuplicate(out: MasterOutbox, event: Submit): boolean {
  const { queue } = out.state;
  const { request, spec } = event;
  if (spec.idempotency === undefined) return false;
  const { key, hash } = scoped(spec.idempotency, spec);
  const existing = queue.keys.get(key);
  if (existing === undefined) return false;
  const row = queue.rows.get(existing.id);
  if (existing.what !== 'task' || existing.hash !== hash) {
    out.reject(request, 'conflict', { reason: 'the idempotency key was used for another request' });
  } else if (row === undefined) {
    // The task has finished and was evicted, so its result is gone. Acknowledge it again without rerunning it.
    out.respond(request, { kind: 'accepted', task: existing.id });
  } else resubmit(out, row, event);
  return true;
}

/** Responds to the resubmission of a task that already ran and was evicted. Returns false if its id is new. */
function respondToEvicted(out: MasterOutbox, { request, spec }: Submit): boolean {
  const { queue } = out.state;
  const isSame = spec.keyed ? matchesEvicted(queue, 'task', spec.id, fingerprintOf(spec)) : null;
  if (isSame === null) return false;
  if (isSame) out.respond(request, { kind: 'accepted', task: spec.id });
  else out.reject(request, 'conflict', { reason: `task ${spec.id} existed with a different body` });
  return true;
}

/** Responds with the task's outcome once that is durable. */
export function onAwait(out: MasterOutbox, { request, task }: MasterEventOf<'await'>): void {
  const row = out.state.queue.rows.get(task);
  if (row === undefined) out.reject(request, 'not-found', { what: `Task ${task}` });
  else if (isFinal(row)) out.respond(request, { kind: 'task', row: { ...row } }, ensureLogged(row));
  else {
    // Log the task from now on, so that its outcome is durable before it is returned.
    out.persist(ensureLogged(row));
    awaitOutcome(out, task, request);
  }
}

/**
 * Handles the expiry of a request's deadline or wait time. An expired deadline fails the request. An expired wait
 * returns the task's current state, and writes the task to the log so that the client can poll for it later.
 */
export function onWaitEnded(out: MasterOutbox, { request }: MasterEventOf<'wait-ended'>): void {
  if (out.state.deadlines.has(request)) {
    expireRequest(out, request);
    return;
  }
  const row = stopWaiting(out, request);
  if (row !== undefined) out.respond(request, { kind: 'task', row: { ...row } }, ensureLogged(row));
}

/** Handles a client's disconnect. Its task is dropped if it is unlogged, has not started and has no other waiters. */
export function onClientGone(out: MasterOutbox, { request }: MasterEventOf<'client-gone'>): void {
  const row = stopWaiting(out, request);
  if (row === undefined || row.kept || row.state !== 'READY' || out.state.waiters.has(row.id)) return;
  abandon(out.state.queue, row);
  out.do({ kind: 'finished', finished: recordFinished(out, row, null) });
}

/** Applies a worker's results. Fencing: a result counts only if it carries the token of the task's current lease. */
export function onResults(out: MasterOutbox, { node, link, reply, results }: MasterEventOf<'results'>): void {
  const { queue, counters } = out.state;
  let isAnyLogged = false;
  const verdicts = results.map((result): ResultVerdict => {
    const row = findLease(queue, result.task, result.token);
    if (row === null || row.lease?.worker !== node) {
      counters.staleResults++;
      return 'stale';
    }
    if (isPastDeadline(row, out.nowMs)) {
      missDeadline(out, row);
      return 'stale';
    }
    if (applyOutcome(out, row, result.outcome, result)) isAnyLogged = true;
    return 'accepted';
  });
  // Acknowledge the results to the worker. If any was logged, wait until it is durable.
  const settle: MasterEffect = { kind: 'settle', link, reply, verdicts };
  if (isAnyLogged) out.persist([], [settle]);
  else out.do(settle);
}

/** Ends leases that no heartbeat renewed. */
export function expireLeases(out: MasterOutbox): void {
  for (const rows of out.state.queue.leased.values()) {
    for (const row of rows.values()) {
      if (row.lease === null || row.lease.untilMs > out.nowMs) continue;
      noteTimeout(out, row.lease.worker);
      loseLease(out, row, 'its lease ran out');
    }
  }
}

/**
 * Ends a lease without a result, because the worker is lost or never received the task. With `refundAttempt`, this
 * attempt does not count towards the task's attempt limit.
 */
export function loseLease(out: MasterOutbox, row: TaskRow, reason: string, refundAttempt = false): void {
  const lease = row.lease;
  if (lease === null) return;
  const { counters, queue } = out.state;
  const { worker, token } = lease;
  // Also refund the attempt if the task is for polling workers, which may disconnect at any time. Refund it too if the
  // lease predates the master's last restart, because its worker was probably stopped as well. `token[0]` is the boot
  // epoch in which the lease was granted.
  const isForPollingWorker = row.lane === 'pulled';
  const isFromEarlierRun = token[0] !== queue.epoch;
  if (refundAttempt || isForPollingWorker || isFromEarlierRun) row.attempts--;
  counters.count(worker, 'failed');
  counters.leasesLost++;
  recordWorkerOutcome(out, lease, 'error');
  const retryMs = retryAtMs(out, row, 'lost');
  const error = retryMs === null ? `given up after ${row.attempts} attempts: ${reason}` : reason;
  const rejection: MasterResponse = { kind: 'refused', code: 'worker-lost', details: { worker, reason } };
  endLease(out, row, { ok: false, error, retry: true }, () => retryMs, isRequest(row) ? { rejection } : {});
}

/**
 * Applies an outcome to a task without checking its lease token. `measured` holds the timings that the worker reported.
 * Returns true if the outcome is written to the log.
 */
export function applyOutcome(out: MasterOutbox, row: TaskRow, outcome: TaskOutcome, measured?: WorkerTimings): boolean {
  const { state, nowMs } = out;
  const { queue, counters, scaling } = state;
  if (row.lease !== null) {
    const { worker, sinceMs } = row.lease;
    counters.count(worker, outcome.ok ? 'ok' : 'failed');
    // A failure that no retry can fix, such as a division by zero, does not count against the worker.
    const isWorkerError = !outcome.ok && outcome.retry;
    recordWorkerOutcome(out, row.lease, isWorkerError ? 'error' : 'ok');
    if (isMeasured(row, state.settings.autoscaler)) {
      const served = { worker, taskClass: classOf(row), heldMs: nowMs - sinceMs, concurrency: queue.leasedCount };
      recordServiceTime(scaling, served, nowMs);
    }
    // If this is a newly promoted worker's first result, report how long that took.
    out.publish(completeTakeOver(scaling, worker, nowMs));
  }
  return endLease(out, row, outcome, () => retryAtMs(out, row, 'failed'), { measured });
}

/**
 * Ends a lease. Afterwards the task is either finished or ready for a retry. If it is finished and `rejection` is set,
 * waiting clients get that error as their response. Returns true if anything is logged.
 */
function endLease(
  out: MasterOutbox,
  row: TaskRow,
  outcome: TaskOutcome,
  retryMs: () => number | null,
  { measured, rejection }: { measured?: WorkerTimings | undefined; rejection?: MasterResponse },
): boolean {
  const { queue, counters, settings } = out.state;
  const sinceMs = row.lease?.sinceMs ?? null;
  const entries = complete(queue, row, outcome, out.nowMs, settings, retryMs);
  if (isFinal(row)) {
    const effects: MasterEffect[] = [{ kind: 'finished', finished: recordFinished(out, row, sinceMs, measured) }];
    if (rejection === undefined) respondToWaiters(out, row, effects);
    else respondToAll(out, row, rejection, effects);
    out.after(entries, effects);
  } else {
    counters.retried++;
    requeueElsewhere(out, row);
    out.persist(entries);
  }
  return entries.length > 0;
}

/** Handles a repeated submission of a task that is still in memory, without running it again. */
function resubmit(out: MasterOutbox, row: TaskRow, { request, wait, deadlineMs }: Submit): void {
  if (wait && !isFinal(row)) {
    awaitOutcome(out, row.id, request, deadlineMs);
    // Extend the task's deadline to the latest among its waiting clients. A client without a deadline removes it.
    const requestedMs = deadlineMs === undefined ? undefined : out.nowMs + deadlineMs;
    if (requestedMs === undefined) delete row.deadlineAtMs;
    else if (row.deadlineAtMs !== undefined) row.deadlineAtMs = Math.max(row.deadlineAtMs, requestedMs);
    return;
  }
  const response: MasterResponse = wait ? { kind: 'task', row: { ...row } } : { kind: 'accepted', task: row.id };
  out.respond(request, response, ensureLogged(row));
}

/** Whether a new task of this kind could start without queueing. */
function hasCapacity(out: MasterOutbox, kind: string): boolean {
  const { queue, membership, external, settings } = out.state;
  const freeWorkers = [...membership.members.values()].filter(
    (member) =>
      acceptsTasks(member) &&
      !isEjected(member.record, out.nowMs) &&
      member.kinds.has(kind) &&
      inFlightOf(queue, member.node) < member.capacity,
  );
  const externalCapacity = external.reduce((sum, workers) => sum + (workers.capacityFor?.(out, kind) ?? 0), 0);
  // Tasks that are already queued go first. A new task can start at once only if a free worker is left over.
  const lanes = lanesOf(queue, kind);
  return freeWorkers.length + externalCapacity > lanes.readyCount.sync + asyncBacklogOf(queue, settings, lanes).count;
}

/** Rejects a request if the disk has no space for new tasks. Returns true if rejected. */
export function rejectOnFullDisk(out: MasterOutbox, request: number): boolean {
  if (out.state.isDiskLow) out.reject(request, 'disk-full', { node: 'the master' });
  return out.state.isDiskLow;
}

/** Rejects a request if its tasks exceed the queue's depth or memory limit. Returns true if rejected. */
export function rejectWhenFull(out: MasterOutbox, request: number, specs: readonly TaskSpec[]): boolean {
  const { queue, settings } = out.state;
  const { depthMax, taskBytesMax } = settings;
  const { waiting, inFlight } = depth(queue);
  const bytes = specs.reduce((sum, spec) => sum + bytesOfSpec(spec), 0);
  if (waiting + inFlight + specs.length > depthMax) {
    out.reject(request, 'too-many', { what: 'The task queue', limit: depthMax, retryAfterS: 1 });
    return true;
  }
  if (!makeRoom(queue, bytes, out.nowMs, settings)) {
    const limit = `${Math.round(taskBytesMax / MEBIBYTE)} MiB`;
    out.reject(request, 'too-many', { what: 'The memory for tasks', limit, retryAfterS: 1 });
    return true;
  }
  return false;
}
