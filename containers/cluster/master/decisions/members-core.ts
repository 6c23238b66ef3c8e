/**
 * Handles workers joining, leaving and dying, and renews or ends the leases on their tasks.
 *
 * `link` is the number of a worker's current connection, or null while it is disconnected. Events from its other
 * connections are stale and ignored. `holding` lists the lease tokens of the tasks that a worker says it has.
 * `drainUntilMs` is set once the master drains a worker, and is the deadline for it to leave.
 */
import type { LeaseToken } from '../../protocol/compute-messages.ts';
import type { MonitorEvent } from '../../../shared/protocol/stream.ts';
import type { MasterEventOf } from './core-types.ts';
import {
  admit,
  checkSilence,
  declareDead,
  evictGone,
  isGone,
  applyExit,
  applyProbeResult,
  setHealth,
  suspect,
} from '../../membership/membership.ts';
import { beat, createWorker, poolOfWorker, type WorkerMember } from '../workers/worker-member.ts';
import type { MasterOutbox } from './outbox.ts';
import { reportLostLeases } from './retry-tracking.ts';
import { adopt } from '../scaling/state.ts';
import { heldBy, inFlightOf, sameToken } from '../queue/task-queue.ts';
import { loseLease } from './tasks-core.ts';

/** Resend `stand-by` if a worker has not reported a finished warm-up within this time. */
const WARM_UP_RESEND_MS = 10_000;

/** Admits, reconnects or rejects a worker that has sent its hello. Unless it is rejected, reconciles its leases. */
export function onHello(out: MasterOutbox, event: MasterEventOf<'hello'>): void {
  const { state, nowMs } = out;
  const { node, incarnation, link, info } = event;
  const existing = state.membership.members.get(node);
  const admission = admit(existing, incarnation, nowMs);
  if (admission === 'new' || existing === undefined) join(out, event, existing);
  else if (admission === 'outdated') {
    rejectStale(out, event, existing);
    return;
  } else reconnect(out, event, existing);
  reportLostLeases(out, node, () =>
    reconcileLeases(out, node, incarnation, info.holding, 'its worker came back without it', 0),
  );
  cancelUnknown(out, link, node, info.holding);
}

/** Moves a known worker process to its new connection, and repeats a `drain` message that it may have missed. */
function reconnect(out: MasterOutbox, { link, info }: MasterEventOf<'hello'>, member: WorkerMember): void {
  if (member.link !== null && member.link !== link)
    out.do({ kind: 'hang-up', link: member.link, reason: 'a newer connection' });
  Object.assign(member, { link, capacity: info.capacity, probe: info.probe });
  if (member.drainUntilMs !== null) out.send(member, { t: 'drain' });
}

/** Adds a newly started worker as a member. `previous` is the earlier incarnation with the same name, if any. */
function join(out: MasterOutbox, event: MasterEventOf<'hello'>, previous: WorkerMember | undefined): void {
  const { state, nowMs } = out;
  const { node, incarnation, info } = event;
  // With the autoscaler on, a new worker starts as a standby. A worker that was already active stays active, for
  // example after the master has restarted. `info.standby` is what the worker reports: true for standby, false for
  // active, and null if it has not been assigned either yet.
  const { autoscaler } = state.settings;
  const standby = autoscaler.enabled && autoscaler.function === poolOfWorker(info) && info.standby !== false;
  if (previous !== undefined && previous.link !== null)
    out.do({ kind: 'hang-up', link: previous.link, reason: 'a newer incarnation came' });
  if (previous !== undefined && !isGone(previous))
    out.publish(declareDead(previous, 'replaced', nowMs, state.settings.phi));
  const member = createWorker({ ...event, standby }, nowMs, state.settings);
  state.membership.members.set(node, member);
  for (const gone of evictGone(state.membership.members)) {
    state.counters.edges.delete(gone);
    state.scaling.served.delete(gone);
  }
  out.publish({ type: 'member-joined', node, role: 'worker', incarnation });
  if (standby) out.send(member, { t: 'stand-by' });
  else if (info.standby !== null) out.send(member, { t: 'promote' });
  // This worker was already active, so raise the autoscaler's desired count to include it.
  if (info.standby === false) adopt(state.scaling, autoscaler, state.membership.members);
}

/**
 * Rejects a worker process whose incarnation number is outdated, and closes its connection. Unless a newer process is
 * still connected, first sends the latest known number, so that the worker can retry with a higher one. Even a new
 * process can be outdated: incarnation numbers come from the wall clock, which may have been set back.
 */
