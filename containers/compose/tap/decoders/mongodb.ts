/**
 * Decodes MongoDB's commands and responses, matched by a response's `responseTo`. Handshakes, logins and driver
 * housekeeping do not count as requests. Pure.
 */
import type { TapWrite } from '../../../shared/protocol/tap.ts';
import {
  decodedRequests,
  textAt,
  type DecodedResponses,
  type Decoder,
  type Protocol,
  type DecodedRequests,
} from './decoder.ts';
import { FrameReader } from './frames.ts';
import {
  COMPRESSED,
  decompressed,
  DOCUMENT_AT,
  fieldsOf,
  FLAGS,
  HEADER_BYTES,
  headerAt,
  i32,
  MESSAGE,
  MORE_TO_COME,
  QUERY,
  STRING,
} from './mongodb-wire.ts';
import type { Header, Message } from './mongodb-wire.ts';

/**
 * Driver housekeeping commands, which are not counted as requests. Some are long polls that the server holds until its
 * state changes.
 */
const HOUSEKEEPING = /^(hello|ismaster|endSessions)$/i;
/** Commands that only the members of a replica set send to each other. */
const MEMBER_COMMANDS = /^replSet(Heartbeat|UpdatePosition|RequestVotes)\b/;
/** The field of a `hello` response that only the member of a replica set has. */
const SET_NAME = Buffer.from('\x02setName\0');
const LOGINS = /^(sasl(Start|Continue)|authenticate)$/;

/**
 * On a change stream, `getMore` blocks until there is a change, so it is not timed. A change stream is recognized by
 * its `$changeStream` stage or by a resume token in a response.
 */
const GET_MORE = 'getMore';
const CHANGE_STREAM = '$changeStream';
const RESUME_TOKEN = Buffer.from('postBatchResumeToken');

/** Number of leading bytes of a message to buffer: enough for the command name or the error. */
const COMMAND_BYTES = 512;

/** Maximum number of pending logins, and of pending `getMore` requests, tracked per connection. */
const TRACKED_MAX = 100;

export const mongodb: Protocol = {
  isRequest: isMongodb,
  isUnsolicited: isStreamedResponse,
  decoder,
  heartbeatCommand: 'replSetHeartbeat',
  isStore: true,
  needsFullCapture: true,
};

function decoder(): Decoder {
  const clientReader = new FrameReader<Header>({ headerAt, bufferedBytes: () => COMMAND_BYTES });
  const serverReader = new FrameReader<Header>({ headerAt, bufferedBytes: () => COMMAND_BYTES });
  /** Ids of the login and `getMore` requests that await a response. */
  const pendingLogins = new Set<number>();
  const pendingGetMores = new Set<number>();
  /** Whether this connection has carried a change stream. */
  let hasChangeStream = false;
  /** Set if the latest segment was a health check, between replica set members or by a client's driver. */
  let monitoring: 'member' | 'client' | null = null;
  /** A driver also sends `hello` to a standalone server, whose connection is then merely idle. */
  let isReplicaSet = false;

  function response(bytes: Uint8Array, start: number, end: number, length = end - start): DecodedResponses | null {
    const responses = serverReader.read(bytes, start, end, length).map(readable);
    if (responses.length === 0) return null;
    const isHello = monitoring === 'client' || responses.some(isHelloResponse);
    isReplicaSet ||= isHello && responses.some((reply) => contains(reply, SET_NAME));
    monitoring = isHello ? 'client' : null;
    for (const reply of responses)
      if (pendingGetMores.delete(reply.responseTo)) hasChangeStream ||= contains(reply, RESUME_TOKEN);
    // A login is not counted as a request, so its failure is reported separately, in `errors`.
    const failedLogins = responses.filter((reply) => pendingLogins.delete(reply.responseTo) && isFailure(reply));
    return {
      errors: failedLogins.length,
      count: responses.length,
      isExact: serverReader.extrapolation === 1,
      streams: responses.map((reply) => {
        const isError = isFailure(reply);
        return { stream: reply.responseTo, isError, ...(isError && { errorCode: errorCodeOf(reply) }) };
      }),
      unclear: responses.filter(({ opcode }) => opcode === COMPRESSED).length,
    };
  }
  return {
    request(bytes, start, end, length = end - start): DecodedRequests | 'ignore' | null {
      const frames = clientReader.read(bytes, start, end, length).map(readable);
      monitoring = null;
      if (frames.length === 0) return null;
      const requests = frames.flatMap((frame) => {
        const command = commandOf(frame);
        if (MEMBER_COMMANDS.test(command)) monitoring = 'member';
        else if (HOUSEKEEPING.test(command)) monitoring ??= 'client';
        if (LOGINS.test(command) && pendingLogins.size < TRACKED_MAX) pendingLogins.add(frame.id);
        if (command === GET_MORE && pendingGetMores.size < TRACKED_MAX) pendingGetMores.add(frame.id);
        hasChangeStream ||= opensChangeStream(command, frame);
        const isUncounted = frame.opcode === QUERY || HOUSEKEEPING.test(command) || LOGINS.test(command);
        if (isUncounted) return [];
        const expectsResponse = frame.opcode !== MESSAGE || (i32(frame.bytes, frame.start) & MORE_TO_COME) === 0;
        return { command, stream: expectsResponse ? frame.id : null, frame };
      });
      const isTimed = !hasChangeStream || requests.every(({ command }) => command !== GET_MORE);
      const decoded = decodedRequests(requests, clientReader.extrapolation, isTimed);
      if (decoded === 'ignore') return decoded;
      // `decodedRequests` lists the requests that expect a response first.
      const frameAt = (index: number) =>
        requests.toSorted((a, b) => Number(a.stream === null) - Number(b.stream === null))[index]?.frame;
      decoded.contentOf = (index) => contentOf(frameAt(index));
      decoded.refineWrite = (index, byName) => refineWrite(frameAt(index), byName);
      return decoded;
    },
    response,
    unsolicited: response,
    monitoring: () => (monitoring === 'client' && !isReplicaSet ? null : monitoring),
    isIncomplete: () => serverReader.isMidFrame,
    owesBytes: () => serverReader.needsMore,
    miss: (isOfCaller) => (isOfCaller ? clientReader : serverReader).miss(),
  };
}

