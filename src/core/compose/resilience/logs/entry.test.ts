/** The fixtures are the output of small programs on the real runtimes, with their folders renamed. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { EntrySplitter } from './entry-splitter.ts';
import { patternKey, readEntry, sharedStartOf, UNHANDLED_EVENT, type Entry } from './entry.ts';

function entriesIn(text: string): Entry[] {
  const splitter = new EntrySplitter();
  const raw = [...text.split('\n').map((line) => splitter.push(line, 0)), splitter.flush(Infinity)];
  return raw.flatMap((entry) => (entry === null ? [] : readEntry(entry.lines)));
}

const fixture = (name: string): string => readFileSync(new URL(`fixtures/${name}.txt`, import.meta.url), 'utf8');

function sourceOf({ frames, caller }: Entry): string | null {
  const frame = frames.find(({ library }) => library === null) ?? caller;
  return frame && `${frame.file}:${frame.line}`;
}

test.each([
  ['node', '/app/orders.mjs:4', 'Error: read ECONNRESET', 'pg-pool'],
  ['node-json', '/app/orders.mjs:4', 'order not saved: Error: read ECONNRESET', 'pg-pool'],
  ['python', '/app/orders.py:4', 'redis.exceptions.ConnectionError: Error 2', 'redis'],
  ['python-rich', '/srv/app/orders.py:4', 'ConnectionError: server has gone away', 'store'],
  ['go-panic', '/app/main.go:4', 'panic: runtime error', null],
  ['go-http', '/app/main.go:4', 'http: panic serving', null],
  ['go-log', 'main.go:7', 'order not saved: unexpected EOF', null],
  ['go-json', '/app/main.go:8', 'order not saved: unexpected EOF', null],
  ['go-logfmt', '/app/main.go:9', 'msg="order not saved"', null],
  ['jvm', 'shop/Orders.java:5', 'IllegalStateException: order not saved', null],
  ['jvm-logger', 'shop/Orders.java:5', 'IllegalStateException: order not saved', null],
  ['ruby', 'orders.rb:2', 'Cannot parse nil as CSV', 'csv'],
  ['ruby-logger', 'orders.rb:2', 'Cannot parse nil as CSV', 'csv'],
  ['rails', 'app/controllers/orders_controller.rb:3', 'EOFError (server has gone away', null],
  ['rails-logger', 'app/controllers/orders_controller.rb:3', 'EOFError (server has gone away', null],
  ['php', '/app/orders.php:2', 'RuntimeException: server has gone away', 'acme/db'],
  ['dotnet', '/app/cs/Orders.cs:3', 'System.FormatException', null],
])('%s leads to %s', (name, source, message, library) => {
  for (const text of [fixture(name), fixture(name).replaceAll('\n', '\r\n')]) {
    const entries = entriesIn(`listening\n${text}INFO listening`);
    const located = entries
      .filter(sourceOf)
      .map((one) => [sourceOf(one), one.level, one.message, one.frames[0]?.library ?? null]);
    expect(located).toEqual([[source, 'error', expect.stringContaining(message), library]]);
    expect(entries.at(-1)).toMatchObject({ message: 'INFO listening', level: 'info' });
  }
});

test('the source lines and variables in a boxed traceback are no entries', () => {
  expect(entriesIn(fixture('python-rich'))).toHaveLength(1);
});

test.each(['[Error: server has gone away]', '[failed]', '│ failed │'])('%s alone is an entry', (line) => {
  expect(entriesIn(line)).toMatchObject([{ message: line, level: 'error' }]);
});

test('recognizes an error event without a listener', () => {
  expect(entriesIn(fixture('node-event'))[0]).toMatchObject({
    message: 'Error: read ECONNRESET',
    code: UNHANDLED_EVENT,
    frames: [],
  });
});

test.each([
  ['\t/go/pkg/mod/github.com/jackc/pgx/v5@v5.5.0/conn.go:10 +0x1d', 'github.com/jackc/pgx/v5'],
  [
    '\tat org.postgresql.core.PGStream.receiveChar(PGStream.java:467) ~[postgresql-42.7.3.jar:42.7.3]',
    'org.postgresql',
  ],
  ['   at Npgsql.NpgsqlCommand.ExecuteReader(Boolean async, CommandBehavior behavior)', 'Npgsql'],
  ["activerecord (7.1.3) lib/active_record/base.rb:10:in `save'", 'activerecord'],
  ['    at x (/app/node_modules/.pnpm/a@1/node_modules/@redis/client/index.js:1:2)', '@redis/client'],
])('%s is in a library', (frame, library) => {
  expect(entriesIn(`failed\n${frame}`)).toMatchObject([{ frames: [{ library }] }]);
});

test('a backtrace that is logged separately, as by Sidekiq, stays with its message', () => {
  const entries = entriesIn("pid=7 WARN: EOFError: end of file\npid=7 WARN: /app/jobs.rb:13:in `perform'");
  expect(entries.map((one) => [sourceOf(one), one.message])).toEqual([
    ['/app/jobs.rb:13', 'pid=7 WARN: EOFError: end of file'],
  ]);
});

test('an error of several lines is one entry', () => {
  expect(entriesIn('ERROR:root:server closed\n(Background on this error)\nERROR:root:next')).toHaveLength(2);
});

test('entries share a pattern if only their numbers and ids differ', () => {
  const lines = ['job 7 (3f2a-9c) took 1.5ms', 'job 1234 (b81e-00) took 900µs', 'job 7 (3f2a-9c) failed'];
  const [first, second, third] = entriesIn(lines.join('\n')).map(patternKey);
  expect([first === second, first === third]).toEqual([true, false]);
});

test.each(['\u001B[31mred\u001B[0m \u001B]0;title\u0007\u202E', '{"msg":"red \\u001b]0;title\\u0007\\u202e"}'])(
  'escape sequences become text',
  (line) => {
    expect(entriesIn(line)[0]?.message).toBe(String.raw`red \u001b]0;title\u0007\u202e`);
  },
);

test.each(['a', '{"a":', ' at (', '/a.go:1', '\u0000'])('a megabyte of %j gives one short message', (part) => {
  expect(entriesIn(part.repeat(1e6 / part.length)).map(({ message }) => message.length <= 201)).toEqual([true]);
});

test.each([
  ['*8 upstream closed, request: "POST /users/2"', '*7 upstream closed, request: "POST /users/1"'],
  ['*8 upstream closed, request: "POST /orders"', '*7 upstream closed, request: "POST /…'],
  ['*1008 upstream closed, request: "POST /use…', '*7 upstream closed, request: "POST /users/1"'],
])('the text of a pattern that also has %s', (other, shared) => {
  expect(sharedStartOf('*7 upstream closed, request: "POST /users/1"', other)).toBe(shared);
});
