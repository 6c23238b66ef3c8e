/**
 * Names a call's position in the request or job that makes it. The tap sees no request boundaries, so a position is a
 * kind of call: its command, and what tells it from other uses of that command. Pure.
 */
import { isReadCommand } from '../protocol/read-commands.ts';
import { isSetupCommand } from '../protocol/setup-commands.ts';
import type { TapProtocol } from '../../shared/protocol/tap.ts';
import { textAt, type DecodedRequests } from './decoders/decoder.ts';
import { u16 } from './decoders/frames.ts';
import type { Query } from './decoders/sql.ts';
import type { Packet } from './packet.ts';
import { sqlWriteOf, writeOf } from './writes.ts';

/** In rising order of importance. `write` is every call that is not plainly something else. */
const ROLES = ['login', 'setup', 'read', 'begin', 'write'] as const;
export type Role = (typeof ROLES)[number];
export type Position = {
  /** Stays in the tap, so it may hold a part of a key. */
  name: string;
  role: Role;
  /** The call may wait for a long time, like a read from an empty queue. */
  isBlocking?: boolean;
  /** No response follows. */
  isOneWay?: boolean;
  /** Whether a position that needs only one side is cut after it is served. */
  isCutAfter?: boolean;
};
export const LOGIN: Position = { name: 'login', role: 'login' };

