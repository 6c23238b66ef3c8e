/**
 * Batch submission and sealing. The tasks of a batch are accepted atomically.
 *
 * A batch is open, and takes more tasks, only while `sealed` is false; an absent `sealed` means sealed. A task is
 * `keyed` if its client chose its id.
 */
import { endsWith, type BatchRow, type BatchSpec } from '../queue/batch-row.ts';
import type { MasterEventOf } from './core-types.ts';
import { matchesEvicted, scoped } from '../queue/retention.ts';
import type { MasterLogEntry } from '../queue/log-entry.ts';
import type { MasterOutbox } from './outbox.ts';
import { applyEntry } from '../queue/queue-replay.ts';
import { enqueueById } from '../queue/task-queue.ts';
import type { Idempotency, TaskSpec } from '../queue/task-row.ts';
import { rejectOnFullDisk, rejectWhenFull } from './tasks-core.ts';

export function onSubmitBatch(
  out: MasterOutbox,
  { request, batch: spec, tasks, idempotency }: MasterEventOf<'submit-batch'>,
): void {
  const { queue } = out.state;
  if (respondToDuplicate(out, request, spec, idempotency, null)) return;
  const existing = queue.batches.get(spec.id);
  if (existing !== undefined) {
    if (existing.hash === spec.hash) respondWithBatch(out, request, existing.id);
    else out.reject(request, 'conflict', { reason: `batch ${spec.id} already exists with a different body` });
    return;
  }
  // Reject the id of a batch that has ended and was evicted from memory, so that the batch does not run twice.
  const wasEvicted = matchesEvicted(queue, 'batch', spec.id, spec.hash) !== null;
  if (wasEvicted) out.reject(request, 'conflict', { reason: `batch ${spec.id} has ended, and its tasks have expired` });
  else acceptBatch(out, request, createBatch(spec, out.nowMs), tasks, idempotency);
}

export function acceptBatch(
  out: MasterOutbox,
  request: number,
  batch: BatchRow,
  tasks: readonly TaskSpec[],
  idempotency: Idempotency | null = null,
): void {
  if (isFullOfBatches(out)) {
    const limit = out.state.settings.batchesMax;
    out.reject(request, 'too-many', { what: 'The list of batches', limit, retryAfterS: 5 });
    return;
  }
  acceptTasks(out, request, batch, tasks, idempotency);
}

export function onAddToBatch(
  out: MasterOutbox,
  { request, id, tasks, idempotency }: MasterEventOf<'add-to-batch'>,
): void {
  const batch = out.state.queue.batches.get(id);
  if (batch === undefined) out.reject(request, 'not-found', { what: `Batch ${id}` });
  else if (respondToDuplicate(out, request, batch, idempotency, id)) return;
  else if (batch.sealed !== false) out.reject(request, 'conflict', { reason: `batch ${id} is sealed` });
  else acceptTasks(out, request, { ...batch, updatedAtMs: out.nowMs }, tasks, idempotency);
}

export function onSealBatch(out: MasterOutbox, { request, id }: MasterEventOf<'seal-batch'>): void {
  const { queue } = out.state;
  const batch = queue.batches.get(id);
  const entries: MasterLogEntry[] = [];
  if (batch?.sealed === false) {
    const isEnd = endsWith({ ...batch, sealed: true }, batch.done, batch.dead);
    // If all tasks have already finished, sealing ends the batch. `number` is the sequence number of the batch-end
    // event. `round` counts how often this batch has ended, because a redrive can reopen it.
    const end = isEnd ? { number: queue.lastEvent + 1, round: batch.round + 1 } : null;
    const entry: MasterLogEntry = { e: 'sealed', id, end, atMs: out.nowMs };
    applyEntry(queue, entry);
    entries.push(entry);
  }
  out.after(entries, []);
  respondWithBatch(out, request, id);
}

