/** Converts tasks for webhook workers, and interprets their results and health checks. */
import { clippedError } from '../../../shared/protocol/compute-limits.ts';
import { expressionOf } from '../../algorithms/operation.ts';
import { evaluateProgram, parseExpression } from '../../algorithms/expression.ts';
import { normaliseExpression } from '../../algorithms/expression-signs.ts';
import type { TaskOutcome } from '../../protocol/compute-messages.ts';
import type { WebhookTask } from '../../../shared/protocol/external.ts';
import { calculatorPayload } from '../../../shared/protocol/tasks.ts';
import type { Webhook } from './webhook.ts';
import { viewOf, type TaskRow } from '../../master/queue/task-row.ts';

/** Matches the ids of webhook workers. No built-in node has a name of this form. */
const WEBHOOK_ID = /^slave-[0-9a-f]{8}$/;
/** Matches a result that is really an error message. The course's calculators have no separate error field. */
const ERROR_TEXT = /^\s*err(or|eur)\b/i;

/** A task's payload as sent to a webhook worker: an expression, or an operation that cannot be written as one. */
export type WebhookPayload = WebhookTask['payload'];

/**
 * Returns the payload for a webhook worker, or null if the task is not a calculation. The course's programs only know
 * expressions, so an operation is converted to one.
 */
export function webhookPayload({ kind, payload }: TaskRow): WebhookPayload | null {
  if (kind !== 'calculator') return null;
  const parsed = calculatorPayload.safeParse(payload);
  if (!parsed.success) return null;
  if (typeof parsed.data !== 'string') return expressionOf(parsed.data) ?? parsed.data;
  const plain = normaliseExpression(parsed.data);
  return plain.ok ? plain.text : parsed.data;
}

/** Returns why an expression is unsafe to send, or null if it is safe. The course's programs evaluate it as code. */
export function unsafeReason(payload: WebhookPayload): string | null {
  if (typeof payload !== 'string') return null;
  const parsed = parseExpression(payload);
  const computed = parsed.ok ? evaluateProgram(parsed.program) : parsed;
  return computed.ok ? null : computed.reason;
}

/** Returns the body of POST /receive-task for a task, which must already be leased. */
export function webhookTask(row: TaskRow, payload: WebhookPayload): WebhookTask {
  const { id, status, assigned_to, created_at, updated_at, result } = viewOf(row);
  return { id, payload, status, assigned_to, created_at, updated_at, result };
}

/**
 * Converts a worker's result to a task outcome. For a task submitted as an operation, a text result must be numeric.
 */
export function webhookOutcome({ form }: TaskRow, result: string | number | null): TaskOutcome {
  if (typeof result !== 'string') return { ok: true, result };
  if (ERROR_TEXT.test(result)) return { ok: false, error: clippedError(result), retry: false };
  if (form !== 'operation') return { ok: true, result };
  const value = Number(result);
  if (result.trim() !== '' && Number.isFinite(value)) return { ok: true, result: value };
  return { ok: false, error: `the worker answered ${result.slice(0, 200)}, which is no number`, retry: false };
}

/** Whether the task was ever leased to a webhook worker. Webhook results are accepted only for such tasks. */
export function wasSentToWebhook({ lease, worker, history = [] }: TaskRow): boolean {
  if (isWebhook(lease?.worker ?? worker ?? '')) return true;
  return history.some((event) => event.what === 'leased' && isWebhook(event.worker));
}

export function isWebhook(node: string): boolean {
  return WEBHOOK_ID.test(node);
}

/** Result of a call to a worker. */
export type WebhookCallResult =
  /** `isLate`: the call timed out, so the worker may be running the task. */
  | { reached: false; reason: string; isLate?: boolean }
  | {
      reached: true;
      status: number;
      /** The `id` field of the response body; undefined if the field is missing. */
      id: unknown;
      /** The state that the worker reports, normally `busy` or `idle`. */
      state: unknown;
    };

/**
 * Result of a health check. `reportsOwnId` is true if the response contained the id that the master assigned to the
 * worker.
 */
export type HealthVerdict =
  /** `busy` is null if the worker reported neither `busy` nor `idle`. */
  | { isHealthy: true; busy: boolean | null; reportsOwnId: boolean }
  | { isHealthy: false; code: 'silent' | 'unhealthy' | 'other-id'; reason: string };

/**
 * Evaluates a health check by the course's rule. A healthy worker responds with 200 in time and does not report a
 * different id.
 */
export function evaluateHealth(
  result: WebhookCallResult,
  { node, knowsId }: Pick<Webhook, 'node' | 'knowsId'>,
): HealthVerdict {
  if (!result.reached) return { isHealthy: false, code: 'silent', reason: result.reason };
  const { status, id, state } = result;
  if (status !== 200) return { isHealthy: false, code: 'unhealthy', reason: `it answered ${status} instead of 200` };
  // Detect that another process has taken over this URL. Either the id differs, or it is missing although the worker
  // used to report it (`knowsId`).
  const isOtherProcess = typeof id === 'string' ? id !== node : knowsId;
  if (isOtherProcess)
    return { isHealthy: false, code: 'other-id', reason: `it says id ${JSON.stringify(id) ?? 'nothing'}` };
  const reportsState = state === 'busy' || state === 'idle';
  return {
    isHealthy: true,
    busy: reportsState ? state === 'busy' : null,
    reportsOwnId: id === node,
  };
}
