/**
 * Tracks the pulling workers: students' programs that poll the master for tasks. A worker joins with its first request,
 * and counts as dead after a long silence.
 */
import type { ExternalStep } from '../../../shared/protocol/external.ts';
import { pullerName } from '../../master/queue/external-name.ts';
import { emitExternalBeat, joinAsExternal, declareExternalDead } from '../../master/decisions/external-members.ts';
import type { ExternalWorkers } from '../../master/decisions/external-workers.ts';
import type { MasterOutbox } from '../../master/decisions/outbox.ts';
import { inFlightOf } from '../../master/queue/task-queue.ts';
import type { TaskRow } from '../../master/queue/task-row.ts';

/** A worker that polled within this time is expected to poll again soon. Idle workers poll every 3 s. */
const POLLS_WITHIN_MS = 4_000;
/** An idle worker that sends no request for this long is declared dead. */
const SILENT_MS = 15_000;
/** How long a dead worker remains listed. */
const FORGET_AFTER_MS = 60_000;
/** Maximum number of pulling workers listed as members. Additional workers still get tasks. */
const PULLERS_MAX = 200;

/**
 * A pulling worker. `lastSeenMs` is the time of its last request, `beatAtMs` that of the last heartbeat published for
 * it.
 */
type Puller = { node: string; name: string; lastSeenMs: number; beatAtMs: number | null };

export class PullingWorkers implements ExternalWorkers {
  /** Workers by member name. */
  readonly #pullers = new Map<string, Puller>();

  /** Records a request from a worker and makes it a member if the limit allows. */
  recordContact(out: MasterOutbox, name: string): { node: string; incarnation: number } {
    const { state, nowMs } = out;
    const node = pullerName(name);
    const existing = this.#pullers.get(node);
    if (existing === undefined && this.#pullers.size >= PULLERS_MAX) return { node, incarnation: 0 };
    const puller = existing ?? { node, name, lastSeenMs: nowMs, beatAtMs: null };
    puller.lastSeenMs = nowMs;
    this.#pullers.set(node, puller);
    const member = state.membership.members.get(node);
    const incarnation =
      member?.health === 'ready'
        ? member.incarnation
        : joinAsExternal(out, { node, external: 'pulling', health: 'ready' });
    emitExternalBeat(out, puller);
    return { node, incarnation };
  }

  /**
   * Whether to keep the task for a pulling worker instead of giving it to a built-in worker. True if the task is queued
   * for pulling workers (`lane` is `pulled`) and an idle one is expected to poll soon.
   */
  claims({ state, nowMs }: MasterOutbox, { lane }: TaskRow): boolean {
    if (lane !== 'pulled') return false;
    for (const { node, lastSeenMs } of this.#pullers.values()) {
      if (nowMs - lastSeenMs < POLLS_WITHIN_MS && inFlightOf(state.queue, node) === 0) return true;
    }
    return false;
  }

  /** Declares silent workers dead and later removes them. */
  watch(out: MasterOutbox): void {
    const { state, nowMs } = out;
    const { members } = state.membership;
    for (const { node, name, lastSeenMs } of this.#pullers.values()) {
      const member = members.get(node);
      const silentMs = nowMs - lastSeenMs;
      if (member === undefined || member.health === 'left' || silentMs >= SILENT_MS + FORGET_AFTER_MS) {
        this.#pullers.delete(node);
        if (member === undefined) continue;
        members.delete(node);
        if (member.health === 'left') continue;
        out.publish({ type: 'member-left', node, incarnation: member.incarnation });
      } else if (member.health === 'ready' && silentMs >= SILENT_MS && inFlightOf(state.queue, node) === 0) {
        const reason = `nothing came from it for ${Math.round(silentMs / 1_000)} s`;
        noteStep(out, { step: 'silent', ok: false, reason, node, peer: name });
        declareExternalDead(out, member, 'silence', silentMs);
      }
    }
  }
}

/** Reports a pulling worker's protocol step, such as a poll or a result, to the panel's diagnostics. */
export function noteStep(
  out: MasterOutbox,
  step: Omit<ExternalStep, 'atMs' | 'external' | 'node' | 'peer'> & Partial<Pick<ExternalStep, 'node' | 'peer'>>,
): void {
  const atMs = Math.round(out.nowMs);
  out.do({ kind: 'external-step', step: { atMs, external: 'pulling', node: null, peer: '', ...step } });
}
