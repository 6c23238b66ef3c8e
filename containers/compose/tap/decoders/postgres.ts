/**
 * Decodes PostgreSQL protocol 3. Message header: type (1 byte) and length (4). Pure.
 *
 * Client types: `Q` Query, `P` Parse, `B` Bind, `E` Execute, `S` Sync, `H` Flush, `p` password, `X` Terminate.
 * Server types: `2` BindComplete, `C` CommandComplete, `E` ErrorResponse, `I` EmptyQueryResponse, `Z` ReadyForQuery.
 */
import { textAt, type DecodedResponses, type Decoder, type Protocol, type DecodedRequests } from './decoder.ts';
import { FrameReader, u16, type Framed } from './frames.ts';
import { subject } from './names.ts';
import { QUERY_BYTES_MAX, Query, statementReader } from './sql.ts';

const MESSAGE_BYTES_MAX = 2 ** 30;
const FIRST_LETTER = 'A'.charCodeAt(0);
const HEADER_BYTES = 5;
const PREPARED_MAX = 1_000;
/** Protocol versions 3.0 to 3.9, encoded as a 16-bit major and a 16-bit minor number. */
const VERSIONS = { from: 0x3_0000, to: 0x3_0009 } as const;
/** Codes of CancelRequest, SSLRequest and GSSENCRequest. */
const REQUEST_CODES_FROM = 80_877_102;
const REQUEST_CODES_TO = 80_877_104;
/** Message types that may start a client or a server segment. */
const CLIENT = 'QPBECDSHFXpdcf';
const SERVER = '12ACDEGHIKNRSTVWZcdnst3v';
/**
 * The message type of ReadyForQuery. The server sends one for each Sync (`S`), even if it skipped statements after an
 * error.
 */
const READY = 'Z';
const NOTIFICATION = 'A';
/** Asynchronous messages: notifications, notices and parameter changes. */
const ASYNC = 'ANS';
/** Number of leading bytes to buffer for a Query, Parse or Bind message: enough for its SQL or statement name. */
const NAMED_BYTES: Readonly<Record<string, number>> = { Q: QUERY_BYTES_MAX, P: QUERY_BYTES_MAX + 64, B: 128 };
/** Number of leading bytes to buffer for a notification: enough for its channel name. */
const NOTIFICATION_BYTES: Readonly<Record<string, number>> = { A: 68 };
/** Number of leading bytes of an error message that are searched for its severity. */
const ERROR_BYTES = 40;
/** Size of the process id that precedes the channel name in a notification. */
const PROCESS_BYTES = 4;
/** The command tags of the queries that Npgsql sends in one segment with the next statement. */
const PRELUDE = /^(?:BEGIN|DISCARD|SAVEPOINT)/;
/** ROLLBACK is missing, because the COMMIT of a failed transaction has that tag too. */
const BOUNDARY = /^(?:BEGIN|COMMIT)\0/;

type Header = { headerBytes: number; length: number; kind: string };
type Message = Framed<Header>;

export const postgres: Protocol = {
  isRequest: (bytes, start, end) => isStartup(bytes, start, end) || isQuery(bytes, start, end),
  decoder,
  isStore: true,
  needsFullCapture: true,
};

