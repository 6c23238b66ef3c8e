/**
 * The state machine of one plain TCP connection (the course's protocol C), without I/O. It identifies the peer, finds
 * message boundaries and decides the responses.
 *
 * The peer's first keyword sets its role: a `client` sends messages, a `datanode` sends heartbeats, and an `exercise`
 * peer only exchanges greetings.
 *
 * The protocol has no framing, so a message is everything that arrives before a short pause. A message has at most
 * 2,048 bytes and never ends within a character. Each message is stored and answered before the next is read.
 */
import { otherProtocol } from '../../algorithms/other-protocol.ts';
import { notHttpResponse } from '../../protocol/not-http-response.ts';
import { cutAt, isText, unfinishedBytes } from './utf8.ts';

export const MESSAGE_BYTES_MAX = 2_048;
/**
 * How long after a client connects the server sends `Hola, este es el servidor`. The text is not sent if the client
 * sends something first.
 */
export const GREETING_DELAY_MS = 150;
/**
 * A pause this long ends a message. It is longer than the gap between two packets of one message, but too short for
 * users to notice.
 */
const PAUSE_MS = 25;
/** How long to wait for the remaining bytes of an incomplete keyword or UTF-8 character. */
const REMAINDER_TIMEOUT_MS = 1_000;

const GREETING = 'Hola, este es el servidor';
const HELLO = 'Hola Cliente!';
const DISCONNECT_REPLY = 'Te has desconectado';
const ALIVE = 'Alive';
const NOT_UNDERSTOOD = 'No entiendo: di Cliente, Datanode u Hola servidor';

export class SocketSession {
  role: 'unknown' | 'client' | 'datanode' | 'exercise' = 'unknown';
  /**
   * True if the client sent messages without first identifying itself with the keyword `Cliente`. In that case, any
   * word that matches `DISCONNECT_COMMAND` also ends the session.
   */
  undeclared = false;
  /** Bytes that were received but not processed. */
  rest: Uint8Array = new Uint8Array();
  /** True from a `store` effect until its `settled` event. */
  storing = false;
  /**
   * True if the last input consumed was a keyword or a text message, not binary data. NUL bytes that follow text are
   * dropped as padding.
   */
  followsText = false;
  /** True if the session has already waited once for the missing bytes of a UTF-8 character at the end of `rest`. */
  waited = false;
  /** True when the peer has closed its sending side. */
  ended = false;
  /** True once the server has closed the connection. Further input is ignored. */
  over = false;
}

export type SessionEvent =
  | { kind: 'bytes'; bytes: Uint8Array }
  | { kind: 'greeting-due' }
  /** The time requested by `await-pause` has passed without new bytes. */
  | { kind: 'pause' }
  /** Storing the message has finished; `response` is sent to the peer. */
  | { kind: 'settled'; response: string }
  | { kind: 'end' };

export type SessionEffect =
  | { kind: 'write'; text: string }
  | { kind: 'store'; bytes: Uint8Array }
  | { kind: 'await-pause'; ms: number }
  /** The peer's role has been identified. */
  | { kind: 'is'; role: 'client' | 'datanode' | 'exercise' }
  /** A datanode sent `times` heartbeats. */
  | { kind: 'alive'; times: number }
  /** The peer sent HTTP or binary data instead of a keyword. `received` is its beginning, for the diagnostics. */
  | { kind: 'strange'; received: string }
  | { kind: 'close' };

/** Updates the session and returns its effects, in order. */
export function stepSession(session: SocketSession, event: SessionEvent): SessionEffect[] {
  if (session.over) return [];
  const effects: SessionEffect[] = [];
  switch (event.kind) {
    case 'greeting-due':
      if (session.role !== 'unknown' || session.rest.length > 0) return effects;
      effects.push({ kind: 'write', text: GREETING });
      return effects;
    case 'bytes':
      session.rest = concatBytes(session.rest, event.bytes);
      session.waited = false;
      consumeInput(session, effects, false);
      return effects;
    case 'pause':
      consumeInput(session, effects, true);
      return effects;
    case 'settled':
      session.storing = false;
      effects.push({ kind: 'write', text: event.response });
      consumeInput(session, effects, session.ended);
      return effects;
    case 'end':
      session.ended = true;
      consumeInput(session, effects, true);
      if (!session.storing && !session.over) close(session, effects);
      return effects;
  }
}

