/**
 * Dispatches ready tasks to workers. Under `pull`, all tasks wait in one shared queue and a worker with free capacity
 * takes the next. Under the other policies, a synchronous request is assigned to a per-worker queue on arrival; durable
 * tasks are always pulled (docs/algorithms.md 2 and 4). The per-worker queues live in the master, so no worker is ever
 * sent more tasks than its capacity.
 */
import type { TaskAssignment } from '../../protocol/compute-messages.ts';
import { selectionContextOf } from './retry-core.ts';
import { chooseWorker, explain, isServing, type SelectionContext, type WorkerCriteria } from '../balancing/choose.ts';
import { acceptsTasks, type WorkerMember, type Members } from '../workers/worker-member.ts';
import type { MasterEvent, MasterState } from './core-types.ts';
import type { MasterOutbox } from './outbox.ts';
import { shedOnDequeue } from './overload-core.ts';
import { recordDispatch } from '../scaling/state.ts';
import { headOf, isDurableTurn, nextReady } from '../queue/next-ready.ts';
import { lanesOfPool, type Lanes } from '../queue/queue-state.ts';
import { inFlightOf, lease, enqueueAtWorker, requeueFromWorker } from '../queue/task-queue.ts';
import { isRequest, type TaskRow } from '../queue/task-row.ts';
import { attemptContext, isTraceRequested } from './task-trace.ts';

/**
 * While all workers are busy, tracks which workers may have free capacity again. An overloaded master then does not
 * need to scan every worker for every task. A result or heartbeat affects only the worker that sent it.
 */
export function trackFreeCapacity({ balancing }: MasterState, event: MasterEvent): void {
  if (event.kind === 'results' || event.kind === 'heartbeat') balancing.allBusy?.changed.add(event.node);
  else if (event.kind !== 'submit' && event.kind !== 'submit-batch') balancing.allBusy = null;
}

/**
 * Returns the workers that may have capacity for a task of `kind`. Normally this is all workers. If the last search
 * found them all busy, it is only the workers that have sent a result or heartbeat since then.
 */
function membersWithCapacity({ balancing: { allBusy }, membership: { members } }: MasterState, kind: string): Members {
  if (allBusy?.kind !== kind) return members;
  const changed = new Map<string, WorkerMember>();
  for (const node of allBusy.changed) {
    const member = members.get(node);
    if (member !== undefined) changed.set(node, member);
  }
  return changed;
}

/** Dispatches tasks from the per-worker queues and then from the shared queue, until the next task cannot be placed. */
export function dispatchReady(out: MasterOutbox): void {
  const { queue, settings, external } = out.state;
  const { policy } = settings.balancer;
  // External workers (students' programs) get their tasks before built-in workers do.
  for (const workers of external) workers.serve?.(out);
  if (queue.workerQueues.size > 0) requeueStranded(out);
  if (policy !== 'pull') forEachPool(out, placeRequests);
  if (queue.workerQueues.size > 0) drainWorkerQueues(out);
  forEachPool(out, drainLanes);
}

/** The built-in kinds come first. They only compete with a function for the workers that take both. */
function forEachPool(out: MasterOutbox, serve: (out: MasterOutbox, lanes: Lanes) => void): void {
  const { queue } = out.state;
  serve(out, queue);
  for (const lanes of queue.functionLanes.values()) serve(out, lanes);
}

function drainLanes(out: MasterOutbox, lanes: Lanes): void {
  const { queue, settings, external, balancing } = out.state;
  let selection: SelectionContext | null = null;
  for (let row = nextReady(queue, settings, lanes); row !== null; row = nextReady(queue, settings, lanes)) {
    const next = row;
    // An external worker will soon poll for this task, so leave it at the head of the queue.
    if (external.some((workers) => workers.claims?.(out, next))) return;
    selection ??= selectionContextOf(out, 'pull');
    const worker = chooseFor(row, membersWithCapacity(out.state, row.kind), selection);
    if (worker === null) {
      balancing.allBusy = { kind: row.kind, changed: new Set() };
      return;
    }
    if (shedOnDequeue(out, row)) continue;
    dispatchTo(out, row, worker, selection);
  }
}