function rejectStale(out: MasterOutbox, { link, incarnation }: MasterEventOf<'hello'>, existing: WorkerMember): void {
  const isNewerProcessConnected = incarnation < existing.incarnation && existing.link !== null && !isGone(existing);
  if (isNewerProcessConnected) {
    out.do({ kind: 'hang-up', link, reason: 'a newer incarnation of this node is connected' });
    return;
  }
  out.do({ kind: 'send', link, message: { t: 'dead', incarnation, known: existing.incarnation } });
  out.do({ kind: 'hang-up', link, reason: 'this incarnation was declared dead' });
}

export function onHeartbeat(out: MasterOutbox, { node, link, beat: heartbeat }: MasterEventOf<'heartbeat'>): void {
  const { state, nowMs } = out;
  const member = state.membership.members.get(node);
  if (member === undefined || member.link !== link) return;
  const recorded = beat(member, heartbeat, nowMs, state.settings);
  // The heartbeat is stale.
  if (recorded === null) return;
  state.counters.heartbeats++;
  const { holding, ...vitals } = heartbeat;
  const gapMs = recorded.gapMs === null ? null : Math.round(recorded.gapMs * 10) / 10;
  out.do({ kind: 'beat', beat: { node, atMs: Math.round(nowMs), gapMs, ...vitals } });
  out.publish(recorded.event);
  const isWarmingUp = member.health === 'joining' && member.standby;
  if (isWarmingUp && nowMs - member.sinceMs >= WARM_UP_RESEND_MS) {
    // The warm-up is overdue, so the `stand-by` message or its reply was probably lost. Restart the timer and send the
    // message again.
    setHealth(member, 'joining', nowMs);
    out.send(member, { t: 'stand-by' });
  }
  if (holding.length === 0 && inFlightOf(state.queue, node) === 0) return;
  reconcileLeases(
    out,
    node,
    heartbeat.incarnation,
    holding,
    'its worker never got it',
    state.settings.unreportedLeaseMs,
  );
  cancelUnknown(out, link, node, holding);
}

/**
 * Stops dispatching to a worker that is shutting down, and replies with `drain`. The worker receives no task after that
 * reply.
 */
export function onStopping(out: MasterOutbox, { node, link }: MasterEventOf<'stopping'>): void {
  const member = out.state.membership.members.get(node);
  if (member === undefined || member.link !== link || isGone(member)) return;
  if (member.health !== 'draining') markDraining(out, member);
  out.send(member, { t: 'drain' });
}

export function onLeave(out: MasterOutbox, { node, link }: MasterEventOf<'leave'>): void {
  const member = out.state.membership.members.get(node);
  if (member?.link === link) depart(out, member, 'its worker left', true);
}

export function onDisconnected(out: MasterOutbox, { node, link }: MasterEventOf<'disconnected'>): void {
  const member = out.state.membership.members.get(node);
  if (member?.link !== link) return;
  member.link = null;
  out.publish(suspect(member, out.nowMs, out.state.settings.phi));
}

export function onProbed(out: MasterOutbox, { node, incarnation, isAlive }: MasterEventOf<'probed'>): void {
  const member = out.state.membership.members.get(node);
  if (member?.incarnation !== incarnation) return;
  const verdict = applyProbeResult(member, isAlive, out.nowMs, out.state.settings.phi);
  if (verdict !== null) handleDeath(out, member, verdict, 'its worker is dead');
}

export function onEngineEvent(out: MasterOutbox, { node, type, atMs }: MasterEventOf<'engine-event'>): void {
  if (type !== 'exited') return;
  const { state, nowMs } = out;
  const member = state.membership.members.get(node);
  if (member === undefined) {
    // The worker has not joined this run of the master, but may hold leases that were restored from the log.
    for (const row of heldBy(state.queue, node)) loseLease(out, row, 'its worker is dead');
    return;
  }
  const verdict = applyExit(member, atMs, nowMs, state.settings.phi);
  if (verdict !== null) handleDeath(out, member, verdict, 'its worker is dead');
}

export function onDrain(out: MasterOutbox, { node }: MasterEventOf<'drain'>): void {
  const member = out.state.membership.members.get(node);
  if (member !== undefined) drainMember(out, member);
}

