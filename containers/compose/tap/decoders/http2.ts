/**
 * Decodes HTTP/2 and gRPC. Frame header: length (3 bytes), type, flags and stream id. A header block on a new stream is
 * a request. The server's first block on that stream is the response, and a later block holds the trailers. Pure.
 */
import { textAt, type DecodedResponses, type Decoder, type Protocol, type DecodedRequests } from './decoder.ts';
import { FrameReader, u32, type Framed } from './frames.ts';
import { GRPC_PREFIX_BYTES, GrpcMessages } from './grpc-messages.ts';
import { HeaderTable, type HeaderOutcome } from './hpack.ts';
import { requestName } from './names.ts';

const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const HEADER_BYTES = 9;
const DATA = 0;
const HEADERS = 1;
const RST_STREAM = 3;
const PING = 6;
const WINDOW_UPDATE = 8;
const CONTINUATION = 9;
/** PRIORITY_UPDATE, the highest frame type in use. */
const TYPE_MAX = 16;
/** The valid flags of each frame type, indexed by type. Higher types are rare, and any flags are accepted for them. */
const FLAGS = [0x9, 0x2d, 0, 0, 0x1, 0xc, 0x1, 0, 0, 0x4];
/** Payload bytes of the types with a fixed length: PRIORITY, RST_STREAM, PING and WINDOW_UPDATE. */
const LENGTHS: Readonly<Record<number, number>> = { 2: 5, 3: 4, 6: 8, 8: 4 };
/** Largest accepted frame. The protocol's default is 16 KB, but some servers allow this much. */
const FRAME_BYTES_MAX = 2 ** 20;
/** A frame of at least this length is assumed to be part of a longer body. */
const LONG_BYTES = 8_192;
const FLAG = { endStream: 0x1, endHeaders: 0x4, padded: 0x8, priority: 0x20 } as const;
const PRIORITY_BYTES = 5;
/** Maximum number of open streams tracked per connection. */
const STREAMS_MAX = 1_000;

/**
 * gRPC status codes that OpenTelemetry classifies as server errors: unknown, deadline exceeded, unimplemented,
 * internal, unavailable and data loss. The others are normal responses, like a 404.
 */
const SERVER_ERRORS = new Set([2, 4, 12, 13, 14, 15]);
/**
 * Matches the path of a gRPC method, `/package.Service/Method`. Such a path comes from source code and holds no ids or
 * secrets, so it is not masked.
 */
const GRPC_METHOD = /^\/(?:[a-z][a-z\d_]{0,30}\.){1,8}[A-Z][A-Za-z\d]{0,60}\/[A-Z][A-Za-z\d]{0,60}$/;

type Header = { type: number; flags: number; stream: number; headerBytes: number; length: number };
type Frame = Framed<Header>;
/** A reassembled header block. `isLast` means that it ends its stream. */
type Block = { stream: number; isLast: boolean; isTruncated: boolean; bytes: Uint8Array };
/** A decoded header block from the server. */
type StreamResponse = {
  stream: number;
  /** True for a response's headers, false for its trailers. */
  startsResponse: boolean;
  /** False if the decoder may have missed a failure. */
  isCertain: boolean;
  isError: boolean;
  /** Whether the response continues after this block. */
  isOpen: boolean;
  status: number | null;
  command: string | null;
};

const frameReader = () =>
  new FrameReader<Header>({
    headerAt,
    bufferedBytes: ({ type, length }) => (hasHeaders(type) ? length : type === DATA ? GRPC_PREFIX_BYTES : 0),
  });

export const http2: Protocol = { isRequest: isHttp2, decoder, needsFullCapture: true };

function decoder(): Decoder {
  const clientReader = frameReader();
  const serverReader = frameReader();
  const requests = new HeaderBlocks();
  const requestHeaders = new HeaderTable();
  const responses = new ResponseTracker();
  /** Id of the latest request's stream. Client stream ids increase by two, so a gap shows how many were missed. */
  let lastStream = 0;
  /** Whether the client's last frame was long, in which case the next frame probably continues the same body. */
  let isLastFrameLong = false;

  function response(bytes: Uint8Array, start: number, end: number, length = end - start): DecodedResponses | null {
    const frames = serverReader.read(bytes, start, end, length);
    return responsesIn(frames, responses, serverReader.extrapolation === 1);
  }
  return {
    request(bytes, start, end, length = end - start): DecodedRequests | 'ignore' | null {
      const from = afterPreface(bytes, start, end);
      const frames = clientReader.read(bytes, from, end, length - (from - start));
      // Request trailers reuse their request's stream id, so only blocks with a new id count as requests.
      const blocks = requests.read(frames).map((block) => ({ ...block, ...requestHeaders.readRequest(block.bytes) }));
      const newBlocks = blocks.filter(({ stream }) => isRequest(stream, lastStream));
      const commands = newBlocks.map(({ method, path }) => nameOf(method, path));
      const streams = newBlocks.map(({ stream }) => stream);
      const traces = newBlocks.map(({ trace }) => trace);
      const missed = lastStream === 0 ? 0 : Math.max(0, ((streams[0] ?? 0) - lastStream) / 2 - 1);
      lastStream = streams.at(-1) ?? lastStream;
      for (const [index, stream] of streams.entries()) responses.expect(stream, commands[index] ?? '');
      const aborted = abortedIn(frames);
      responses.reset(aborted);
      const followsLongFrame = isLastFrameLong;
      if (frames.length > 0) isLastFrameLong = (frames.at(-1)?.length ?? 0) >= LONG_BYTES;
      if (streams.length + aborted.length > 0)
        return { count: streams.length + missed, isTimed: true, streams, commands, traces, aborted, unclear: missed };
      return requestInData(frames, responses, followsLongFrame || isLastFrameLong);
    },
    response,
    unsolicited: response,
    isIncomplete: (stream = 0) => responses.isOpen(stream),
    owesBytes: () => serverReader.needsMore,
    miss(isOfCaller) {
      (isOfCaller ? clientReader : serverReader).miss();
      if (!isOfCaller) return responses.miss();
      requests.miss();
      requestHeaders.miss();
    },
  };
}

