/** Conversations constructed from the specifications of the protocols, alternating between the two ends. */
import { expect, test } from 'vitest';
import { Wire } from './packets.testing.ts';

const ALICE = { peer: '10.0.0.2', peerPort: 40_000, localPort: 1_000 };
type Said = readonly [from: 'caller' | 'callee', text: string, afterMs?: number];

/** The tap's counts for a conversation. */
function heard(conversation: readonly Said[]) {
  const wire = new Wire();
  wire.open(ALICE);
  for (const [from, text, afterMs = 1] of conversation) {
    wire.nowMs += afterMs;
    wire.send({ ...ALICE, text, isOutgoing: from === 'callee' });
  }
  const [flow] = wire.take();
  if (flow === undefined) throw new Error('nothing was counted');
  const { protocol, requests, pushed, errors, unclear, waiting, latency, commands } = flow;
  const timed = latency.reduce((sum, [, count]) => sum + count, 0);
  return { protocol, requests, pushed, errors, unclear, waiting, timed, commands: commands.map(({ name }) => name) };
}

/** A PostgreSQL message. */
const message = (kind: string, content = '') =>
  `${kind}\0\0${String.fromCharCode((content.length + 4) >> 8, (content.length + 4) & 255)}${content}`;
const READY = message('Z', 'I');
const DONE = message('C', 'SELECT 1\0') + READY;
const run = message('B', '\0s1\0\0\0\0\0\0\0') + message('E', '\0\0\0\0\0') + message('S');

test('PostgreSQL: a query that is described first is one request', () => {
  const describe = message('P', 's1\0SELECT 1 FROM users WHERE id = $1\0\0\0') + message('D', 'Ss1\0') + message('H');
  const described = message('1') + message('t', '\0\0') + message('T', '\0\0');
  expect(
    heard([
      ['caller', describe],
      ['callee', described],
      ['caller', run],
      ['callee', message('2') + DONE],
      ['caller', run],
      ['callee', message('2') + DONE],
    ]),
  ).toMatchObject({ requests: 2, errors: 0, waiting: 0, timed: 2, commands: ['SELECT users'] });
});

test('PostgreSQL: notifications are pushed messages, even while a request is pending', () => {
  const note = message('A', '\0\0\0\x07orders\0paid\0');
  expect(
    heard([
      ['caller', message('Q', 'LISTEN orders\0')],
      ['callee', message('C', 'LISTEN\0') + READY],
      ['caller', message('Q', 'SELECT 1\0')],
      ['callee', note],
      ['callee', DONE],
      ['caller', message('Q', 'NOTIFY orders\0')],
      ['callee', message('C', 'NOTIFY\0') + note + READY],
      ['callee', note],
    ]),
  ).toMatchObject({ requests: 6, pushed: 3, errors: 0, waiting: 0, timed: 3 });
});

test('PostgreSQL: COPY data is not mistaken for a query', () => {
  const rows = 'P123\t4\n'.repeat(2_000);
  const data = `d${String.fromCharCode(0, 0, (rows.length + 4) >> 8, (rows.length + 4) & 255)}${rows}`;
  expect(
    heard([
      ['caller', message('Q', 'COPY parts FROM STDIN\0')],
      ['callee', message('G', '\0\0\0')],
      ['caller', data.slice(0, 5 + 7 * 900)],
      ['caller', data.slice(5 + 7 * 900)],
      ['caller', message('c')],
      ['callee', DONE],
      ['caller', message('Q', 'SELECT 1\0')],
      ['callee', DONE],
    ]),
  ).toMatchObject({ requests: 2, errors: 0, waiting: 0, timed: 2 });
});

/** A MySQL packet. */
const packet = (number: number, content: string) =>
  `${String.fromCharCode(content.length & 255, content.length >> 8, 0, number)}${content}`;
const logIn = (flags: string) => packet(1, `${flags}\0\0\0\0\xe0${'\0'.repeat(19)}\x08\0\0\0root\0`);
const OK = '\0\0\0\x02\0\0\0';

