/**
 * Passes one connection's messages to the heartbeat detector, which all connections with the same peer and server port
 * share. The detector identifies similar messages by a hash, their *kind*. Pure.
 */
import type { TapBeat } from '../../shared/protocol/tap.ts';
import type { HeartbeatDetector } from './heartbeats.ts';
import { UDP, type Packet } from './packet.ts';

type Sender = TapBeat['from'];

export class ConnectionHeartbeats {
  readonly #detector: HeartbeatDetector;
  /** For each end, the kind of its latest possible heartbeat on this connection; null if it has sent none. */
  readonly #kinds: Record<Sender, number | null> = { caller: null, callee: null };
  /** Kind of the message that the caller is sending, or null if it cannot be a heartbeat. */
  #messageKind: number | null = null;
  /** Length so far of the message that the caller is sending. */
  #messageBytes = 0;

  constructor(detector: HeartbeatDetector) {
    this.#detector = detector;
  }

  /**
   * Records any TCP segment as a sign that its sender is alive, because many protocols skip heartbeats while they send
   * data.
   */
  addData(from: Sender, atUs: number): void {
    const kind = this.#kinds[from];
    if (kind !== null) this.#detector.noteAlive(kind, atUs);
  }

  /** Handles the start of a message. The message may be a heartbeat, depending on its content and regularity. */
  addMessage(from: Sender, packet: Packet, name: string | null = null): void {
    const { bytes, payloadStart, payloadEnd, payloadBytes, atUs, transport } = packet;
    const isDatagram = transport === UDP;
    const message = { from, bytes, start: payloadStart, end: payloadEnd, length: payloadBytes, name, isDatagram };
    const kind = this.#detector.add(message, atUs);
    this.#kinds[from] = kind ?? this.#kinds[from];
    if (from === 'callee') return;
    this.#messageKind = kind;
    this.#messageBytes = payloadBytes;
  }

  /** Handles more bytes of the caller's current message. */
  extendMessage(bytes: number): void {
    this.#messageBytes += bytes;
    this.#detector.grow(this.#messageKind, this.#messageBytes);
  }

  /** Handles a message that its protocol defines as a heartbeat. */
  addHeartbeat(from: Sender, atUs: number, intervalUsMin?: number): void {
    this.#kinds[from] = this.#detector.addDefined(from, atUs, intervalUsMin);
  }
}