/** Consumes buffered input. `complete`: no more bytes of the current message will arrive. */
function consumeInput(session: SocketSession, effects: SessionEffect[], complete: boolean): void {
  while (!session.over && session.rest.length > 0) {
    const isPadding = session.followsText && session.rest.every((byte) => byte === 0);
    if (!session.storing) session.rest = isPadding ? new Uint8Array() : withoutLeadingMarker(session.rest);
    if (session.rest.length === 0) break;
    const { role, rest } = session;
    if (session.role === 'client') consumeMessage(session, effects, complete);
    else if (session.role === 'datanode') consumeHeartbeats(session, effects);
    else consumeKeyword(session, effects, complete);
    // No progress: wait for the next event.
    if (session.rest.length === rest.length && session.role === role) return;
  }
  if (session.ended && !session.storing && !session.over) close(session, effects);
}

function consumeMessage(session: SocketSession, effects: SessionEffect[], complete: boolean): void {
  if (session.storing) return;
  const { rest } = session;
  if (rest.length < MESSAGE_BYTES_MAX && !complete) {
    effects.push({ kind: 'await-pause', ms: PAUSE_MS });
    return;
  }
  const endsWithinCharacter = rest.length <= MESSAGE_BYTES_MAX && unfinishedBytes(rest) > 0;
  if (endsWithinCharacter && !session.waited && !session.ended) {
    session.waited = true;
    effects.push({ kind: 'await-pause', ms: REMAINDER_TIMEOUT_MS });
    return;
  }
  const chunk = cutAt(rest, MESSAGE_BYTES_MAX);
  session.rest = rest.slice(chunk.length);
  const message = withoutPadding(chunk);
  session.waited = false;
  session.followsText = !message.some(isBinary);
  const content = utf8.decode(message).trim();
  // `salir` (Spanish for "exit") is the protocol's own command to disconnect.
  const isDisconnect = content.toLowerCase() === 'salir' || (session.undeclared && DISCONNECT_COMMAND.test(content));
  if (isDisconnect) return close(session, effects);
  session.storing = true;
  effects.push({ kind: 'store', bytes: message });
}

/**
 * Counts the `Alive` heartbeats in the buffered input. Several may arrive together, or one may be split across reads.
 */
function consumeHeartbeats(session: SocketSession, effects: SessionEffect[]): void {
  const text = latin1.decode(session.rest);
  const times = text.split(ALIVE).length - 1;
  const last = text.lastIndexOf(ALIVE);
  const tail = session.rest.slice(last < 0 ? 0 : last + ALIVE.length);
  // Keep only the bytes that could be the start of a split heartbeat.
  session.rest = tail.slice(Math.max(0, tail.length - ALIVE.length + 1));
  if (times > 0) effects.push({ kind: 'alive', times });
}

/** Strips trailing NUL bytes from text. C programs send the terminator, or a whole zero-padded buffer. */
function withoutPadding(bytes: Uint8Array): Uint8Array {
  const end = bytes.findLastIndex((byte) => byte !== 0) + 1;
  return end === 0 || bytes.subarray(0, end).some(isBinary) ? bytes : bytes.slice(0, end);
}

/**
 * Strips a leading byte order mark, which C# programs send. Also strips a leading NUL byte: the terminator of a C
 * program's previous string, which can arrive after the string itself.
 */
function withoutLeadingMarker(bytes: Uint8Array): Uint8Array {
  const hasByteOrderMark = bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf;
  if (hasByteOrderMark) return bytes.slice(3);
  // A leading NUL is a string terminator unless binary data follows it. A missing next byte counts as text (32 is a
  // space).
  const hasLateTerminator = bytes[0] === 0 && !isBinary(bytes[1] ?? 32);
  return hasLateTerminator ? bytes.slice(1) : bytes;
}

type Keyword = 'Cliente' | 'Datanode' | 'Hola servidor' | 'quit' | 'salir';
const KEYWORDS: readonly Keyword[] = ['Cliente', 'Datanode', 'Hola servidor', 'quit', 'salir'];
/**
 * Matches text that follows a keyword and shows that the line is an ordinary message. For example, `Cliente 1: hola` is
 * a message, not the keyword `Cliente`.
 */
const CONTINUATION = /^(?:[ \t]+\S|[\d,.:;|!?_-])/;
/** Matches the listening port that many students' datanodes append to the `Datanode` keyword. */
const PORT = /^[ \t:,]*\d{2,5}\s*$/;
/** Common exit commands, accepted from clients that do not follow the course's protocol. */
const DISCONNECT_COMMAND = /^(?:exit|quit|close|bye|adi[oó]s)$/i;
/** Whether a byte is a control code other than whitespace, which marks the input as binary data. */
const isBinary = (byte: number): boolean => byte < 9 || (byte > 13 && byte < 32);