function acceptTasks(
  out: MasterOutbox,
  request: number,
  batch: BatchRow,
  tasks: readonly TaskSpec[],
  idempotency: Idempotency | null,
): void {
  const { state, nowMs } = out;
  const { queue, counters } = state;
  const specs = tasks.map((task, at) => inBatch(task, batch, at));
  const ids = new Set(specs.map(({ id }) => id));
  // An id is taken if a task in memory has it. A client-chosen id stays taken after its task is evicted.
  const taken = specs.find(
    ({ id, keyed }) => queue.rows.has(id) || (keyed && matchesEvicted(queue, 'task', id, '') !== null),
  );
  if (taken !== undefined) {
    out.reject(request, 'conflict', { reason: `task ${taken.id} exists already` });
    return;
  }
  if (ids.size < specs.length) {
    out.reject(request, 'conflict', { reason: 'two tasks of the batch have the same id' });
    return;
  }
  if (rejectOnFullDisk(out, request) || rejectWhenFull(out, request, specs)) return;
  batch.total += specs.length;
  const entry: MasterLogEntry = { e: 'batch', batch: { ...batch }, specs, idempotency, atMs: nowMs };
  applyEntry(queue, entry);
  for (const { id } of specs) {
    enqueueById(queue, id, nowMs);
    counters.accept();
  }
  out.respond(request, { kind: 'batch', batch: { ...batch }, ids: [...ids] }, [entry]);
}

/** Assigns a task to the batch. If the client chose no id, the task gets the id `<batch id>.<position>`. */
function inBatch(task: TaskSpec, { id, tenant, total }: BatchRow, at: number): TaskSpec {
  const spec: TaskSpec = { ...task, batch: id };
  if (task.id === '') spec.id = `${id}.${total + at + 1}`;
  if (tenant !== undefined) spec.tenant = tenant;
  return spec;
}

export function createBatch(spec: BatchSpec, nowMs: number): BatchRow {
  const counts = { total: 0, done: 0, dead: 0, round: 0 };
  return { ...spec, ...counts, createdAtMs: nowMs, updatedAtMs: nowMs, endedAtMs: null };
}

/**
 * Responds to a request whose idempotency key was already used. Returns false if the key is new. `targetBatchId` is the
 * batch to add tasks to, or null for a new batch. Reusing a key for another batch is a conflict, even with the same
 * tasks.
 */
function respondToDuplicate(
  out: MasterOutbox,
  request: number,
  batch: Pick<BatchSpec, 'tenant'>,
  idempotency: Idempotency | null,
  targetBatchId: string | null,
): boolean {
  if (idempotency === null) return false;
  const existing = out.state.queue.keys.get(scoped(idempotency, batch).key);
  if (existing === undefined) return false;
  const hasSameBody = existing.what === 'batch' && existing.hash === idempotency.hash;
  const hasSameTarget = targetBatchId === null || targetBatchId === existing.id;
  if (hasSameBody && hasSameTarget) respondWithBatch(out, request, existing.id);
  else out.reject(request, 'conflict', { reason: 'the idempotency key was used for another request' });
  return true;
}

/** Responds with the batch once it is durable. */
function respondWithBatch(out: MasterOutbox, request: number, id: string): void {
  const { queue } = out.state;
  const batch = queue.batches.get(id);
  if (batch === undefined) {
    out.reject(request, 'not-found', { what: `Batch ${id}` });
    return;
  }
  const ids = [...queue.rows.values()].filter((row) => row.batch === id).map((row) => row.id);
  out.respond(request, { kind: 'batch', batch: { ...batch }, ids });
}

/** Whether the limit on batches is reached. Ended batches do not count, because they can be evicted. */
function isFullOfBatches({ state }: MasterOutbox): boolean {
  const { batches } = state.queue;
  const { batchesMax } = state.settings;
  if (batches.size < batchesMax) return false;
  return [...batches.values()].filter(({ endedAtMs }) => endedAtMs === null).length >= batchesMax;
}
