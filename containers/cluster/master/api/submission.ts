/** Parses task submissions: the body into tasks, the query into options. Every validation error has a code. */
import { createHash } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { exactJson, parseExactJson } from '../../../shared/algorithms/exact-json.ts';
import { checkOperation } from '../../algorithms/operation.ts';
import { parseExpression } from '../../algorithms/expression.ts';
import { readTraceparent } from '../../../shared/algorithms/trace-context.ts';
import { createRandom } from '../../../shared/algorithms/seeded-random.ts';
import { checked, parseJson } from '../../kit/http/http-request.ts';
import { DEADLINE_HEADER, DEADLINE_MS_MAX } from '../../../shared/protocol/balancing.ts';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import { drawSeconds, ORDER_DEFAULTS } from '../../../shared/protocol/external.ts';
import { VALUE_LENGTH_MAX } from '../../../shared/protocol/functions.ts';
import { describeIssues } from '../../../shared/protocol/schema-issues.ts';
import type { Random } from '../../../shared/protocol/step.ts';
import {
  BATCH_TASKS_MAX,
  batchBody,
  IDEMPOTENCY_HEADER,
  IDEMPOTENCY_KEY_LENGTH_MAX,
  isBuiltInKind,
  moreTasksBody,
  priorityLabel,
  submitTaskBody,
  TASK_KINDS,
  TASK_PAYLOADS,
  TENANT_HEADER,
  tenantName,
  WAIT_MS_MAX,
  waitQuery,
  type FruitPayload,
  type TaskKind,
} from '../../../shared/protocol/tasks.ts';
import { TRACEPARENT_HEADER } from '../../../shared/protocol/traces.ts';
import type { BatchSpec } from '../queue/batch-row.ts';
import { canonical, type Idempotency, type TaskForm, type TaskSpec } from '../queue/task-row.ts';

/**
 * The batch schema without its tasks. Tasks are validated one by one, so that an error can name the task's position.
 */
const batchHead = batchBody.omit({ tasks: true });
const moreTasksHead = moreTasksBody.omit({ tasks: true });

/** Parsed submission headers. `key` is the idempotency key. */
export type SubmitHeaders = { key: string | null; tenant: string | null; traceparent: string | null };
const ANONYMOUS: SubmitHeaders = { key: null, tenant: null, traceparent: null };
type Labels = Pick<TaskSpec, 'tenant' | 'priority'>;

/**
 * Parses the body of POST /submit-task. `makeId` generates an id if the client gave none. Throws `bad-request` and
 * `bad-expression`.
 */
export function readSubmission(body: unknown, makeId: () => string, random: Random, caller = ANONYMOUS): TaskSpec {
  const spec = readTask(body, makeId, random);
  if (caller.tenant !== null) spec.tenant ??= caller.tenant;
  if (caller.traceparent !== null) spec.traceparent = caller.traceparent;
  if (caller.key === null) return spec;
  // Mark the task as `keyed`, like one with a client-chosen id: the client may repeat the request and must get the same
  // result.
  return { ...spec, keyed: true, idempotency: { key: caller.key, hash: hashOf(body) } };
}

export type BatchSubmission = { batch: BatchSpec; tasks: TaskSpec[]; idempotency: Idempotency | null };

/** Parses the body of POST /tasks/batch. Throws the same errors as `readSubmission`. */
export function readBatch(body: unknown, makeId: () => string, random: Random, caller: SubmitHeaders): BatchSubmission {
  const { tasks, ...head } = requireObject(body);
  const { batch_id, name, sealed, priority, tenant = caller.tenant } = checked(head, batchHead);
  // The body's hash is used to recognize a resubmission. Skip it if the client gave neither a batch id nor an
  // idempotency key, because no earlier batch could then be looked up.
  const canBeResubmitted = batch_id !== undefined || caller.key !== null;
  const hash = canBeResubmitted ? hashOf(body) : '';
  const labels = { ...(tenant !== null && { tenant }), ...(priority !== undefined && { priority }) };
  const batch: BatchSpec = { id: batch_id ?? makeId(), name: name ?? null, hash };
  if (tenant !== null) batch.tenant = tenant;
  if (sealed === false) batch.sealed = sealed;
  return {
    batch,
    tasks: readTasks(tasks, random, labels, caller),
    idempotency: caller.key === null ? null : { key: caller.key, hash },
  };
}

