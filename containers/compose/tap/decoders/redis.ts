/** Decodes Redis (RESP 2 and 3): commands, responses and pub/sub messages. Pure. */
import {
  textAt,
  type DecodedResponses,
  type Decoder,
  type DecodedPush,
  type Protocol,
  type DecodedRequests,
  type Segment,
} from './decoder.ts';
import { subject } from './names.ts';
import { ARRAY, byteOf, NAMED_BYTES, ValueReader } from './resp.ts';

/**
 * Matches the start of a command, such as `*2␍␊$3␍␊GET␍␊`, and captures its name. A module command's name may contain
 * dots, as in `JSON.SET`.
 */
const COMMAND = /^\*\d+\r\n\$\d+\r\n([A-Za-z_][\w.-]{0,39})\r\n/;
const COMMAND_BYTES_MAX = 64;
/** Handshake commands. They are not counted, because older servers reject some of them. */
const HANDSHAKE = /^(HELLO|CLIENT)$/i;
const AUTH_ERROR = /^-(WRONGPASS|NOAUTH)/;
/** Blocking commands, whose duration is not latency. */
const BLOCKING = /^(B[LRZ]|XREAD|WAIT)/i;
/**
 * Subscribe and unsubscribe commands. They get no ordinary response, only confirmations that look like pub/sub
 * messages.
 */
const SUBSCRIBING = /^[PS]?(UN)?SUBSCRIBE$/i;
/** A pub/sub message or subscription confirmation. RESP 2 sends both as plain arrays. */
const PUB_SUB = /^[*>]\d+\r\n\$\d+\r\n([ps]?message|[ps]?(?:un)?subscribe)\r\n(?:\$\d+\r\n([^\r]*))?/;
/**
 * Errors that are part of normal operation: cluster redirects, script loading, an existing consumer group, and
 * handshake commands on older servers.
 */
const EXPECTED_ERROR = /^-(?:(?:MOVED|ASK|TRYAGAIN|NOSCRIPT|BUSYGROUP) |ERR unknown .*(?:SETINFO|HELLO))/i;
/** The server's own prefixes. A script's error can begin with any word, such as a value. */
const ERROR_CODE =
  /^-(ASK|BUSY(?:GROUP|KEY)?|CLUSTERDOWN|CROSSSLOT|ERR|EXECABORT|LOADING|MASTERDOWN|MISCONF|MOVED|NO(?:AUTH|GROUP|PERM|PROTO|REPLICAS|SCRIPT)|OOM|READONLY|TRYAGAIN|UNBLOCKED|WRONG(?:PASS|TYPE))\s/;
const ERRORS = new Set([byteOf('-'), byteOf('!')]);
const PUSH = byteOf('>');
/** Sentinels publish and subscribe to this channel on every server and Sentinel that they monitor. */
const SENTINEL_CHANNEL = /^\*\d\r\n\$\d\r\n\w+\r\n\$18\r\n__sentinel__:hello\r\n/;

export const redis: Protocol = {
  isRequest: (bytes, start, end) => commandAt(bytes, start, end) !== undefined,
  isUnsolicited: (bytes, start, end) => messageAt(bytes, start, end) !== null,
  decoder,
  heartbeatCommand: 'PING',
  isStore: true,
  needsFullCapture: true,
};

