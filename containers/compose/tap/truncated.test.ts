/** A response that the server cuts off is a failure, and a complete one is not. */
import { expect, test } from 'vitest';
import { ACK, FIN, RST } from './packet.ts';
import { frame2, Wire, type Ends } from './packets.testing.ts';

const CLIENT: Ends = { peer: '10.0.0.2', peerPort: 40_000, localPort: 8080 };
const SERVER = { ...CLIENT, isOutgoing: true };
const GET = 'GET /users HTTP/1.1\r\n\r\n';
const sized = (length: number, status = 200) => `HTTP/1.1 ${status} X\r\nContent-Length: ${length}\r\n\r\n`;
const CHUNKED = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n';
const LONG_CHUNK = `4e20\r\n${'x'.repeat(20_000)}\r\n`;
const postgres = (kind: string, content: string) => `${kind}\0\0\0${String.fromCharCode(content.length + 4)}${content}`;
const QUERY = postgres('Q', 'SELECT * FROM orders\0');
const ROWS = postgres('T', 'columns') + postgres('D', 'row');
const READY = postgres('C', 'SELECT 1\0') + postgres('Z', 'I');
const REDIS_GET = '*2\r\n$3\r\nGET\r\n$1\r\na\r\n';
const H2_GET = frame2(1, 5, 1, '\x82');
const H2_OK = frame2(1, 4, 1, '\x88');
const H2_RESET = frame2(3, 0, 1, '\0\0\0\x02');

type Close = { isOutgoing?: boolean; flags: number; sequence?: number };

/** The server pauses for longer than a report interval before the connection closes. */
function observe(request: string, segments: readonly string[], close: Close = { isOutgoing: true, flags: FIN | ACK }) {
  const wire = new Wire();
  wire.traffic.log.switch(true);
  wire.open(CLIENT);
  wire.send({ ...CLIENT, text: request });
  wire.nowMs += 1;
  for (const text of segments) wire.send({ ...SERVER, text });
  const takeLater = () => wire.traffic.log.take((wire.nowMs += 1_000) * 1_000).requests;
  const early = takeLater();
  wire.send({ ...CLIENT, ...close });
  wire.send({ ...CLIENT, isOutgoing: close.isOutgoing !== true, flags: FIN | ACK });
  const requests = [...early.filter(({ outcome }) => outcome !== 'waiting'), ...takeLater()];
  const { errors = 0, reset = 0, commands = [] } = wire.take()[0] ?? {};
  return { failures: errors + reset, commands, requests };
}

test.each([
  ['HTTP with a length', GET, [`${sized(10)}abc`]],
  ['HTTP without any of its body', GET, [sized(10)]],
  ['HTTP inside the header', GET, ['HTTP/1.1 200 OK\r\nContent-Le']],
  ['HTTP in a long segment', GET, [sized(50_000) + 'x'.repeat(20_000)]],
  ['HTTP between chunks', GET, [CHUNKED, '3\r\nabc\r\n']],
  ['HTTP in a chunk that looks like the last', GET, [CHUNKED, '20\r\nabc\r\n0\r\n\r\n']],
  ['HTTP after chunks that were not captured', GET, [CHUNKED, LONG_CHUNK + LONG_CHUNK, '3\r\nabc\r\n']],
  ['HTTP/2 after its header', H2_GET, [H2_OK, frame2(0, 0, 1, 'abc')]],
  ['PostgreSQL between rows', QUERY, [ROWS]],
  ['Redis inside a value', REDIS_GET, [`$900\r\n${'x'.repeat(300)}`]],
  ['memcached before END', 'get a\r\n', ['VALUE a 0 3\r\nabc\r\n']],
])('truncated: %s', (_, request, segments) => {
  for (const flags of [FIN | ACK, RST])
    expect(observe(request, segments, { isOutgoing: true, flags })).toMatchObject({
      failures: 1,
      commands: [{ requests: 1, errors: 1 }],
      requests: [{ outcome: 'reset' }],
    });
});

test.each([
  ['HTTP with a length', GET, [`${sized(5)}abc`, 'de']],
  ['HTTP with a header in pieces', GET, ['HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r', '\nab']],
  ['HTTP in a long segment', GET, [sized(20_000) + 'x'.repeat(20_000)]],
  ['HTTP in chunks, with a trailer', GET, [CHUNKED, '3\r', '\nabc\r\n0\r\nSum: 1\r\n', '\r\n']],
  ['HTTP after chunks that were not captured', GET, [CHUNKED, LONG_CHUNK + LONG_CHUNK, '0\r\n\r\n']],
  ['HTTP that ends with the connection', GET, ['HTTP/1.0 200 OK\r\n\r\nabc']],
  ['HTTP after 100 Continue', GET, ['HTTP/1.1 100 Continue\r\n\r\n', `${sized(1)}a`]],
  ['HEAD', 'HEAD /users HTTP/1.1\r\n\r\n', [sized(10)]],
  ['304', GET, [sized(10, 304)]],
  ['HTTP/2', H2_GET, [H2_OK + frame2(0, 1, 1, 'abc')]],
  ['HTTP/2 with a reset after its end', H2_GET, [H2_OK, frame2(0, 1, 1, 'abc') + H2_RESET]],
  ['PostgreSQL', QUERY, [ROWS, READY]],
  ['Redis', REDIS_GET, [`$300\r\n${'x'.repeat(200)}`, `${'x'.repeat(100)}\r\n`]],
  ['memcached', 'get a\r\n', ['VALUE a 0 3\r\nabc\r\n', 'END\r\n']],
])('complete: %s', (_, request, segments) => {
  expect(observe(request, segments)).toMatchObject({ failures: 0, requests: [{ outcome: 'answered' }] });
});

test('an HTTP/2 stream that the server resets after its header is a failure', () => {
  expect(observe(H2_GET, [H2_OK, H2_RESET])).toMatchObject({ failures: 1, requests: [{ outcome: 'reset' }] });
});

test('a truncated error response is one failure', () => {
  expect(observe(GET, [sized(10, 503)])).toMatchObject({ failures: 1, requests: [{ outcome: 'error' }] });
});

test('a client that stops reading causes no failure', () => {
  expect(observe(GET, [sized(10)], { flags: FIN | ACK }).failures).toBe(0);
});

test('a response whose last segments the tap missed is not a failure', () => {
  const sequence = 1 + sized(10).length + 10;
  expect(observe(GET, [sized(10)], { isOutgoing: true, flags: FIN | ACK, sequence }).failures).toBe(0);
});

test('HTTP requests carry their status, and other protocols none', () => {
  const statuses = (request: string, response: string) =>
    observe(request, [response]).requests.map(({ status }) => status);
  expect(statuses(GET, sized(0, 404))).toEqual([404]);
  expect(statuses(GET + GET, sized(0, 200) + sized(0, 429))).toEqual([200, 429]);
  expect(statuses(H2_GET, frame2(1, 5, 1, '\x8d'))).toEqual([404]);
  expect(statuses(REDIS_GET, '+OK\r\n')).toEqual([undefined]);
});
