/**
 * Decodes AMQP 1.0 (RabbitMQ 4, ActiveMQ, Azure), a different protocol from 0-9-1. Each length-prefixed frame holds a
 * performative: a command code and a list of fields. `attach` opens a link to an address, `transfer` sends a message
 * over a link, and `disposition` reports the outcome. A client's transfer counts as a request. A connection
 * carries several sessions, each on its own channel, and each session numbers its links and deliveries separately. Pure.
 */
import {
  decodedRequests,
  textAt,
  type DecodedResponses,
  type Decoder,
  type Protocol,
  type DecodedRequests,
} from './decoder.ts';
import { FrameReader, u16, u32, type Framed } from './frames.ts';
import { subject } from './names.ts';

const HEADER_BYTES = 8;
const FRAME_BYTES_MAX = 2 ** 24;
/** Codes of performatives, the commands of AMQP 1.0. */
const BEGIN = 0x11;
const ATTACH = 0x12;
const TRANSFER = 0x14;
const DISPOSITION = 0x15;
/** Index of the error field in the detach (0x16), end (0x17) and close (0x18) performatives. */
const ERROR_FIELD: Readonly<Record<number, number>> = { 0x16: 2, 0x17: 0, 0x18: 0 };
/** Index of the field in the server's `begin` that names the client's channel for the session. */
const REMOTE_CHANNEL_FIELD = 0;
/** Field indices in an attach. A link's handle is the number by which later frames refer to it. */
const ATTACH_HANDLE_FIELD = 1;
const SOURCE_FIELD = 5;
const TARGET_FIELD = 6;
/** Field indices in a transfer. If `settled` is true, the sender expects no disposition. */
const TRANSFER_HANDLE_FIELD = 0;
const DELIVERY_ID_FIELD = 1;
const SETTLED_FIELD = 4;
/** Descriptor of the delivery state `accepted`. */
const ACCEPTED = 0x24;
/** Limits the links tracked per direction, and the deliveries read from one disposition. */
const TRACKED_MAX = 1_000;
/** Number of leading bytes of a frame to buffer: enough for the performative's fields, which precede the message. */
const FIELDS_BYTES = 1_024;

type Header = { headerBytes: number; length: number; channel: number };
/** A decoded AMQP value. */
type Value = {
  /** The offset after the value. */
  next: number;
  /** The value itself, or `'described'` for a non-empty list with a descriptor. */
  scalar: number | string | boolean | null;
  /** The descriptor, a number that says what the value means; 0 if there is none. */
  code: number;
  /** For a list, the offset of its first element. */
  elementsAt: number;
  /** For a list, the number of its elements. */
  fields: number;
};
type Performative = { code: number; channel: number; fields: readonly Value[]; bytes: Uint8Array; end: number };

/** Combines a session's channel with a 32-bit link handle or delivery id into a key that is unique in the connection. */
const keyOf = (channel: number, id: number): number => channel * 2 ** 32 + id;

export const amqp1: Protocol = { isRequest: isAmqp1, decoder, isStore: true, needsFullCapture: true };