function decoder(): Decoder {
  const clientReader = new ValueReader();
  const serverReader = new ValueReader();
  let isSubscribed = false;
  /** Whether the caller is a Sentinel. */
  let isSentinel = false;

  function request(...segment: Segment): DecodedRequests | 'ignore' | null {
    const { bytes, end, starts, count, extrapolation } = clientReader.read(...segment);
    const commands = starts.map((at) => commandAt(bytes, at, end) ?? '?');
    if (commands.every((command) => command === '?')) return null;
    if (commands.includes('PUBLISH') || commands.includes('SUBSCRIBE'))
      isSentinel ||= starts.some((at) => hasSentinelChannel(bytes, at, end));
    if (commands.every((command) => HANDSHAKE.test(command))) return 'ignore';
    const subscriptions = commands.filter((name) => SUBSCRIBING.test(name)).length;
    isSubscribed ||= subscriptions > 0;
    const isTimed = !commands.some((command) => BLOCKING.test(command));
    const isLastComplete = !clientReader.isMidValue && extrapolation === 1 && !clientReader.hasPartialValue;
    const contentOf = (index: number) =>
      index + 1 < starts.length || isLastComplete ? [bytes.subarray(starts[index], starts[index + 1] ?? end)] : null;
    const decoded = { count, isTimed, commands: commands.map((name) => name.toUpperCase()), contentOf };
    return subscriptions === 0 ? decoded : { ...decoded, expectedResponses: count - subscriptions };
  }

  function response(...segment: Segment): DecodedResponses | null {
    const { bytes, end, starts, count, extrapolation } = serverReader.read(...segment);
    if (starts.length === 0) return null;
    const pushed = starts.filter((at) => bytes[at] === PUSH || (isSubscribed && isPubSub(bytes, at, end)));
    const replies = starts.filter((at) => !pushed.includes(at));
    const failures = replies.map((at) => isFailure(bytes, at, end));
    const errorCodes = replies.map((at) => errorCodeAt(bytes, at, end));
    const errors = Math.round(failures.filter(Boolean).length * extrapolation);
    const messages = pushed.flatMap((at) => messageAt(bytes, at, end) ?? []);
    const isExact = extrapolation === 1;
    if (pushed.length === 0) return { count, errors, failures, errorCodes, isExact };
    const responses = count - Math.round(pushed.length * extrapolation);
    // Pushed messages alone complete no pending request.
    return responses <= 0
      ? { count: 0, errors, isExact, streams: [], messages }
      : { count: responses, errors, failures, errorCodes, isExact, messages };
  }

  /** Decodes server data that arrives with no request pending. Any array in it must be a pub/sub message. */
  function unsolicited(...segment: Segment): DecodedPush {
    const { bytes, end, starts } = serverReader.read(...segment);
    const [first = end] = starts;
    const errors = Number(AUTH_ERROR.test(textAt(bytes, first, Math.min(end, first + COMMAND_BYTES_MAX))));
    const messages = starts.flatMap((at) => messageAt(bytes, at, end) ?? []);
    isSubscribed ||= messages.length > 0;
    isSentinel ||= messages.length > 0 && hasSentinelChannel(bytes, first, end);
    return { errors, messages };
  }
  const isIncomplete = (): boolean => !isSubscribed && serverReader.isMidValue;
  return {
    request,
    response,
    unsolicited,
    isIncomplete,
    owesBytes: isIncomplete,
    monitoring: () => (isSentinel ? 'member' : null),
    miss: (isOfCaller) => (isOfCaller ? clientReader : serverReader).miss(),
  };
}

export const commandAt = (bytes: Uint8Array, at: number, end: number): string | undefined =>
  bytes[at] === ARRAY ? COMMAND.exec(textAt(bytes, at, Math.min(end, at + COMMAND_BYTES_MAX)))?.[1] : undefined;

const pubSubAt = (bytes: Uint8Array, at: number, end: number): RegExpExecArray | null =>
  bytes[at] === ARRAY || bytes[at] === PUSH ? PUB_SUB.exec(textAt(bytes, at, Math.min(end, at + NAMED_BYTES))) : null;
const isPubSub = (bytes: Uint8Array, at: number, end: number): boolean => pubSubAt(bytes, at, end) !== null;

/** Returns the name of a pub/sub message; null for subscription confirmations and cache invalidations. */
function messageAt(bytes: Uint8Array, at: number, end: number): string | null {
  const [, kind = '', channel = ''] = pubSubAt(bytes, at, end) ?? [];
  return kind.endsWith('message') ? `message ${subject(channel, ':')}` : null;
}

const errorCodeAt = (bytes: Uint8Array, at: number, end: number): string | undefined =>
  ERRORS.has(bytes[at] ?? 0) ? ERROR_CODE.exec(textAt(bytes, at, Math.min(end, at + NAMED_BYTES)))?.[1] : undefined;

const isFailure = (bytes: Uint8Array, at: number, end: number): boolean =>
  ERRORS.has(bytes[at] ?? 0) && !EXPECTED_ERROR.test(textAt(bytes, at, Math.min(end, at + NAMED_BYTES)));

/** Whether the command or pub/sub message at `at` names Sentinel's channel. */
export const hasSentinelChannel = (bytes: Uint8Array, at: number, end: number): boolean =>
  SENTINEL_CHANNEL.test(textAt(bytes, at, Math.min(end, at + COMMAND_BYTES_MAX)));