/**
 * Classifies a client segment that neither opens nor resets a stream. Its DATA frames either continue a request's body
 * (null) or may be a new message in a streaming call. With `isLongBody`, they are always taken for a body.
 */
function requestInData(
  frames: readonly Frame[],
  responses: ResponseTracker,
  isLongBody: boolean,
): DecodedRequests | 'ignore' | null {
  if (frames.length === 0) return null;
  const content = frames.filter((frame) => frame.type === DATA && frame.length > 0);
  // The segment has only control frames, such as SETTINGS, WINDOW_UPDATE and PING.
  if (content.length === 0) return 'ignore';
  for (const { stream } of content) responses.grpc.expectResponse(stream);
  // Until the response starts, DATA is the request's body, however slowly it is sent.
  const precedesResponse = content.every(({ stream }) => responses.isAwaited(stream));
  return precedesResponse || isLongBody ? null : { count: 1, isTimed: false, startsAfter: 'pause' };
}

/**
 * Decodes the responses in one segment's frames. `isExact` is false if the segment had more frames than were captured.
 */
function responsesIn(frames: readonly Frame[], responses: ResponseTracker, isExact: boolean): DecodedResponses | null {
  const decodedResponses = responses.read(frames);
  const messages = responses.pushedIn(frames);
  if (!isExact) responses.miss();
  const aborted = abortedIn(frames);
  const truncated = responses.reset(aborted);
  const ended = endedIn(frames).map((stream) => ({
    stream,
    isError: decodedResponses.some((candidate) => candidate.stream === stream && candidate.isError),
  }));
  if (decodedResponses.length + aborted.length + ended.length + messages.length === 0) return null;
  const started = decodedResponses.filter(({ startsResponse }) => startsResponse);
  const failedInTrailers = decodedResponses.filter(({ startsResponse, isError }) => !startsResponse && isError);
  return {
    errors: failedInTrailers.length,
    failed: failedInTrailers.flatMap(({ command }) => command ?? []),
    unclear: started.filter(({ isCertain }) => !isCertain).length,
    count: started.length,
    isExact,
    streams: started,
    ended,
    truncated,
    aborted,
    messages,
  };
}

/** Reassembles header blocks from HEADERS and CONTINUATION frames. */
class HeaderBlocks {
  #partialBlock: { frame: Frame; parts: Uint8Array[] } | null = null;

  miss(): void {
    this.#partialBlock = null;
  }

  read(frames: readonly Frame[]): Block[] {
    return frames.filter(({ type }) => hasHeaders(type)).flatMap((frame) => this.#read(frame) ?? []);
  }

  #read(frame: Frame): Block | null {
    const { type, flags, bytes, start, end, length } = frame;
    if (type === HEADERS) this.#partialBlock = { frame, parts: [] };
    if (this.#partialBlock === null) return null;
    const { frame: first, parts } = this.#partialBlock;
    const isTruncated = end - start < length;
    parts.push(type === HEADERS ? withoutPadding(frame) : bytes.subarray(start, end));
    if ((flags & FLAG.endHeaders) === 0 && !isTruncated) return null;
    this.#partialBlock = null;
    return {
      stream: first.stream,
      isLast: (first.flags & FLAG.endStream) !== 0,
      isTruncated,
      bytes: Buffer.concat(parts),
    };
  }
}

/** Decodes responses and matches them to pending requests. */
class ResponseTracker {
  readonly grpc = new GrpcMessages();
  readonly #table = new HeaderTable();
  readonly #blocks = new HeaderBlocks();
  /** Streams whose response has not started. */
  readonly #waiting = new Set<number>();
  /** Streams whose response has started and not ended. Emptied when frames are missed. */
  readonly #open = new Set<number>();
  /** The request name of each stream, such as `GET /users/*`, kept until its response ends. */
  readonly #commands = new Map<number, string>();

