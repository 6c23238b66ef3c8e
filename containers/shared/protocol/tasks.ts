/** Types of the master's HTTP task API: the routes that students' calculator programs use, plus Orrery's extensions. */
import { z } from 'zod';
import { weatherPayload } from './weather.ts';

/** Task kinds. Each has a payload schema below and an implementation in containers/cluster/worker/kinds. */
export const TASK_KINDS = ['calculator', 'echo', 'work', 'fruit', 'weather'] as const;
export type TaskKind = (typeof TASK_KINDS)[number];
const BUILT_IN_KINDS: ReadonlySet<string> = new Set(TASK_KINDS);
/** Any other kind belongs to a user's function (see functions.ts). */
export const isBuiltInKind = (kind: string): kind is TaskKind => BUILT_IN_KINDS.has(kind);
/** Whether a task is safe to run twice. `fruit` simulates a side effect; a user's function has to allow for it. */
export const isIdempotentKind = (kind: string): boolean => kind !== 'fruit';
const kindName = z.string().min(1).max(50);

/** Maximum body size of POST /submit-task. */
export const SUBMIT_BYTES_MAX = 64 * 1024;
export const ECHO_LENGTH_MAX = 32 * 1024;
export const TASKS_LIMIT_DEFAULT = 100;
export const TASKS_LIMIT_MAX = 1_000;

/** The longest service time that a task may ask for. */
export const SERVICE_MS_MAX = 60_000;

export const workPayload = z.strictObject({
  /** Service time: how long the task occupies its worker. */
  serviceMs: z.number().min(0).max(SERVICE_MS_MAX),
  distribution: z.enum(['constant', 'exponential', 'bimodal']).default('constant'),
  /**
   * How the task spends its service time. `sleep` uses no CPU, `cpu` spins in a thread, and `failure` fails on every
   * attempt.
   */
  as: z.enum(['sleep', 'cpu', 'failure']).default('sleep'),
});

/** Payload of an `echo` task: any text, which the task returns unchanged. */
export const echoPayload = z.string().max(ECHO_LENGTH_MAX);

/**
 * Payload of a `fruit` task, which simulates preparing a fruit. `execution_time` is in seconds; if omitted, a random
 * one is picked at submission.
 */
export const fruitPayload = z.strictObject({
  fruit: z.string().min(1).max(100),
  execution_time: z
    .number()
    .min(0)
    .max(SERVICE_MS_MAX / 1_000)
    .optional(),
});

/** An arithmetic expression. Its syntax is checked by the parser in containers/cluster/algorithms/expression.ts. */
const expression = z.string();
const operation = z.strictObject({
  operation: z.string().min(1).max(50),
  operands: z.array(z.number()).min(1).max(100),
});

export const calculatorPayload = z.union([expression, operation]);
export type OperationPayload = z.infer<typeof operation>;
export type WorkPayload = z.infer<typeof workPayload>;
export type FruitPayload = z.infer<typeof fruitPayload>;

/** The payload of each kind, checked at submission. */
export const TASK_PAYLOADS = {
  calculator: calculatorPayload,
  echo: echoPayload,
  work: workPayload,
  fruit: fruitPayload,
  weather: weatherPayload,
} as const satisfies Record<TaskKind, z.ZodType>;

const taskId = z.string().min(1).max(200);
/** A client-chosen task id. Integers are accepted and converted to strings, because the course's programs use them. */
const clientTaskId = z.union([taskId, z.int().transform(String)]).optional();

/**
 * The tenant used when a task specifies none. Tenants and priorities do not affect scheduling. They are accepted as
 * labels, for compatibility with clients that expect a scheduler with tenants and priorities.
 */
export const DEFAULT_TENANT = 'default';
/**
 * Tenant of the window's demo traffic. Its synchronous tasks are counted in metrics, but are not listed, not retained
 * and not measured by the autoscaler.
 */
