/** Builds captured packets for tests. */
import { ACK, FIN, Packet, SYN, TCP, UDP } from './packet.ts';
import { HEAD_BYTES, SHORT_BYTES } from './packet-filter.ts';
import { Traffic } from './traffic-core.ts';

export type Ends = { peer: string; peerPort: number; localPort: number };
export type Segment = Ends & {
  isOutgoing?: boolean;
  transport?: number;
  flags?: number;
  sequence?: number;
  text?: string;
  /** Multicast group or broadcast address to which it is sent. */
  group?: string;
  atMs?: number;
};

export const SERVICE = '10.0.0.1';

export function packetBytes(segment: Segment): Uint8Array {
  const {
    peer,
    peerPort,
    localPort,
    isOutgoing = false,
    transport = TCP,
    flags = ACK,
    sequence = 0,
    text = '',
  } = segment;
  const header = transport === TCP ? 20 : 8;
  const payload = Uint8Array.from(text, (letter) => letter.charCodeAt(0));
  const bytes = new Uint8Array(20 + header + payload.length);
  const view = new DataView(bytes.buffer);
  const address = (at: number, dotted: string) => bytes.set(dotted.split('.').map(Number), at);
  view.setUint8(0, 0x45);
  view.setUint16(2, bytes.length);
  view.setUint8(9, transport);
  address(isOutgoing ? 16 : 12, peer);
  address(isOutgoing ? 12 : 16, segment.group ?? SERVICE);
  view.setUint16(20, isOutgoing ? localPort : peerPort);
  view.setUint16(22, isOutgoing ? peerPort : localPort);
  if (transport === TCP) {
    view.setUint32(24, sequence);
    view.setUint8(32, 5 << 4);
    view.setUint8(33, flags);
  }
  bytes.set(payload, 20 + header);
  return bytes;
}

export function packetOf(segment: Segment, atUs = 0): Packet {
  const [packet, bytes] = [new Packet(), packetBytes(segment)];
  packet.read(bytes, 0, bytes.length, segment.isOutgoing ?? false, false);
  return Object.assign(packet, { atUs });
}

/** An HTTP/2 frame. */
export const frame2 = (type: number, flags: number, stream: number, content: string): string =>
  `${String.fromCharCode(0, content.length >> 8, content.length & 255, type, flags, 0, 0, 0, stream)}${content}`;

/** Feeds a scripted packet exchange into `Traffic`, on a virtual clock. */
export class Wire {
  readonly traffic = new Traffic();
  readonly packet = new Packet();
  nowMs = Date.UTC(2026, 0, 1);
  weight = 1;
  #sequences = new Map<string, number>();

  send(segment: Segment): void {
    const { isOutgoing = false, group } = segment;
    const key = `${isOutgoing} ${segment.peer} ${segment.peerPort} ${segment.localPort}`;
    const sequence = segment.sequence ?? this.#sequences.get(key) ?? 0;
    const opens = ((segment.flags ?? 0) & (SYN | FIN)) === 0 ? 0 : 1;
    this.#sequences.set(key, (sequence + (segment.text?.length ?? 0) + opens) >>> 0);
    const bytes = packetBytes({ ...segment, sequence });
    const isWhole = bytes.length <= SHORT_BYTES || this.traffic.wholePorts.length > 0;
    this.packet.read(bytes, 0, isWhole ? bytes.length : HEAD_BYTES, isOutgoing, group !== undefined);
    this.packet.atUs = (segment.atMs ?? this.nowMs) * 1_000;
    this.traffic.add(this.packet, this.weight);
  }

  /** Opens a connection to the service. */
  open(ends: Ends): void {
    this.send({ ...ends, flags: SYN });
    this.send({ ...ends, flags: SYN | ACK, isOutgoing: true });
  }

  /** Sends a request, and its response after `tookMs`. */
  exchange(ends: Ends, request: string, response: string, tookMs: number): void {
    this.send({ ...ends, text: request });
    this.nowMs += tookMs;
    this.send({ ...ends, text: response, isOutgoing: true });
  }

  datagram(ends: Ends, text: string, isOutgoing = false): void {
    this.send({ ...ends, transport: UDP, text, isOutgoing });
  }

  take() {
    return this.traffic.take(this.nowMs * 1_000);
  }
}
