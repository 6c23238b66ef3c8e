/**
 * Decodes AMQP 0-9-1 (RabbitMQ). Frame header: type (1 byte), channel (2), length (4). The protocol has no request ids,
 * so the decoder numbers the requests itself and reports that id as `stream`. Pure.
 *
 * A method is an AMQP command. Each channel has at most one synchronous request pending. A publish gets a response only
 * with publisher confirms on: the broker then acknowledges it by its delivery tag, which counts up from 1 per channel.
 */
import {
  decodedRequests,
  startsWith,
  textAt,
  type DecodedResponses,
  type Decoder,
  type Protocol,
  type DecodedRequests,
} from './decoder.ts';
import { FrameReader, u16, u32, type Framed } from './frames.ts';
import { subject } from './names.ts';

const HEADER_BYTES = 7;
/** The frame-end octet. */
const END_BYTES = 1;
const FRAME_END = 0xce;
const HEARTBEAT = '\x08\0\0\0\0\0\0\xce';
const METHOD_FRAME = 1;
/** Method, content header, content body and heartbeat. */
const FRAME_KINDS = new Set([METHOD_FRAME, 2, 3, 8]);
const FRAME_BYTES_MAX = 2 ** 24;
/** Request names, keyed by `<class id>.<method id>`. */
const NAMES: Readonly<Record<string, string>> = {
  '20.10': 'open channel',
  '40.10': 'declare exchange',
  '40.20': 'delete exchange',
  '50.10': 'declare queue',
  '50.20': 'bind',
  '50.30': 'purge',
  '50.40': 'delete queue',
  '50.50': 'unbind',
  '60.10': 'qos',
  '60.20': 'consume',
  '60.30': 'cancel',
  '60.70': 'get',
  '60.110': 'recover',
  '85.10': 'confirm',
  '90.10': 'begin',
  '90.20': 'commit',
  '90.30': 'rollback',
};
/** Classes of methods: connection, channel, exchange, queue, basic, confirm, tx. */
const CONNECTION = 10;
const CLASSES = new Set([CONNECTION, 20, 40, 50, 60, 85, 90]);
const PUBLISH = '60.40';
const DELIVER = '60.60';
const RETURNED = '60.50';
const ACK = '60.80';
const NACK = '60.120';
const GET_EMPTY = '60.72';
const CHANNEL_CLOSE = '20.40';
const CHANNEL_CLOSED = '20.41';
const CONNECTION_CLOSE = '10.50';
const CONFIRM = '85.10';
/**
 * Locates the no-wait flag in each method. An entry gives the number of fixed bytes before the flags byte, the number
 * of short strings before it, and the flag's bit mask.
 */
const NO_WAIT: Readonly<Record<string, readonly [bytes: number, texts: number, bit: number]>> = {
  '40.10': [2, 2, 16],
  '40.20': [2, 1, 2],
  '50.10': [2, 1, 16],
  '50.20': [2, 3, 1],
  '50.30': [2, 1, 1],
  '50.40': [2, 1, 4],
  '60.20': [2, 2, 8],
  '60.30': [0, 1, 1],
  '85.10': [0, 0, 1],
};
/** Maximum number of channels tracked per connection; higher than brokers allow. */
const CHANNELS_MAX = 4_096;
/** Maximum number of unconfirmed messages tracked per channel; the oldest are evicted. */
const UNCONFIRMED_MAX = 1_000;

type Header = { headerBytes: number; length: number; kind: number; channel: number };
type Frame = Framed<Header>;
/** A method frame. `name` is `<class id>.<method id>`, and its arguments run from `at` to `end` in `bytes`. */
type Method = { name: string; channel: number; bytes: Uint8Array; at: number; end: number };
/**
 * State of a channel.
 * - `call`: the id of the pending synchronous request.
 * - `published`: the number of messages published since confirm.select.
 * - `unconfirmed`: request ids by the delivery tags that await confirmation; null unless publisher confirms are on.
 */
type Channel = { call: number | null; published: number; unconfirmed: Map<number, number> | null };

export const amqp: Protocol = {
  isRequest: isAmqp,
  isUnsolicited: isAmqp,
  decoder,
  isStore: true,
  needsFullCapture: true,
};