function decoder(): Decoder {
  const clientReader = new FrameReader<Header>({
    headerAt: clientHeaderAt,
    bufferedBytes: ({ kind }) => NAMED_BYTES[kind] ?? 0,
    hasAmbiguousHeaders: true,
  });
  const serverReader = new FrameReader<Header>({
    headerAt: serverHeaderAt,
    bufferedBytes: ({ kind }) => NOTIFICATION_BYTES[kind] ?? 0,
    hasAmbiguousHeaders: true,
  });
  const queries = new Queries();
  /** True from the start of a response until its ReadyForQuery or error. */
  let isResponding = false;

  function response(bytes: Uint8Array, start: number, end: number, length = end - start): DecodedResponses | null {
    const frames = serverReader.read(bytes, start, end, length);
    const lastKind = frames.findLast(({ kind }) => !ASYNC.includes(kind))?.kind;
    if (lastKind !== undefined) isResponding = lastKind !== READY && lastKind !== 'E';
    // The response may have ended in the part of the segment that was not parsed.
    if (serverReader.extrapolation !== 1) isResponding = false;
    if (frames.length === 0) return null;
    const kinds = frames.map(({ kind }) => kind).join('');
    const messages = frames.filter(({ kind }) => kind === NOTIFICATION).map(notificationName);
    // Asynchronous messages complete no pending request.
    if (countOf(ASYNC, kinds) === kinds.length) return { errors: 0, count: 0, isExact: true, streams: [], messages };
    // Each ReadyForQuery ends one response. A response failed if it contains an error message.
    const failures = kinds.split(READY).map((part) => part.includes('E'));
    const [errors, count] = [countOf('E', kinds), countOf(READY, kinds)];
    queries.settle(frames, count);
    const isPrelude = queries.isPending && frames.every((frame) => 'SZ'.includes(frame.kind) || hasTag(frame, PRELUDE));
    const decoded = { errors, failures, count, isExact: kinds.endsWith(READY), messages, isPrelude };
    return errors === 0 ? decoded : { ...decoded, errorCodes: errorCodesOf(frames) };
  }
  return {
    request(bytes, start, end, length = end - start): DecodedRequests | 'ignore' | null {
      if (isStartup(bytes, start, end)) {
        for (const reader of [clientReader, serverReader]) reader.begin();
        return 'ignore';
      }
      const messages = clientReader.read(bytes, start, end, length);
      if (messages.some(({ kind }) => kind === 'p' || kind === 'X')) return 'ignore';
      const { executed, prepared, expectedResponses } = queries.read(messages);
      const isPreparation = executed.length === 0;
      const sent = isPreparation ? prepared : executed;
      const commands = sent.map((query) => query?.name ?? '?');
      if (commands.length === 0) return null;
      // Scale the counts to the whole segment, because only the first of many pipelined queries may have been captured.
      const { extrapolation } = clientReader;
      return {
        count: Math.round(commands.length * extrapolation),
        isTimed: true,
        expectedResponses: Math.round(expectedResponses * extrapolation),
        commands,
        queries: sent,
        isPreparation,
        contentOf: (index) => contentOf(messages, executed, index),
      };
    },
    response,
    /** Decodes messages that no query asked for: a failed login, a shutdown notice or a LISTEN notification. */
    unsolicited: response,
    isIncomplete: () => isResponding,
    owesBytes: () => serverReader.needsMore,
    miss(isOfCaller) {
      (isOfCaller ? clientReader : serverReader).miss();
      if (isOfCaller) queries.miss();
      else isResponding = false;
    },
  };
}

const hasTag = ({ kind, bytes, start, end }: Message, tag: RegExp): boolean =>
  kind === 'C' && tag.test(textAt(bytes, start, end));

/** The SQLSTATE of each response. */
function errorCodesOf(messages: readonly Message[]): (string | undefined)[] {
  const codes: (string | undefined)[] = [];
  let index = 0;
  for (const { kind, bytes, start, end } of messages)
    if (kind === READY) index += 1;
    else if (kind === 'E') codes[index] ??= /\0C([0-9A-Z]{5})\0/.exec(textAt(bytes, start, end))?.[1];
  return codes;
}

/** An executed query's text and parameters. The names of its statement and portal depend on the connection. */
function contentOf(messages: readonly Message[], executed: readonly (Query | null)[], index: number) {
  const carriers = messages.filter(({ kind }) => kind === 'Q' || kind === 'B');
  const [message, query] = [carriers[index], executed[index]];
  if (carriers.length !== executed.length || !message || !query || message.end - message.start < message.length)
    return null;
  const { kind, bytes, start, end } = message;
  if (kind === 'Q') return [bytes.subarray(start, end)];
  return [query.sql, bytes.subarray(zeroFrom(bytes, zeroFrom(bytes, start, end) + 1, end), end)];
}