function decoder(): Decoder {
  const clientReader = new FrameReader<Header>({ headerAt, bufferedBytes: () => FIELDS_BYTES });
  const serverReader = new FrameReader<Header>({ headerAt, bufferedBytes: () => FIELDS_BYTES });
  /**
   * The address of each link, by link handle. There are two maps because client and server each assign their own
   * handles.
   */
  const clientLinks = new Map<number, string>();
  const serverLinks = new Map<number, string>();
  /** The latest delivery id of each channel, so that a message that spans several transfer frames is counted once. */
  const lastSentIds = new Map<number, number>();
  const lastReceivedIds = new Map<number, number>();
  /** The client's channel for each of the server's channels. The two ends may number the same session differently. */
  const clientChannels = new Map<number, number>();

  function attach(links: Map<number, string>, { channel, fields, bytes, end }: Performative): void {
    const addresses = [fields[TARGET_FIELD], fields[SOURCE_FIELD]].map((terminus) => addressIn(terminus, bytes, end));
    if (links.size >= TRACKED_MAX) links.clear();
    links.set(keyOf(channel, Number(fields[ATTACH_HANDLE_FIELD]?.scalar ?? 0)), addresses.find(Boolean) ?? '?');
  }
  /** Names a transfer after the address of its link. */
  const linkName = (links: Map<number, string>, { channel, fields }: Performative) =>
    subject(links.get(keyOf(channel, Number(fields[TRANSFER_HANDLE_FIELD]?.scalar ?? 0))) ?? '?', '/');

  function response(bytes: Uint8Array, start: number, end: number, length = end - start): DecodedResponses | null {
    const frames = serverReader.read(bytes, start, end, length);
    if (frames.length === 0) return null;
    const streams: { stream: number; isError: boolean }[] = [];
    const messages: string[] = [];
    let errors = 0;
    for (const performative of frames.flatMap((frame) => performativeIn(frame) ?? [])) {
      const { code, channel, fields } = performative;
      const remoteChannel = fields[REMOTE_CHANNEL_FIELD]?.scalar;
      if (code === BEGIN && typeof remoteChannel === 'number') clientChannels.set(channel, remoteChannel);
      if (code === ATTACH) attach(serverLinks, performative);
      if (code === DISPOSITION) streams.push(...outcomesOf(clientChannels.get(channel) ?? channel, fields));
      // AMQP encodes an error as a list with a descriptor. The decoder sets `scalar` to the string `'described'` for
      // such a list, so a string here means that an error is present.
      const hasError = typeof fields[ERROR_FIELD[code] ?? -1]?.scalar === 'string';
      if (hasError) errors += 1;
      if (newDeliveryId(performative, lastReceivedIds) === null) continue;
      messages.push(`receive ${linkName(serverLinks, performative)}`);
    }
    return { errors, count: streams.length, isExact: serverReader.extrapolation === 1, streams, messages };
  }
  return {
    request(bytes, start, end, length = end - start): DecodedRequests | 'ignore' | null {
      const frames = clientReader.read(bytes, start, end, length);
      if (frames.length === 0) return null;
      const requests: { command: string; stream: number | null }[] = [];
      for (const performative of frames.flatMap((frame) => performativeIn(frame) ?? [])) {
        const { code, fields } = performative;
        if (code === ATTACH) attach(clientLinks, performative);
        const deliveryId = newDeliveryId(performative, lastSentIds);
        if (deliveryId === null) continue;
        requests.push({
          command: `send ${linkName(clientLinks, performative)}`,
          stream: fields[SETTLED_FIELD]?.scalar === true ? null : deliveryId,
        });
      }
      return decodedRequests(requests, clientReader.extrapolation);
    },
    response,
    unsolicited: response,
    miss: (isOfCaller) => (isOfCaller ? clientReader : serverReader).miss(),
  };
}

/**
 * The delivery id of a transfer that begins a message, combined with its channel; null for any other frame. Updates
 * `lastIds`.
 */
function newDeliveryId({ code, channel, fields }: Performative, lastIds: Map<number, number>): number | null {
  const id = fields[DELIVERY_ID_FIELD]?.scalar;
  // A new session may reuse a channel, and numbers its deliveries anew.
  if (code === BEGIN) lastIds.delete(channel);
  if (code !== TRANSFER || typeof id !== 'number' || id === lastIds.get(channel)) return null;
  lastIds.set(channel, id);
  return keyOf(channel, id);
}

/** Returns the outcome of each delivery that a disposition covers. Any state but `accepted` is a failure. */
function outcomesOf(
  channel: number,
  [role, first, last, , state]: readonly Value[],
): { stream: number; isError: boolean }[] {
  // The role is true for a receiver. As a sender, the server refers to its own deliveries, which it numbers itself.
  if (role?.scalar !== true || typeof first?.scalar !== 'number' || state === undefined || state.code === 0) return [];
  const count = typeof last?.scalar === 'number' ? Math.min(TRACKED_MAX, last.scalar - first.scalar + 1) : 1;
  const from = keyOf(channel, first.scalar);
  const isError = state.code !== ACCEPTED;
  return Array.from({ length: Math.max(0, count) }, (_, index) => ({ stream: from + index, isError }));
}

/** Returns the address of a link's source or target, which is its first field. Returns '' if there is none. */
function addressIn(terminus: Value | undefined, bytes: Uint8Array, end: number): string {
  if (terminus === undefined || terminus.fields === 0) return '';
  const address = valueAt(bytes, terminus.elementsAt, end)?.scalar;
  return typeof address === 'string' ? address : '';
}

function performativeIn({ bytes, start, end, headerBytes, channel }: Framed<Header>): Performative | null {
  const value = headerBytes === HEADER_BYTES ? valueAt(bytes, start, end) : null;
  if (value === null || value.code === 0) return null;
  const fields: Value[] = [];
  for (let at = value.elementsAt; fields.length < Math.min(value.fields, 16);) {
    const field = valueAt(bytes, at, end);
    if (field === null) break;
    fields.push(field);
    at = field.next;
  }
  return { code: value.code, channel, fields, bytes, end };
}

