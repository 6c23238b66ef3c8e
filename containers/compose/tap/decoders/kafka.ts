/** Decodes Kafka: length-prefixed requests and responses, matched by correlation id. Pure. */
import { decodedRequests, textAt, type Decoder, type Protocol, type DecodedRequests } from './decoder.ts';
import { FrameReader, u16, u32 } from './frames.ts';
import { hasErrorCode } from './kafka-errors.ts';

const SIZE_BYTES = 4;
/** Length of a request's fixed header: size, API key, version and correlation id. */
const REQUEST_HEADER_BYTES = 12;
const CORRELATION_BYTES = 4;
const RESPONSE_HEADER_BYTES = SIZE_BYTES + CORRELATION_BYTES;
const MESSAGE_BYTES_MAX = 2 ** 30;
const NON_PRODUCE_BYTES_MAX = 2 ** 20;
const API_KEY_MAX = 100;
const VERSION_MAX = 30;
/** Offset of the client id's text in a request. Its two-byte length comes just before. */
const CLIENT_ID_AT = 14;
const NULL_STRING = 0xffff;
const PRODUCE = 0;
/** Produce has a transactional id since version 3, and compact strings since version 9. */
const FIRST_TRANSACTIONAL_VERSION = 3;
const FIRST_FLEXIBLE_VERSION = 9;
/** Number of leading bytes of a Produce request to buffer: enough to reach `acks`, unless names are very long. */
const ACKS_BYTES = 512;
/** Number of leading bytes of a response to buffer: enough for the error codes, unless there are many partitions. */
const ERRORS_BYTES = 1_024;
/** Maximum number of pending requests tracked per connection. */
const PENDING_MAX = 1_000;
/** Names of the most common requests, by API key. */
const NAMES: Readonly<Record<number, string>> = {
  0: 'Produce',
  1: 'Fetch',
  2: 'ListOffsets',
  3: 'Metadata',
  8: 'OffsetCommit',
  9: 'OffsetFetch',
  10: 'FindCoordinator',
  11: 'JoinGroup',
  12: 'Heartbeat',
  13: 'LeaveGroup',
  14: 'SyncGroup',
  15: 'DescribeGroups',
  16: 'ListGroups',
  17: 'SaslHandshake',
  18: 'ApiVersions',
  19: 'CreateTopics',
  20: 'DeleteTopics',
  22: 'InitProducerId',
  23: 'OffsetForLeaderEpoch',
  24: 'AddPartitionsToTxn',
  25: 'AddOffsetsToTxn',
  26: 'EndTxn',
  28: 'TxnOffsetCommit',
  32: 'DescribeConfigs',
  36: 'SaslAuthenticate',
  52: 'Vote',
  60: 'DescribeCluster',
  63: 'BrokerHeartbeat',
  68: 'ConsumerGroupHeartbeat',
  69: 'ConsumerGroupDescribe',
  71: 'GetTelemetrySubscriptions',
  72: 'PushTelemetry',
  75: 'DescribeTopicPartitions',
  76: 'ShareGroupHeartbeat',
  77: 'ShareGroupDescribe',
  78: 'ShareFetch',
  79: 'ShareAcknowledge',
  88: 'StreamsGroupHeartbeat',
};
/**
 * API keys of Fetch, JoinGroup, SyncGroup and ShareFetch. These requests block on the broker, so their duration does
 * not count as latency.
 */
const BLOCKING = new Set([1, 11, 14, 78]);

type ResponseHeader = { headerBytes: number; length: number; correlationId: number };
type RequestHeader = ResponseHeader & { apiKey: number; version: number; expectsResponse: boolean };

export const kafka: Protocol = { isRequest: isKafka, decoder, isStore: true, needsFullCapture: true };

function decoder(): Decoder {
  const clientReader = new FrameReader({
    headerAt: requestHeaderAt,
    bufferedBytes: ({ apiKey }) => (apiKey === PRODUCE ? ACKS_BYTES : 0),
  });
  const serverReader = new FrameReader({ headerAt: responseHeaderAt, bufferedBytes: () => ERRORS_BYTES });
  /** Pending requests by correlation id. A response can only be parsed with its request's API key and version. */
  const pending = new Map<number, RequestHeader>();
  const track = (request: RequestHeader): void => {
    pending.set(request.correlationId, request);
    if (pending.size > PENDING_MAX) pending.delete(pending.keys().next().value ?? 0);
  };
  return {
    request(bytes, start, end, length = end - start): DecodedRequests | 'ignore' | null {
      const headers = clientReader.read(bytes, start, end, length);
      if (headers.length === 0) return null;
      const isTimed = headers.every(({ apiKey }) => !BLOCKING.has(apiKey));
      for (const request of headers) if (request.expectsResponse) track(request);
      const requests = headers.map(({ apiKey, correlationId, expectsResponse }) => ({
        command: NAMES[apiKey] ?? `request ${apiKey}`,
        stream: expectsResponse ? correlationId : null,
      }));
      return decodedRequests(requests, clientReader.extrapolation, isTimed);
    },
    response(bytes, start, end, length = end - start) {
      const responses = serverReader.read(bytes, start, end, length);
      if (responses.length === 0) return null;
      const streams = responses.map(({ correlationId, bytes, start, end }) => {
        const request = pending.get(correlationId);
        pending.delete(correlationId);
        const isError = request !== undefined && hasErrorCode(request, bytes, start + CORRELATION_BYTES, end);
        return { stream: correlationId, isError };
      });
      return { errors: 0, count: streams.length, isExact: serverReader.extrapolation === 1, streams };
    },
    unsolicited(bytes, start, end, length = end - start) {
      // Consume the remainder of a response that was already counted when its header arrived.
      serverReader.read(bytes, start, end, length);
      return null;
    },
    isIncomplete: () => serverReader.isMidFrame,
    owesBytes: () => serverReader.needsMore,
    miss: (isOfCaller) => (isOfCaller ? clientReader : serverReader).miss(),
  };
}

