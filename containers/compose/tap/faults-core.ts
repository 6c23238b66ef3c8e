/**
 * Decides the verdict for each queued packet: pass, delay, drop or refuse.
 *
 * The two ends of a connection are named in two independent ways:
 * - The *caller* opened the connection, and the *callee* accepted it.
 * - The *sender* is the source of the traffic that a fault targets, and the *receiver* is its destination. The sender
 *   is one of the fault's `peers` if its `direction` is `in`, and the observed container if it is `out`.
 *
 * If a fault sets `openedBy`, it affects only the connections that the named end (sender or receiver) opened.
 */
import { copiesOf, delayMsOf, followsCalls } from '../../shared/protocol/message-effects.ts';
import type { TapDirection, TapFault, TapFaultState } from '../../shared/protocol/tap.ts';
import { CallCutter, type Cut } from './call-cutter.ts';
import { HalfwayHangs } from './halfway-hangs.ts';
import { ACK, FIN, LOOPBACK_NET, RST, TCP, type Packet } from './packet.ts';

/** What happens to a queued packet. `refuse` sends a TCP reset to the sender. */
export type PacketVerdict = 'pass' | 'drop' | 'refuse';
/**
 * How to treat one packet.
 * - `delayMs`: the sum of `delays`, or more if needed to preserve packet order.
 * - `until`: the id of a hang fault, which holds the packet until the fault ends. Dropping the packet instead would
 *   roughly double the fault's duration, because TCP retransmits with exponential backoff.
 * - `cut`: the packet starts a request (`before`) or response (`after`) that is cut, so its receiver needs a reset too.
 * - `breakAt`: the packet's bytes before this sequence number are delivered nevertheless.
 */
export type PacketDecision = {
  action: PacketVerdict;
  delayMs: number;
  delays: readonly Delay[];
  until?: string;
  cut?: Cut['side'];
  breakAt?: number;
};
type Delay = { fault: string; addedMs: number };

const CONNECTIONS_MAX = 10_000;
const DNS_PORT = 53;
const PASS: PacketDecision = { action: 'pass', delayMs: 0, delays: [] };

type ActiveFault = {
  fault: TapFault;
  packets: number;
  delayed: number;
  dropped: number;
  delayMsSum: number;
  /** For hang and refusal faults: the effect chosen for each connection, or null if the connection is unaffected. */
  connections: Map<number, ConnectionFault | null>;
  cutter: CallCutter | null;
  halfwayHangs: HalfwayHangs | null;
};
type ConnectionFault = 'hang' | 'refusal';

export class Faults {
  #active = new Map<string, ActiveFault>();
  /** Release time of each connection's last delayed packet, to preserve order. */
  #releaseAtMs = new Map<number, number>();