function decoder(): Decoder {
  const clientReader = new FrameReader<Header>({ headerAt, bufferedBytes });
  const serverReader = new FrameReader<Header>({ headerAt, bufferedBytes });
  const channels = new Channels();

  function response(bytes: Uint8Array, start: number, end: number, length = end - start): DecodedResponses | null {
    const methods = methodsIn(serverReader.read(bytes, start, end, length));
    if (methods.length === 0) return null;
    const settled = methods.map((method) => ({ method, streams: channels.settle(method) }));
    // Two errors belong to no pending request: a message that the broker returns (basic.return), and an unmatched nack
    // or close, whose request may have been sent before the capture began.
    const rejected = settled.filter(
      ({ method: { name }, streams }) =>
        name === RETURNED || (streams.length === 0 && [NACK, CHANNEL_CLOSE, CONNECTION_CLOSE].includes(name)),
    );
    const streams = settled.flatMap((result) => result.streams);
    return {
      errors: rejected.length,
      count: streams.length,
      isExact: serverReader.extrapolation === 1,
      streams,
      messages: methods.filter(({ name }) => name === DELIVER).map(deliveryName),
    };
  }
  return {
    request(bytes, start, end, length = end - start): DecodedRequests | 'ignore' | null {
      if (isProtocolHeader(bytes, start, end)) return 'ignore';
      const frames = clientReader.read(bytes, start, end, length);
      if (frames.length === 0) return null;
      const newRequests = methodsIn(frames).flatMap((method) => channels.request(method) ?? []);
      return decodedRequests(newRequests, clientReader.extrapolation);
    },
    response,
    unsolicited: response,
    miss: (isOfCaller) => (isOfCaller ? clientReader : serverReader).miss(),
  };
}

/** Method frames are buffered in full; for other frames only the length matters. */
const bufferedBytes = ({ kind, length }: Header): number => (kind === METHOD_FRAME ? length : 0);

/** Pending requests by channel. */
class Channels {
  readonly #channels = new Map<number, Channel>();
  /** Request ids of unconfirmed messages, for each channel that the client is closing. */
  readonly #closing = new Map<number, readonly number[]>();
  #lastRequestId = 0;

  #channelFor(number: number): Channel {
    const existing = this.#channels.get(number) ?? { call: null, published: 0, unconfirmed: null };
    if (this.#channels.size >= CHANNELS_MAX) this.#channels.clear();
    this.#channels.set(number, existing);
    return existing;
  }

