/** Parses IP, TCP and UDP headers into one reused object, to avoid allocating for each packet. Pure. */

export const TCP = 6;
export const UDP = 17;
export const FIN = 1;
export const SYN = 2;
export const RST = 4;
export const ACK = 16;
/** First octet of loopback addresses. */
export const LOOPBACK_NET = 127;

/** IPv6 addresses are interned as numbers above the IPv4 range, up to this many. */
const ADDRESSES6_MAX = 4_096;
const FIRST_ADDRESS6 = 2 ** 32;
/** Shared by all packets, so that a captured and a queued packet of one peer have the same number. */
const addresses6 = new Map<string, number>();
const texts6: string[] = [];

export class Packet {
  /** Buffer that holds the captured packet. Only the range from `payloadStart` to `payloadEnd` is its payload. */
  bytes: Uint8Array = new Uint8Array(0);
  /** Whether the observed container sent the packet. */
  isOutgoing = false;
  atUs = 0;
  transport = 0;
  /** The peer's address as a number; `addressText` converts it back. */
  peer = 0;
  peerPort = 0;
  localPort = 0;
  /** Multicast or broadcast destination address as a number; -1 for a unicast packet. */
  group = -1;
  flags = 0;
  sequence = 0;
  /** Full payload length; only a prefix may have been captured. */
  payloadBytes = 0;
  payloadStart = 0;
  payloadEnd = 0;

  /**
   * Parses the packet at `start`, captured up to `end`.
   * @param isToMany whether it was received as multicast or broadcast; an outgoing packet is classified by its address
   * @returns false for other transports, non-first fragments and truncated headers
   */
  read(bytes: Uint8Array, start: number, end: number, isOutgoing: boolean, isToMany: boolean): boolean {
    // 28 bytes is the shortest possible packet: an IPv4 header and a UDP header.
    if (end - start < 28) return false;
    this.bytes = bytes;
    this.isOutgoing = isOutgoing;
    const version = at(bytes, start) >> 4;
    if (version === 4) {
      const header = (at(bytes, start) & 15) * 4;
      // Only the first fragment (offset 0) has a transport header.
      if ((u16(bytes, start + 6) & 0x1fff) !== 0) return false;
      this.transport = at(bytes, start + 9);
      this.peer = u32(bytes, start + (isOutgoing ? 16 : 12));
      const destination = u32(bytes, start + 16);
      // Only UDP can be multicast or broadcast. Without that check, `isGroup4` would also match TCP traffic to a
      // unicast address that ends in 255, which is valid in a large subnet.
      this.group = this.transport === UDP && (isToMany || isGroup4(destination)) ? destination : -1;
      return this.#readTransport(start + header, end, u16(bytes, start + 2) - header);
    }
    if (version !== 6 || end - start < 48) return false;
    this.transport = at(bytes, start + 6);
    this.peer = this.#address6(start + (isOutgoing ? 24 : 8));
    this.group = isToMany || at(bytes, start + 24) === 0xff ? this.#address6(start + 24) : -1;
    return this.#readTransport(start + 40, end, u16(bytes, start + 4));
  }

  /**
   * Removes `bytes` from the start of the payload. Used when a retransmission repeats data that was already captured.
   */
  trimStart(bytes: number): void {
    this.sequence = (this.sequence + bytes) >>> 0;
    this.payloadBytes -= bytes;
    this.payloadStart = Math.min(this.payloadEnd, this.payloadStart + bytes);
  }

  /** Removes the payload from this sequence number on, and a FIN that follows it. */
  trimEnd(sequence: number): void {
    this.payloadBytes = Math.min(this.payloadBytes, (sequence - this.sequence) >>> 0);
    this.payloadEnd = Math.min(this.payloadEnd, this.payloadStart + this.payloadBytes);
    this.flags &= ~FIN;
  }

  addressText(address: number): string {
    if (address >= FIRST_ADDRESS6) return texts6[address - FIRST_ADDRESS6] ?? '::';
    return `${address >>> 24}.${(address >>> 16) & 255}.${(address >>> 8) & 255}.${address & 255}`;
  }

  #readTransport(start: number, end: number, length: number): boolean {
    const { bytes, isOutgoing } = this;
    const source = u16(bytes, start);
    const destination = u16(bytes, start + 2);
    this.localPort = isOutgoing ? source : destination;
    this.peerPort = isOutgoing ? destination : source;
    if (this.transport === UDP) {
      this.flags = 0;
      this.payloadBytes = Math.max(0, length - 8);
      this.payloadStart = start + 8;
    } else if (this.transport === TCP && start + 20 <= end) {
      const header = (at(bytes, start + 12) >> 4) * 4;
      this.flags = at(bytes, start + 13);
      this.sequence = u32(bytes, start + 4);
      this.payloadBytes = Math.max(0, length - header);
      this.payloadStart = start + header;
    } else return false;
    this.payloadEnd = Math.min(end, this.payloadStart + this.payloadBytes);
    return this.payloadStart <= end;
  }

  #address6(start: number): number {
    let text = '';
    for (let group = 0; group < 8; group += 1) {
      text += `${group === 0 ? '' : ':'}${u16(this.bytes, start + group * 2).toString(16)}`;
    }
    const existing = addresses6.get(text);
    if (existing !== undefined) return existing;
    if (texts6.length >= ADDRESSES6_MAX) return FIRST_ADDRESS6;
    const address = FIRST_ADDRESS6 + texts6.length;
    addresses6.set(text, address);
    texts6.push(text);
    return address;
  }
}

const at = (bytes: Uint8Array, index: number): number => bytes[index] ?? 0;
const u16 = (bytes: Uint8Array, index: number): number => (at(bytes, index) << 8) | at(bytes, index + 1);
const u32 = (bytes: Uint8Array, index: number): number => u16(bytes, index) * 65_536 + u16(bytes, index + 2);
/** Matches 224.0.0.0/4 and, heuristically, subnet broadcast addresses. */
const isGroup4 = (address: number): boolean => address >>> 28 === 14 || (address & 255) === 255;
