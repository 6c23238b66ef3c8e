/**
 * The master's record of a task, and its state machine.
 *
 *   READY ──lease──► LEASED ──result──► DONE
 *     ▲                │ └──failed for good, or out of attempts──► DEAD
 *     └──lease lost, or failed and worth a retry (with backoff)──┘
 *
 * DONE and DEAD are final; only an explicit redrive makes a DEAD one READY again.
 */
import { parseExactJson } from '../../../shared/algorithms/exact-json.ts';
import { isChunkKind } from '../../../shared/protocol/functions.ts';
import type { LeaseToken } from '../../protocol/compute-messages.ts';
import {
  DEFAULT_TENANT,
  DEMO_TENANT,
  isBuiltInKind,
  type OperationTaskView,
  type TaskStatus,
  type TaskView,
} from '../../../shared/protocol/tasks.ts';

export type TaskState = 'READY' | 'LEASED' | 'DONE' | 'DEAD';
/**
 * How a task is queued. `sync`: the client waits for the result. `durable`: the client gets an acknowledgement once the
 * task is on disk. `pulled`: like `durable`, but meant for workers that poll for tasks.
 */
export type TaskLane = 'sync' | 'durable' | 'pulled';
/** The shape of the submitted body. It determines the shape in which the API returns the task. */
export type TaskForm = 'expression' | 'operation' | 'kind';

/** An event in a task's history. Submission and completion are stored in the row itself. */
export type TaskHistoryEvent =
  | { what: 'leased'; atMs: number; worker: string; token: LeaseToken }
  | { what: 'retried'; atMs: number; reason: string; notBeforeMs: number }
  | { what: 'failed'; atMs: number; reason: string | null }
  | { what: 'redriven'; atMs: number };

/** A client's idempotency key and the hash of its request body. The same key and body return the same task. */
export type Idempotency = { key: string; hash: string };
/** A stored idempotency key. `id` identifies the task or batch that the original request created. */
export type IdempotencyRow = { hash: string; what: 'task' | 'batch'; id: string; atMs: number };

export type Lease = { token: LeaseToken; worker: string; incarnation: number; sinceMs: number; untilMs: number };

export type TaskSpec = {
  id: string;
  kind: string;
  form: TaskForm;
  /** For a function, the payload and the result are JSON text. */
  payload: unknown;
  /** True if the client may resubmit the task, because it chose the task's id or sent an idempotency key. */
  keyed: boolean;
  /** Labels for display and search. They do not affect scheduling. */
  tenant?: string;
  priority?: number;
  batch?: string;
  idempotency?: Idempotency;
  /** Set for a task of a fruit order. Pulling workers run it; built-in workers do so only if `orders.native` is set. */
  pulled?: true;
  /** W3C trace context of the request that submitted the task. */
  traceparent?: string;
};

export type TaskRow = TaskSpec & {
  lane: TaskLane;
  /** True when the task is in the log, so that its changes have to be logged too. */
  kept: boolean;
  state: TaskState;
  attempts: number;
  createdAtMs: number;
  updatedAtMs: number;
  /** Earliest time for the next attempt. It is in the future during a backoff. */
  notBeforeMs: number;
  lease: Lease | null;
  /** Worker of the current or last attempt; null before the first. */
  worker: string | null;
  result: string | number | null;
  error: string | null;
  /** Time from acceptance to the final outcome; null before it. */
  tookMs: number | null;
  /** The task's leases, retries and redrives, oldest first. Absent before the first lease. */
  history?: TaskHistoryEvent[];
  /** Deadline of a synchronous request, if it has one. */
  deadlineAtMs?: number;
  /** Time of the last redrive; absent when there was none. */
  redrivenAtMs?: number;
};

/**
 * Creates the row for a new task. It lists the fields instead of using `...spec`, because a spread object would be
 * reallocated each time a field is added.
 */
export function createRow(spec: TaskSpec, lane: TaskLane, nowMs: number): TaskRow {
  const { id, kind, form, payload, keyed, tenant, priority, batch, idempotency, pulled, traceparent } = spec;
  const row: TaskRow = {
    id,
    kind,
    form,
    payload,
    keyed,
    lane,
    kept: lane !== 'sync',
    state: 'READY',
    attempts: 0,
    createdAtMs: nowMs,
    updatedAtMs: nowMs,
    notBeforeMs: nowMs,
    lease: null,
    worker: null,
    result: null,
    error: null,
    tookMs: null,
  };
  if (tenant !== undefined) row.tenant = tenant;
  if (priority !== undefined) row.priority = priority;
  if (batch !== undefined) row.batch = batch;
  if (idempotency !== undefined) row.idempotency = idempotency;
  if (pulled !== undefined) row.pulled = pulled;
  if (traceparent !== undefined) row.traceparent = traceparent;
  return row;
}

