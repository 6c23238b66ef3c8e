/** Adds students' programs to the master's membership and publishes their health changes and heartbeats. */
import { externalBeat, type ExternalKind } from '../../../shared/protocol/external.ts';
import type { DeathCause } from '../../../shared/protocol/stream.ts';
import { isGone, setHealth } from '../../membership/membership.ts';
import { createWorker, type WorkerMember } from '../workers/worker-member.ts';
import type { MasterOutbox } from './outbox.ts';
import { inFlightOf } from '../queue/task-queue.ts';

/**
 * Dummy connection number for external programs, which do not use the frame protocol. Real connection numbers are
 * positive.
 */
const NO_LINK = -1;

/**
 * Adds an external program as a member and returns its incarnation number. Each join gets a higher number, because an
 * incarnation that was declared dead cannot rejoin.
 */
export function joinAsExternal(
  out: MasterOutbox,
  { node, external, health }: { node: string; external: ExternalKind; health: 'joining' | 'ready' },
): number {
  const { state, nowMs } = out;
  const { members } = state.membership;
  const incarnation = Math.max(Math.round(nowMs), (members.get(node)?.incarnation ?? 0) + 1);
  // Leave `kinds` empty, so that the balancer never selects this worker. External workers (students' programs) get
  // their tasks from `ExternalWorkers` instead.
  const info = { capacity: 1, kinds: [], probe: '', standby: false, holding: [] };
  const member = createWorker({ node, incarnation, link: NO_LINK, info }, nowMs, state.settings, external);
  members.set(node, member);
  out.publish({ type: 'member-joined', node, role: 'worker', incarnation, external });
  if (health === 'ready') readyExternal(out, member);
  return incarnation;
}

export function readyExternal(out: MasterOutbox, member: WorkerMember): void {
  const { node, incarnation } = member;
  setHealth(member, 'ready', out.nowMs);
  out.publish({ type: 'member-ready', node, incarnation });
}

/**
 * Reports a program's sign of life as a heartbeat and updates `beatAtMs`. Does nothing if the previous heartbeat is too
 * recent.
 */
export function emitExternalBeat(out: MasterOutbox, program: { node: string; beatAtMs: number | null }): void {
  const { state, nowMs } = out;
  const { node, beatAtMs } = program;
  const incarnation = state.membership.members.get(node)?.incarnation;
  if (incarnation === undefined) return;
  const beat = externalBeat({ node, incarnation, inFlight: inFlightOf(state.queue, node) }, beatAtMs, nowMs);
  if (beat === null) return;
  out.do({ kind: 'beat', beat });
  program.beatAtMs = nowMs;
}

/** Declares a program dead. Returns false when it was already gone. */
export function declareExternalDead(
  out: MasterOutbox,
  member: WorkerMember,
  cause: DeathCause,
  silentMs: number,
): boolean {
  if (isGone(member)) return false;
  const { node, incarnation } = member;
  setHealth(member, 'dead', out.nowMs);
  member.link = null;
  out.publish({ type: 'member-dead', node, incarnation, cause, phi: 0, silentMs });
  return true;
}
