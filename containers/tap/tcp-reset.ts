/** Builds the TCP reset that takes the place of a dropped packet. Pure. */
import { ACK, RST, TCP } from './packet.ts';

const TCP_HEADER_BYTES = 20;
const AF_INET = 2;
const AF_INET6 = 10;
/** For each IP version: the header's length, where its two addresses start, and their size. */
const IP = {
  4: { headerBytes: 20, source: 12, addressBytes: 4 },
  6: { headerBytes: 40, source: 8, addressBytes: 16 },
} as const;

/** `address` is the destination as a `struct sockaddr_in` or `sockaddr_in6`. */
export type Reset = { family: number; bytes: Uint8Array; address: Uint8Array };

/**
 * Returns a reset with the addresses, ports and sequence number of the TCP packet `original`. That is the number which
 * the receiver expects next, so it accepts the reset.
 */
export function resetInPlaceOf(original: Uint8Array): Reset {
  const [first = 0] = original;
  const isV4 = first >> 4 === 4;
  const { headerBytes, source, addressBytes } = IP[isV4 ? 4 : 6];
  const tcpAt = isV4 ? (first & 15) * 4 : headerBytes;
  const bytes = new Uint8Array(headerBytes + TCP_HEADER_BYTES);
  const view = new DataView(bytes.buffer);
  bytes.set(original.subarray(0, headerBytes));
  // Both ports, the sequence number and the acknowledgement number.
  bytes.set(original.subarray(tcpAt, tcpAt + 12), headerBytes);
  // The kernel fills in the checksum of an IPv4 header.
  if (isV4) view.setUint8(0, 0x45);
  view.setUint16(isV4 ? 2 : 4, isV4 ? bytes.length : TCP_HEADER_BYTES);
  view.setUint8(headerBytes + 12, (TCP_HEADER_BYTES / 4) << 4);
  view.setUint8(headerBytes + 13, RST | ACK);
  // The checksum covers both addresses, which end the IP header, the transport, the length and the TCP header.
  let sum = TCP + TCP_HEADER_BYTES;
  for (let at = source; at < bytes.length; at += 2) sum += view.getUint16(at);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16);
  view.setUint16(headerBytes + 16, ~sum & 0xffff);
  const family = isV4 ? AF_INET : AF_INET6;
  const address = new Uint8Array(28);
  address.set(new Uint8Array(Uint16Array.of(family).buffer));
  address.set(bytes.subarray(source + addressBytes, headerBytes), isV4 ? 4 : 8);
  return { family, bytes, address };
}