/** Whether the bytes are a request with a plausible client id. */
function isKafka(bytes: Uint8Array, start: number, end: number): boolean {
  const request = requestHeaderAt(bytes, start, end);
  if (
    end - start < CLIENT_ID_AT ||
    request === null ||
    request === 'incomplete' ||
    request.length + SIZE_BYTES < end - start
  )
    return false;
  // Only a Produce request can be large. The limit on other requests rules out protocols whose first bytes happen to
  // read as a huge size.
  if (request.apiKey !== PRODUCE && request.length > NON_PRODUCE_BYTES_MAX) return false;
  const clientIdBytes = u16(bytes, start + CLIENT_ID_AT - 2);
  if (clientIdBytes === NULL_STRING) return true;
  const clientIdEnd = start + CLIENT_ID_AT + clientIdBytes;
  if (clientIdEnd > end) return false;
  const clientId = textAt(bytes, start + CLIENT_ID_AT, clientIdEnd);
  // Accept a typical client id, such as `my-app.1`, at once. Reject an id that contains control characters.
  if (/^[\w.-]+$/.test(clientId)) return true;
  if (!/^[ -~\x80-\xff]*$/.test(clientId)) return false;
  if (request.apiKey !== PRODUCE) return true;
  // The API key of Produce is 0, which is weak evidence: ZooKeeper and HTTP/2 also have zeros at that offset. To rule
  // them out, also require the transactional id to be null.
  if (request.version < FIRST_TRANSACTIONAL_VERSION || clientIdEnd + 2 > end) return false;
  return u16(bytes, clientIdEnd) === (request.version >= FIRST_FLEXIBLE_VERSION ? 0 : NULL_STRING);
}

function requestHeaderAt(bytes: Uint8Array, at: number, end: number): RequestHeader | null | 'incomplete' {
  if (at + REQUEST_HEADER_BYTES > end) return 'incomplete';
  const length = u32(bytes, at);
  const apiKey = u16(bytes, at + 4);
  const version = u16(bytes, at + 6);
  const isValid = length <= MESSAGE_BYTES_MAX && apiKey <= API_KEY_MAX && version <= VERSION_MAX;
  if (!isValid) return null;
  return {
    headerBytes: SIZE_BYTES,
    length,
    apiKey,
    version,
    correlationId: u32(bytes, at + 8),
    expectsResponse: apiKey !== PRODUCE || requiresAcks(bytes, at),
  };
}

/**
 * Whether a Produce request has a nonzero `acks`, which follows the client id and the transactional id. With 0, the
 * broker sends no response.
 */
function requiresAcks(bytes: Uint8Array, at: number): boolean {
  const version = u16(bytes, at + 6);
  // Returns the offset after a length-prefixed string. A length of 0xffff means null, which the modulo turns into 0.
  const stringEnd = (from: number): number => from + 2 + (u16(bytes, from) % NULL_STRING);
  const clientIdEnd = stringEnd(at + CLIENT_ID_AT - 2);
  if (version >= FIRST_FLEXIBLE_VERSION)
    return u16(bytes, clientIdEnd + 1 + Math.max(1, bytes[clientIdEnd + 1] ?? 0)) !== 0;
  return u16(bytes, version >= FIRST_TRANSACTIONAL_VERSION ? stringEnd(clientIdEnd) : clientIdEnd) !== 0;
}

function responseHeaderAt(bytes: Uint8Array, at: number, end: number): ResponseHeader | null | 'incomplete' {
  if (at + RESPONSE_HEADER_BYTES > end) return 'incomplete';
  const length = u32(bytes, at);
  if (length > MESSAGE_BYTES_MAX) return null;
  return { headerBytes: SIZE_BYTES, length, correlationId: u32(bytes, at + 4) };
}
