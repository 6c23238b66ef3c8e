/** Injects network faults. The kernel queues matching packets, and this module delays, drops or releases them. */
import type { GateScope, GateVerdict } from '../../shared/protocol/call-gate.ts';
import { followsCalls } from '../../shared/protocol/message-effects.ts';
import type { TapDirection, TapFault, TapFaultState, TapRuleCounts } from '../../shared/protocol/tap.ts';
import { CallGate, type GateAction, type GatePorts, type Queued } from './call-gate.ts';
import type { CaptureCorrections, QueuedPacket } from './capture-corrections.ts';
import { Faults, type PacketDecision } from './faults-core.ts';
import { RawSocket } from './libc.ts';
import { PacketQueue, type HeldPacket } from './packet-queue.ts';
import { Packet, SYN } from './packet.ts';
import { rulesOf, type QueuedTraffic } from './queue-rules.ts';
import { closeInPlaceOf, prefixOf, replyTo, resetInPlaceOf, type ForgedSegment } from './tcp-segments.ts';

/** Maximum number of packets that one hang fault holds back; further packets are dropped. */
const HUNG_MAX = 2_000;
/** From here on, a server's port may also be a caller's source port. */
const FIRST_EPHEMERAL_PORT = 32_768;
const SOCK_RAW = 3;
/** A raw socket of this protocol sends whole IP packets, and receives nothing. */
const IPPROTO_RAW = 255;

/** A caller that ignores the status must be able to parse the body. */
const ERROR_BODY = '{"error":"Service Unavailable"}';
const UNAVAILABLE = [
  'HTTP/1.1 503 Service Unavailable',
  'Content-Type: application/json',
  `Content-Length: ${ERROR_BODY.length}`,
  'Connection: close',
  '',
  ERROR_BODY,
].join('\r\n');

/** The gate needs the same packets as a cut of every call. */
const trafficOf = ({ except, serverPorts = [] }: GateScope): QueuedTraffic => ({
  direction: 'in',
  peers: except,
  isInverted: true,
  sparedPorts: serverPorts.filter((port) => port < FIRST_EPHEMERAL_PORT),
  effects: [{ kind: 'cut', share: 1 }],
});

export class PacketFaultInjector {
  readonly #directionOf: (packet: Packet) => TapDirection;
  readonly #corrections: CaptureCorrections;
  readonly #faults = new Faults();
  readonly #packet = new Packet();
  /** Delayed packets by id, oldest first. */
  readonly #delayed = new Map<number, { timer: NodeJS.Timeout; delays: PacketDecision['delays'] }>();
  /** The packets held back until a hang fault ends, by fault id. `incoming` is a copy, for the capture. */
  readonly #hung = new Map<string, { id: number; incoming: QueuedPacket | null }[]>();
  /** Sockets for sending forged segments, by address family. */
  readonly #rawSockets = new Map<number, RawSocket>();
  readonly #expiries = new Map<string, NodeJS.Timeout>();
  /** The kernel's packet queue. Created on first use, because a tap that only observes does not need it. */
  #queue: PacketQueue | null = null;
  #gate: { calls: CallGate; scope: GateScope } | null = null;

  constructor(directionOf: (packet: Packet) => TapDirection, corrections: CaptureCorrections) {
    this.#directionOf = directionOf;
    this.#corrections = corrections;
  }

