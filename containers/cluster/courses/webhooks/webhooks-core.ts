/**
 * Membership, health and task handling for webhook workers (the course's protocol A). They are cluster members like
 * built-in workers, but run one task at a time. They receive tasks over HTTP, and health checks replace heartbeats. A
 * worker that fails a check is declared dead, and is removed later unless it passes a check in the meantime.
 * Registrations are persisted in the master's log, because the course's programs register only once, at startup.
 */
import { describeError, type ErrorCode, type ErrorDetails } from '../../../shared/protocol/errors.ts';
import type { ExternalStep, WebhookTask } from '../../../shared/protocol/external.ts';
import type { LeaseToken } from '../../protocol/compute-messages.ts';
import type { ExternalWorkers } from '../../master/decisions/external-workers.ts';
import type { MasterLogEntry } from '../../master/queue/log-entry.ts';
import { releaseAll } from '../../master/decisions/members-core.ts';
import type { WorkerMember } from '../../master/workers/worker-member.ts';
import type { MasterOutbox } from '../../master/decisions/outbox.ts';
import { applyEntry } from '../../master/queue/queue-replay.ts';
import { findLease, heldBy, inFlightOf } from '../../master/queue/task-queue.ts';
import { isFinal, type TaskRow } from '../../master/queue/task-row.ts';
import { loseLease, applyOutcome } from '../../master/decisions/tasks-core.ts';
import {
  emitExternalBeat,
  joinAsExternal,
  declareExternalDead,
  readyExternal,
} from '../../master/decisions/external-members.ts';
import type { WebhookRow } from '../../master/queue/external-row.ts';
import { Webhook } from './webhook.ts';
import { dispatchToWebhooks, isFree } from './webhook-dispatch.ts';
import { evaluateHealth, wasSentToWebhook, webhookOutcome, type WebhookCallResult } from './webhook-task.ts';

const CHECK_INTERVAL_MS = 5_000;
/** How long a dead worker keeps getting health checks before it is removed, in case it was only paused. */
const FORGET_AFTER_MS = 60_000;
/** Maximum duration of a lease, even if the worker keeps reporting that it is busy. */
const LEASE_MAX_MS = 600_000;
/**
 * After the master restarts, existing leases last at most this long. The worker may have posted its result while the
 * master was down, and many programs then report busy forever.
 */
const LEASE_AFTER_RESTART_MAX_MS = 90_000;
/** A worker loses its lease after reporting that it is idle in this many consecutive health checks. */
const IDLE_CHECKS_MAX = 2;
/**
 * How long a worker gets no new task after it posts a result. The course's programs stay busy until that POST
 * completes.
 */
const COOLDOWN_AFTER_RESULT_MS = 100;
const BACKOFF_MAX_MS = 5_000;
const WEBHOOKS_MAX = 200;
/** Placeholder for the worker in the diagnostics of a posted result, which does not identify its sender. */
const UNKNOWN_WORKER = { node: null, url: '' };

/** A health check to perform. If `holds` is true, the worker has a lease and is also asked whether it is still busy. */
export type HealthCheck = { node: string; registeredAtMs: number; url: string; holds: boolean };
export type WebhookAssignment = { node: string; url: string; token: LeaseToken; task: WebhookTask };
/** The HTTP calls to workers. Responses come back through `noteHealth` and `noteTaskResponse`. */
export type WebhookCalls = { check(check: HealthCheck): void; assign(assignment: WebhookAssignment): void };

export class WebhookWorkers implements ExternalWorkers {
  readonly known = new Map<string, Webhook>();
  readonly #calls: WebhookCalls;

  constructor(calls: WebhookCalls) {
    this.#calls = calls;
  }

  /** Restores all registered workers as members at startup. Their next health check determines their state. */
  restore(out: MasterOutbox): void {
    const { state, nowMs } = out;
    for (const row of state.queue.webhooks.values()) {
      this.known.set(row.node, new Webhook(row, nowMs));
      joinAsExternal(out, { node: row.node, external: 'webhook', health: 'joining' });
    }
  }

  /**
   * Registers a worker that is healthy and has accepted its id. `replaces` is the id of the previous process at the
   * same URL, if that process is known to be gone.
   */
  join(out: MasterOutbox, request: number, row: WebhookRow, replaces: string | null): void {
    const { state, nowMs } = out;
    const existing = [...this.known.values()].find(({ url }) => url === row.url);
    if (existing !== undefined && existing.forgetAtMs === null && existing.node !== replaces) {
      out.reject(request, 'already-registered', { url: row.url, slave_id: existing.node });
      return;
    }
    if (existing !== undefined) this.#remove(out, existing);
    if (this.known.size >= WEBHOOKS_MAX) {
      out.reject(request, 'too-many', { what: 'The list of webhook workers', limit: WEBHOOKS_MAX, retryAfterS: 60 });
      return;
    }
    const entry: MasterLogEntry = { e: 'webhook', row };
    applyEntry(state.queue, entry);
    this.known.set(row.node, new Webhook(row, nowMs));
    joinAsExternal(out, { node: row.node, external: 'webhook', health: 'ready' });
    out.respond(request, { kind: 'set' }, [entry]);
  }