/** Queries with which drivers inspect the server after connecting. */
const SQL_INTROSPECTION = /^SELECT\b.*(?:@@\w|\bpg_catalog\b|\bpg_type\b|\b(?:version|current_schema|database)\(\))/i;
/** The function form of SET. */
const SQL_SETTING = /^SELECT\s+(?:set_config|current_setting)\(/i;
/** A SELECT from a table, or without parentheses. Any other one may call a function that writes. */
const SQL_READ = /^[\s(]*(?:SELECT|WITH)\b(?:[^(]*$|.*\bFROM\s+[^\s(]+(?:\s(?!\()|\)|$))/is;
/** An ORM's select list may be truncated before its FROM. One that begins with a function call may write. */
const LONG_SELECT_LIST = /^[\s(]*SELECT\s+(?![\w."]+\s*\()\S.{3000}/is;
const FUNCTION_CALL = /\b(\w+)["`]?\s*\(/g;
const BEGIN = /^(?:BEGIN|START|MULTI)\b/;
const COMMIT = /^(?:COMMIT|END|EXEC|commit|commitTransaction)\b/;
const ROLLBACK = /^(?:ROLLBACK|DISCARD)\b/;
/** A method frame with `basic.ack`, and PUBACK. */
const ACKNOWLEDGEMENTS: Partial<Record<TapProtocol, (payload: Uint8Array) => boolean>> = {
  amqp: (payload) => payload[0] === 1 && u16(payload, 7) === 60 && u16(payload, 9) === 80,
  mqtt: (payload) => payload[0] === 0x40,
};
/** A script's hash, or the first word of a key such as `cart:17`. */
const REDIS_SUBJECT = /^\*\d+\r\n\$\d+\r\n\w+\r\n\$\d+\r\n([\da-f]{40}(?=\r)|[a-z_-]+(?=[:\r]))/i;
/** The statement name in a Bind message to the unnamed portal. */
const BOUND_STATEMENT = /^B.{4}\0([^\0]+)/s;
const SUBJECT_BYTES = 120;
/** A write that follows an equal one this closely is taken for the next item of a loop. */
const LOOP_MS = 50;
/** Ends the name of such a write. */
export const AGAIN = ' again';
/** Up to this size, one byte tells an encrypted BEGIN from a COMMIT. Longer calls vary with their values. */
const EXACT_BYTES_MAX = 48;

/** The first word of the key of this Redis command. A script's first key follows its text and the number of its keys. */
export function keywordOf(command: string, payload: string): string | undefined {
  const lines = payload.split('\r\n');
  const index = lines.findIndex((line) => line.length === command.length && line.toUpperCase() === command);
  const key = index < 0 ? undefined : lines[index + (/^(?:EVAL|FCALL)/.test(command) ? 6 : 2)];
  return /^\{?([a-z_-]{1,32})(?![\w@])/i.exec(key ?? '')?.[1];
}

/** Whether the request only prepares the connection, a transaction or a statement. */
export function isSetup(protocol: TapProtocol, decoded: DecodedRequests, index: number): boolean {
  if (decoded.isPreparation === true) return true;
  const query = decoded.queries?.[index];
  // An empty query is a driver's ping.
  if (query?.name === '?' || [SQL_INTROSPECTION, SQL_SETTING].some((form) => form.test(query?.statement ?? '')))
    return true;
  return isSetupCommand(protocol, decoded.commands?.[index]);
}

/** A consumer's acknowledgement is no request, but it is the last position of a job: without it, the job runs again. */
export function acknowledgementIn(protocol: TapProtocol, { bytes, payloadStart, payloadEnd }: Packet): Position | null {
  const isAck = ACKNOWLEDGEMENTS[protocol]?.(bytes.subarray(payloadStart, payloadEnd));
  return isAck === true ? { name: 'ack', role: 'write', isOneWay: true } : null;
}

/**
 * Its words and assignments, without their order or a list of values. A client that keeps its columns in a hash table lists them
 * differently each time.
 */
function wordsOf(statement: string): string {
  const words = statement
    .replaceAll(/\$\d+/g, '?')
    .replaceAll(/ ?([=+-]) ?/g, '$1')
    .split(/[\s,()]+/);
  return [...new Set(words)]
    .filter((word) => !['', '?', 'NULL'].includes(word))
    .sort()
    .join(' ');
}

/** The positions of one connection's calls. */
export class CallPositions {
  /** The open transaction's latest write. Empty if it has none; null if no BEGIN was seen. */
  #written: string | null = null;
  #previous = { name: '', atMs: -Infinity };
  readonly #writingFunctions: ReadonlySet<string>;

  /** @param writingFunctions in lower case */
  constructor(writingFunctions: ReadonlySet<string> = new Set()) {
    this.#writingFunctions = writingFunctions;
  }

  /** A segment with several commands is one position. `decoded` is null in an unknown protocol. */
  next(protocol: TapProtocol, packet: Packet, decoded: DecodedRequests | null, nowMs: number): Position {
    const calls = decoded?.commands?.map((_, index) => this.#callAt(protocol, decoded, index)) ?? [];
    const role = ROLES.findLast((candidate) => calls.some((call) => call.role === candidate)) ?? 'write';
    const names = new Set(calls.filter((call) => call.role === role).map((call) => call.name));
    const isNamed = calls.length > 0 && decoded?.queries?.includes(null) !== true;
    const subject = role === 'write' ? subjectOf(protocol, packet, isNamed) : '';
    const name = `${[...names].sort().join()} ${subject}`;
    const isRepeat = role === 'write' && name === this.#previous.name && nowMs - this.#previous.atMs < LOOP_MS;
    this.#previous = { name, atMs: nowMs };
    const isBlocking = decoded?.isTimed === false;
    return { name: isRepeat ? name + AGAIN : name, role, isBlocking, isCutAfter: role === 'read' };
  }

  #callsWritingFunction({ main }: Query): boolean {
    const functions = this.#writingFunctions;
    return (
      functions.size > 0 && [...main.matchAll(FUNCTION_CALL)].some(([, name = '']) => functions.has(name.toLowerCase()))
    );
  }

  #callAt(protocol: TapProtocol, decoded: DecodedRequests, index: number): Pick<Position, 'name' | 'role'> {
    const command = decoded.commands?.[index] ?? '';
    const query = decoded.queries?.[index];
    const spelled = roleOf(protocol, decoded, index);
    const role = spelled === 'read' && query && this.#callsWritingFunction(query) ? 'write' : spelled;
    // A statement is shortened, so it may end at any of its columns.
    const name = query?.statement
      ? wordsOf(role === 'write' && !query.isTruncated ? query.redacted : query.statement)
      : command;
    const written = this.#written;
    if (COMMIT.test(command)) {
      this.#written = null;
      return { name: `${command} ${written ?? ''}`, role: written === '' ? 'read' : 'write' };
    }
    if (role === 'begin') this.#written = '';
    else if (role === 'write') this.#written = name;
    else if (ROLLBACK.test(command) && written === '') this.#written = null;
    return { name, role };
  }
}

export function roleOf(protocol: TapProtocol, decoded: DecodedRequests, index: number): Role {
  if (decoded.isPreparation === true) return 'setup';
  // One query may hold several statements, of which the command names the first.
  if (writeOf(protocol, decoded, index) !== null) return 'write';
  const command = decoded.commands?.[index] ?? '';
  if (isSetup(protocol, decoded, index)) return BEGIN.test(command) ? 'begin' : 'setup';
  const query = decoded.queries?.[index];
  const isRead = query ? isSqlRead(query) : isReadCommand(protocol, command);
  return isRead ? 'read' : 'write';
}

function isSqlRead(query: Query): boolean {
  const { main, isTruncated } = query;
  // `writeOf` is null for a truncated write whose kind is unknown.
  if (isTruncated) return (SQL_READ.test(main) || LONG_SELECT_LIST.test(main)) && sqlWriteOf(main, false) === null;
  // A common table expression is not a table. PostgREST calls each function in one.
  return SQL_READ.test(main) && (!/^\s*WITH\b/i.test(main) || query.sources.length > 0);
}

/** What tells calls with the same command apart, or stands for the command if that is unknown. */
function subjectOf(protocol: TapProtocol, packet: Packet, isNamed: boolean): string {
  const { bytes, payloadStart, payloadEnd, payloadBytes } = packet;
  const text = textAt(bytes, payloadStart, Math.min(payloadEnd, payloadStart + SUBJECT_BYTES));
  if (isNamed) return protocol === 'redis' ? (REDIS_SUBJECT.exec(text)?.[1] ?? '') : '';
  const statement = protocol === 'postgres' ? BOUND_STATEMENT.exec(text)?.[1] : undefined;
  return (
    statement ?? (payloadBytes <= EXACT_BYTES_MAX ? `${payloadBytes}` : `~${Math.round(2 * Math.log2(payloadBytes))}`)
  );
}