/**
 * Reads the keyword with which a peer identifies itself, such as `Cliente` or `Datanode`. `Hola servidor` also counts
 * as a keyword: it is the only message that the client of the course's first exercise sends.
 */
function consumeKeyword(session: SocketSession, effects: SessionEffect[], complete: boolean): void {
  const bytes = withoutPadding(session.rest);
  const text = latin1.decode(bytes);
  const start = text.length - text.trimStart().length;
  const content = text.slice(start).toLowerCase();
  const word = KEYWORDS.find((keyword) => matchesKeyword(content, keyword));
  if (word !== undefined) {
    const end = start + word.length;
    const terminatorLength = /^(?:\r?\n)?\0*/.exec(text.slice(end))?.[0].length ?? 0;
    session.rest = session.rest.slice(end + terminatorLength);
    session.followsText = true;
    return handleKeyword(session, effects, word);
  }
  if (otherProtocol(text) === 'HTTP') {
    effects.push(
      { kind: 'strange', received: text.slice(0, 40) },
      { kind: 'write', text: notHttpResponse('the socket protocol of the course') },
    );
    return close(session, effects);
  }
  const isKeywordPrefix = KEYWORDS.some((keyword) => keyword.toLowerCase().startsWith(content.trimEnd()));
  if (!complete && session.rest.length <= MESSAGE_BYTES_MAX) {
    effects.push({ kind: 'await-pause', ms: isKeywordPrefix ? REMAINDER_TIMEOUT_MS : PAUSE_MS });
    return;
  }
  const isOversized = session.rest.length > MESSAGE_BYTES_MAX;
  const isBinaryData = bytes.some(isBinary) || (isOversized && !isText(cutAt(session.rest, MESSAGE_BYTES_MAX)));
  if (isBinaryData) {
    effects.push({ kind: 'strange', received: text.slice(0, 40) }, { kind: 'write', text: NOT_UNDERSTOOD });
    close(session, effects);
  } else if (content === '') session.rest = new Uint8Array();
  else {
    // The peer sent text without first identifying itself with a keyword. Treat it as a client, because most
    // students' clients send none.
    session.role = 'client';
    session.undeclared = true;
    effects.push({ kind: 'is', role: 'client' });
  }
}

/**
 * Whether `content` (in lower case) starts with the keyword. An ordinary message such as `cliente 1: hola` does not
 * count.
 */
function matchesKeyword(content: string, keyword: Keyword): boolean {
  // `quit` and `salir` (Spanish for "exit") count only if no other text follows.
  if (keyword === 'quit' || keyword === 'salir') return content.trimEnd() === keyword;
  if (!content.startsWith(keyword.toLowerCase())) return false;
  const suffix = content.slice(keyword.length);
  const isDatanodeWithPort = keyword === 'Datanode' && PORT.test(suffix);
  return isDatanodeWithPort || !CONTINUATION.test(suffix);
}

function handleKeyword(session: SocketSession, effects: SessionEffect[], word: Keyword): void {
  switch (word) {
    case 'Cliente':
    case 'Datanode': {
      const role = word === 'Cliente' ? 'client' : 'datanode';
      session.role = role;
      effects.push({ kind: 'is', role });
      return;
    }
    case 'Hola servidor':
      if (session.role === 'unknown') effects.push({ kind: 'is', role: 'exercise' });
      session.role = 'exercise';
      effects.push({ kind: 'write', text: HELLO });
      return;
    case 'quit':
      effects.push({ kind: 'write', text: DISCONNECT_REPLY });
      return close(session, effects);
    case 'salir':
      close(session, effects);
  }
}

function close(session: SocketSession, effects: SessionEffect[]): void {
  session.over = true;
  session.rest = new Uint8Array();
  effects.push({ kind: 'close' });
}

function concatBytes(a: Uint8Array, b: Uint8Array): Uint8Array {
  const both = new Uint8Array(a.length + b.length);
  both.set(a);
  both.set(b, a.length);
  return both;
}

const utf8 = new TextDecoder();
/** Decodes one character per byte, so that an index into the text is also an index into the bytes. */
const latin1 = new TextDecoder('latin1');
