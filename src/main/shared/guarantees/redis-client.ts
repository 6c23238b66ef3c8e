/**
 * Sends one Redis command (RESP 2) per connection, so that a connection failure affects only that command. The outcome
 * is `done`, `refused` (no connection, or an error reply) or `unknown` (no complete reply, so it may have run).
 */
import { connect } from 'node:net';
import { listText, type ParsedResponse } from '#core/shared/guarantees/request-text.ts';

type RedisValue = string | null | RedisValue[];
type Reply = { value: RedisValue } | { error: string };

/**
 * Sends `command`, an argument list such as `['SET', 'a', '1']`, after authenticating with the URL's credentials. Never
 * rejects. `parse` interprets a successful reply; by default, all strings in it are the values.
 */
export function sendRedisCommand(
  url: URL,
  command: readonly string[],
  timeoutMs: number,
  parse = allValues,
): Promise<ParsedResponse> {
  const commands = [...loginOf(url), command];
  return new Promise((resolve) => {
    const socket = connect({ host: url.hostname.replace(/^\[(.*)\]$/, '$1'), port: Number(url.port || 6379) });
    let received = '';
    const end = (response: ParsedResponse): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(response);
    };
    const timer = setTimeout(() => end(UNKNOWN), timeoutMs);
    let isConnected = false;
    socket.setEncoding('latin1');
    socket.on('connect', () => {
      isConnected = true;
      socket.write(commands.map(encoded).join(''), 'latin1');
    });
    socket.on('data', (text: string) => {
      received += text;
      const [replies] = repliesAt(received, 0, commands.length) ?? [];
      // Report the first error, which may be from AUTH; otherwise the reply to the command itself.
      const reply = replies?.find((candidate) => 'error' in candidate) ?? replies?.at(-1);
      if (reply === undefined) return;
      end('error' in reply ? { outcome: { kind: 'refused' }, note: reply.error } : parse(reply.value));
    });
    socket.on('error', ({ message }) =>
      end(isConnected ? UNKNOWN : { outcome: { kind: 'refused' }, note: `no connection: ${message}` }),
    );
    socket.on('close', () => end(UNKNOWN));
  });
}

const UNKNOWN: ParsedResponse = { outcome: { kind: 'unknown' }, note: null };

function loginOf({ username, password }: URL): string[][] {
  return password === '' ? [] : [['AUTH', username, password].filter(Boolean).map(decodeURIComponent)];
}

function encoded(command: readonly string[]): string {
  const words = command.map((word) => Buffer.from(word).toString('latin1'));
  return [`*${words.length}\r\n`, ...words.map((word) => `$${word.length}\r\n${word}\r\n`)].join('');
}

const stringsIn = (value: RedisValue): string[] =>
  typeof value === 'string' ? [value] : (value ?? []).flatMap(stringsIn);

function allValues(value: RedisValue): ParsedResponse {
  const values = stringsIn(value);
  return { outcome: { kind: 'done', values }, note: listText(values) || 'nothing' };
}

const decoded = (latin1: string): string => Buffer.from(latin1, 'latin1').toString();

/** Parses the RESP reply at `start`. Returns it with its end offset, or undefined if incomplete. */
function replyAt(text: string, start: number): [Reply, number] | undefined {
  const lineEnd = text.indexOf('\r\n', start);
  if (lineEnd < 0) return undefined;
  const line = text.slice(start + 1, lineEnd);
  const next = lineEnd + 2;
  switch (text[start]) {
    case '-':
      return [{ error: line }, next];
    case '$': {
      const length = Number(line);
      if (length < 0) return [{ value: null }, next];
      return text.length < next + length + 2
        ? undefined
        : [{ value: decoded(text.slice(next, next + length)) }, next + length + 2];
    }
    case '*': {
      const [items, end] = repliesAt(text, next, Number(line)) ?? [];
      if (items === undefined || end === undefined) return undefined;
      const value = items.map((item) => ('value' in item ? item.value : null));
      return [items.find((item) => 'error' in item) ?? { value }, end];
    }
    default:
      return [{ value: decoded(line) }, next];
  }
}

function repliesAt(text: string, start: number, count: number): [Reply[], number] | undefined {
  const replies: Reply[] = [];
  let at = start;
  while (replies.length < count) {
    const [reply, end] = replyAt(text, at) ?? [];
    if (reply === undefined || end === undefined) return undefined;
    replies.push(reply);
    at = end;
  }
  return [replies, at];
}