  /** The request that a method represents; null for replies, connection methods and consumer acknowledgements. */
  request(method: Method): { command: string; stream: number | null } | null {
    const { name, bytes, at, end } = method;
    const channel = this.#channelFor(method.channel);
    if (name === PUBLISH) {
      const exchange = shortString(bytes, at + 2, end);
      const key = shortString(bytes, at + 3 + exchange.length, end);
      const command = `publish ${destinationName(exchange, key)}`;
      if (channel.unconfirmed === null) return { command, stream: null };
      channel.published += 1;
      channel.unconfirmed.set(channel.published, (this.#lastRequestId += 1));
      if (channel.unconfirmed.size > UNCONFIRMED_MAX)
        channel.unconfirmed.delete(channel.unconfirmed.keys().next().value ?? 0);
      return { command, stream: this.#lastRequestId };
    }
    // Forget a closing channel's state, because its number may be reused. Its unconfirmed messages are completed when
    // the broker confirms the close.
    if (name === CHANNEL_CLOSE) {
      this.#channels.delete(method.channel);
      if (channel.unconfirmed?.size) this.#closing.set(method.channel, [...channel.unconfirmed.values()]);
    }
    const command = NAMES[name];
    if (command === undefined) return null;
    if (name === CONFIRM) channel.unconfirmed ??= new Map();
    if (hasNoWait(method)) return { command, stream: null };
    channel.call = this.#lastRequestId += 1;
    return { command, stream: this.#lastRequestId };
  }

  /** Returns the pending requests that a method from the server completes, and stops tracking them. */
  settle(method: Method): { stream: number; isError: boolean }[] {
    const { name, channel: number } = method;
    const channel = this.#channels.get(number);
    // When the broker closes the connection or a channel, everything that is pending on it fails.
    if (name === CONNECTION_CLOSE) {
      const failed = [...this.#channels.values()].flatMap(pendingRequestsOf);
      this.#channels.clear();
      return failed.map((stream) => ({ stream, isError: true }));
    }
    if (name === CHANNEL_CLOSE) {
      const failed = channel === undefined ? [] : pendingRequestsOf(channel);
      this.#channels.delete(number);
      return failed.map((stream) => ({ stream, isError: true }));
    }
    if (name === CHANNEL_CLOSED) {
      // The broker confirms the client's close. Count the channel's unconfirmed messages as successful, because the
      // broker has accepted everything published before the close.
      const accepted = this.#closing.get(number) ?? [];
      this.#closing.delete(number);
      return accepted.map((stream) => ({ stream, isError: false }));
    }
    if (channel === undefined) return [];
    if (name === ACK || name === NACK) return settlePublishes(channel, method);
    const completesCall = isReply(name) || name === GET_EMPTY;
    if (!completesCall || channel.call === null) return [];
    const stream = channel.call;
    channel.call = null;
    return [{ stream, isError: false }];
  }
}

/** The ids of a channel's synchronous request and of its unconfirmed messages. */
const pendingRequestsOf = ({ call, unconfirmed }: Channel): number[] =>
  [call ?? [], [...(unconfirmed?.values() ?? [])]].flat();

/** Returns the published messages that the broker's ack or nack completes, and stops tracking them. */
function settlePublishes(channel: Channel, { name, bytes, at }: Method): { stream: number; isError: boolean }[] {
  const isError = name === NACK;
  // The delivery tag has eight bytes, of which the low four are enough. The `multiple` flag follows it.
  const confirmedTag = u32(bytes, at + 4);
  const isMultiple = ((bytes[at + 8] ?? 0) & 1) === 1;
  if (confirmedTag > channel.published) return resynchronize(channel, confirmedTag, isError);
  // With `multiple` set, a confirmation covers every tag up to its own, and tag 0 covers all.
  const tags = isMultiple
    ? [...(channel.unconfirmed?.keys() ?? [])].filter((tag) => confirmedTag === 0 || tag <= confirmedTag)
    : [confirmedTag];
  return tags.flatMap((tag) => {
    const stream = channel.unconfirmed?.get(tag);
    channel.unconfirmed?.delete(tag);
    return stream === undefined ? [] : { stream, isError };
  });
}

/**
 * Recovers after the capture missed some publishes. The decoder infers delivery tags by counting publishes, so its tags
 * are now too low and may never match the broker's. Completes all unconfirmed messages, and resumes counting from the
 * broker's `tag`. With `isError`, only the newest message fails.
 */
function resynchronize(channel: Channel, tag: number, isError: boolean): { stream: number; isError: boolean }[] {
  if (channel.unconfirmed === null) return [];
  const streams = [...channel.unconfirmed.values()];
  channel.unconfirmed.clear();
  channel.published = tag;
  return streams.map((stream) => ({ stream, isError: isError && stream === streams.at(-1) }));
}

/**
 * Whether a method is a reply. In AMQP, a request's method id is a multiple of ten and its reply's id is one higher, as
 * in 50.10 and 50.11.
 */
const isReply = (name: string): boolean => name.endsWith('1');

/**
 * Names a delivery, such as `deliver orders.paid`. In the frame, the exchange and routing key follow the consumer tag,
 * the delivery tag and the redelivered flag.
 */
function deliveryName({ bytes, at, end }: Method): string {
  const exchangeAt = at + 1 + (bytes[at] ?? 0) + 9;
  const exchange = shortString(bytes, exchangeAt, end);
  const key = shortString(bytes, exchangeAt + 1 + exchange.length, end);
  return `deliver ${destinationName(exchange, key)}`;
}

/** Joins the exchange and routing key into a name. The default exchange has no name, which leaves only the key. */
const destinationName = (exchange: string, key: string): string =>
  [exchange, key]
    .filter(Boolean)
    .map((part) => subject(part, '.'))
    .join(' ');

function hasNoWait({ name, bytes, at }: Method): boolean {
  const flagPosition = NO_WAIT[name];
  if (flagPosition === undefined) return false;
  const [skipped, texts, bit] = flagPosition;
  let flagsAt = at + skipped;
  for (let text = 0; text < texts; text += 1) flagsAt += 1 + (bytes[flagsAt] ?? 0);
  return ((bytes[flagsAt] ?? 0) & bit) !== 0;
}

const shortString = (bytes: Uint8Array, at: number, end: number): string =>
  textAt(bytes, at + 1, Math.min(end, at + 1 + (bytes[at] ?? 0)));

const methodsIn = (frames: readonly Frame[]): Method[] =>
  frames.flatMap(({ kind, channel, bytes, start, end }) =>
    kind === METHOD_FRAME
      ? { name: `${u16(bytes, start)}.${u16(bytes, start + 2)}`, channel, bytes, at: start + 4, end }
      : [],
  );

/** Matches the protocol header, a heartbeat or a method frame. */
function isAmqp(bytes: Uint8Array, start: number, end: number): boolean {
  if (isProtocolHeader(bytes, start, end) || startsWith(bytes, start, end, HEARTBEAT)) return true;
  const header = headerAt(bytes, start, end);
  if (header === null || header === 'incomplete' || header.kind !== METHOD_FRAME) return false;
  const lastAt = start + HEADER_BYTES + header.length - END_BYTES;
  return end - start > HEADER_BYTES + 2 && (lastAt >= end || bytes[lastAt] === FRAME_END);
}

/** Whether the bytes are the AMQP 0-9-1 protocol header. The AMQP 1.0 header differs in having 1 as its sixth byte. */
function isProtocolHeader(bytes: Uint8Array, start: number, end: number): boolean {
  return end - start === 8 && textAt(bytes, start, start + 4) === 'AMQP' && bytes[start + 5] !== 1;
}

function headerAt(bytes: Uint8Array, at: number, end: number): Header | null | 'incomplete' {
  if (at + HEADER_BYTES > end) return 'incomplete';
  const kind = bytes[at] ?? 0;
  const length = u32(bytes, at + 3);
  if (!FRAME_KINDS.has(kind) || length > FRAME_BYTES_MAX) return null;
  if (kind === METHOD_FRAME && at + HEADER_BYTES + 2 <= end && !CLASSES.has(u16(bytes, at + HEADER_BYTES))) return null;
  return { headerBytes: HEADER_BYTES, length: length + END_BYTES, kind, channel: u16(bytes, at + 1) };
}
