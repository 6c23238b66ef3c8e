/** Dispatches ready tasks to webhook workers, longest idle first. */
import { acceptsTasks } from '../../master/workers/worker-member.ts';
import type { MasterOutbox } from '../../master/decisions/outbox.ts';
import { shedOnDequeue } from '../../master/decisions/overload-core.ts';
import { nextReady } from '../../master/queue/next-ready.ts';
import { inFlightOf, lease } from '../../master/queue/task-queue.ts';
import type { TaskRow } from '../../master/queue/task-row.ts';
import { applyOutcome } from '../../master/decisions/tasks-core.ts';
import type { MasterState } from '../../master/decisions/core-types.ts';
import type { Webhook } from './webhook.ts';
import type { WebhookCalls } from './webhooks-core.ts';
import { webhookPayload, webhookTask, unsafeReason } from './webhook-task.ts';

/**
 * Assigns ready tasks to free webhook workers. Skips tasks that webhook workers cannot run, so that those tasks do not
 * block the queue.
 */
export function dispatchToWebhooks(out: MasterOutbox, webhooks: readonly Webhook[], calls: WebhookCalls): void {
  const { queue, settings } = out.state;
  const hasBuiltInByKind = new Map<string, boolean>();
  const fits = (row: TaskRow): boolean => {
    const payload = webhookPayload(row);
    // A null payload means that the task is not a calculation, so no webhook worker can run it. A string is an
    // expression, which the course's programs can evaluate. Any other calculation goes to a webhook worker only if no
    // built-in worker can take it.
    if (payload === null) return false;
    if (typeof payload === 'string') return true;
    if (!hasBuiltInByKind.has(row.kind)) hasBuiltInByKind.set(row.kind, hasBuiltInWorker(out, row.kind));
    return hasBuiltInByKind.get(row.kind) === false;
  };
  for (let webhook = longestIdle(out, webhooks); webhook !== null; webhook = longestIdle(out, webhooks)) {
    const row = nextReady(queue, settings, queue, fits);
    if (row === null) return;
    assignTask(out, row, webhook, calls);
  }
}

/** Leases a task to the worker and sends it, unless the task is shed or its expression is unsafe. */
function assignTask(out: MasterOutbox, row: TaskRow, webhook: Webhook, calls: WebhookCalls): void {
  const { state, nowMs } = out;
  const payload = webhookPayload(row);
  const member = state.membership.members.get(webhook.node);
  if (payload === null || member === undefined || shedOnDequeue(out, row)) return;
  const unsafe = unsafeReason(payload);
  if (unsafe !== null) {
    applyOutcome(out, row, { ok: false, error: unsafe, retry: false });
    return;
  }
  const { node, url } = webhook;
  const { incarnation, record } = member;
  webhook.servedAtMs = nowMs;
  const entries = lease(state.queue, row, { worker: node, incarnation }, nowMs, state.settings);
  state.counters.count(node, 'sent');
  record.dispatched++;
  if (row.lease !== null) {
    const { token } = row.lease;
    // Persist the lease before sending the task. A webhook worker's result carries no lease token, so a restarted
    // master needs the stored lease to recognize the result.
    const assignment = { node, url, token, task: webhookTask(row, payload) };
    out.after(entries, [{ kind: 'call', call: () => calls.assign(assignment) }]);
  }
}

/** Returns the free worker that has gone longest without a new task. Skips workers in a backoff or cooldown. */
function longestIdle(out: MasterOutbox, webhooks: readonly Webhook[]): Webhook | null {
  let chosen: Webhook | null = null;
  for (const webhook of webhooks) {
    if (out.nowMs < webhook.restUntilMs || !isFree(out.state, webhook)) continue;
    if (chosen === null || webhook.servedAtMs < chosen.servedAtMs) chosen = webhook;
  }
  return chosen;
}

export function isFree({ membership, queue }: MasterState, { node, busy }: Webhook): boolean {
  const member = membership.members.get(node);
  return !busy && member !== undefined && acceptsTasks(member) && inFlightOf(queue, node) === 0;
}

function hasBuiltInWorker({ state }: MasterOutbox, kind: string): boolean {
  for (const member of state.membership.members.values()) {
    if (acceptsTasks(member) && member.kinds.has(kind)) return true;
  }
  return false;
}