export const DEMO_TENANT = 'orrery:demo';
/** Request header that sets the tenant, as an alternative to the `tenant` field in the body. */
export const TENANT_HEADER = 'orrery-tenant';
export const tenantName = z.string().regex(/^[\w.:-]{1,64}$/, 'must be 1 to 64 letters, digits, or . _ : -');
const PRIORITY_MAX = 9;
export const priorityLabel = z.number().int().min(0).max(PRIORITY_MAX);
const labels = { tenant: tenantName.exactOptional(), priority: priorityLabel.exactOptional() };

/**
 * Body of POST /submit-task: an expression, an operation, or any kind with its payload. A client-chosen id makes the
 * request idempotent: the same id and body identify the same task. The `Idempotency-Key` header does the same.
 */
export const submitTaskBody = z.union([
  z.strictObject({ payload: expression, task_id: clientTaskId, ...labels }),
  z.strictObject({ task_id: clientTaskId, payload: operation, ...labels }),
  z.strictObject({ kind: kindName, payload: z.unknown(), task_id: clientTaskId, ...labels }),
]);

/**
 * `Idempotency-Key: <text>`. Repeating a request with the same key and body within 24 h returns the same task or batch.
 * The same key with a different body gets 409. Client-chosen ids work the same way. Only the newest 100,000 keys and
 * ids are retained.
 */
export const IDEMPOTENCY_HEADER = 'idempotency-key';
export const IDEMPOTENCY_KEY_LENGTH_MAX = 200;

export const BATCH_TASKS_MAX = 1_000;
export const BATCH_BYTES_MAX = 8 * 1024 * 1024;
const batchTasks = z.array(submitTaskBody).min(1).max(BATCH_TASKS_MAX);

/**
 * Body of POST /tasks/batch, which is accepted atomically. A task without an id gets `<batch>.<n>`. With `sealed`
 * false, more tasks can be added (POST /batches/<id>/tasks) until POST /batches/<id>/seal. The batch's `tenant` and
 * `priority` are the defaults for its tasks.
 */
export const batchBody = z.strictObject({
  batch_id: taskId.optional(),
  name: z.string().max(200).optional(),
  sealed: z.boolean().exactOptional(),
  ...labels,
  tasks: batchTasks,
});
/** Body of POST /batches/<id>/tasks. */
export const moreTasksBody = z.strictObject({ priority: labels.priority, tasks: batchTasks });

/** Task filter for GET /tasks and redrives. `search` is matched against id, payload, result and error. */
export const taskFilter = z.strictObject({
  search: z.string().min(1).max(200).optional(),
  kind: kindName.optional(),
  worker: z.string().min(1).max(100).optional(),
  batch: taskId.optional(),
  tenant: tenantName.optional(),
});
export type TaskFilter = z.infer<typeof taskFilter>;

export const REDRIVE_MAX = 1_000;
export const REDRIVE_SAMPLE = 10;

/**
 * Body of POST /tasks/redrive: retries failed tasks, selected by id or by filter ({} matches all). `preview` makes it a
 * dry run. At most 1,000 tasks per call.
 */
export const redriveBody = z.union([
  z.strictObject({ ids: z.array(taskId).min(1).max(REDRIVE_MAX), preview: z.boolean().default(false) }),
  z.strictObject({ filter: taskFilter, preview: z.boolean().default(false) }),
]);

export type RedriveResponse = {
  preview: boolean;
  /** Number of tasks that this call retries, or would retry if it is a preview. */
  count: number;
  /** Number of matching failed tasks that are left for the next call, because this call reached its limit. */
  remaining: number;
  /** Requested ids that were skipped because the task is unknown or has not failed. */
  skipped: string[];
  /** The first few selected tasks, as they were before the redrive. */
  sample: TaskView[];
};

export const WAIT_MS_MAX = 300_000;
/**
 * Schema of the `wait` query parameter, such as `5s` or `250ms`. If the task finishes within that time, the response is
 * 200 with the task. Otherwise it is 202 with the task's current state.
 */