  serve(out: MasterOutbox): void {
    if (this.known.size > 0) dispatchToWebhooks(out, [...this.known.values()], this.#calls);
  }

  capacityFor({ state }: MasterOutbox, kind: string): number {
    if (kind !== 'calculator') return 0;
    return [...this.known.values()].filter((webhook) => isFree(state, webhook)).length;
  }

  /** Starts the health checks that are due, and removes workers that have left or have been dead for too long. */
  watch(out: MasterOutbox): void {
    const { state, nowMs } = out;
    for (const webhook of this.known.values()) {
      const { node, url, registeredAtMs, forgetAtMs } = webhook;
      const isExpired = forgetAtMs !== null && nowMs >= forgetAtMs;
      if (isExpired || state.membership.members.get(node)?.health === 'left') {
        this.#remove(out, webhook);
      } else if (!webhook.checking && nowMs >= webhook.nextCheckMs) {
        webhook.checking = true;
        const holds = inFlightOf(state.queue, node) > 0;
        out.do({ kind: 'call', call: () => this.#calls.check({ node, registeredAtMs, url, holds }) });
      }
    }
  }

  /** Applies the result of a health check. */
  noteHealth(out: MasterOutbox, { node, registeredAtMs }: HealthCheck, callResult: WebhookCallResult): void {
    const { state, nowMs } = out;
    const webhook = this.known.get(node);
    const member = state.membership.members.get(node);
    // The worker was removed or replaced while the check was in flight.
    if (webhook?.registeredAtMs !== registeredAtMs || member === undefined) return;
    webhook.checking = false;
    webhook.nextCheckMs = nowMs + CHECK_INTERVAL_MS;
    const verdict = evaluateHealth(callResult, webhook);
    if (!verdict.isHealthy) {
      if (webhook.forgetAtMs === null) declareWebhookDead(out, webhook, member, verdict.code, verdict.reason);
      return;
    }
    webhook.lastSeenMs = nowMs;
    webhook.knowsId ||= verdict.reportsOwnId;
    webhook.busy = verdict.busy ?? inFlightOf(state.queue, node) > 0;
    noteStep(out, webhook, { step: 'health', ok: true });
    if (webhook.forgetAtMs !== null) {
      webhook.forgetAtMs = null;
      joinAsExternal(out, { node, external: 'webhook', health: 'ready' });
    } else if (member.health === 'joining') {
      readyExternal(out, member);
    }
    emitExternalBeat(out, webhook);
    for (const row of heldBy(state.queue, node)) renewOrEndLease(out, webhook, row, verdict.busy);
  }

  /** Applies a worker's response to POST /receive-task. */
  noteTaskResponse(
    out: MasterOutbox,
    { node, token, task: { id: task } }: WebhookAssignment,
    callResult: WebhookCallResult,
  ): void {
    const { state, nowMs } = out;
    const webhook = this.known.get(node);
    if (webhook === undefined) return;
    if (callResult.reached && callResult.status >= 200 && callResult.status < 300) {
      webhook.rejectedTasks = 0;
      noteStep(out, webhook, { step: 'task-sent', ok: true, task });
      return;
    }
    const reason = callResult.reached ? `it answered ${callResult.status} instead of 200` : callResult.reason;
    const isUnreachable = !callResult.reached && callResult.isLate !== true;
    noteStep(out, webhook, { step: 'task-sent', ok: false, task, reason, ...(isUnreachable && { code: 'silent' }) });
    // Keep the lease after a timeout, because many programs respond only when they have finished the task. Later health
    // checks renew or end it.
    if (!callResult.reached && callResult.isLate === true) return;
    webhook.rejectedTasks++;
    webhook.restUntilMs = nowMs + Math.min(BACKOFF_MAX_MS, 250 * 2 ** webhook.rejectedTasks);
    if (!callResult.reached) webhook.nextCheckMs = nowMs;
    const row = findLease(state.queue, task, token);
    if (row === null) return;
    // Status 503 means that the worker was busy and did not start the task, so the attempt is not counted.
    loseLease(out, row, `its worker refused it: ${reason}`, callResult.reached && callResult.status === 503);
  }

  /**
   * Accepts the result of POST /complete-task. The first result for a task wins, even if its worker was declared dead.
   */
  takeResult(out: MasterOutbox, request: number, task: string, result: string | number | null): void {
    const { state, nowMs } = out;
    const row = state.queue.rows.get(task);
    if (row === undefined) {
      rejectResult(out, request, task, 'not-found', { what: `Task ${task}` });
      return;
    }
    if (!wasSentToWebhook(row)) {
      rejectResult(out, request, task, 'conflict', { reason: `task ${task} was not given to a webhook worker` });
      return;
    }
    if (isFinal(row)) {
      noteStep(out, UNKNOWN_WORKER, { step: 'result', ok: true, task, reason: 'it was done already' });
      out.respond(request, { kind: 'set' });
      return;
    }
    const webhook = this.known.get(row.lease?.worker ?? '');
    if (webhook !== undefined) {
      webhook.busy = false;
      webhook.idleChecks = 0;
      webhook.restUntilMs = nowMs + COOLDOWN_AFTER_RESULT_MS;
      noteStep(out, webhook, { step: 'result', ok: true, task });
    }
    applyOutcome(out, row, webhookOutcome(row, result));
    out.respond(request, { kind: 'set' });
  }

  #remove(out: MasterOutbox, webhook: Webhook): void {
    const { state } = out;
    const { node } = webhook;
    const member = state.membership.members.get(node);
    const entry: MasterLogEntry = { e: 'webhook-gone', node };
    applyEntry(state.queue, entry);
    out.persist([entry]);
    noteStep(out, webhook, { step: 'forgotten', ok: true });
    releaseAll(out, node, 'its worker was forgotten');
    this.known.delete(node);
    state.membership.members.delete(node);
    if (member === undefined || member.health === 'left') return;
    out.publish({ type: 'member-left', node, incarnation: member.incarnation });
  }
}

/**
 * Extends a lease after a successful health check, or ends it if the worker is idle or has held it too long. `busy` is
 * null if the worker did not report its state.
 */
function renewOrEndLease(out: MasterOutbox, webhook: Webhook, row: TaskRow, busy: boolean | null): void {
  const { state, nowMs } = out;
  const lease = row.lease;
  if (lease === null) return;
  webhook.idleChecks = busy === false ? webhook.idleChecks + 1 : 0;
  const isLeaseOld = nowMs - lease.sinceMs >= state.settings.unreportedLeaseMs;
  if (webhook.idleChecks >= IDLE_CHECKS_MAX && isLeaseOld) {
    webhook.idleChecks = 0;
    loseLease(out, row, 'its worker says that it has nothing to do');
  } else if (nowMs < leaseLimitMs(webhook, lease.sinceMs)) {
    lease.untilMs = nowMs + state.settings.leaseMs;
  } else {
    const reason = `no result for ${Math.round((nowMs - lease.sinceMs) / 1_000)} s: restart it if it has none to send`;
    noteStep(out, webhook, { step: 'result', ok: false, task: row.id, reason });
    loseLease(out, row, 'its worker sent no result for too long');
  }
}

function leaseLimitMs({ knownSinceMs }: Webhook, leasedAtMs: number): number {
  const untilMs = leasedAtMs + LEASE_MAX_MS;
  return leasedAtMs < knownSinceMs ? Math.min(untilMs, knownSinceMs + LEASE_AFTER_RESTART_MAX_MS) : untilMs;
}

/** Declares a worker dead and requeues its task immediately. The worker can still recover until it is removed. */
function declareWebhookDead(
  out: MasterOutbox,
  webhook: Webhook,
  member: WorkerMember,
  code: string,
  reason: string,
): void {
  const { nowMs } = out;
  const { node } = webhook;
  noteStep(out, webhook, { step: 'health', ok: false, code, reason });
  webhook.forgetAtMs = nowMs + FORGET_AFTER_MS;
  webhook.idleChecks = 0;
  if (declareExternalDead(out, member, 'health-check', nowMs - webhook.lastSeenMs)) {
    releaseAll(out, node, `its worker is dead: ${reason}`);
  }
}

function rejectResult(out: MasterOutbox, request: number, task: string, code: ErrorCode, details: ErrorDetails): void {
  noteStep(out, UNKNOWN_WORKER, { step: 'result', ok: false, task, code, reason: describeError(code, details) });
  out.reject(request, code, details);
}

function noteStep(
  out: MasterOutbox,
  { node, url }: { node: string | null; url: string },
  step: Pick<ExternalStep, 'step' | 'ok' | 'code' | 'reason' | 'task'>,
): void {
  const atMs = Math.round(out.nowMs);
  out.do({ kind: 'external-step', step: { atMs, external: 'webhook', node, peer: url, ...step } });
}