/** Returns the criteria for selecting a task's worker. A retried synchronous request avoids its previous worker. */
function criteriaOf(row: TaskRow): WorkerCriteria {
  return { kind: row.kind, avoid: row.attempts > 0 && isRequest(row) ? row.worker : null };
}

/** Selects a worker for the task. The worker that failed it before is used only if no other worker is available. */
function chooseFor(row: TaskRow, members: Members, selection: SelectionContext): WorkerMember | null {
  const criteria = criteriaOf(row);
  const worker = chooseWorker(members, criteria, selection);
  return worker !== null || criteria.avoid === null
    ? worker
    : chooseWorker(members, { ...criteria, avoid: null }, selection);
}

/** Moves tasks back to the shared queue when their worker stops accepting work. */
function requeueStranded(out: MasterOutbox): void {
  const { queue, membership } = out.state;
  const selection = selectionContextOf(out, 'pull');
  for (const node of queue.workerQueues.workers()) {
    const member = membership.members.get(node);
    if (member === undefined || !isServing(member, selection)) requeueFromWorker(queue, node);
  }
}

/** Moves synchronous requests from the shared queue to the queues of the workers that the policy selects. */
function placeRequests(out: MasterOutbox, lanes: Lanes): void {
  const { queue, settings, membership, balancing } = out.state;
  const { explanations } = balancing;
  let selection: SelectionContext | null = null;
  for (let row = headOf(queue, 'sync', lanes); row !== null; row = headOf(queue, 'sync', lanes)) {
    selection ??= selectionContextOf(out, settings.balancer.policy);
    const worker = chooseFor(row, membership.members, selection);
    if (worker === null) return;
    if (explanations.countDispatch())
      explanations.keep(row.id, explain(membership.members, worker, criteriaOf(row), selection));
    enqueueAtWorker(queue, row, worker.node, 'back');
  }
}

/**
 * Fills each worker's free capacity from its own queue. Durable tasks get regular turns, so that they do not starve.
 */
function drainWorkerQueues(out: MasterOutbox): void {
  const { queue, membership, settings } = out.state;
  for (const node of queue.workerQueues.workers()) {
    const member = membership.members.get(node);
    if (member === undefined || !acceptsTasks(member)) continue;
    while (inFlightOf(queue, node) < member.capacity) {
      const durable = isDurableTurn(queue, settings) ? headOf(queue, 'durable', lanesOfPool(queue, member.pool)) : null;
      const task = queue.workerQueues.peek(node);
      const row = durable !== null && member.kinds.has(durable.kind) ? durable : queue.rows.get(task ?? '');
      if (row === undefined) break;
      if (shedOnDequeue(out, row)) continue;
      dispatchTo(out, row, member, null);
    }
  }
}

/**
 * Leases the task to the worker and sends it. `selection` is used to record why this worker was chosen. It is null if
 * that was already recorded when the task arrived.
 */
function dispatchTo(out: MasterOutbox, row: TaskRow, worker: WorkerMember, selection: SelectionContext | null): void {
  const { queue, membership, settings, counters, balancing } = out.state;
  const { node, incarnation, link, record } = worker;
  if (link === null) return;
  if (selection !== null && balancing.explanations.countDispatch()) {
    balancing.explanations.keep(row.id, explain(membership.members, worker, criteriaOf(row), selection));
  }
  out.persist(lease(queue, row, { worker: node, incarnation }, out.nowMs, settings));
  counters.count(node, 'sent');
  record.dispatched++;
  recordDispatch(out.state.scaling, node, out.nowMs);
  if (row.lease !== null) {
    const assignment: TaskAssignment = { task: row.id, kind: row.kind, payload: row.payload, token: row.lease.token };
    // Tell the worker how much time is left until the deadline. Skip this for a `keyed` task, whose client chose its id
    // or sent an idempotency key. That client may resubmit the task later with a longer deadline.
    if (row.deadlineAtMs !== undefined && isRequest(row) && !row.keyed)
      assignment.withinMs = row.deadlineAtMs - out.nowMs;
    if (isTraceRequested(row)) assignment.traceparent = attemptContext(row, row.lease.token);
    out.assign(link, assignment);
  }
}
