/** Individual requests: their start and response times, and their outcomes. */
import { expect, test } from 'vitest';
import { ACK, FIN, RST, SYN } from './packet.ts';
import { frame2, Wire, type Ends } from './packets.testing.ts';

const ALICE: Ends = { peer: '10.0.0.2', peerPort: 40_000, localPort: 8080 };
const OUT = { isOutgoing: true };
const GET = 'GET /users/17 HTTP/1.1\r\nHost: api\r\n\r\n';
const OK = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok';
const set = (key: string) => `*3\r\n$3\r\nSET\r\n$1\r\n${key}\r\n$1\r\n1\r\n`;
const message = (kind: string, content = '') => `${kind}\0\0\0${String.fromCharCode(content.length + 4)}${content}`;

function logging(): Wire {
  const wire = new Wire();
  wire.traffic.log.switch(true);
  wire.open(ALICE);
  return wire;
}

/** Times in milliseconds since `fromMs`, in request order. */
function taken(wire: Wire, fromMs: number) {
  const { requests } = wire.traffic.log.take(wire.nowMs * 1_000);
  return requests
    .flatMap(({ command, outcome, each }) =>
      each.map(([, askedUs, sent, answered, ended, trace = null]) => {
        const times = [0, sent, answered, ended].map((us) => us && Math.round(us / 1_000));
        const askedMs = Math.round(askedUs / 1_000 - fromMs);
        return { command, outcome, trace, times: times.map((ms) => (ms === null ? null : askedMs + ms)) };
      }),
    )
    .toSorted((a, b) => Number(a.times[3]) - Number(b.times[3]));
}

test.each([
  ['traceparent: 00-ID-b7ad6b7169203331-01', [true]],
  ['x-request-id: ID', []],
])('only a W3C trace id is marked as one: %s', (header, mark) => {
  const id = '0af7651916cd43dd8448eb211c80319c';
  const wire = logging();
  wire.send({ ...ALICE, text: `GET / HTTP/1.1\r\n${header.replace('ID', id)}\r\n\r\n` });
  wire.nowMs += 2_000;
  const { requests } = wire.traffic.log.take(wire.nowMs * 1_000);
  expect(requests.flatMap(({ each }) => each.map((line) => line.slice(5)))).toEqual([[id, ...mark]]);
});

test('an entry has the times of the first and last bytes of both request and response', () => {
  const wire = logging();
  const fromMs = wire.nowMs;
  wire.send({
    ...ALICE,
    text: 'POST /orders HTTP/1.1\r\nTraceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01\r\n\r\n',
  });
  wire.nowMs += 10;
  wire.send({ ...ALICE, text: 'the content' });
  wire.nowMs += 30;
  wire.send({ ...ALICE, ...OUT, text: 'HTTP/1.1 503 Busy\r\n\r\n' });
  wire.nowMs += 5;
  wire.send({ ...ALICE, ...OUT, text: 'the rest' });
  expect(taken(wire, fromMs)).toEqual([]);
  wire.nowMs += 10;
  wire.send({ ...ALICE, text: GET });
  const trace = '0af7651916cd43dd8448eb211c80319c';
  expect(taken(wire, fromMs)).toEqual([{ command: 'POST /orders', outcome: 'error', trace, times: [0, 10, 40, 45] }]);
});

test.each([
  ['the caller closes the connection', { flags: FIN | ACK }, 'gave-up'],
  ['the caller resets the connection', { flags: RST }, 'gave-up'],
  ['the callee resets the connection', { ...OUT, flags: RST }, 'reset'],
  ['the callee closes the connection', { ...OUT, flags: FIN | ACK }, 'reset'],
])('%s while a request is pending', (_, end, outcome) => {
  const wire = logging();
  const fromMs = wire.nowMs;
  wire.send({ ...ALICE, text: GET });
  wire.nowMs += 1_500;
  expect(taken(wire, fromMs)).toMatchObject([{ outcome: 'waiting', times: [0, 0, null, null] }]);
  wire.send({ ...ALICE, ...end });
  wire.nowMs += 1_500;
  wire.take();
  expect(taken(wire, fromMs)).toMatchObject([{ command: 'GET /users/*', outcome, times: [0, 0, null, 1_500] }]);
  expect(taken(wire, fromMs)).toEqual([]);
});

test('refused and unanswered connection attempts are logged', () => {
  const wire = logging();
  const fromMs = wire.nowMs;
  wire.send({ ...ALICE, peerPort: 2, flags: SYN });
  wire.send({ ...ALICE, peerPort: 2, ...OUT, flags: RST | ACK });
  wire.send({ ...ALICE, peerPort: 3, flags: SYN });
  wire.nowMs += 3_000;
  wire.take();
  const attempt = { command: null, trace: null };
  expect(taken(wire, fromMs)).toEqual([
    { ...attempt, outcome: 'refused', times: [0, 0, null, 0] },
    { ...attempt, outcome: 'unanswered', times: [0, 0, null, 3_000] },
  ]);
});