  expect(stream: number, command: string): void {
    this.#waiting.add(stream);
    this.grpc.open(stream, command);
    this.#commands.set(stream, command);
    if (this.#commands.size <= STREAMS_MAX) return;
    const oldest = this.#commands.keys().next().value ?? 0;
    this.#commands.delete(oldest);
    this.#waiting.delete(oldest);
    this.#open.delete(oldest);
  }

  isOpen(stream: number): boolean {
    return this.#open.has(stream);
  }

  /** Handles RST_STREAM for these streams, and returns those whose responses were in progress. */
  reset(streams: readonly number[]): number[] {
    return streams.filter((stream) => this.#open.delete(stream));
  }

  isAwaited(stream: number): boolean {
    return this.#waiting.has(stream);
  }

  miss(): void {
    this.#open.clear();
    this.grpc.miss();
    this.#blocks.miss();
    this.#table.miss();
  }

  read(frames: readonly Frame[]): StreamResponse[] {
    const responses = this.#blocks.read(frames).flatMap((block) => this.#read(block) ?? []);
    for (const stream of endedIn(frames)) {
      this.#commands.delete(stream);
      this.#open.delete(stream);
    }
    return responses;
  }

  /** Returns the names of the gRPC messages in these frames that the server sent without a request. */
  pushedIn(frames: readonly Frame[]): string[] {
    const pushed = frames.flatMap((frame) => (frame.type === DATA ? this.grpc.read(frame) : []));
    for (const stream of [...endedIn(frames), ...abortedIn(frames)]) this.grpc.close(stream);
    return pushed;
  }

  #read({ stream, isLast, isTruncated, bytes }: Block): StreamResponse | null {
    // A header block on a stream that is no longer pending is a trailer.
    const startsResponse = this.#waiting.has(stream);
    const outcome = this.#table.read(bytes, { startsResponse, isLast });
    if (isTruncated) this.#table.miss();
    // 1xx responses are interim.
    if (outcome.status !== null && outcome.status < 200) return null;
    this.#waiting.delete(stream);
    if (startsResponse) this.#open.add(stream);
    const command = this.#commands.get(stream) ?? null;
    const { isCertain, status } = outcome;
    return { stream, startsResponse, isCertain, isError: isServerError(outcome), isOpen: !isLast, status, command };
  }
}

/**
 * Matches the client's preface or a request's HEADERS frame. Also matches a segment with only flow control frames,
 * because a client that is reading a stream sends nothing else.
 */
function isHttp2(bytes: Uint8Array, start: number, end: number): boolean {
  if (afterPreface(bytes, start, end) > start) return true;
  const frames = frameReader().read(bytes, start, end, end - start);
  if (frames.some(({ type, stream }) => type === HEADERS && isRequest(stream, 0))) return true;
  const isFlowControl = ({ type, start, end, length }: Frame) =>
    (type === PING || type === WINDOW_UPDATE) && end - start === length;
  return frames.at(-1)?.end === end && frames.every(isFlowControl);
}

const nameOf = (method: string, path: string): string =>
  method === 'POST' && GRPC_METHOD.test(path) ? `POST ${path}` : requestName(method, path);

const hasHeaders = (type: number): boolean => type === HEADERS || type === CONTINUATION;

/** Client-initiated streams have odd, increasing ids. */
const isRequest = (stream: number, after: number): boolean => stream % 2 === 1 && stream > after;

function withoutPadding({ flags, bytes, start, end }: Frame): Uint8Array {
  const isPadded = (flags & FLAG.padded) !== 0;
  const before = (isPadded ? 1 : 0) + ((flags & FLAG.priority) === 0 ? 0 : PRIORITY_BYTES);
  return bytes.subarray(start + before, Math.max(start + before, end - (isPadded ? (bytes[start] ?? 0) : 0)));
}

/** Streams that the sender has ended (END_STREAM). */
const endedIn = (frames: readonly Frame[]): number[] =>
  frames
    .filter(({ type, flags }) => (type === DATA || type === HEADERS) && (flags & FLAG.endStream) !== 0)
    .map(({ stream }) => stream);

const abortedIn = (frames: readonly Frame[]): number[] =>
  frames.filter(({ type }) => type === RST_STREAM).map(({ stream }) => stream);

function isServerError({ status, grpcStatus }: HeaderOutcome): boolean {
  if (status !== null && status !== 200) return status >= 500;
  return grpcStatus !== null && SERVER_ERRORS.has(grpcStatus);
}

function afterPreface(bytes: Uint8Array, start: number, end: number): number {
  const after = start + PREFACE.length;
  return after <= end && textAt(bytes, start, after) === PREFACE ? after : start;
}

function headerAt(bytes: Uint8Array, at: number, end: number): Header | null | 'incomplete' {
  if (at + HEADER_BYTES > end) return 'incomplete';
  const [type = 0, flags = 0] = [bytes[at + 3], bytes[at + 4]];
  const length = u32(bytes, at) >>> 8;
  const stream = u32(bytes, at + 5);
  const hasSize = length === (LENGTHS[type] ?? length) && length <= FRAME_BYTES_MAX;
  const isFrame = hasSize && type <= TYPE_MAX && (flags & ~(FLAGS[type] ?? 0xff)) === 0 && stream < 2 ** 31;
  return isFrame ? { type, flags, stream, headerBytes: HEADER_BYTES, length } : null;
}
