/**
 * Handles fruit orders and the workers that poll for their tasks (the course's protocol B).
 *
 * An order is a batch of tasks, one per fruit. The tasks wait in a separate part of the queue (`pulled`) until a worker
 * fetches them. Workers send no heartbeats while busy, so a lease covers the whole execution time.
 *
 * An order stays `open` until a client is told that it is finished, or until an external master takes it over. Only
 * orders that have not started can be taken over.
 *
 * Each handler returns its result directly. The call `out.respond(request, { kind: 'set' })` carries no result; it only
 * signals that the request is complete and its log entries are durable.
 */
import { drawSeconds } from '../../../shared/protocol/external.ts';
import { createBatch, acceptBatch } from '../../master/decisions/batches-core.ts';
import type { BatchRow } from '../../master/queue/batch-row.ts';
import { CLIENT } from '../../master/decisions/counters.ts';
import type { MasterLogEntry } from '../../master/queue/log-entry.ts';
import type { MasterOutbox } from '../../master/decisions/outbox.ts';
import { applyEntry } from '../../master/queue/queue-replay.ts';
import { headOf } from '../../master/queue/next-ready.ts';
import { heldBy, lease, removeFromReady } from '../../master/queue/task-queue.ts';
import { fruitPayload } from '../../../shared/protocol/tasks.ts';
import { isFinal, type TaskRow, type TaskSpec } from '../../master/queue/task-row.ts';
import { loseLease, applyOutcome } from '../../master/decisions/tasks-core.ts';
import { noteStep, type PullingWorkers } from './pullers-core.ts';

/** A task as sent to a pulling worker. */
export type PulledFruit = { id: number; fruit: string; execution_time: number };

/** Polling interval of an idle worker. */
const POLL_INTERVAL_MS = 3_000;

/** Returns the id of the fruit task with this number. Tasks are numbered across all orders, as in the course. */
export function fruitTask(number: number): string {
  return `fruit-${number}`;
}

/** Accepts a fruit order as a batch of tasks. */
export function acceptOrder(out: MasterOutbox, request: number, fruits: readonly string[]): void {
  const { state, nowMs, random } = out;
  const { queue, settings } = state;
  let number = queue.lastFruit;
  const nextFreeNumber = (): number => {
    do number++;
    while (queue.rows.has(fruitTask(number)));
    return number;
  };
  const tasks = fruits.map((fruit): TaskSpec => {
    // Pick the random execution time now, so that every attempt at the task takes the same time.
    const payload = { fruit, execution_time: drawSeconds(settings.orders, random) };
    return { id: fruitTask(nextFreeNumber()), kind: 'fruit', form: 'kind', payload, keyed: true, pulled: true };
  });
  const spec = { id: freeId(queue.batches, `order-${number}`), name: null, hash: '' };
  acceptBatch(out, request, { ...createBatch(spec, nowMs), order: 'open' }, tasks);
  noteStep(out, { step: 'order', ok: true });
}

/** Leases the next task to a polling worker; null if there is none. */
export function pull(out: MasterOutbox, request: number, pullers: PullingWorkers, worker: string): PulledFruit | null {
  const { state, nowMs } = out;
  const { node, incarnation } = pullers.recordContact(out, worker);
  revokeOverdueLeases(out, node);
  const row = headOf(state.queue, 'pulled');
  const pulledFruit = row === null ? null : fruitOf(row);
  if (row === null || pulledFruit === null) {
    noteStep(out, { step: 'nothing-to-do', ok: true, node, peer: worker });
    out.respond(request, { kind: 'set' });
    return null;
  }
  const entries = lease(state.queue, row, { worker: node, incarnation }, nowMs, state.settings);
  state.counters.count(node, 'sent');
  noteStep(out, { step: 'task-sent', ok: true, node, peer: worker, task: row.id });
  out.respond(request, { kind: 'set' }, entries);
  return pulledFruit;
}

/**
 * Ends the overdue leases of a worker that is polling again. Workers report a result before they poll, so this worker
 * either never received the task or was restarted. Leases that are not yet overdue are kept, because the poll may come
 * from another worker with the same name.
 */
function revokeOverdueLeases(out: MasterOutbox, node: string): void {
  for (const row of heldBy(out.state.queue, node)) {
    const { execution_time } = fruitOf(row) ?? {};
    if (row.lease === null || execution_time === undefined) continue;
    const overdueAfterMs = execution_time * 1_000 + POLL_INTERVAL_MS;
    if (out.nowMs - row.lease.sinceMs < overdueAfterMs) continue;
    loseLease(out, row, 'its worker asked for another one without having reported it');
  }
}

