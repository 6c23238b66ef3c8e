/**
 * Wire encoding of task assignments and results: one flat array of values per frame, without field names. The arrays
 * are parsed by hand because this is the hot path. Serializing JSON objects would take longer than most tasks do, and
 * schema validation longer still.
 */
import { ERROR_LENGTH_MAX, RESULT_LENGTH_MAX, TASK_ID_LENGTH_MAX } from '../../shared/protocol/compute-limits.ts';
import { RESULTS_MAX, type TaskAssignment, type TaskOutcome, type TaskResult } from './compute-messages.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';

const ASSIGNMENT_FIELDS = 6;
const RESULT_FIELDS = 6;

/**
 * Flattens assignments into one array, six values each: task, kind, payload, the token's two numbers, and `withinMs`
 * (or null). For the few traced tasks, the last value is `[withinMs, traceparent]`.
 */
export function encodeAssignments(assignments: readonly TaskAssignment[]): unknown[] {
  const list: unknown[] = [];
  for (const { task, kind, payload, token, withinMs = null, traceparent } of assignments) {
    const last = traceparent === undefined ? withinMs : [withinMs, traceparent];
    list.push(task, kind, payload, token[0], token[1], last);
  }
  return list;
}

/** Inverse of `encodeAssignments`. Throws `bad-request` if malformed. Task kinds are checked later, by `runKind`. */
export function decodeAssignments(list: unknown): TaskAssignment[] {
  if (!Array.isArray(list) || list.length % ASSIGNMENT_FIELDS !== 0) throw malformedFrame();
  const values: unknown[] = list;
  const assignments: TaskAssignment[] = [];
  for (let at = 0; at < values.length; at += ASSIGNMENT_FIELDS) {
    const task = values[at];
    const kind = values[at + 1];
    const epoch = values[at + 3];
    const n = values[at + 4];
    const last: unknown = values[at + 5];
    const isTraced = Array.isArray(last);
    const withinMs: unknown = isTraced ? last[0] : last;
    const traceparent: unknown = isTraced ? last[1] : undefined;
    if (typeof task !== 'string' || typeof kind !== 'string' || !isCount(epoch) || !isCount(n)) throw malformedFrame();
    const assignment: TaskAssignment = { task, kind, payload: values[at + 2], token: [epoch, n] };
    if (typeof withinMs === 'number') assignment.withinMs = withinMs;
    else if (withinMs !== null) throw malformedFrame();
    if (typeof traceparent === 'string') assignment.traceparent = traceparent;
    else if (traceparent !== undefined) throw malformedFrame();
    assignments.push(assignment);
  }
  return assignments;
}

/**
 * Flattens results into one array, six values each: the task id, the lease token's two numbers, the service time, the
 * error (null on success), and the result or, on failure, the `retry` flag. For a traced task, the service time is
 * `[serviceMs, startedAtMs]`.
 */
export function encodeResults(results: readonly TaskResult[]): unknown[] {
  const list: unknown[] = [];
  for (const { task, token, serviceMs, startedAtMs, outcome } of results) {
    list.push(task, token[0], token[1], startedAtMs === undefined ? serviceMs : [serviceMs, startedAtMs]);
    if (outcome.ok) list.push(null, outcome.result);
    else list.push(outcome.error, outcome.retry);
  }
  return list;
}

/** Inverse of `encodeResults`. Enforces the same limits as the `taskResult` schema and throws `bad-request`. */
export function decodeResults(list: unknown): TaskResult[] {
  if (!Array.isArray(list) || list.length === 0 || list.length > RESULTS_MAX * RESULT_FIELDS) throw malformedFrame();
  if (list.length % RESULT_FIELDS !== 0) throw malformedFrame();
  const values: unknown[] = list;
  const results: TaskResult[] = [];
  for (let at = 0; at < values.length; at += RESULT_FIELDS) {
    const task = values[at];
    const epoch = values[at + 1];
    const n = values[at + 2];
    const timing: unknown = values[at + 3];
    const isTraced = Array.isArray(timing);
    const serviceMs: unknown = isTraced ? timing[0] : timing;
    const startedAtMs: unknown = isTraced ? timing[1] : undefined;
    if (typeof task !== 'string' || task === '' || task.length > TASK_ID_LENGTH_MAX) throw malformedFrame();
    if (!isCount(epoch) || !isCount(n)) throw malformedFrame();
    if (!isDuration(serviceMs)) throw malformedFrame();
    const result: TaskResult = {
      task,
      token: [epoch, n],
      serviceMs,
      outcome: readOutcome(values[at + 4], values[at + 5]),
    };
    if (isDuration(startedAtMs)) result.startedAtMs = startedAtMs;
    else if (startedAtMs !== undefined) throw malformedFrame();
    results.push(result);
  }
  return results;
}

function readOutcome(error: unknown, value: unknown): TaskOutcome {
  if (error === null) {
    if (typeof value === 'string' && value.length <= RESULT_LENGTH_MAX) return { ok: true, result: value };
    if (value === null || (typeof value === 'number' && Number.isFinite(value))) return { ok: true, result: value };
  } else if (typeof error === 'string' && error.length <= ERROR_LENGTH_MAX && typeof value === 'boolean') {
    return { ok: false, error, retry: value };
  }
  throw malformedFrame();
}

function isDuration(value: unknown): value is number {
  return typeof value === 'number' && Number.isFinite(value) && value >= 0;
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && Number(value) >= 0;
}

function malformedFrame(): OrreryError {
  return new OrreryError('bad-request', { reason: 'the frame is malformed' });
}