/** Parses the body of POST /batches/<id>/tasks. Throws the same errors as `readSubmission`. */
export function readMoreTasks(body: unknown, random: Random, caller: SubmitHeaders): Omit<BatchSubmission, 'batch'> {
  const { tasks, ...head } = requireObject(body);
  return {
    tasks: readTasks(tasks, random, checked(head, moreTasksHead), caller),
    idempotency: caller.key === null ? null : { key: caller.key, hash: hashOf(body) },
  };
}

/**
 * Checks that each task is of a built-in kind or calls one of the loaded `functions`. The payload of a call becomes JSON
 * text, from the request's `bytes` so that no number loses digits. Throws `bad-request`, `too-large`.
 */
export function admitCalls(specs: readonly TaskSpec[], bytes: Uint8Array, functions: readonly string[]): void {
  if (specs.every(({ kind }) => isBuiltInKind(kind))) return;
  const body = parseJson(bytes, parseExactJson) as { payload: unknown; tasks?: { payload: unknown }[] };
  for (const [at, spec] of specs.entries()) {
    if (isBuiltInKind(spec.kind)) continue;
    const position = body.tasks === undefined ? '' : `task ${at + 1}: `;
    if (!functions.includes(spec.kind)) {
      const reason = `${position}kind must be one of ${[...TASK_KINDS, ...functions].join(', ')}`;
      throw new OrreryError('bad-request', { reason });
    }
    const text = exactJson((body.tasks?.[at] ?? body).payload ?? null);
    if (text.length > VALUE_LENGTH_MAX) throw new OrreryError('too-large', { limit: VALUE_LENGTH_MAX });
    spec.payload = text;
  }
}

/** Parses the tenant, idempotency key and trace headers. Throws `bad-request` for an invalid tenant or key. */
export function readSubmitHeaders(headers: IncomingHttpHeaders): SubmitHeaders {
  const tenant = headers[TENANT_HEADER];
  const key = headers[IDEMPOTENCY_HEADER];
  if (tenant !== undefined && !tenantName.safeParse(tenant).success) {
    throw new OrreryError('bad-request', { reason: `${TENANT_HEADER} must be 1 to 64 letters, digits, or . _ : -` });
  }
  if (key !== undefined && (key.length === 0 || key.length > IDEMPOTENCY_KEY_LENGTH_MAX)) {
    const reason = `${IDEMPOTENCY_HEADER} must have 1 to ${IDEMPOTENCY_KEY_LENGTH_MAX} characters`;
    throw new OrreryError('bad-request', { reason });
  }
  const traceparent = headers[TRACEPARENT_HEADER];
  return {
    key: key === undefined ? null : copyString(String(key)),
    tenant: tenant === undefined ? null : copyString(String(tenant)),
    // Ignore an invalid trace header instead of rejecting the request. The task then starts a new trace.
    traceparent:
      traceparent === undefined || readTraceparent(traceparent) === null ? null : copyString(String(traceparent)),
  };
}

/**
 * Copies a header value that will be stored for long. The original is a substring that would keep the whole request
 * text in memory.
 */
function copyString(header: string): string {
  return Buffer.from(header, 'latin1').toString('latin1');
}

/** Returns the client's deadline in ms, or undefined if the header is absent. Throws `bad-request`. */
export function readDeadline(headers: IncomingHttpHeaders, waitMs: number | null): number | undefined {
  const raw = headers[DEADLINE_HEADER];
  if (raw === undefined) return undefined;
  const deadlineMs = Number(raw);
  if (!/^\d{1,6}$/.test(String(raw)) || deadlineMs > DEADLINE_MS_MAX) {
    throw new OrreryError('bad-request', { reason: `${DEADLINE_HEADER} must be 0 to ${DEADLINE_MS_MAX}, in ms` });
  }
  // A deadline applies only to a request that waits for its result.
  if (waitMs === null) throw new OrreryError('bad-request', { reason: `${DEADLINE_HEADER} needs ?wait` });
  return deadlineMs;
}