  /** Decides on the waiting packets. Call it before reading the capture, which may need corrections for them. */
  drain(): void {
    if (this.#expiries.size > 0 || this.#gate !== null) this.#queue?.read();
  }

  /** Checks that faults can be injected. Throws if the kernel cannot queue packets. */
  probe(): void {
    this.#useQueue().open();
  }

  /** Activates a fault for its `forMs`. Throws, leaving the fault inactive, if the kernel rejects its rules. */
  apply(fault: TapFault): void {
    const { id, forMs } = fault;
    this.probe();
    this.#faults.apply(fault);
    try {
      this.#setRules();
    } catch (error) {
      this.heal(id);
      throw error;
    }
    clearTimeout(this.#expiries.get(id));
    this.#expiries.set(
      id,
      setTimeout(() => this.heal(id), forMs),
    );
  }

  heal(id: string): void {
    clearTimeout(this.#expiries.get(id));
    this.#expiries.delete(id);
    this.#faults.heal(id);
    for (const { id: packet, incoming } of this.#hung.get(id) ?? []) {
      if (incoming !== null) this.#corrections.insert({ ...incoming, atUs: wallClockUs() });
      this.#queue?.setVerdict(packet, 'pass');
    }
    this.#hung.delete(id);
    const active = new Set(this.#faults.list.map((fault) => fault.id));
    // Release delayed packets early if all the faults that delayed them have ended.
    for (const [packet, { timer, delays }] of this.#delayed) {
      if (delays.some(({ fault }) => active.has(fault))) continue;
      clearTimeout(timer);
      this.#release(packet);
    }
    this.#setRules();
  }

  /** Opens the gate for received calls, or closes it if `scope` is null. Throws if the kernel rejects its rules. */
  setGate(scope: GateScope | null, salt: string, emit: GatePorts['emit']): void {
    this.probe();
    this.#gate?.calls.close();
    const settle = (packet: Queued, action: GateAction, prefixEnd?: number): void => {
      if (action === 'cut' || action === 'unavailable') this.#send(resetInPlaceOf(packet.bytes, prefixEnd));
      if (action === 'close') this.#send(closeInPlaceOf(packet.bytes));
      if (action === 'unavailable') this.#send(replyTo(packet.bytes, UNAVAILABLE));
      if (action === 'acknowledge') this.#send(replyTo(packet.bytes));
      const resetsSender = action === 'refuse' || action === 'cut' || action === 'close';
      this.#queue?.setVerdict(packet.id, action === 'pass' ? action : resetsSender ? 'refuse' : 'drop');
    };
    const sendPrefix = ({ bytes }: Queued, breakAt: number): void => this.#send(prefixOf(bytes, breakAt));
    this.#gate = scope && {
      scope,
      calls: new CallGate({ emit, settle, sendPrefix, nowMs: kernelClockMs }, salt, scope.writingFunctions),
    };
    this.#setRules();
  }

  holdRead(name: string | null): void {
    if (this.#gate !== null) this.#gate.calls.heldRead = name;
  }

  decideCall(id: number, verdict: GateVerdict): void {
    this.#gate?.calls.decide(id, verdict);
  }

  /** Ends all faults and releases their packets. */
  close(): void {
    this.#gate?.calls.close();
    for (const { id } of this.#faults.list) this.heal(id);
    this.#queue?.close();
  }

  states(): TapFaultState[] {
    return this.#faults.states;
  }

  countRules(): TapRuleCounts {
    return this.#useQueue().countRules();
  }

  #useQueue(): PacketQueue {
    return (this.#queue ??= new PacketQueue((packet) => this.#decide(packet)));
  }

  #setRules(): void {
    const faults: QueuedTraffic[] = [...this.#faults.list, ...(this.#gate ? [trafficOf(this.#gate.scope)] : [])];
    const has = ({ effects }: QueuedTraffic, ...kinds: string[]) => effects.some(({ kind }) => kinds.includes(kind));
    // A refusal, and a hang at the caller, pass payloads to the capture.
    const needsPayloads = (fault: QueuedTraffic) =>
      fault.effects.some(followsCalls) || has(fault, 'refusal') || (fault.direction === 'out' && has(fault, 'hang'));
    const refuses = faults.some((fault) => has(fault, 'refusal', 'cut'));
    this.#queue?.copyPayloads(faults.some(needsPayloads));
    this.#queue?.setRules(faults.flatMap(rulesOf), refuses);
  }

  #decide({ id, isOutgoing, bytes, start, end }: HeldPacket): void {
    const packet = this.#packet;
    if (!packet.read(bytes, start, end, isOutgoing, false)) return this.#queue?.setVerdict(id, 'pass');
    const nowMs = performance.now();
    const direction = this.#directionOf(packet);
    if (direction === 'in' && this.#gate?.scope.except.includes(packet.addressText(packet.peer)) === false)
      return this.#gate.calls.add({ id, isOutgoing, bytes: bytes.slice(start, end) });
    const decision = this.#faults.decide(packet, direction, nowMs, Math.random);
    const { action, delayMs, delays, until, cut, breakAt } = decision;
    if (until !== undefined || action === 'refuse') {
      const queued = { bytes: bytes.slice(start, end), isOutgoing, atUs: wallClockUs() };
      this.#correctCapture(queued, direction, decision);
      if (breakAt !== undefined) this.#send(prefixOf(queued.bytes, breakAt));
      // `until` is the id of the hang fault that holds this packet back.
      if (until !== undefined) return this.#hold(id, until, isOutgoing ? null : queued);
      // The verdict resets only the packet's sender.
      if (cut !== undefined) this.#send(resetInPlaceOf(queued.bytes, breakAt));
      else if ((packet.flags & SYN) === 0) this.#resetReceiver(queued.bytes);
    }
    if (delayMs <= 0) return this.#queue?.setVerdict(id, action);
    const timer = setTimeout(() => {
      this.#release(id);
      this.#faults.delayed(delays, performance.now() - nowMs);
    }, delayMs);
    this.#delayed.set(id, { timer, delays });
  }

  /** Makes the capture match what the observed program experiences when the current packet is held or refused. */
  #correctCapture(queued: QueuedPacket, direction: TapDirection, { cut, breakAt }: PacketDecision): void {
    const [corrections, packet] = [this.#corrections, this.#packet];
    const { isOutgoing, atUs } = queued;
    if (direction === 'out' && isOutgoing) corrections.insert(queued, cut === 'before' ? 'unserved' : 'refused');
    else if (direction === 'out') corrections.replace(packet, cut === undefined ? 'nothing' : 'reset', atUs, breakAt);
    else if (cut === 'before') corrections.replace(packet, 'unserved', atUs);
    else if (cut === 'after') {
      corrections.insert(queued, 'cut');
      // The reset or the first half that the tap sends has the response's sequence number.
      corrections.replace(packet, 'nothing', atUs);
    }
  }

  /**
   * Without a reset, a database would keep the session and its locks. A reset needs the exact sequence number, and the
   * receiver is already past that of a keepalive or a retransmission.
   */
  #resetReceiver(refused: Uint8Array): void {
    const { sequence, payloadBytes } = this.#packet;
    for (const offset of [0, Math.max(1, payloadBytes)]) this.#send(resetInPlaceOf(refused, (sequence + offset) >>> 0));
  }

  #send({ family, bytes, address }: ForgedSegment): void {
    const socket = this.#rawSockets.get(family) ?? new RawSocket(family, SOCK_RAW, IPPROTO_RAW);
    this.#rawSockets.set(family, socket);
    // If a reset is lost, the receiver gets one for its next packet.
    socket.trySendTo(bytes, address);
  }

  #release(packet: number): void {
    this.#delayed.delete(packet);
    this.#queue?.setVerdict(packet, 'pass');
  }

  #hold(packet: number, fault: string, incoming: QueuedPacket | null): void {
    const held = this.#hung.get(fault) ?? [];
    if (held.length >= HUNG_MAX) return this.#queue?.setVerdict(packet, 'drop');
    held.push({ id: packet, incoming });
    this.#hung.set(fault, held);
  }
}

const kernelClockMs = (): number => Number(process.hrtime.bigint()) / 1e6;

let clockOriginMs = performance.timeOrigin;

/** The capture's clock. `Date.now()` has only whole milliseconds, so it just keeps the monotonic clock in step. */
function wallClockUs(): number {
  const [beforeMs, elapsedMs, afterMs] = [Date.now(), performance.now(), Date.now()];
  clockOriginMs = Math.min(Math.max(clockOriginMs, beforeMs - elapsedMs), afterMs + 1 - elapsedMs);
  return (clockOriginMs + elapsedMs) * 1_000;
}