test('MySQL: the content of a long query is not mistaken for another query', () => {
  const content = `\x03INSERT INTO files VALUES ('${'\x05\0\0\0\x03'.repeat(1_000)}')`;
  const query = packet(0, content);
  expect(
    heard([
      ['caller', logIn('\x8d\xa6\x0f\0')],
      ['callee', packet(2, OK)],
      ['caller', query.slice(0, 1_032)],
      ['caller', query.slice(1_032)],
      ['callee', packet(1, OK)],
      ['caller', packet(0, '\x03SELECT 1')],
      ['callee', packet(1, '\x01') + packet(2, '\x03def') + packet(3, '\x011')],
    ]),
  ).toMatchObject({ requests: 2, errors: 0, waiting: 0, timed: 2 });
});

test('MySQL: a sequence id that wraps around in a long response does not start a new response', () => {
  const rows = (count: number) =>
    Array.from({ length: count }, (_, index) => packet((index + 1) & 255, '\x011')).join('');
  const query = packet(0, '\x03SELECT 1');
  expect(
    heard([
      ['caller', query],
      ['callee', rows(512)],
      ['caller', query + query],
      ['callee', rows(300)],
      ['callee', rows(3)],
      ['caller', query],
      ['callee', rows(3)],
    ]),
  ).toMatchObject({ requests: 4, errors: 0, waiting: 0, timed: 4 });
});

test('MySQL: compressed requests are counted', () => {
  const plain = (number: number, content: string) =>
    `${String.fromCharCode(content.length + 4, 0, 0, number)}\0\0\0${packet(number, content)}`;
  const compressed = (number: number, content: string) =>
    `${String.fromCharCode(content.length, 0, 0, number)}\xff\x01\0${content}`;
  expect(
    heard([
      ['caller', logIn('\xad\xa6\x0f\0')],
      ['callee', packet(2, OK)],
      ['caller', plain(0, '\x03SELECT 1 FROM users')],
      ['callee', compressed(1, 'x\x9cwhatever')],
      ['caller', compressed(0, 'x\x9cwhatever')],
      ['callee', plain(1, '\xff\x1e\x04#42S22No')],
    ]),
  ).toMatchObject({
    requests: 2,
    errors: 1,
    unclear: 1,
    waiting: 0,
    timed: 2,
    commands: ['SELECT users', 'compressed'],
  });
});

const GET = 'GET /items HTTP/1.1\r\nHost: a\r\n\r\n';
const FOUND = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok';

test('HTTP: traffic in a CONNECT tunnel is decoded as its own protocol', () => {
  expect(
    heard([
      ['caller', 'CONNECT db:5432 HTTP/1.1\r\nHost: db:5432\r\n\r\n'],
      ['callee', 'HTTP/1.1 200 Connection established\r\n\r\n'],
      ['caller', message('Q', 'SELECT 1\0')],
      ['callee', DONE],
      ['caller', message('Q', 'SELECT 1\0')],
      ['callee', message('E', 'SERROR\0VERROR\0C42601\0Mno\0\0') + READY],
    ]),
  ).toMatchObject({ protocol: 'postgres', requests: 3, errors: 1, waiting: 0, timed: 3 });
});

test('HTTP: responses in one segment are split after trailers and after empty bodies', () => {
  const chunked = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\nX-Sum: 1\r\n\r\n';
  const empty = 'HTTP/1.1 204 No Content\r\n\r\n';
  const failed = 'HTTP/1.1 503 Busy\r\nContent-Length: 0\r\n\r\n';
  expect(
    heard([
      ['caller', GET.repeat(4)],
      ['callee', chunked + empty + failed + FOUND],
      ['caller', GET],
      ['callee', FOUND],
    ]),
  ).toMatchObject({ requests: 5, errors: 1, waiting: 0, timed: 5 });
});