/** Tracks one client's queries and how many responses they expect. */
class Queries {
  /** Prepared statements by name. */
  readonly #prepared = new Map<string, Query>();
  /** The statement that the next Execute will run; null if it was prepared before the capture. */
  #bound: Query | null = null;
  /**
   * State of the current batch: the messages up to the next Sync (`S`) or Flush (`H`), which share one response. The
   * batch's first Parse or Bind makes it `parsed`, and its first Execute makes it `executed`.
   */
  #batch: 'none' | 'parsed' | 'executed' = 'none';
  /** Number of ReadyForQuery messages that are still to come. */
  #pending = 0;
  /** The name of the statement with which the next response begins, if it was prepared before the capture. */
  #unknown: string | null = null;

  get isPending(): boolean {
    return this.#pending > 0;
  }

  /** JDBC prepares BEGIN and COMMIT once for each connection, and asyncpg its empty ping, so often only a response shows what they are. */
  settle([first, second]: readonly Message[], responses: number): void {
    if (this.#unknown && first?.kind === '2' && second && (second.kind === 'I' || hasTag(second, BOUNDARY)))
      this.#prepared.set(this.#unknown, queryAt(second.bytes, second.start, second.end));
    this.#unknown = null;
    this.#pending = Math.max(0, this.#pending - responses);
  }

  miss(): void {
    this.#batch = 'none';
  }

  /**
   * Returns the queries that the messages run (`executed`) and those that they only prepare (`prepared`). Null stands
   * for an unknown statement. The first query of a batch is added to `executed` right away. A later message may replace
   * it or move it to `prepared`.
   */
  read(messages: readonly Message[]): {
    executed: (Query | null)[];
    prepared: (Query | null)[];
    expectedResponses: number;
  } {
    const executed: (Query | null)[] = [];
    const prepared: (Query | null)[] = [];
    let expectedResponses = 0;
    for (const message of messages) {
      const { kind, bytes, start, end } = message;
      this.#bind(message);
      if (kind === 'Q') executed.push(queryAt(bytes, start, end));
      const startsBatch = this.#batch === 'none' && 'PBE'.includes(kind);
      if (kind === 'Q' || startsBatch) expectedResponses += 1;
      const isFurtherExecute = this.#batch === 'executed' && kind === 'E';
      // Bind selects the query that will run, so it replaces the query that was counted at Parse.
      const replacesCounted = this.#batch === 'parsed' && kind === 'B' && executed.length > 0;
      if (startsBatch || isFurtherExecute) executed.push(this.#bound);
      else if (replacesCounted) executed.splice(-1, 1, this.#bound);
      if (kind === 'E') this.#batch = 'executed';
      else if (startsBatch) this.#batch = 'parsed';
      const endsBatch = 'SHQ'.includes(kind);
      if (!endsBatch) continue;
      if (kind !== 'H') this.#pending += 1;
      // If the batch ends without an Execute, its statement never ran. Move it from `executed` to `prepared`.
      const wasOnlyPrepared = this.#batch === 'parsed' && kind !== 'Q';
      if (wasOnlyPrepared && executed.length > 0) prepared.push(executed.pop() ?? null);
      this.#batch = 'none';
    }
    return { executed, prepared, expectedResponses };
  }

  /** Remembers the statement of a Parse, or selects the one that a Bind names. */
  #bind({ kind, bytes, start, end }: Message): void {
    const textEnd = zeroFrom(bytes, start, end);
    if (kind === 'B') {
      const nameEnd = zeroFrom(bytes, textEnd + 1, end);
      const name = textAt(bytes, textEnd + 1, nameEnd);
      this.#bound = this.#prepared.get(name) ?? null;
      const isNext = this.#bound === null && this.#batch === 'none' && !this.isPending;
      // The name is followed by a counted list of formats, and then by the number of parameters.
      if (isNext && u16(bytes, nameEnd + 3 + 2 * u16(bytes, nameEnd + 1)) === 0) this.#unknown = name;
    }
    if (kind !== 'P') return;
    if (this.#prepared.size >= PREPARED_MAX) this.#prepared.clear();
    this.#bound = statementAt(bytes, textEnd + 1, zeroFrom(bytes, textEnd + 1, end));
    this.#prepared.set(textAt(bytes, start, textEnd), this.#bound);
  }
}

const statementAt = statementReader('postgres');
const queryAt = (bytes: Uint8Array, start: number, end: number): Query =>
  new Query(bytes.subarray(start, zeroFrom(bytes, start, end)), 'postgres');

/** Counts the messages in `kinds` whose type is in `some`. Both strings have one letter per type. */
function countOf(some: string, kinds: string): number {
  let count = 0;
  for (let index = 0; index < kinds.length; index += 1) if (some.includes(kinds.charAt(index))) count += 1;
  return count;
}

const notificationName = ({ bytes, start, end }: Message): string =>
  `notify ${subject(textAt(bytes, start + PROCESS_BYTES, zeroFrom(bytes, start + PROCESS_BYTES, end)), ':')}`;

/** Whether the bytes are an ErrorResponse, which starts with the severity, localized and then in English. */
function isPostgresError(bytes: Uint8Array, start: number, end: number): boolean {
  return /^E.{4}S([^\0]{1,20}\0V)?(ERROR|FATAL|PANIC)\0/s.test(
    textAt(bytes, start, Math.min(end, start + ERROR_BYTES)),
  );
}

export const clientHeaderAt = (bytes: Uint8Array, at: number, end: number): Header | null | 'incomplete' =>
  headerAt(bytes, at, end, CLIENT);

/**
 * Parses a server message's header. ReadyForQuery and errors are validated strictly, because row data can resemble a
 * header.
 */
export function serverHeaderAt(bytes: Uint8Array, at: number, end: number): Header | null | 'incomplete' {
  const header = headerAt(bytes, at, end, SERVER);
  if (header === null || header === 'incomplete') return header;
  if (header.kind === READY && header.length !== 1) return null;
  if (header.kind !== 'E' || isPostgresError(bytes, at, end)) return header;
  return end < at + Math.min(ERROR_BYTES, HEADER_BYTES + header.length) ? 'incomplete' : null;
}

function headerAt(bytes: Uint8Array, at: number, end: number, validKinds: string): Header | null | 'incomplete' {
  const kind = String.fromCharCode(bytes[at] ?? 0);
  if (!validKinds.includes(kind)) return null;
  if (at + HEADER_BYTES > end) return 'incomplete';
  const length = lengthAt(bytes, at + 1) - 4;
  return length < 0 || length > MESSAGE_BYTES_MAX ? null : { headerBytes: HEADER_BYTES, length, kind };
}

/** Matches a startup message, or a request for TLS, GSSAPI or cancellation. */
function isStartup(bytes: Uint8Array, start: number, end: number): boolean {
  if (end - start < 8) return false;
  const code = lengthAt(bytes, start + 4);
  // A startup message has a parameter name after the version. Requiring a letter there rules out Kafka, which has a
  // correlation id at that offset.
  const isVersion = code >= VERSIONS.from && code <= VERSIONS.to && (bytes[start + 8] ?? 0) >= FIRST_LETTER;
  return (isVersion || (code >= REQUEST_CODES_FROM && code <= REQUEST_CODES_TO)) && lengthAt(bytes, start) < 10_000;
}

/** Matches a Query, or a Parse or Bind that is followed by another client message. */
function isQuery(bytes: Uint8Array, start: number, end: number): boolean {
  const length = lengthAt(bytes, start + 1);
  const kind = String.fromCharCode(bytes[start] ?? 0);
  if (end - start < 6 || !'QPB'.includes(kind) || length < 5 || length > MESSAGE_BYTES_MAX) return false;
  const next = start + 1 + length;
  return next >= end ? kind === 'Q' : CLIENT.includes(String.fromCharCode(bytes[next] ?? 0));
}

/** Offset of a string's terminating zero byte. */
function zeroFrom(bytes: Uint8Array, start: number, end: number): number {
  const zeroAt = bytes.subarray(start, end).indexOf(0);
  return zeroAt === -1 ? end : start + zeroAt;
}

const lengthAt = (bytes: Uint8Array, at: number): number =>
  (bytes[at] ?? 0) * 2 ** 24 + (bytes[at + 1] ?? 0) * 2 ** 16 + (bytes[at + 2] ?? 0) * 2 ** 8 + (bytes[at + 3] ?? 0);
