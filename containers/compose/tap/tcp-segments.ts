/** Builds the TCP segments that take the place of a dropped or held packet. Pure. */
import { ACK, FIN, RST, TCP } from './packet.ts';

const TCP_HEADER_BYTES = 20;
/** Offsets in the TCP header. */
const AT = { sequence: 4, acknowledgement: 8, headerWords: 12, flags: 13, window: 14, checksum: 16 } as const;
const AF_INET = 2;
const AF_INET6 = 10;
/** For each IP version: the header's length, where its two addresses start, and their size. */
const IP = {
  4: { headerBytes: 20, source: 12, addressBytes: 4 },
  6: { headerBytes: 40, source: 8, addressBytes: 16 },
} as const;

/** `address` is the destination as a `struct sockaddr_in` or `sockaddr_in6`. */
export type ForgedSegment = { family: number; bytes: Uint8Array; address: Uint8Array };

/**
 * Returns a reset with the addresses and ports of the TCP packet `original`. A receiver accepts it only with the
 * sequence number that it expects next, which by default is the packet's.
 */
export const resetInPlaceOf = (original: Uint8Array, sequence?: number): ForgedSegment =>
  emptySegment(original, RST, sequence);

/** Returns a FIN in place of the TCP packet `original`, so that its receiver reads the end of the stream. */
export const closeInPlaceOf = (original: Uint8Array): ForgedSegment => emptySegment(original, FIN);

function emptySegment(original: Uint8Array, flag: number, sequence?: number): ForgedSegment {
  const tcp = Buffer.alloc(TCP_HEADER_BYTES);
  // Both ports, the sequence number and the acknowledgement number.
  tcp.set(tcpOf(original).subarray(0, AT.headerWords));
  if (sequence !== undefined) tcp.writeUInt32BE(sequence, AT.sequence);
  tcp[AT.headerWords] = (TCP_HEADER_BYTES / 4) << 4;
  tcp[AT.flags] = flag | ACK;
  return inPacketLike(original, tcp);
}

/** Returns the TCP packet `original` without its payload from the sequence number `breakAt` on. */
export function prefixOf(original: Uint8Array, breakAt: number): ForgedSegment {
  const whole = Buffer.from(tcpOf(original));
  const keptBytes = (breakAt - whole.readUInt32BE(AT.sequence)) >>> 0;
  const tcp = whole.subarray(0, (whole.readUInt8(AT.headerWords) >> 4) * 4 + keptBytes);
  tcp[AT.flags] = tcp.readUInt8(AT.flags) & ~FIN;
  tcp.writeUInt16BE(0, AT.checksum);
  return inPacketLike(original, tcp);
}

/** Returns the segment with which the receiver of `original` would acknowledge it. With a `text`, it sends that and closes. */
export function replyTo(original: Uint8Array, text = ''): ForgedSegment {
  const { headerBytes, source, addressBytes } = IP[isV4(original) ? 4 : 6];
  const received = Buffer.from(tcpOf(original));
  const payloadBytes = received.length - (received.readUInt8(AT.headerWords) >> 4) * 4;
  const tcp = Buffer.concat([swapped(received, 0, 2), Buffer.alloc(TCP_HEADER_BYTES - AT.sequence), Buffer.from(text)]);
  tcp.writeUInt32BE(received.readUInt32BE(AT.acknowledgement), AT.sequence);
  tcp.writeUInt32BE((received.readUInt32BE(AT.sequence) + payloadBytes) >>> 0, AT.acknowledgement);
  tcp[AT.headerWords] = (TCP_HEADER_BYTES / 4) << 4;
  tcp[AT.flags] = text === '' ? ACK : ACK | FIN;
  tcp.writeUInt16BE(0xffff, AT.window);
  const header = Buffer.from(original.subarray(0, headerBytes));
  header.set(swapped(original, source, addressBytes), source);
  return inPacketLike(header, tcp);
}

/** Two adjacent fields, such as ports, in the opposite order. */
const swapped = (bytes: Uint8Array, start: number, size: number): Buffer =>
  Buffer.concat([bytes.subarray(start + size, start + 2 * size), bytes.subarray(start, start + size)]);

const isV4 = ([first = 0]: Uint8Array): boolean => first >> 4 === 4;
const tcpOf = (packet: Uint8Array): Uint8Array =>
  packet.subarray(isV4(packet) ? ((packet[0] ?? 0) & 15) * 4 : IP[6].headerBytes);

function inPacketLike(original: Uint8Array, tcp: Uint8Array): ForgedSegment {
  const version = isV4(original) ? 4 : 6;
  const { headerBytes, source, addressBytes } = IP[version];
  const bytes = Buffer.concat([original.subarray(0, headerBytes), tcp]);
  // The kernel fills in the checksum of an IPv4 header.
  if (version === 4) bytes[0] = 0x45;
  bytes.writeUInt16BE(version === 4 ? bytes.length : tcp.length, version === 4 ? 2 : 4);
  // The checksum covers both addresses, which end the IP header, the transport, the length and the segment.
  let sum = TCP + tcp.length;
  for (let at = source; at < bytes.length; at += 2) sum += bytes.readUInt8(at) * 256 + (bytes[at + 1] ?? 0);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16);
  bytes.writeUInt16BE(~sum & 0xffff, headerBytes + AT.checksum);
  const family = version === 4 ? AF_INET : AF_INET6;
  const address = new Uint8Array(28);
  address.set(new Uint8Array(Uint16Array.of(family).buffer));
  address.set(bytes.subarray(source + addressBytes, headerBytes), version === 4 ? 4 : 8);
  return { family, bytes, address };
}