/** Stops dispatching to a worker, which leaves once it is idle. */
export function drainMember(out: MasterOutbox, member: WorkerMember): void {
  if (isGone(member) || member.drainUntilMs !== null) return;
  member.drainUntilMs = out.nowMs + out.state.settings.drainTimeoutMs;
  markDraining(out, member);
  out.send(member, { t: 'drain' });
  leaveWhenIdle(out, member);
}

function markDraining(out: MasterOutbox, member: WorkerMember): void {
  const { node, incarnation } = member;
  setHealth(member, 'draining', out.nowMs);
  out.publish({ type: 'member-draining', node, incarnation, inFlight: inFlightOf(out.state.queue, node) });
}

/** Runs the failure detector on every member and removes drained members. */
export function checkMembers(out: MasterOutbox): void {
  const { settings, membership } = out.state;
  for (const member of membership.members.values()) {
    if (member.external === null && !isGone(member)) {
      const { event, probe } = checkSilence(member, out.nowMs, settings.phi);
      out.publish(event);
      const { node, incarnation, probe: address } = member;
      if (probe) out.do({ kind: 'probe', node, incarnation, address, timeoutMs: settings.probeTimeoutMs });
    }
    leaveWhenIdle(out, member);
  }
}

function leaveWhenIdle(out: MasterOutbox, member: WorkerMember): void {
  if (member.drainUntilMs === null || isGone(member)) return;
  const isIdle = inFlightOf(out.state.queue, member.node) === 0;
  if (isIdle || out.nowMs >= member.drainUntilMs) depart(out, member, 'its worker was drained');
}

/**
 * Marks a worker as having left and ends its leases. With `refundAttempt`, the interrupted attempts do not count
 * towards the tasks' attempt limit.
 */
function depart(out: MasterOutbox, member: WorkerMember, reason: string, refundAttempt = false): void {
  const { node, incarnation } = member;
  if (isGone(member)) return;
  setHealth(member, 'left', out.nowMs);
  const tokens = releaseAll(out, node, reason, refundAttempt);
  if (tokens.length > 0) out.send(member, { t: 'cancel', tokens });
  out.publish({ type: 'member-left', node, incarnation });
}

function handleDeath(out: MasterOutbox, member: WorkerMember, verdict: MonitorEvent, reason: string): void {
  const inFlight = inFlightOf(out.state.queue, member.node);
  const { timedOut } = member;
  out.publish(verdict.type === 'member-dead' ? { ...verdict, inFlight, ...(timedOut > 0 && { timedOut }) } : verdict);
  reportLostLeases(out, member.node, () => releaseAll(out, member.node, reason));
  if (member.link === null) return;
  out.send(member, { t: 'dead', incarnation: member.incarnation, known: member.incarnation });
  out.do({ kind: 'hang-up', link: member.link, reason: 'this incarnation was declared dead' });
  member.link = null;
}

/** Ends all leases of a worker and returns their tokens. */
export function releaseAll(out: MasterOutbox, node: string, reason: string, refundAttempt = false): LeaseToken[] {
  return heldBy(out.state.queue, node).flatMap((row) => {
    const token = row.lease?.token;
    loseLease(out, row, reason, refundAttempt);
    return token === undefined ? [] : [token];
  });
}

/**
 * Renews the leases that a worker lists in `holding`. Ends a lease that was granted to an earlier process of this
 * worker. Also ends a lease that is missing from `holding` and is at least `afterMs` old.
 */
function reconcileLeases(
  out: MasterOutbox,
  node: string,
  incarnation: number,
  holding: readonly LeaseToken[],
  reason: string,
  afterMs: number,
): void {
  const { state, nowMs } = out;
  for (const row of heldBy(state.queue, node)) {
    const held = row.lease;
    if (held === null) continue;
    if (held.incarnation !== incarnation) loseLease(out, row, 'its worker was restarted');
    else if (holding.some((token) => sameToken(token, held.token))) held.untilMs = nowMs + state.settings.leaseMs;
    else if (nowMs - held.sinceMs >= afterMs) loseLease(out, row, reason);
  }
}

/** Cancels tasks that the worker still runs although their leases have ended. */
function cancelUnknown(out: MasterOutbox, link: number, node: string, holding: readonly LeaseToken[]): void {
  if (holding.length === 0) return;
  const current = heldBy(out.state.queue, node).map(({ lease }) => lease?.token);
  const tokens = holding.filter((token) => !current.some((other) => other !== undefined && sameToken(token, other)));
  if (tokens.length > 0) out.do({ kind: 'send', link, message: { t: 'cancel', tokens } });
}