/** Parses a batch's tasks. `labels` are defaults for each task, and all tasks inherit the request's trace context. */
function readTasks(tasks: unknown, random: Random, labels: Labels, { traceparent }: SubmitHeaders): TaskSpec[] {
  if (!Array.isArray(tasks) || tasks.length === 0 || tasks.length > BATCH_TASKS_MAX) {
    throw new OrreryError('bad-request', { reason: `tasks must be a list of 1 to ${BATCH_TASKS_MAX} tasks` });
  }
  return tasks.map((task: unknown, at) => {
    try {
      // If the client chose no id, leave it empty. The core then generates one from the task's position in the batch.
      const spec = { ...labels, ...readTask(task, () => '', random) };
      if (labels.tenant !== undefined && spec.tenant !== labels.tenant) {
        throw new OrreryError('bad-request', { reason: "its tenant is not the batch's" });
      }
      if (traceparent !== null) spec.traceparent = traceparent;
      return spec;
    } catch (error) {
      if (!(error instanceof OrreryError)) throw error;
      throw new OrreryError(error.code, {
        ...error.details,
        reason: `task ${at + 1}: ${error.details['reason'] ?? ''}`,
      });
    }
  });
}

function readTask(body: unknown, makeId: () => string, random: Random): TaskSpec {
  if (isBareExpression(body)) {
    checkCalculation(body.payload);
    return { id: makeId(), keyed: false, kind: 'calculator', form: 'expression', payload: body.payload };
  }
  const parsed = submitTaskBody.safeParse(body);
  if (!parsed.success) throw new OrreryError('bad-request', { reason: describeInvalidBody(body) });
  const { data } = parsed;
  // A body without `kind` is a calculator task, whose payload is either an expression or an operation with operands.
  const calculatorForm: TaskForm = typeof data.payload === 'string' ? 'expression' : 'operation';
  const form: TaskForm = 'kind' in data ? 'kind' : calculatorForm;
  const kind = 'kind' in data ? data.kind : 'calculator';
  const { task_id } = data;
  // A fruit task gets a random execution time. Seed it with the client's task id, so that a resubmitted task has the
  // same payload.
  const payloadRandom = kind === 'fruit' && task_id !== undefined ? createRandom(task_id).next : random;
  const payload = isBuiltInKind(kind) ? readPayload(kind, data.payload, payloadRandom) : data.payload;
  const spec: TaskSpec = { id: task_id ?? makeId(), keyed: task_id !== undefined, kind, form, payload };
  if (data.tenant !== undefined) spec.tenant = data.tenant;
  if (data.priority !== undefined) spec.priority = data.priority;
  return spec;
}

/**
 * Whether the body is exactly `{"payload": text}`. This is by far the most common body, so it skips schema validation.
 */
function isBareExpression(body: unknown): body is { payload: string } {
  if (typeof body !== 'object' || body === null || Array.isArray(body)) return false;
  for (const name in body) if (name !== 'payload') return false;
  return 'payload' in body && typeof body.payload === 'string';
}

function requireObject(body: unknown): Record<string, unknown> {
  if (typeof body === 'object' && body !== null && !Array.isArray(body)) return { ...body };
  throw new OrreryError('bad-request', { reason: 'the body must be a JSON object' });
}

/** Hash of a body, independent of the order of its fields. */
function hashOf(body: unknown): string {
  return createHash('sha256').update(canonical(body)).digest('base64url').slice(0, 22);
}

/**
 * `waitMs` is null if the client does not wait for the result. If `queue` is false, the task is rejected unless a
 * worker has capacity.
 */
export type SubmitQuery = { waitMs: number | null; queue: boolean };

/** The most recently parsed query string, cached because clients mostly send the same query again. */
let lastParsed: { search: string; query: SubmitQuery } = { search: '', query: { waitMs: null, queue: true } };

