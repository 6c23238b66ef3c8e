/**
 * Makes the capture show what the observed program sent and received while a fault is active. The kernel captures at
 * the network device, so it misses an outgoing packet that a fault drops, and includes an incoming one. Pure.
 */
import { Packet, RST } from './packet.ts';
import type { Traffic } from './traffic-core.ts';

/** Longest time from a packet's capture until the tap can read it, with a margin. */
export const CAPTURE_LAG_US = 200_000;
/** How long a correction waits for its packet. A busy tap may be seconds behind the capture. */
const REPLACEMENT_US = 5_000_000;

/** A packet from the queue. `bytes` starts at its IP header, and must not be reused. */
export type QueuedPacket = { bytes: Uint8Array; isOutgoing: boolean; atUs: number };
/**
 * What follows an inserted packet. `cut`: it is a response that was dropped, and the callee resets the connection.
 * `refused`: it is the caller's, and the callee resets the connection. `unserved`: likewise, but it is a request that
 * was cut.
 */
type Sequel = 'cut' | 'refused' | 'unserved' | null;
/** `unserved`: the packet stays, as a request that never reached the program. Bytes before `breakAt` stay too. */
type Replacement = { by: 'nothing' | 'reset' | 'unserved'; breakAt: number | undefined; untilUs: number };

export class CaptureCorrections {
  readonly #traffic: Traffic;
  readonly #packet = new Packet();
  /** Oldest first. */
  readonly #inserted: (QueuedPacket & { sequel: Sequel })[] = [];
  readonly #replaced = new Map<string, Replacement>();

  constructor(traffic: Traffic) {
    this.#traffic = traffic;
  }

  /** Adds a packet that the capture missed, in order of time. */
  insert(queued: QueuedPacket, sequel: Sequel = null): void {
    this.#inserted.push({ ...queued, sequel });
  }

  /** Skips the captured packets with this one's connection and sequence number, or turns them into a reset. */
  replace(packet: Packet, by: Replacement['by'], nowUs: number, breakAt?: number): void {
    const key = keyOf(packet);
    if (!this.#replaced.has(key)) this.#replaced.set(key, { by, breakAt, untilUs: nowUs + REPLACEMENT_US });
  }

  /** Passes a captured packet on. */
  add(packet: Packet, weight: number): void {
    this.#insertUntil(packet.atUs);
    const replacement = this.#replaced.size === 0 ? undefined : this.#replaced.get(keyOf(packet));
    if (replacement === undefined) return this.#traffic.add(packet, weight);
    const { by, breakAt } = replacement;
    if (breakAt !== undefined) packet.trimEnd(breakAt);
    if (breakAt !== undefined || by === 'unserved') this.#traffic.add(packet, weight);
    if (by === 'unserved') this.#traffic.log.markUnserved(packet);
    packet.sequence = breakAt ?? packet.sequence;
    if (by === 'reset') this.#traffic.add(asReset(packet), weight);
  }

  /** Inserts the packets that no captured one can precede any more. Call it after reading the capture. */
  flush(nowUs: number): void {
    this.#insertUntil(nowUs - CAPTURE_LAG_US);
    for (const [key, { untilUs }] of this.#replaced) if (untilUs < nowUs) this.#replaced.delete(key);
  }

  #insertUntil(untilUs: number): void {
    const packet = this.#packet;
    for (let next = this.#inserted[0]; next !== undefined && next.atUs <= untilUs; next = this.#inserted[0]) {
      this.#inserted.shift();
      if (!packet.read(next.bytes, 0, next.bytes.length, next.isOutgoing, false)) continue;
      packet.atUs = next.atUs;
      this.#traffic.add(packet, 1);
      if (next.sequel === 'cut') this.#traffic.noteCut(packet);
      if (next.sequel === 'unserved') this.#traffic.log.markUnserved(packet);
      if (next.sequel === 'refused' || next.sequel === 'unserved') packet.isOutgoing = !packet.isOutgoing;
      if (next.sequel !== null) this.#traffic.add(asReset(packet), 1);
    }
  }
}

const keyOf = ({ isOutgoing, peer, peerPort, localPort, sequence }: Packet): string =>
  `${isOutgoing} ${peer} ${peerPort} ${localPort} ${sequence}`;

const asReset = (packet: Packet): Packet => Object.assign(packet, { flags: RST, payloadBytes: 0 });
