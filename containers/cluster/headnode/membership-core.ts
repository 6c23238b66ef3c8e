/**
 * Datanode membership and its effect on the shard views. Failure detection itself is in containers/cluster/membership.
 */
import type { DatanodeInfo } from '../protocol/store-messages.ts';
import {
  type DetectorParameters,
  type MemberHealth,
  type MonitorEvent,
  type ShardView,
} from '../../shared/protocol/stream.ts';
import {
  admit,
  adoptDetector,
  checkSilence,
  createMember,
  declareDead,
  evictGone,
  isGone,
  applyExit,
  applyProbeResult,
  setHealth,
  suspect,
  takeHeartbeat,
} from '../membership/membership.ts';

import type { DatanodeMember, HeadnodeEventOf, HeadnodeState, HeadnodeOutbox } from './types.ts';
import { removeLostVolume, isNewest, removeMember, renewEpochs } from './views-core.ts';

export const TICK_INTERVAL_MS = 200;
/** Grace period after a headnode restart, in which members restored from the log are not declared dead. */
const RESTART_GRACE_MS = 8_000;

export function onHello(out: HeadnodeOutbox, event: HeadnodeEventOf<'hello'>): void {
  const { nowMs } = out;
  const { node, incarnation, info } = event;
  const existing = out.state.members.get(node);
  const admission = admit(existing, incarnation, nowMs);
  if (admission === 'new' || existing === undefined) join(out, event, existing);
  else if (admission === 'outdated') {
    return out.send(node, { t: 'outdated', known: existing.incarnation });
  } else {
    // The same incarnation has reconnected.
    Object.assign(existing, { info, isConnected: true, isFromLog: false });
    trust(out, existing);
  }
  sendAllViews(out, node);
}

/**
 * Whether a datanode's volume is unknown to the headnode and has a higher epoch than any of the headnode's views.
 * Either the volume belongs to another cluster, or the headnode's log is stale. The datanode must not join, because its
 * epoch would make primaries step down and wait for a newer view that never arrives.
 */
export function isForeignVolume(
  { members, views }: Pick<HeadnodeState, 'members' | 'views'>,
  node: string,
  { store, epoch }: Pick<DatanodeInfo, 'store' | 'epoch'>,
): boolean {
  if (views.size === 0 || members.get(node)?.info.store === store) return false;
  return [...views.values()].every((view) => view.epoch < epoch);
}

/** Admits a new incarnation of a datanode. `before` is the existing member with the same name, if any. */
function join(
  out: HeadnodeOutbox,
  { node, incarnation, info }: HeadnodeEventOf<'hello'>,
  before: DatanodeMember | undefined,
): void {
  const { state, nowMs } = out;
  if (before !== undefined && !isGone(before)) out.publish(declareDead(before, 'replaced', nowMs, state.settings.phi));
  // Discard the block report (list of held shards) of the previous incarnation, which is stale.
  state.blocks.delete(node);
  const member = newMember(state, { node, incarnation, info }, 'ready', nowMs);
  member.isConnected = true;
  state.members.set(node, member);
  const nodesInViews = new Set([...state.views.values()].flatMap(({ members }) => members));
  evictGone(state.members, (gone) => nodesInViews.has(gone));
  state.lastJoinedMs = nowMs;
  out.publish({ type: 'member-joined', node, role: 'datanode', incarnation });
  out.publish({ type: 'member-ready', node, incarnation });
  if (before !== undefined && before.info.store !== info.store) removeLostVolume(out, node);
  else renewEpochs(out, node);
  // Persist the new volume id only after the changed views. A headnode that crashes in between still has the old id, so
  // it detects the replaced disk again when the datanode reconnects.
  out.persist({ kind: 'member', node, incarnation, info });
}

/**
 * Resends all views to a datanode that has missed an announcement. `epochSum` is the sum of the epochs that the
 * datanode knows; if it differs from the headnode's sum, an announcement was missed.
 */
export function sendMissedViews(out: HeadnodeOutbox, to: string, epochSum: number | null): void {
  if (epochSum !== sumOfEpochs(out.state.announced.values())) sendAllViews(out, to);
}

export function sumOfEpochs(views: Iterable<ShardView>): number {
  let sum = 0;
  for (const { epoch } of views) sum += epoch;
  return sum;
}

/**
 * Sends all views to a datanode. A view that does not list the datanode tells it to drop that shard. Skips any view
 * whose successor is still being persisted: the outdated view might make a node that has lost its disk a primary
 * without data.
 */
export function sendAllViews(out: HeadnodeOutbox, to: string): void {
  const views = [...out.state.announced.values()].filter((view) => isNewest(out.state, view));
  out.effects.push({ kind: 'send-views', to, views });
}

export function newMember(
  state: HeadnodeState,
  { node, incarnation, info }: Pick<DatanodeMember, 'node' | 'incarnation' | 'info'>,
  health: MemberHealth,
  nowMs: number,
): DatanodeMember {
  return {
    ...createMember({ node, incarnation, health }, nowMs, state.settings.phi),
    joinedMs: nowMs,
    info,
    isConnected: false,
    // The health `suspect` is passed only for a member that is restored from the log. Such a member gets time to
    // reconnect.
    isFromLog: health === 'suspect',
    diskFailedMs: null,
    inFlight: 0,
  };
}

