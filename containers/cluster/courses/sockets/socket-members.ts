/**
 * Tracks the health of students' datanodes, which connect to the headnode over plain TCP (protocol C). They send
 * `Alive` every 4 s and are checked every 5 s. A datanode is suspect after one check without an `Alive`, and dead after
 * two. It is also dead as soon as its connection ends.
 */
import { externalBeat, type ExternalStep } from '../../../shared/protocol/external.ts';
import type { Beat, DeathCause, MemberHealth, Member, MonitorEvent } from '../../../shared/protocol/stream.ts';

export const CHECK_INTERVAL_MS = 5_000;
const DEAD_AFTER_MS = 2 * CHECK_INTERVAL_MS;
const FORGET_AFTER_MS = 60_000;

export type SocketMember = {
  node: string;
  connection: number;
  /** `ip:port`, as seen by the headnode. */
  peer: string;
  incarnation: number;
  health: MemberHealth;
  sinceMs: number;
  /** Time of the last `Alive` message, or of the join. */
  lastSeenMs: number;
  /** When a heartbeat was last published for this datanode; null before the first. */
  beatAtMs: number | null;
};

/** The datanodes by connection id. */
export type SocketMembers = Map<number, SocketMember>;
/** What the caller must publish: membership events, protocol steps for the diagnostics, and a heartbeat if due. */
export type MembershipUpdate = { events: MonitorEvent[]; steps: ExternalStep[]; beat?: Beat | null };

export function joinSocket(members: SocketMembers, connection: number, peer: string, nowMs: number): MembershipUpdate {
  const port = peer.slice(peer.lastIndexOf(':') + 1);
  // A datanode is named after its port, as in the course. If that name is taken, its full address is used instead.
  const isTaken = [...members.values()].some(({ node }) => node === `socket-${port}`);
  const node = isTaken ? `socket-${peer.replace(/[^\w.-]+/g, '-')}-${connection}` : `socket-${port}`;
  const member: SocketMember = {
    node,
    connection,
    peer,
    incarnation: Math.round(nowMs),
    health: 'ready',
    sinceMs: nowMs,
    lastSeenMs: nowMs,
    beatAtMs: null,
  };
  members.set(connection, member);
  return { events: joinEvents(member), steps: [stepOf(member, nowMs, { step: 'joined', ok: true })] };
}

export function recordSocketHeartbeat(
  members: SocketMembers,
  connection: number,
  peer: string,
  nowMs: number,
): MembershipUpdate {
  const member = members.get(connection);
  // The datanode was removed after a long silence, so it joins again.
  if (member === undefined) return joinSocket(members, connection, peer, nowMs);
  member.lastSeenMs = nowMs;
  const events = markAlive(member, nowMs);
  const { node, incarnation } = member;
  const beat = externalBeat({ node, incarnation, inFlight: 0 }, member.beatAtMs, nowMs);
  if (beat !== null) member.beatAtMs = nowMs;
  return { events, steps: [], beat };
}

function markAlive(member: SocketMember, nowMs: number): MonitorEvent[] {
  const { node, health, incarnation } = member;
  if (health === 'ready') return [];
  setHealth(member, 'ready', nowMs);
  if (health === 'suspect') return [{ type: 'member-trusted', node, incarnation }];
  // A dead incarnation cannot rejoin, so the datanode gets a new incarnation number.
  member.incarnation = Math.max(Math.round(nowMs), incarnation + 1);
  return joinEvents(member);
}

export function endSocket(members: SocketMembers, connection: number, nowMs: number): MembershipUpdate {
  const member = members.get(connection);
  if (member === undefined || member.health === 'dead') return { events: [], steps: [] };
  const events = [markDead(member, 'hung-up', nowMs)];
  return { events, steps: [stepOf(member, nowMs, { step: 'left', ok: true })] };
}

export function checkSockets(members: SocketMembers, nowMs: number): MembershipUpdate {
  const events: MonitorEvent[] = [];
  const steps: ExternalStep[] = [];
  for (const member of members.values()) {
    const { node, incarnation, health } = member;
    if (health === 'dead') {
      if (nowMs - member.sinceMs < FORGET_AFTER_MS) continue;
      members.delete(member.connection);
      events.push({ type: 'member-left', node, incarnation });
      continue;
    }
    const silentMs = Math.round(nowMs - member.lastSeenMs);
    if (silentMs <= CHECK_INTERVAL_MS) {
      steps.push(stepOf(member, nowMs, { step: 'heartbeat', ok: true }));
      continue;
    }
    steps.push(stepOf(member, nowMs, { step: 'heartbeat', ok: false, reason: `no Alive for ${silentMs} ms` }));
    if (silentMs > DEAD_AFTER_MS) events.push(markDead(member, 'silence', nowMs));
    else if (health === 'ready') {
      setHealth(member, 'suspect', nowMs);
      events.push({ type: 'member-suspect', node, incarnation, phi: 0, silentMs });
    }
  }
  return { events, steps };
}

/** Returns the socket datanodes that are not dead. Each stored message is forwarded to them. */
export function livingSockets(members: SocketMembers): SocketMember[] {
  return [...members.values()].filter(({ health }) => health !== 'dead');
}

export function memberOfSocket({ node, incarnation, health, sinceMs }: SocketMember): Member {
  return { node, role: 'datanode', incarnation, health, sinceMs: Math.round(sinceMs), inFlight: 0, external: 'socket' };
}

function joinEvents({ node, incarnation }: SocketMember): MonitorEvent[] {
  return [
    { type: 'member-joined', node, role: 'datanode', incarnation, external: 'socket' },
    { type: 'member-ready', node, incarnation },
  ];
}

function markDead(member: SocketMember, cause: DeathCause, nowMs: number): MonitorEvent {
  const { node, incarnation, lastSeenMs } = member;
  setHealth(member, 'dead', nowMs);
  return { type: 'member-dead', node, incarnation, cause, phi: 0, silentMs: Math.round(nowMs - lastSeenMs) };
}

function setHealth(member: SocketMember, health: MemberHealth, nowMs: number): void {
  member.health = health;
  member.sinceMs = nowMs;
}

function stepOf(
  { node, peer }: SocketMember,
  nowMs: number,
  step: Pick<ExternalStep, 'step' | 'ok' | 'reason'>,
): ExternalStep {
  return { atMs: Math.round(nowMs), external: 'socket', node, peer, ...step };
}