export function copyOfRow(row: Readonly<TaskRow>): TaskRow {
  const copy: TaskRow = { ...row, lease: row.lease === null ? null : { ...row.lease } };
  if (row.history !== undefined) copy.history = [...row.history];
  return copy;
}

/** Returns the lane for a task that is logged on submission or redrive. */
export function loggedLaneOf({ pulled }: TaskSpec): 'durable' | 'pulled' {
  return pulled === true ? 'pulled' : 'durable';
}

/** Whether the task is a synchronous request that has not been acknowledged, and so may still be shed or dropped. */
export function isRequest({ lane, kept }: Pick<TaskRow, 'lane' | 'kept'>): boolean {
  return lane === 'sync' && !kept;
}

/**
 * Whether the task is demo traffic, which is hidden from task lists and discarded when it ends. A task is never demo
 * traffic if its client may look it up later: if it is logged, or has a client-chosen id or idempotency key.
 */
export function isDemo(row: Pick<TaskRow, 'tenant' | 'lane' | 'kept' | 'keyed'>): boolean {
  return row.tenant === DEMO_TENANT && isRequest(row) && !row.keyed;
}

export function isFinal(row: TaskRow): boolean {
  return row.state === 'DONE' || row.state === 'DEAD';
}

const STATUS: Record<TaskState, TaskStatus> = { READY: 'pending', LEASED: 'assigned', DONE: 'done', DEAD: 'failed' };

export function statusOf(row: TaskRow): TaskStatus {
  return STATUS[row.state];
}

/** Cache of formatted timestamps, indexed by millisecond, because many tasks change within the same millisecond. */
const isoTexts = Array.from({ length: 64 }, () => ({ atMs: Number.NaN, text: '' }));

function isoTime(atMs: number): string {
  const wholeMs = Math.trunc(atMs);
  const cached = isoTexts[wholeMs & (isoTexts.length - 1)];
  if (cached === undefined) return new Date(wholeMs).toISOString();
  if (cached.atMs !== wholeMs) {
    cached.text = new Date(wholeMs).toISOString();
    cached.atMs = wholeMs;
  }
  return cached.text;
}

/** The task as shown in lists. */
export function viewOf(row: TaskRow): TaskView {
  const isCall = !isBuiltInKind(row.kind) && !isChunkKind(row.kind);
  return {
    id: row.id,
    payload: isCall ? parseExactJson(String(row.payload)) : row.payload,
    status: STATUS[row.state],
    assigned_to: row.state === 'READY' ? null : row.worker,
    created_at: isoTime(row.createdAtMs),
    updated_at: isoTime(row.updatedAtMs),
    result: isCall ? parseExactJson(String(row.result)) : row.result,
    kind: row.kind,
    error: row.error,
    attempts: row.attempts,
    took_ms: row.tookMs,
    tenant: row.tenant ?? DEFAULT_TENANT,
    priority: row.priority ?? 0,
    batch: row.batch ?? null,
  };
}

/** Returns the body of GET /tasks/:id. A task submitted as an operation has a different response shape. */
export function detailViewOf(row: TaskRow): TaskView | OperationTaskView {
  if (row.form !== 'operation') return viewOf(row);
  const { id, status, assigned_to, result, error, attempts, took_ms } = viewOf(row);
  return {
    task_id: id,
    result,
    status: status === 'done' ? 'completed' : status,
    assigned_to,
    error,
    attempts,
    took_ms,
  };
}

export function isSameTask(row: TaskRow, spec: TaskSpec): boolean {
  return row.kind === spec.kind && canonical(row.payload) === canonical(spec.payload);
}

/** JSON with sorted keys. */
export function canonical(value: unknown): string {
  return JSON.stringify(value, (_, inner: unknown) =>
    typeof inner === 'object' && inner !== null && !Array.isArray(inner)
      ? Object.fromEntries(Object.entries(inner).sort(([a], [b]) => (a < b ? -1 : 1)))
      : inner,
  );
}
