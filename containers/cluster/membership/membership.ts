/**
 * Cluster membership and failure detection, shared by the master and the headnode. Each of them handles the
 * consequences of a health change (leases, views) itself.
 *
 *   joining → ready ⇄ suspect → dead        standby: registered, gets no work (workers)
 *               └→ draining → left
 *
 * Phi is the failure detector's suspicion level, which grows while a node is silent. A high phi or a lost connection
 * makes a node SUSPECT. That only stops new work, so false positives are cheap. DEAD is final for that run of the node.
 *
 * The detector computes two values of phi, each with its own threshold:
 * - `phiRoute`: at its threshold, the node becomes suspect.
 * - `phiDead`: tolerates `pauseMs` of extra silence. At its threshold, a failed probe makes the node dead.
 *
 * A node is also dead if the container engine reports its exit. Function parameters named `phi` hold the detector's
 * settings, not a value of phi.
 */
import {
  changeInterval,
  createDetector,
  discountLocalPause,
  LOCAL_PAUSE_MS,
  readPhi,
  recordBeat,
  recordSignOfLife,
} from '../algorithms/phi-accrual.ts';
import type { PhiDetector } from '../algorithms/phi-accrual.ts';
import {
  type DetectorParameters,
  type DeathCause,
  type MemberHealth,
  type MonitorEvent,
} from '../../shared/protocol/stream.ts';

/** Per-node state common to the master and the headnode. */
export type MonitoredNode = {
  node: string;
  incarnation: number;
  health: MemberHealth;
  /** When the current health state began. */
  sinceMs: number;
  detector: PhiDetector;
  isProbing: boolean;
  /** After a successful probe, the earliest time at which the node is probed again. */
  nextProbeMs: number;
};

export type Membership<Member extends MonitoredNode> = {
  members: Map<string, Member>;
  /** Time of the failure detector's last tick; null before the first. */
  lastTickMs: number | null;
};

/** Delay between a successful probe and the next probe of the same node. */
const PROBE_INTERVAL_MS = 2_000;

/** Creates a member's state. Its failure detector treats `nowMs` as the first sign of life. */
export function createMember(
  { node, incarnation, health }: { node: string; incarnation: number; health: MemberHealth },
  nowMs: number,
  phi: DetectorParameters,
): MonitoredNode {
  const detector = createDetector(phi, nowMs);
  return { node, incarnation, health, sinceMs: nowMs, detector, isProbing: false, nextProbeMs: 0 };
}

/**
 * Detects that this process was paused, which shows as an overdue tick. The pause then does not count as silence of any
 * member. Call it before handling any event. Returns the length of the pause in ms, or 0.
 */
export function detectLocalPause(
  membership: Membership<MonitoredNode>,
  { isTick, tickIntervalMs }: { isTick: boolean; tickIntervalMs: number },
  nowMs: number,
): number {
  const { lastTickMs, members } = membership;
  const lateMs = lastTickMs === null ? 0 : nowMs - lastTickMs - tickIntervalMs;
  const isPaused = lateMs >= LOCAL_PAUSE_MS;
  if (isTick || isPaused) membership.lastTickMs = nowMs;
  if (!isPaused) return 0;
  for (const { detector } of members.values()) discountLocalPause(detector, lateMs);
  return lateMs;
}

/**
 * Classifies a connecting node by its incarnation: `new` for a newly started process, `known` for the current process
 * reconnecting (which counts as a sign of life), and `outdated` if the incarnation has ended or been superseded.
 */
export function admit(
  existing: MonitoredNode | undefined,
  incarnation: number,
  nowMs: number,
): 'new' | 'known' | 'outdated' {
  if (existing === undefined || incarnation > existing.incarnation) return 'new';
  if (incarnation < existing.incarnation || isGone(existing)) return 'outdated';
  recordSignOfLife(existing.detector, nowMs);
  return 'known';
}

/**
 * Records a heartbeat and returns the gap since the previous one (`gapMs` is null for the first). Returns null if it is
 * ignored: wrong incarnation, stale sequence number, or a dead or departed member.
 */
export function takeHeartbeat(
  member: MonitoredNode,
  { incarnation, seq }: { incarnation: number; seq: number },
  nowMs: number,
  phi: DetectorParameters,
): { gapMs: number | null } | null {
  if (incarnation !== member.incarnation || isGone(member)) return null;
  return recordBeat(member.detector, seq, nowMs, phi);
}

/**
 * Marks a member suspect if its phi (the suspicion level, which grows with its silence) has reached the threshold.
 * Returns the resulting event, if any, and whether to probe the node now.
 */