/** Update operators whose effect adds up, as BSON fields that hold a document. */
const ACCUMULATING = ['$inc', '$mul', '$push', '$pop'].map((operator) => `\x03${operator}\0`);

function refineWrite(frame: Message | undefined, byName: TapWrite): TapWrite | null {
  if (frame === undefined) return null;
  // The server executes a write with a transaction number only once.
  if ([...fieldsOf(frame)].some(({ name }) => name === 'txnNumber')) return 'idempotent';
  if (frame.end - frame.start < frame.length) return null;
  const text = textAt(frame.bytes, frame.start, frame.end);
  return ACCUMULATING.some((operator) => text.includes(operator)) ? 'once' : byName;
}

/** A command's fields except those of its session, and the documents that follow it. */
function contentOf(frame: Message | undefined): Uint8Array[] | null {
  if (frame === undefined) return null;
  const { bytes, start, end } = frame;
  const fields = [...fieldsOf(frame)].filter(({ name }) => name !== 'lsid' && name !== '$clusterTime');
  const sequencesAt = start + DOCUMENT_AT + i32(bytes, start + DOCUMENT_AT);
  return [...fields.map(({ at, size }) => bytes.subarray(at, at + size)), bytes.subarray(sequencesAt, end)];
}

const opensChangeStream = (command: string, { bytes, start, end }: Message): boolean =>
  command.startsWith('aggregate ') && textAt(bytes, start, end).includes(CHANGE_STREAM);

/** The opcode of OP_REPLY, the response to a legacy handshake. */
const LEGACY_REPLY = 1;

const readable = (message: Message): Message => decompressed(message, COMMAND_BYTES);

/**
 * Matches a response that may arrive without a new request, such as the `hello` replies that a server streams to a
 * driver.
 */
function isStreamedResponse(bytes: Uint8Array, start: number, end: number): boolean {
  const header = headerAt(bytes, start, end);
  return header !== null && header !== 'incomplete' && header.responseTo !== 0 && header.opcode !== LEGACY_REPLY;
}

const isHelloResponse = (message: Message): boolean =>
  message.opcode === MESSAGE &&
  (i32(message.bytes, message.start) & MORE_TO_COME) !== 0 &&
  /^(topologyVersion|helloOk|isWritablePrimary|ismaster)$/.test(fieldsOf(message).next().value?.name ?? '');

/** Matches a client request: a known opcode and a `responseTo` of 0. */
function isMongodb(bytes: Uint8Array, start: number, end: number): boolean {
  const header = headerAt(bytes, start, end);
  if (header === null || header === 'incomplete') return false;
  if (header.responseTo !== 0 || header.opcode === LEGACY_REPLY) return false;
  return header.opcode !== MESSAGE || (i32(bytes, start + HEADER_BYTES) & ~FLAGS) === 0;
}

/** Names a command, such as `find orders`. The document's first field gives the command and the collection. */
function commandOf(frame: Message): string {
  if (frame.opcode !== MESSAGE) return 'compressed';
  const first = fieldsOf(frame).next().value;
  if (first === undefined) return '?';
  // The first field's value is the collection, except in commands between members, where it is the replica set's name.
  const hasCollection =
    first.type === STRING && first.at + first.size <= frame.end && !MEMBER_COMMANDS.test(first.name);
  return hasCollection ? `${first.name} ${textAt(frame.bytes, first.at + 4, first.at + first.size - 1)}` : first.name;
}

const contains = ({ bytes, start, end }: Message, field: Buffer): boolean =>
  Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).includes(field);

/** The `code` of a failed command, of its first write error, or of its write concern's error. */
function errorCodeOf(frame: Message, documentAt?: number): string | undefined {
  for (const { name, at, size } of fieldsOf(frame, documentAt)) {
    if (name === 'code' && size === 4) return String(i32(frame.bytes, at));
    if (documentAt !== undefined) continue;
    if (name === 'writeConcernError') return errorCodeOf(frame, at);
    if (name === 'writeErrors') return errorCodeOf(frame, fieldsOf(frame, at).next().value?.at ?? frame.end);
  }
  return undefined;
}

/** Whether a response reports an error. Error responses are short, so the captured prefix is enough. */
function isFailure(frame: Message): boolean {
  if (frame.opcode !== MESSAGE) return false;
  for (const { name, at, size } of fieldsOf(frame)) {
    if (name === 'ok') return at + size <= frame.end && frame.bytes.subarray(at, at + size).every((byte) => byte === 0);
    if (name === 'writeErrors' || name === 'writeConcernError') return true;
  }
  return false;
}