/** Accepts a worker's result. The first result for a task wins, even after its lease has ended. */
export function acceptResult(
  out: MasterOutbox,
  request: number,
  pullers: PullingWorkers,
  { worker, id, fruit, result }: { worker: string; id: number; fruit: string; result: string },
): void {
  const { state } = out;
  const { node } = pullers.recordContact(out, worker);
  const task = fruitTask(id);
  const step = { step: 'result', node, peer: worker, task } as const;
  const row = state.queue.rows.get(task);
  if (row === undefined) {
    noteStep(out, { ...step, ok: false, code: 'not-found' });
    out.reject(request, 'not-found', { what: `Task ${id}` });
    return;
  }
  if (row.worker === null || fruitOf(row)?.fruit !== fruit) {
    const reason = row.worker === null ? `task ${id} was given to nobody` : `task ${id} is another fruit`;
    noteStep(out, { ...step, ok: false, code: 'conflict', reason });
    out.reject(request, 'conflict', { reason });
    return;
  }
  if (isFinal(row)) {
    noteStep(out, { ...step, ok: true, reason: 'it was done already' });
    out.respond(request, { kind: 'set' });
    return;
  }
  noteStep(out, { ...step, ok: true });
  applyOutcome(out, row, { ok: true, result });
  out.respond(request, { kind: 'set' });
}

/**
 * Finds the oldest finished order that clients have not been told about, marks it as announced, and returns how long it
 * took in ms. Orders with a permanently failed (`dead`) task are skipped. Returns null if there is none.
 */
export function announceOrder(out: MasterOutbox, request: number): number | null {
  const { queue } = out.state;
  for (const batch of queue.batches.values()) {
    const isUnannouncedOrder = batch.order === 'open';
    if (!isUnannouncedOrder || batch.endedAtMs === null || batch.dead > 0) continue;
    const entry: MasterLogEntry = { e: 'announced', id: batch.id };
    applyEntry(queue, entry);
    noteStep(out, { step: 'command', ok: true });
    out.respond(request, { kind: 'set' }, [entry]);
    return batch.endedAtMs - batch.createdAtMs;
  }
  out.respond(request, { kind: 'set' });
  return null;
}

/** Hands all unstarted orders over to an external master and returns their fruits. */
export function handOver(out: MasterOutbox, request: number): string[] {
  const { state, nowMs } = out;
  const { queue, counters } = state;
  const unstarted = unstartedOrders(queue.batches, queue.rows);
  const rows = [...unstarted.values()].flat();
  if (rows.length === 0) {
    out.respond(request, { kind: 'set' });
    return [];
  }
  for (const row of rows) {
    removeFromReady(queue, row);
    counters.handedOver++;
    counters.count(CLIENT, 'ok');
  }
  const entry: MasterLogEntry = {
    e: 'handed-over',
    ids: [...unstarted.keys()],
    tasks: rows.map(({ id }) => id),
    atMs: nowMs,
  };
  applyEntry(queue, entry);
  noteStep(out, { step: 'handed-over', ok: true });
  out.respond(request, { kind: 'set' }, [entry]);
  return rows.map((row) => fruitOf(row)?.fruit ?? '');
}

/**
 * Returns the tasks of each open order that has not started, by order id. An order has started once any of its tasks
 * was given to a worker.
 */
function unstartedOrders(
  batches: ReadonlyMap<string, BatchRow>,
  rows: ReadonlyMap<string, TaskRow>,
): Map<string, TaskRow[]> {
  const unstarted = new Map<string, TaskRow[]>();
  for (const { id, order, endedAtMs } of batches.values()) {
    if (order === 'open' && endedAtMs === null) unstarted.set(id, []);
  }
  if (unstarted.size === 0) return unstarted;
  for (const row of rows.values()) {
    if (row.batch === undefined) continue;
    if (row.worker !== null) unstarted.delete(row.batch);
    else unstarted.get(row.batch)?.push(row);
  }
  return unstarted;
}

/** Converts a task to the form that a pulling worker receives; null if it is not a fruit task for such workers. */
function fruitOf(row: TaskRow): PulledFruit | null {
  const parsed = fruitPayload.safeParse(row.payload);
  if (!parsed.success || row.pulled !== true) return null;
  const { fruit, execution_time = 0 } = parsed.data;
  // The worker gets only the number in the task's id, `fruit-<number>`.
  const prefixLength = fruitTask(0).length - 1;
  return { id: Number(row.id.slice(prefixLength)), fruit, execution_time };
}

function freeId(taken: ReadonlyMap<string, unknown>, preferred: string): string {
  let id = preferred;
  for (let n = 2; taken.has(id); n++) id = `${preferred}-${n}`;
  return id;
}
