/**
 * Retry policy. A durable task is retried with backoff until it runs out of attempts. A synchronous request is retried
 * once, immediately and on another worker, and only if it is idempotent and the retry budget allows. Failures also
 * count towards ejecting the worker; see ejection.ts.
 *
 * `isRequest` is true for a synchronous request that has not been logged yet. Once logged, it is retried like a durable
 * task. `row.worker` is the worker of the last attempt, and `row.keyed` means that the client chose the task's id or
 * sent an idempotency key.
 */
import { isIdempotentKind } from '../../../shared/protocol/tasks.ts';
import { chooseWorker, type SelectionContext } from '../balancing/choose.ts';
import { isPanic, recordWorkerError } from '../balancing/ejection.ts';
import { recordResponse } from '../workers/worker-record.ts';
import type { WorkerMember } from '../workers/worker-member.ts';
import type { MasterOutbox } from './outbox.ts';
import { inFlightOf, enqueueAtWorker } from '../queue/task-queue.ts';
import { isRequest, type Lease, type TaskRow } from '../queue/task-row.ts';

/** Returns when to retry a failed task, or null for never. `lost` means its worker disappeared. */
export function retryAtMs(out: MasterOutbox, row: TaskRow, outcome: 'failed' | 'lost'): number | null {
  const { state, nowMs, random } = out;
  const { settings, balancing } = state;
  // Retry a logged task until it reaches the attempt limit, without using the retry budget. Do the same for a
  // synchronous request that ran on an external worker (a student's program), because such workers may decline tasks.
  if (!isRequest(row) || isExternal(out, row.worker)) {
    if (row.attempts >= settings.attemptsMax) return null;
    const ceilingMs = Math.min(settings.backoffCapMs, settings.backoffBaseMs * 2 ** (row.attempts - 1));
    return outcome === 'lost' ? nowMs : nowMs + random() * ceilingMs;
  }
  if (row.attempts > 1 || !(row.keyed || isIdempotentKind(row.kind))) return null;
  // If the worker reported a failure, retry only if another worker exists, because the same one would fail again. If
  // the worker was lost, retry regardless, because it may return or be replaced.
  if (outcome === 'failed' && otherWorker(out, row) === null) return null;
  return balancing.budget.spend(nowMs) ? nowMs : null;
}

/** Queues a retried request at another worker, if there is one. */
export function requeueElsewhere(out: MasterOutbox, row: TaskRow): void {
  if (!isRequest(row) || isExternal(out, row.worker)) return;
  out.state.counters.requestRetries++;
  const other = otherWorker(out, row);
  if (other !== null) enqueueAtWorker(out.state.queue, row, other.node, 'front');
}

function isExternal({ state }: MasterOutbox, worker: string | null): boolean {
  const member = state.membership.members.get(worker ?? '');
  return member !== undefined && member.external !== null;
}

function otherWorker(out: MasterOutbox, row: TaskRow): WorkerMember | null {
  // A retry may wait for a busy worker. The `pull` policy skips busy workers, so use `least-outstanding` in its place.
  const { policy } = out.state.settings.balancer;
  const selection = selectionContextOf(out, policy === 'pull' ? 'least-outstanding' : policy);
  return chooseWorker(out.state.membership.members, { kind: row.kind, avoid: row.worker }, selection);
}

/** Updates a worker's latency and error statistics. `error` means a worker-side failure, not an invalid task. */
export function recordWorkerOutcome(out: MasterOutbox, lease: Lease, outcome: 'ok' | 'error'): void {
  const { state, nowMs } = out;
  const { membership, settings, balancing, counters, queue } = state;
  const { worker: node, sinceMs, token } = lease;
  const member = membership.members.get(node);
  // A lease from before the master's restart says nothing about the worker: its age includes the cluster's downtime.
  if (member === undefined || token[0] !== queue.epoch) return;
  // Record an error as a response that took at least the latency threshold, so that a worker that fails fast does not
  // attract tasks.
  const leastMs = outcome === 'ok' ? 0 : settings.autoscaler.thresholdMs;
  recordResponse(member.record, Math.max(nowMs - sinceMs, leastMs), nowMs, settings.ewmaTauMs);
  if (outcome === 'ok') {
    member.record.consecutiveErrors = 0;
    return;
  }
  const errors = member.record.consecutiveErrors + 1;
  const forMs = recordWorkerError(membership.members, member, nowMs, settings.ejectAfterErrors);
  // The error did not get the worker ejected.
  if (forMs === 0) return;
  counters.ejections++;
  balancing.ejectionsUntilMs = Math.max(balancing.ejectionsUntilMs, nowMs + forMs);
  const { incarnation } = member;
  out.publish({ type: 'worker-ejected', node, incarnation, errors, forMs });
}

/** Collects the current inputs for worker selection. */
export function selectionContextOf(
  { state, nowMs, random }: MasterOutbox,
  policy: SelectionContext['policy'],
): SelectionContext {
  const { queue, settings, balancing, membership } = state;
  return {
    policy,
    panic: nowMs < balancing.ejectionsUntilMs && isPanic(membership.members, nowMs),
    nowMs,
    random,
    tauMs: settings.ewmaTauMs,
    slowStartMs: settings.slowStartMs,
    outstandingOf: (node) => inFlightOf(queue, node) + queue.workerQueues.waitingAt(node),
  };
}