/** Returns the datanodes that can take replicas: those that are ready and have a writable disk. */
export function eligible(state: HeadnodeState): string[] {
  return [...state.members.values()]
    .filter(({ health, diskFailedMs }) => health === 'ready' && diskFailedMs === null)
    .map(({ node }) => node);
}

export function onHeartbeat(out: HeadnodeOutbox, event: HeadnodeEventOf<'heartbeat'>): void {
  const { state, nowMs } = out;
  const { node, beat, epochSum } = event;
  const { incarnation, inFlight } = beat;
  const member = state.members.get(node);
  if (member !== undefined && incarnation !== member.incarnation) return;
  // Tell a sender that is dead or has left to rejoin as a new incarnation. The same goes for an unknown sender, because
  // a member is only removed from the list after it has died or left.
  if (member === undefined || isGone(member)) return out.send(node, { t: 'outdated', known: incarnation });
  const accepted = takeHeartbeat(member, beat, nowMs, state.settings.phi);
  if (accepted === null) return;
  if (epochSum > sumOfEpochs(state.views.values())) discardViews(state);
  sendMissedViews(out, node, epochSum);
  member.inFlight = inFlight;
  out.effects.push({ kind: 'beat', beat: { node, atMs: nowMs, gapMs: accepted.gapMs, ...beat } });
  trust(out, member);
}

/**
 * Discards all views, because a datanode's higher epochs have shown that the headnode's log is stale. The views are
 * then rebuilt from the datanodes' reports of the shards they hold.
 */
function discardViews(state: HeadnodeState): void {
  if (state.isLogLost) return;
  state.isLogLost = true;
  for (const map of [state.views, state.announced, state.joins, state.blocks]) map.clear();
}

/** A closed connection makes the member suspect; it does not prove that it is dead. */
export function onDisconnected(out: HeadnodeOutbox, event: HeadnodeEventOf<'disconnected'>): void {
  const { state } = out;
  const member = state.members.get(event.node);
  if (member === undefined || member.incarnation !== event.incarnation) return;
  member.isConnected = false;
  out.publish(suspect(member, out.nowMs, state.settings.phi));
}

export function onProbed(out: HeadnodeOutbox, event: HeadnodeEventOf<'probed'>): void {
  const { state } = out;
  const member = state.members.get(event.node);
  if (member === undefined || member.incarnation !== event.incarnation) return;
  const verdict = applyProbeResult(member, event.isAlive, out.nowMs, state.settings.phi);
  if (verdict !== null) handleDeath(out, member, verdict);
}

/** Handles the container engine's report that a datanode's process has exited. */
export function onEngineEvent(out: HeadnodeOutbox, event: HeadnodeEventOf<'engine-event'>): void {
  const { state } = out;
  const member = state.members.get(event.node);
  if (event.type !== 'exited' || member === undefined) return;
  const verdict = applyExit(member, event.atMs, out.nowMs, state.settings.phi);
  if (verdict !== null) handleDeath(out, member, verdict);
}

/** Applies and persists new failure detector parameters. Datanodes get a new interval in the next heartbeat reply. */
export function onSetDetector(out: HeadnodeOutbox, { change }: HeadnodeEventOf<'set-detector'>): void {
  const { state } = out;
  const phi = { ...state.settings.phi, ...change };
  setDetector(state, phi, out.nowMs);
  out.persist({ kind: 'detector', phi });
}

export function setDetector(state: HeadnodeState, phi: DetectorParameters, nowMs: number): void {
  adoptDetector(state.members, { before: state.settings.phi, after: phi }, nowMs);
  state.detector = phi;
  state.settings = { ...state.settings, phi };
}

/** Runs the failure detector for every member. Members restored from the log get a grace period first. */
export function tickMembers(out: HeadnodeOutbox): void {
  const { state, nowMs } = out;
  const { phi } = state.settings;
  for (const member of state.members.values()) {
    if (isGone(member) || (member.isFromLog && nowMs - member.joinedMs < RESTART_GRACE_MS)) continue;
    const { event, probe } = checkSilence(member, nowMs, phi);
    out.publish(event);
    const { node, incarnation, info } = member;
    if (probe) out.effects.push({ kind: 'probe', node, incarnation, address: info.probeAddress });
  }
}

function trust(out: HeadnodeOutbox, member: DatanodeMember): void {
  if (member.health !== 'suspect') return;
  setHealth(member, 'ready', out.nowMs);
  const { node, incarnation } = member;
  out.publish({ type: 'member-trusted', node, incarnation });
}

/** Removes a dead node from all views. */
function handleDeath(out: HeadnodeOutbox, member: DatanodeMember, verdict: MonitorEvent): void {
  out.publish(verdict);
  member.isConnected = false;
  removeMember(out, member.node, out.state.views.values(), { code: 'dead', node: member.node });
}
