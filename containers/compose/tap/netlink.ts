/** Encodes and parses netfilter's netlink messages: a header, a subsystem header and nested attributes. Pure. */

export const NLM_F_REQUEST = 1;
export const NLM_F_ACK = 4;
export const NLM_F_DUMP = 0x300;
export const NLM_F_CREATE = 0x400;
export const NLM_F_APPEND = 0x800;
const NLMSG_ERROR = 2;
const NESTED = 0x8000;
const HEADER_BYTES = 16;
const SUBSYSTEM_HEADER_BYTES = 4;

const padded = (length: number): number => (length + 3) & ~3;

export function attribute(type: number, content: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(padded(4 + content.length));
  const view = new DataView(bytes.buffer);
  view.setUint16(0, 4 + content.length, true);
  view.setUint16(2, type, true);
  bytes.set(content, 4);
  return bytes;
}

export const nested = (type: number, parts: readonly Uint8Array[]): Uint8Array =>
  attribute(type | NESTED, Buffer.concat(parts));
export const text = (type: number, value: string): Uint8Array =>
  attribute(type, new TextEncoder().encode(`${value}\0`));
/** Encodes a 32-bit attribute in network byte order, as netfilter expects. */
export const u32 = (type: number, value: number): Uint8Array => attribute(type, u32Bytes(value));

export const u16 = (type: number, value: number): Uint8Array => attribute(type, u32Bytes(value).subarray(2));

export function u32Bytes(value: number): Uint8Array {
  const bytes = new Uint8Array(4);
  new DataView(bytes.buffer).setUint32(0, value);
  return bytes;
}

export type NetlinkMessage = {
  /** The netfilter subsystem's number, and the message type within that subsystem. */
  type: readonly [subsystem: number, message: number];
  flags: number;
  family: number;
  /** The resource id: a queue number or, in a batch delimiter, the number of the target subsystem. */
  resource: number;
  attributes: readonly Uint8Array[];
};

export function encode({
  type: [subsystem, message],
  flags,
  family,
  resource,
  attributes,
}: NetlinkMessage): Uint8Array {
  const content = Buffer.concat(attributes);
  const bytes = new Uint8Array(HEADER_BYTES + SUBSYSTEM_HEADER_BYTES + content.length);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, bytes.length, true);
  view.setUint16(4, subsystem * 256 + message, true);
  view.setUint16(6, flags | NLM_F_REQUEST, true);
  view.setUint8(HEADER_BYTES, family);
  view.setUint16(HEADER_BYTES + 2, resource);
  bytes.set(content, HEADER_BYTES + SUBSYSTEM_HEADER_BYTES);
  return bytes;
}

/** Splits what a netlink socket received into messages. */
export function messagesIn(bytes: Uint8Array): { type: number; bytes: Uint8Array }[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const messages: { type: number; bytes: Uint8Array }[] = [];
  for (let at = 0; at + HEADER_BYTES + 4 <= bytes.length;) {
    const length = view.getUint32(at, true);
    if (length < HEADER_BYTES) break;
    messages.push({ type: view.getUint16(at + 4, true), bytes: bytes.subarray(at, at + length) });
    at += padded(length);
  }
  return messages;
}

/** The errno of each NLMSG_ERROR message in `bytes`; 0 is an acknowledgement. */
export const errorsIn = (bytes: Uint8Array): number[] =>
  messagesIn(bytes)
    .filter(({ type }) => type === NLMSG_ERROR)
    .map(({ bytes: { buffer, byteOffset } }) => -new DataView(buffer).getInt32(byteOffset + HEADER_BYTES, true));

/** Parses the attributes of a single message, and returns the byte range of each one's content by attribute type. */
export function attributesIn(bytes: Uint8Array, length: number): Map<number, [start: number, end: number]> {
  const view = new DataView(bytes.buffer, bytes.byteOffset, length);
  const ranges = new Map<number, [number, number]>();
  const end = Math.min(length, view.getUint32(0, true));
  for (let at = HEADER_BYTES + SUBSYSTEM_HEADER_BYTES; at + 4 <= end;) {
    const size = view.getUint16(at, true);
    if (size < 4) break;
    ranges.set(view.getUint16(at + 2, true) & ~NESTED, [at + 4, Math.min(end, at + size)]);
    at += padded(size);
  }
  return ranges;
}