export const waitQuery = z.string().regex(/^\d{1,6}(ms|s)$/, 'must be like 5s or 250ms');

/** `pending`: waiting for a worker. `assigned`: at a worker. `failed`: no further attempt will be made. */
export const TASK_STATUSES = ['pending', 'assigned', 'done', 'failed'] as const;
export type TaskStatus = (typeof TASK_STATUSES)[number];

export type SubmitTaskResponse = { message: string; taskId: string };

/** `GET /tenants`: task counts by tenant. */
export type TenantView = {
  tenant: string;
  waiting: number;
  in_flight: number;
  done: number;
  failed: number;
};

/**
 * Response to a batch submission. `ids` lists the batch's tasks in submission order. If the batch was submitted before,
 * tasks that have since been evicted are omitted.
 */
export type BatchResponse = { batch: BatchView; ids: string[] };

/** State of a batch. `handed-over` marks a fruit order that an external master has taken over. */
export type BatchState = 'open' | 'running' | 'complete' | 'partial' | 'handed-over';
/** State of a fruit order: not announced yet, announced as ready, or handed over to an external master. */
export type OrderState = 'open' | 'announced' | 'handed-over';

/**
 * A batch as the API returns it. Its progress is `done + failed` out of `total`. The state `partial` means that it
 * ended with some failed tasks.
 */
export type BatchView = {
  id: string;
  name: string | null;
  tenant: string;
  state: BatchState;
  sealed: boolean;
  total: number;
  done: number;
  failed: number;
  /** Number of times the batch has ended; more than one only after a redrive. */
  round: number;
  created_at: string;
  ended_at: string | null;
  took_ms: number | null;
  /** State of the fruit order. Absent if the batch is not a fruit order. */
  order?: OrderState;
};

/**
 * The event for a batch that has ended. It is written atomically with the batch's last result, so each ending has
 * exactly one event. `number` counts from 1 without gaps. A client that polls GET /batch-events?after=<number>
 * therefore misses no event and can detect duplicates.
 */
export type BatchEvent = {
  number: number;
  batch: string;
  round: number;
  state: 'complete' | 'partial';
  total: number;
  done: number;
  failed: number;
  atMs: number;
};

/** An event in a task's history, as the API returns it. Timestamps are ISO 8601 strings. */
export type TaskEventView =
  | { what: 'queued'; at: string }
  | { what: 'leased'; at: string; attempt: number; worker: string; token: string }
  | { what: 'retried'; at: string; reason: string; not_before: string }
  | { what: 'done'; at: string; result: string | number | null }
  | { what: 'failed'; at: string; reason: string | null }
  | { what: 'redriven'; at: string };

/** Response of `GET /tasks/<id>/attempts`, oldest first. A long history is truncated to the latest events. */
export type AttemptsResponse = { task: string; status: TaskStatus; attempts: number; history: TaskEventView[] };

/** A task as `GET /tasks` returns it. The fields that students' programs expect come first, then Orrery's additions. */
export type TaskView = {
  id: string;
  payload: unknown;
  status: TaskStatus;
  /** The worker that is running the task, or that finished it. */
  assigned_to: string | null;
  created_at: string;
  updated_at: string;
  /** A string or a number for the built-in kinds, and any JSON value for a function. */
  result: unknown;
  kind: string;
  error: string | null;
  attempts: number;
  /** Time from acceptance to the final outcome; null while the task is unfinished. */
  took_ms: number | null;
  tenant: string;
  priority: number;
  batch: string | null;
};

/** The response of `GET /tasks/<id>` for a task that was submitted as an operation with operands. */
export type OperationTaskView = {
  task_id: string;
  result: unknown;
  status: 'pending' | 'assigned' | 'completed' | 'failed';
  assigned_to: string | null;
  error: string | null;
  attempts: number;
  took_ms: number | null;
};

/** Response of `GET /slaves`: the workers by id. `webhook` is null for built-in workers. */
export type SlavesResponse = Record<string, { id: string; webhook: string | null; status: 'free' | 'busy' }>;