/** Parses a submission's query string, such as `wait=5s&queue=false`. Throws `bad-request`. */
export function readSubmitQuery(search: string): SubmitQuery {
  if (search === lastParsed.search) return lastParsed.query;
  const raw = new URLSearchParams(search);
  const wait = raw.get('wait');
  const queue = raw.get('queue');
  if (queue !== null && queue !== 'true' && queue !== 'false') {
    throw new OrreryError('bad-request', { reason: 'queue must be true or false' });
  }
  lastParsed = { search, query: { waitMs: wait === null ? null : readWaitMs(wait), queue: queue !== 'false' } };
  return lastParsed.query;
}

/** Parses a duration such as `5s` or `250ms` into milliseconds. Throws `bad-request`. */
export function readWaitMs(wait: string): number {
  if (!waitQuery.safeParse(wait).success)
    throw new OrreryError('bad-request', { reason: 'wait must be like 5s or 250ms' });
  const waitMs = wait.endsWith('ms') ? Number(wait.slice(0, -2)) : Number(wait.slice(0, -1)) * 1_000;
  if (waitMs > WAIT_MS_MAX)
    throw new OrreryError('bad-request', { reason: `wait must be at most ${WAIT_MS_MAX / 1_000}s` });
  return waitMs;
}

function readPayload(kind: TaskKind, payload: unknown, random: Random): unknown {
  const parsed = TASK_PAYLOADS[kind].safeParse(payload);
  if (!parsed.success) {
    throw new OrreryError('bad-request', { reason: describeIssues(parsed.error.issues, ['payload']) });
  }
  switch (kind) {
    case 'calculator':
      checkCalculation(TASK_PAYLOADS.calculator.parse(payload));
      return parsed.data;
    case 'fruit':
      // Pick the random execution time here on the master, so that every attempt takes the same time on any worker.
      return withExecutionTime(TASK_PAYLOADS.fruit.parse(payload), random);
    case 'weather':
      // Allow only demo data in directly submitted tasks. Real lookups would bypass the rate limiting in GET /weather.
      if (TASK_PAYLOADS.weather.parse(payload).source === 'demo') return parsed.data;
      throw new OrreryError('bad-request', {
        reason: 'the public weather source is only available through GET /weather',
      });
    default:
      return parsed.data;
  }
}

function checkCalculation(payload: string | { operation: string; operands: number[] }): void {
  if (typeof payload === 'string') {
    const parsed = parseExpression(payload);
    if (!parsed.ok) throw new OrreryError('bad-expression', { reason: parsed.reason });
    return;
  }
  const problem = checkOperation(payload);
  if (problem !== null) throw new OrreryError('bad-request', { reason: problem });
}

function withExecutionTime({ fruit, execution_time }: FruitPayload, random: Random): FruitPayload {
  return { fruit, execution_time: execution_time ?? drawSeconds(ORDER_DEFAULTS, random) };
}

/**
 * Explains why a task body is invalid. The schema is a union of several body forms, so its validation errors do not
 * identify the field at fault.
 */
function describeInvalidBody(body: unknown): string {
  if (typeof body !== 'object' || body === null || Array.isArray(body)) return 'the body must be a JSON object';
  const fields = new Map(Object.entries(body));
  const payload = fields.get('payload');
  if (payload === undefined) return 'payload is missing';
  const id = fields.get('task_id');
  const isValidTextId = typeof id === 'string' && id !== '' && id.length <= 200;
  if (id !== undefined && !Number.isSafeInteger(id) && !isValidTextId) {
    return 'task_id must be text of 1 to 200 characters, or a whole number';
  }
  const allowedFields = ['payload', 'task_id', 'kind', 'tenant', 'priority'];
  const unknown = [...fields.keys()].find((name) => !allowedFields.includes(name));
  if (unknown !== undefined) return `the field ${unknown} is not known`;
  for (const [name, schema] of [
    ['tenant', tenantName],
    ['priority', priorityLabel],
  ] as const) {
    const parsed = fields.has(name) ? schema.safeParse(fields.get(name)) : null;
    if (parsed?.error) return describeIssues(parsed.error.issues, [name]);
  }
  if (fields.has('kind')) return `kind must be one of ${Object.keys(TASK_PAYLOADS).join(', ')}`;
  if (typeof payload !== 'object' || payload === null)
    return 'payload must be an expression or {"operation","operands"}';
  return 'payload must be {"operation": text, "operands": 1 to 100 numbers}';
}