const DESCRIBED = 0;
const NONE = { scalar: null, code: 0, elementsAt: 0, fields: 0 };

/**
 * Decodes the value at `at`; null if it is invalid or truncated. The high nibble of its type byte gives the encoding:
 * - 4 to 9: a fixed-width value.
 * - 10 and 11: a string.
 * - 12 to 15: a list, map or array.
 *
 * From 10 on, the length prefix has one byte for an even nibble, and four bytes for an odd one.
 */
function valueAt(bytes: Uint8Array, at: number, end: number): Value | null {
  if (at >= end) return null;
  const type = bytes[at] ?? 0;
  if (type === DESCRIBED) return describedValueAt(bytes, at, end);
  const nibble = type >> 4;
  if (nibble >= 4 && nibble <= 9) {
    const next = at + 1 + (nibble === 4 ? 0 : 2 ** (nibble - 5));
    return next > end ? null : { ...NONE, next, scalar: plainValue(bytes, at, type) };
  }
  if (nibble < 10) return null;
  const isLong = nibble % 2 === 1;
  const contentAt = at + (isLong ? 5 : 2);
  const next = contentAt + (isLong ? u32(bytes, at + 1) : (bytes[at + 1] ?? 0));
  if (contentAt > end) return null;
  if (nibble < 12) return { ...NONE, next, scalar: textAt(bytes, contentAt, Math.min(end, next)) };
  const fields = isLong ? u32(bytes, contentAt) : (bytes[contentAt] ?? 0);
  return { ...NONE, next, elementsAt: contentAt + (isLong ? 4 : 1), fields };
}

/** Decodes a value that is preceded by a descriptor: a code that says what the value is, such as a transfer. */
function describedValueAt(bytes: Uint8Array, at: number, end: number): Value | null {
  // The descriptor is an unsigned long of one byte (type 0x53) or eight (0x80).
  const isSmallDescriptor = bytes[at + 1] === 0x53;
  if (!isSmallDescriptor && bytes[at + 1] !== 0x80) return null;
  const code = isSmallDescriptor ? (bytes[at + 2] ?? 0) : u32(bytes, at + 6);
  const contentAt = at + (isSmallDescriptor ? 3 : 10);
  // Reject a descriptor that is followed by another descriptor, because the protocol does not nest them.
  if (code === 0 || bytes[contentAt] === DESCRIBED) return null;
  const value = valueAt(bytes, contentAt, end);
  return value === null ? null : { ...value, scalar: value.fields > 0 ? 'described' : null, code };
}

/** Decodes a boolean or a small unsigned integer by its type byte; null for other fixed-width types. */
function plainValue(bytes: Uint8Array, at: number, type: number): number | boolean | null {
  if (type === 0x41 || type === 0x42) return type === 0x41;
  if (type === 0x43 || type === 0x44) return 0;
  if (type === 0x56) return bytes[at + 1] === 1;
  if (type === 0x52 || type === 0x53) return bytes[at + 1] ?? 0;
  if (type === 0x60) return u16(bytes, at + 1);
  return type === 0x70 ? u32(bytes, at + 1) : null;
}

const isProtocolHeader = (bytes: Uint8Array, at: number): boolean =>
  textAt(bytes, at, at + 4) === 'AMQP' && bytes[at + 5] === 1 && bytes[at + 6] === 0;

/** Matches the protocol header, or a frame with a valid performative code. */
function isAmqp1(bytes: Uint8Array, start: number, end: number): boolean {
  if (end - start >= HEADER_BYTES && isProtocolHeader(bytes, start)) return true;
  const header = headerAt(bytes, start, end);
  if (header === null || header === 'incomplete' || header.length < 4) return false;
  const code = bytes[start + 10] ?? 0;
  return bytes[start + 8] === DESCRIBED && bytes[start + 9] === 0x53 && code >= 0x10 && code <= 0x18;
}

function headerAt(bytes: Uint8Array, at: number, end: number): Header | null | 'incomplete' {
  if (at + HEADER_BYTES > end) return 'incomplete';
  if (isProtocolHeader(bytes, at)) return { headerBytes: HEADER_BYTES, length: 0, channel: 0 };
  const length = u32(bytes, at) - HEADER_BYTES;
  // Byte 4 is the data offset in 4-byte words, and byte 5 the frame type: 0 for AMQP, 1 for SASL.
  const isFrame = length >= 0 && length <= FRAME_BYTES_MAX && bytes[at + 4] === 2 && (bytes[at + 5] ?? 2) <= 1;
  return isFrame ? { headerBytes: HEADER_BYTES, length, channel: u16(bytes, at + 6) } : null;
}