export function checkSilence(
  member: MonitoredNode,
  nowMs: number,
  phi: DetectorParameters,
): { event: MonitorEvent | null; probe: boolean } {
  const { phiRoute, phiDead } = readPhi(member.detector, nowMs, phi);
  const event = phiRoute >= phi.thresholdRoute ? suspect(member, nowMs, phi) : null;
  const probe =
    isUnderSuspicion(member) && phiDead >= phi.thresholdDead && !member.isProbing && nowMs >= member.nextProbeMs;
  if (probe) member.isProbing = true;
  return { event, probe };
}

/** Applies a probe result. Returns the death event if the member is now dead. */
export function applyProbeResult(
  member: MonitoredNode,
  isAlive: boolean,
  nowMs: number,
  phi: DetectorParameters,
): MonitorEvent | null {
  member.isProbing = false;
  member.nextProbeMs = nowMs + PROBE_INTERVAL_MS;
  if (isAlive || !isUnderSuspicion(member)) return null;
  // Check phi again, because a heartbeat may have arrived while the probe was in flight.
  if (readPhi(member.detector, nowMs, phi).phiDead < phi.thresholdDead) return null;
  return declareDead(member, 'phi-and-probe', nowMs, phi);
}

/**
 * Declares a member dead because the container engine reported that its process exited at `atMs`, and returns the
 * event. Returns null if the member is already gone, or if the exit predates the start of its current process.
 */
export function applyExit(
  member: MonitoredNode,
  atMs: number,
  nowMs: number,
  phi: DetectorParameters,
): MonitorEvent | null {
  // The incarnation number is the process's wall-clock start time, so an exit before it belongs to a previous process.
  return isGone(member) || atMs < member.incarnation ? null : declareDead(member, 'engine', nowMs, phi);
}

export function declareDead(
  member: MonitoredNode,
  cause: DeathCause,
  nowMs: number,
  phi: DetectorParameters,
): MonitorEvent {
  const { phiDead, lastBeatAgoMs: silentMs, meanMs, sigmaMs } = readPhi(member.detector, nowMs, phi);
  const { node, incarnation } = member;
  setHealth(member, 'dead', nowMs);
  const judged = { threshold: phi.thresholdDead, pauseMs: phi.pauseMs, meanMs, sigmaMs };
  return { type: 'member-dead', node, incarnation, cause, phi: phiDead, silentMs, judged };
}

/** Marks a member suspect, so it gets no new work. Returns null if it is already suspect, draining or gone. */
export function suspect(member: MonitoredNode, nowMs: number, phi: DetectorParameters): MonitorEvent | null {
  const { node, incarnation } = member;
  if (isUnderSuspicion(member) || isGone(member)) return null;
  const { phiRoute, lastBeatAgoMs: silentMs, meanMs, sigmaMs } = readPhi(member.detector, nowMs, phi);
  setHealth(member, 'suspect', nowMs);
  const judged = { threshold: phi.thresholdRoute, pauseMs: 0, meanMs, sigmaMs };
  return { type: 'member-suspect', node, incarnation, phi: phiRoute, silentMs, judged };
}

/** Applies new detector parameters immediately. Changing the interval resets the members' heartbeat histories. */
export function adoptDetector(
  members: ReadonlyMap<string, MonitoredNode>,
  { before, after }: { before: DetectorParameters; after: DetectorParameters },
  nowMs: number,
): void {
  for (const { detector } of members.values()) changeInterval(detector, after, before.heartbeatIntervalMs, nowMs);
}

/**
 * Maximum number of dead or departed members that are remembered. Without its entry, a node that was declared dead
 * while paused could resume and rejoin as if it were new.
 */
const GONE_MAX = 1_000;

/**
 * Removes the oldest dead or departed members until at most GONE_MAX remain, and returns their names. They would
 * otherwise pile up as node names change.
 */
export function evictGone(members: Map<string, MonitoredNode>, isNeeded = (_node: string) => false): string[] {
  const gone = [...members.values()].filter((member) => isGone(member) && !isNeeded(member.node));
  const evicted = gone.slice(0, Math.max(0, gone.length - GONE_MAX)).map(({ node }) => node);
  for (const node of evicted) members.delete(node);
  return evicted;
}

/** True if the member's incarnation has ended. */
export function isGone({ health }: Pick<MonitoredNode, 'health'>): boolean {
  return health === 'dead' || health === 'left';
}

export function setHealth(member: MonitoredNode, health: MemberHealth, nowMs: number): void {
  member.health = health;
  member.sinceMs = nowMs;
}

/** True if the member gets no new work and should be probed if it stays silent. */
function isUnderSuspicion({ health }: MonitoredNode): boolean {
  return health === 'suspect' || health === 'draining';
}