test('each pipelined command has its own outcome', () => {
  const wire = logging();
  wire.send({ ...ALICE, text: set('a') + set('b') + set('c') });
  wire.nowMs += 2;
  wire.send({ ...ALICE, ...OUT, text: '+OK\r\n-ERR full\r\n' });
  wire.nowMs += 3;
  wire.send({ ...ALICE, ...OUT, text: '+OK\r\n' });
  wire.nowMs += 600;
  expect(taken(wire, wire.nowMs - 605)).toMatchObject([
    { command: 'SET', outcome: 'answered', times: [0, 0, 2, 2] },
    { command: 'SET', outcome: 'error', times: [0, 0, 2, 2] },
    { command: 'SET', outcome: 'answered', times: [0, 0, 5, 5] },
  ]);
  expect(wire.take()[0]?.commands).toMatchObject([{ name: 'SET', requests: 3, errors: 1 }]);
});

test('pipelined requests get distinct start times', () => {
  const wire = logging();
  wire.exchange(ALICE, set('a') + set('b'), '+OK\r\n+OK\r\n', 2);
  wire.nowMs += 600;
  const asked = wire.traffic.log
    .take(wire.nowMs * 1_000)
    .requests.flatMap(({ each }) => each.map(([, askedUs]) => askedUs));
  expect((asked[1] ?? 0) - (asked[0] ?? 0)).toBe(1);
});

test('PostgreSQL: a query and its error', () => {
  const wire = logging();
  const fromMs = wire.nowMs;
  wire.exchange(
    ALICE,
    message('Q', 'SELECT * FROM orders\0'),
    message('E', 'SERROR\0C42P01\0\0') + message('Z', 'I'),
    4,
  );
  wire.nowMs += 600;
  expect(taken(wire, fromMs)).toMatchObject([{ command: 'SELECT orders', outcome: 'error', times: [0, 0, 4, 4] }]);
});

test('PostgreSQL: a query whose parameters span several segments', () => {
  const wire = logging();
  const fromMs = wire.nowMs;
  const long = `B\0\0\x4e\x20${'\0'.repeat(8)}${'x'.repeat(19_988)}`;
  const asked = `${message('P', '\0INSERT INTO orders VALUES ($1)\0\0\0')}${long}${message('E', '\0\0\0\0\0')}${message('S')}`;
  wire.send({ ...ALICE, text: asked.slice(0, 14_000) });
  wire.exchange(ALICE, asked.slice(14_000), message('C', 'INSERT 0 1\0') + message('Z', 'I'), 4);
  wire.nowMs += 600;
  expect(taken(wire, fromMs)).toMatchObject([{ command: 'INSERT orders', outcome: 'answered', times: [0, 0, 4, 4] }]);
});

test('gRPC: a call ends with its stream, and may fail in its trailers', () => {
  const wire = logging();
  const fromMs = wire.nowMs;
  const id = '\x40\x0btraceparent\x3700-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';
  for (const stream of [1, 3]) wire.send({ ...ALICE, text: frame2(1, 5, stream, `\x83${id}`) });
  wire.nowMs += 10;
  for (const stream of [3, 1]) wire.send({ ...ALICE, ...OUT, text: frame2(1, 4, stream, '\x88') });
  wire.nowMs += 10;
  wire.send({ ...ALICE, ...OUT, text: frame2(0, 0, 1, 'x') + frame2(1, 5, 1, '\x00\x0bgrpc-status\x0213') });
  const trace = '0af7651916cd43dd8448eb211c80319c';
  expect(taken(wire, fromMs)).toMatchObject([{ outcome: 'error', trace, times: [0, 0, 10, 20] }]);
  wire.nowMs += 10;
  wire.send({ ...ALICE, ...OUT, text: frame2(0, 1, 3, 'x') });
  expect(taken(wire, fromMs)).toMatchObject([{ outcome: 'answered', trace, times: [0, 0, 10, 30] }]);
});

/** A client resumes a TLS session with a ticket, and the server may send a new one of similar length. */
test.each([
  ['only the response', [143]],
  ['a ticket and the response', [282, 143]],
])('TLS: the first request of a resumed session is reported promptly, given %s', (_, sizes) => {
  const wire = logging();
  const data = (size: number) => `\x17\x03\x03${String.fromCharCode(size >> 8, size & 255)}${'x'.repeat(size)}`;
  const ticket = `\0\x29\0\xf6\0\xf4\0\xf0${'t'.repeat(240)}`;
  const hello = `\x03\x03${'r'.repeat(32)}\0\0\x02\x13\x02\x01\0\0\xff${ticket}`;
  const fromMs = wire.nowMs;
  wire.exchange(ALICE, `\x16\x03\x01\x01\x20\x01\0\x01\x1c${hello}`, data(69), 1);
  wire.send({ ...ALICE, text: data(69) + data(88) });
  for (const size of sizes) {
    wire.nowMs += 30;
    wire.send({ ...ALICE, ...OUT, text: data(size) });
  }
  wire.nowMs += 600;
  const endedMs = 1 + 30 * sizes.length;
  expect(taken(wire, fromMs)).toMatchObject([{ outcome: 'answered', times: [0, 1, endedMs, endedMs] }]);
});

test('nothing is retained while logging is off', () => {
  const wire = logging();
  wire.exchange(ALICE, GET, OK, 1);
  wire.traffic.log.switch(false);
  wire.exchange(ALICE, GET, OK, 1);
  wire.nowMs += 600;
  expect(taken(wire, 0)).toEqual([]);
});