  apply(fault: TapFault): void {
    const cut = fault.effects.find((effect) => effect.kind === 'cut');
    const halfway = fault.effects.find((effect) => effect.kind === 'hang')?.halfway;
    this.#active.set(fault.id, {
      fault,
      packets: 0,
      delayed: 0,
      dropped: 0,
      delayMsSum: 0,
      connections: new Map(),
      cutter: cut === undefined ? null : new CallCutter(cut),
      halfwayHangs: halfway === undefined ? null : new HalfwayHangs(halfway),
    });
  }

  heal(id: string): void {
    this.#active.delete(id);
    // The delayed packets are released now, so later ones have nothing to wait for.
    if (!this.list.some(({ effects }) => effects.some(({ kind }) => kind === 'delay'))) this.#releaseAtMs.clear();
  }

  get list(): TapFault[] {
    return [...this.#active.values()].map(({ fault }) => fault);
  }

  get states(): TapFaultState[] {
    return [...this.#active].map(([id, { packets, delayed, dropped, delayMsSum, connections, cutter }]) => ({
      id,
      packets,
      dropped,
      meanDelayMs: delayed === 0 ? null : delayMsSum / delayed,
      ...(connections.size > 0 && {
        connections: { of: connections.size, affected: [...connections.values()].filter(Boolean).length },
      }),
      ...(cutter !== null && { calls: { ...cutter.counts } }),
    }));
  }

  /**
   * Records that a packet was held for `heldMs`. If several faults delayed the packet, each fault is credited with
   * `heldMs` minus the delays of the other faults.
   */
  delayed(delays: PacketDecision['delays'], heldMs: number): void {
    const configuredMs = delays.reduce((sum, { addedMs }) => sum + addedMs, 0);
    for (const { fault, addedMs } of delays) {
      const active = this.#active.get(fault);
      if (active === undefined) continue;
      active.delayed += 1;
      active.delayMsSum += heldMs - (configuredMs - addedMs);
    }
  }

  /**
   * Applies the active faults in turn. The first one that drops, holds or refuses the packet decides; delays add up.
   * @param connectionDirection `out` if the observed container opened the packet's connection, `in` if its peer did
   * @param random returns a number from 0 to 1
   */
  decide(packet: Packet, connectionDirection: TapDirection, nowMs: number, random: () => number): PacketDecision {
    const isOfCaller = packet.isOutgoing === (connectionDirection === 'out');
    const delays: Delay[] = [];
    for (const active of this.#active.values()) {
      const { id, effects } = active.fault;
      if (!covers(active.fault, packet, isOfCaller)) continue;
      active.packets += 1;
      // Zero copies means that a loss effect has hit this packet.
      if (copiesOf(effects, random) === 0) {
        active.dropped += 1;
        return { action: 'drop', delayMs: 0, delays: [] };
      }
      const broken =
        hangOrRefuse(active, packet, isOfCaller, nowMs, random) ?? cutCall(active, packet, isOfCaller, nowMs);
      if (broken !== null) return { delayMs: 0, delays: [], ...broken };
      const addedMs = packet.payloadBytes > 0 ? delayMsOf(effects, random) : 0;
      if (addedMs > 0) delays.push({ fault: id, addedMs });
    }
    if (delays.length === 0 && this.#releaseAtMs.size === 0) return PASS;
    const delayMs = delays.reduce((sum, { addedMs }) => sum + addedMs, 0);
    return { action: 'pass', delayMs: this.#orderedDelayMs(packet, nowMs, delayMs), delays };
  }

  /** Returns `delayMs`, extended if the packet would overtake earlier data on its connection. */
  #orderedDelayMs(packet: Packet, nowMs: number, delayMs: number): number {
    if (packet.payloadBytes === 0) return 0;
    // Each direction of a connection is ordered separately. The entry is reinserted, so the map stays oldest first.
    const key = connectionKeyOf(packet) * 2 + (packet.isOutgoing ? 1 : 0);
    const atMs = Math.max(nowMs + delayMs, this.#releaseAtMs.get(key) ?? 0);
    this.#releaseAtMs.delete(key);
    if (atMs > nowMs) this.#releaseAtMs.set(key, atMs);
    // Prune, oldest first, entries that have expired or exceed the limit.
    for (const [other, otherAtMs] of this.#releaseAtMs) {
      if (otherAtMs > nowMs && this.#releaseAtMs.size < CONNECTIONS_MAX) break;
      this.#releaseAtMs.delete(other);
    }
    return atMs - nowMs;
  }
}

/** Whether any effect of the fault applies to this packet. */
function covers(fault: TapFault, packet: Packet, isOfCaller: boolean): boolean {
  const { direction, peers, isInverted = false, port, openedBy, passesAcks, effects } = fault;
  if (peers.includes(packet.addressText(packet.peer)) === isInverted) return false;
  const calleePort = packet.isOutgoing === isOfCaller ? packet.peerPort : packet.localPort;
  if (port !== undefined && port !== calleePort) return false;
  // Name lookups are not application traffic, and multicast stays in the project's network.
  const isSpared = packet.peer >>> 24 === LOOPBACK_NET || packet.group !== -1 || (calleePort === DNS_PORT && !port);
  if (isInverted && isSpared) return false;
  const isOfSender = packet.isOutgoing === (direction === 'out');
  const opener = isOfSender === isOfCaller ? 'sender' : 'receiver';
  const requiredOpener = openedBy ?? opener;
  if (opener !== requiredOpener) return false;
  const hasPayload = packet.payloadBytes > 0;
  return effects.some((effect) => {
    const { kind } = effect;
    if (followsCalls(effect)) return true;
    // A hang holds back the receiver's replies.
    if (kind === 'hang') return !isOfSender;
    if (kind === 'refusal' && !isOfSender) return hasPayload && packet.transport === TCP;
    // Acknowledgements and handshakes are not delayed.
    if (kind === 'delay') return isOfSender && hasPayload;
    // Other effects apply to all the sender's packets. With `passesAcks`, ACKs without a payload are exempt, because
    // the receiver needs them to keep sending data.
    const isAck = !hasPayload && packet.transport === TCP && (packet.flags & (ACK | FIN | RST)) === ACK;
    return isOfSender && !(isAck && passesAcks === true);
  });
}

type Breakage = Omit<PacketDecision, 'delayMs' | 'delays'>;

function cutCall({ cutter }: ActiveFault, packet: Packet, isOfCaller: boolean, nowMs: number): Breakage | null {
  const verdict = cutter?.decide(packet, connectionKeyOf(packet), isOfCaller, nowMs) ?? 'pass';
  if (verdict === 'pass') return null;
  if (verdict === 'stale') return { action: 'refuse' };
  const { side, ...halfway } = verdict;
  return { action: 'refuse', cut: side, ...halfway };
}

function hangOrRefuse(
  active: ActiveFault,
  packet: Packet,
  isOfCaller: boolean,
  nowMs: number,
  random: () => number,
): Breakage | null {
  const outcome = connectionFaultOf(active, packet, random);
  if (outcome === 'hang') {
    const verdict = active.halfwayHangs?.decide(packet, connectionKeyOf(packet), isOfCaller, nowMs) ?? 'hold';
    // Hold FIN and RST packets too. A program that really hangs does not close its connections, not even on a timeout.
    const hasDataOrCloses = packet.payloadBytes > 0 || (packet.flags & (FIN | RST)) !== 0;
    if (isOfCaller || !hasDataOrCloses || verdict === 'pass') return null;
    active.dropped += 1;
    return { action: 'drop', until: active.fault.id, ...(verdict !== 'hold' && verdict) };
  }
  // Let RST through, so that the other end learns of the reset.
  if (outcome === null || (packet.flags & RST) !== 0) return null;
  if (!isOfCaller && (packet.transport !== TCP || packet.payloadBytes === 0)) return null;
  active.dropped += 1;
  // A service that is down sends nothing more, so a caller that waits in a blocking read meets the outage there.
  if (!isOfCaller) return { action: 'refuse', cut: 'after' };
  return { action: packet.transport === TCP ? 'refuse' : 'drop' };
}

/** Decides once per connection whether it hangs or is refused. */
function connectionFaultOf(
  { fault, connections }: ActiveFault,
  packet: Packet,
  random: () => number,
): ConnectionFault | null {
  const effects = fault.effects.filter(({ kind }) => kind === 'hang' || kind === 'refusal');
  if (effects.length === 0) return null;
  const key = connectionKeyOf(packet);
  const known = connections.get(key);
  if (known !== undefined) return known;
  // An effect's `share` is the fraction of connections that it hits.
  const chosen = effects.find((effect) => effect.kind !== 'delay' && random() < effect.share);
  const outcome = (chosen?.kind as ConnectionFault | undefined) ?? null;
  if (connections.size < CONNECTIONS_MAX) connections.set(key, outcome);
  return outcome;
}

/** Identifies a packet's connection. Uses only the address's low 20 bits, so collisions are possible but unlikely. */
export const connectionKeyOf = ({ peer, peerPort, localPort }: Packet): number =>
  (peer % 2 ** 20) * 2 ** 32 + peerPort * 65_536 + localPort;