test('HTTP: 100 Continue and 103 Early Hints are not counted as responses', () => {
  expect(
    heard([
      ['caller', 'POST /files HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 4\r\n\r\n'],
      ['callee', 'HTTP/1.1 100 Continue\r\n\r\n'],
      ['caller', 'file'],
      ['callee', 'HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n'],
      ['callee', FOUND],
    ]),
  ).toMatchObject({ requests: 1, errors: 0, waiting: 0, timed: 1 });
});

/** A Kafka request from client `app`; `number` is the correlation id. */
const call = (kind: number, version: number, number: number, content = '') =>
  `\0\0\0${String.fromCharCode(13 + content.length, 0, kind, 0, version, 0, 0, 0, number, 0, 3)}app${content}`;
const responseTo = (number: number) => `\0\0\0\x08\0\0\0${String.fromCharCode(number)}\0\0\0\0`;

test('Kafka: a Produce with acks expects a response, wherever its segments are split', () => {
  const produce = call(0, 7, 9, '\xff\xff\xff\xff\0\0\x10\0');
  for (let at = 1; at < produce.length; at += 1)
    expect(
      heard([
        ['caller', call(3, 2, 7)],
        ['callee', responseTo(7)],
        ['caller', produce.slice(0, at)],
        ['caller', produce.slice(at)],
        ['callee', responseTo(9)],
      ]),
    ).toMatchObject({ requests: 2, waiting: 0, timed: 2 });
});

/** A Redis command. */
const command = (...words: string[]) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

test("Redis: a command pipelined with the handshake counts, and an older server's handshake error does not", () => {
  expect(
    heard([
      ['caller', command('CLIENT', 'SETINFO', 'LIB-NAME', 'app') + command('GET', 'a')],
      ['callee', "-ERR Unknown subcommand or wrong number of arguments for 'SETINFO'. Try CLIENT HELP.\r\n$1\r\n1\r\n"],
      ['caller', command('CLIENT', 'SETINFO', 'LIB-VER', '1')],
      ['callee', "-ERR unknown subcommand 'SETINFO'. Try CLIENT HELP.\r\n"],
    ]),
  ).toMatchObject({ requests: 2, errors: 0, waiting: 0, timed: 2 });
});

test('Redis: a long list is one response, whatever it contains', () => {
  const list = `*4000\r\n${'$20\r\n-ERR 678901234567890\r\n'.repeat(4_000)}`;
  const parts = Array.from({ length: 4 }, (_, index): Said => [
    'callee',
    list.slice(index * 30_000, (index + 1) * 30_000),
  ]);
  expect(
    heard([
      ['caller', command('LRANGE', 'a', '0', '-1') + command('GET', 'a') + command('GET', 'b')],
      ...parts,
      ['callee', '$1\r\n1\r\n-WRONGTYPE no\r\n'],
    ]),
  ).toMatchObject({ requests: 3, errors: 1, waiting: 0, timed: 3 });
});

test('RabbitMQ: closing a channel completes its unconfirmed publishes', () => {
  const two = (number: number) => String.fromCharCode(number >> 8, number & 255);
  const frame = (kind: number, content: string) =>
    `${String.fromCharCode(kind)}\0\x01\0\0${two(content.length)}${content}\xce`;
  const method = (type: number, number: number, content = '') => frame(1, two(type) + two(number) + content);
  const publish =
    method(60, 40, '\0\0\x06orders\x04paid\0') + frame(2, `\0\x3c${'\0'.repeat(9)}\x05\0\0`) + frame(3, 'hello');
  expect(
    heard([
      ['caller', method(85, 10, '\0')],
      ['callee', method(85, 11)],
      ['caller', publish + publish],
      ['callee', method(60, 80, `${'\0'.repeat(7)}\x01\0`)],
      ['caller', method(20, 40, '\0\xc8\x02OK\0\0\0\0')],
      ['callee', method(20, 41)],
    ]),
  ).toMatchObject({ protocol: 'amqp', requests: 3, errors: 0, waiting: 0, timed: 3 });
});
