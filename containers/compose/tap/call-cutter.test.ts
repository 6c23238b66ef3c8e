import { expect, test } from 'vitest';
import { CallCutter } from './call-cutter.ts';
import { CallTrackers } from './call-tracker.ts';
import { CaptureCorrections } from './capture-corrections.ts';
import { ACK, RST, SYN } from './packet.ts';
import { packetBytes, packetOf, Wire } from './packets.testing.ts';

const ENDS = { peer: '10.0.0.2', peerPort: 40_000, localPort: 5432 };
const resp = (...words: string[]) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
const pg = (kind: string, body: string) => `${kind}\0\0\0${String.fromCharCode(body.length + 4)}${body}`;
const READY = pg('Z', 'I');

/** Opens a connection, and returns a function that sends a request and gives the verdict on its response. */
function connect(cutter: CallCutter): (request: string, response: string) => string {
  const sequences = { caller: 1, callee: 1 };
  const send = (from: 'caller' | 'callee', text: string) => {
    const packet = packetOf({ ...ENDS, text, isOutgoing: from === 'callee', sequence: sequences[from] });
    sequences[from] += text.length;
    const verdict = cutter.decide(packet, 1, from === 'caller', 0);
    return typeof verdict === 'string' ? verdict : { before: 'unserved', after: 'cut' }[verdict.side];
  };
  expect(cutter.decide(packetOf({ ...ENDS, flags: SYN }), 1, true, 0)).toBe('pass');
  return (request, response) => {
    expect(send('caller', request)).toBe('pass');
    return send('callee', response);
  };
}

test("PostgreSQL's login, setup and PREPARE pass, and the response to the write is cut", () => {
  const call = connect(new CallCutter({ kind: 'cut', share: 1 }));
  expect([
    call('\0\0\0\x12\0\x03\0\0user\0app\0\0', pg('R', '\0\0\0\x03')),
    call(pg('p', 'secret\0'), pg('R', '\0\0\0\0') + READY),
    call(pg('Q', 'SET search_path TO app\0'), pg('C', 'SET\0') + READY),
    call(pg('Q', 'select pg_catalog.version()\0'), pg('C', 'SELECT 1\0') + READY),
    call(pg('Q', 'BEGIN\0'), pg('C', 'BEGIN\0') + READY),
    call(pg('P', 's\0INSERT INTO orders VALUES ($1)\0\0\0') + pg('S', ''), pg('1', '') + READY),
  ]).toEqual(Array.from({ length: 6 }, () => 'pass'));
  expect(call(pg('B', '\0s\0') + pg('E', '\0') + pg('S', ''), pg('2', '') + READY)).toBe('cut');
  expect(call('', 'the rest')).toBe('stale');
});

test('at 50 %, cuts alternate over calls, and handshakes on new connections do not count', () => {
  const cutter = new CallCutter({ kind: 'cut', share: 0.5 });
  const verdicts: string[] = [];
  for (let call = connect(cutter); verdicts.length < 5;) {
    for (const setup of [resp('HELLO', '3'), resp('AUTH', 'x'), resp('INFO')])
      expect(call(setup, '+OK\r\n')).toBe('pass');
    verdicts.push(call(resp('INCR', 'n'), ':1\r\n'));
    if (verdicts.at(-1) === 'cut') call = connect(cutter);
  }
  expect(verdicts).toEqual(['cut', 'pass', 'cut', 'pass', 'cut']);
  expect(cutter.counts).toEqual({ of: 5, affected: 3 });
});

test('an interim response passes, because the call is not served yet', () => {
  const call = connect(new CallCutter({ kind: 'cut', share: 1 }));
  expect(call('POST /orders HTTP/1.1\r\nExpect: 100-continue\r\n\r\n', 'HTTP/1.1 100 Continue\r\n\r\n')).toBe('pass');
  expect(call('{}', 'HTTP/1.1 201 Created\r\n\r\n')).toBe('cut');
});

const REQUEST = 'POST /orders HTTP/1.1\r\n\r\n';
const LONG_RESPONSE = 'HTTP/1.1 201 Created\r\nContent-Length: 9000\r\n\r\nabc';

function corrected() {
  const { traffic } = new Wire();
  traffic.log.switch(true);
  const corrections = new CaptureCorrections(traffic);
  const logged = () => {
    corrections.flush(9e6);
    traffic.take(9e6);
    return traffic.log.take(9e6).requests;
  };
  return { corrections, logged };
}

test('the callee logs the true outcome of a cut call, although the capture is read after the cut', () => {
  const { corrections, logged } = corrected();
  const response = { ...ENDS, isOutgoing: true, text: LONG_RESPONSE };
  corrections.insert({ bytes: packetBytes(response), isOutgoing: true, atUs: 2e6 }, 'cut');
  corrections.replace(packetOf(response), 'nothing', 2e6);
  corrections.add(packetOf({ ...ENDS, text: REQUEST }, 1e6), 1);
  corrections.add(packetOf({ ...ENDS, isOutgoing: true, flags: RST | ACK }, 2e6 + 1), 1);
  expect(logged()).toMatchObject([{ command: 'POST /orders', outcome: 'answered', status: 201, isCut: true }]);
});

test.each([
  ['reset', 'reset'],
  ['nothing', 'waiting'],
] as const)('a response that the caller captures but gets as %s is logged as %s', (by, outcome) => {
  const { corrections, logged } = corrected();
  const ends = { peer: '10.0.0.2', peerPort: 80, localPort: 40_000 };
  corrections.replace(packetOf({ ...ends, text: LONG_RESPONSE }), by, 2e6);
  corrections.add(packetOf({ ...ends, isOutgoing: true, text: REQUEST }, 1e6), 1);
  corrections.add(packetOf({ ...ends, text: LONG_RESPONSE }, 2e6), 1);
  expect(logged()).toMatchObject([{ direction: 'out', outcome }]);
});

test('a connection that is refused before it leaves the caller is logged', () => {
  const { corrections, logged } = corrected();
  const bytes = packetBytes({ peer: '10.0.0.2', peerPort: 443, localPort: 40_000, isOutgoing: true, flags: SYN });
  corrections.insert({ bytes, isOutgoing: true, atUs: 1e6 }, 'refused');
  expect(logged()).toMatchObject([{ direction: 'out', port: 443, outcome: 'refused' }]);
});

test.each([
  [REQUEST, 'POST /orders'],
  [resp('BRPOP', 'jobs', '0'), 'BRPOP'],
  ['PUB orders 1\r\n2\r\n', 'PUB orders'],
])('%#: the callee logs a request that was cut before it was served', (text, command) => {
  const { corrections, logged } = corrected();
  corrections.replace(packetOf({ ...ENDS, text }), 'unserved', 1e6);
  corrections.add(packetOf({ ...ENDS, text }, 1e6), 1);
  corrections.add(packetOf({ ...ENDS, isOutgoing: true, flags: RST }, 1e6 + 1), 1);
  expect(logged()).toMatchObject([{ command, outcome: 'reset', isUnserved: true }]);
});

test('in turn, a write is cut after it is served, then passes for its retry, and is then cut before', () => {
  const cutter = new CallCutter({ kind: 'cut', share: 1, isInTurn: true });
  const verdicts = [0, 1, 2, 3, 4].map((key) => {
    const decide = (segment: object, isOfCaller: boolean) =>
      cutter.decide(packetOf({ ...ENDS, ...segment }), key, isOfCaller, key * 300);
    // The second packet of the caller is a retransmission.
    const request = [decide({ text: REQUEST }, true), decide({ text: REQUEST }, true)];
    return request[0] === 'pass' ? decide({ text: LONG_RESPONSE, isOutgoing: true }, false) : request;
  });
  expect(verdicts).toEqual([{ side: 'after' }, 'pass', 'pass', 'pass', [{ side: 'before' }, 'stale']]);
});

/** The positions that may be cut on a new connection. Even segments are the caller's, and odd ones the callee's. */
function positionsIn(segments: readonly string[], trackers = new CallTrackers()) {
  const tracker = trackers.of(packetOf({ ...ENDS, flags: SYN }), 1, true, 0);
  const sequences = [1, 1];
  return segments.flatMap((text, index) => {
    const sequence = sequences[index % 2] ?? 0;
    sequences[index % 2] = sequence + text.length;
    if (text === '') return [];
    const packet = packetOf({ ...ENDS, text, sequence, isOutgoing: index % 2 === 1 });
    if (index % 2 === 0) return tracker.readRequest(packet, 0) ?? [];
    const position = tracker.readResponse(packet)?.position;
    return position?.role === 'login' ? position : [];
  });
}
const queries = (...texts: string[]) => positionsIn(texts.flatMap((text) => [pg('Q', `${text}\0`), READY]));

test.each([
  ['SELECT * FROM orders WHERE id IN (1)', 'read'],
  ['SELECT 1', 'read'],
  ['SELECT place_order(1)', 'write'],
  ['SELECT * FROM place_order(1)', 'write'],
  ['BEGIN', 'begin'],
  ['BEGIN; INSERT INTO t VALUES (1); COMMIT', 'write'],
  ['SET search_path TO app', 'setup'],
  ['COMMIT', 'write'],
])('%s is a %s', (text, role) => {
  expect(queries(text)).toMatchObject([{ role }]);
});

test.each([
  ['$JS.API.CONSUMER.MSG.NEXT.orders.billing', 'read'],
  ['$JS.ACK.orders.billing', 'write'],
])('in NATS, a message to %s is a %s', (subject, role) => {
  const segments = ['CONNECT {}\r\nPING\r\n', 'PONG\r\n', `PUB ${subject} _INBOX.a 2\r\n{}\r\n`];
  expect(positionsIn(segments).at(-1)).toMatchObject({ role });
});

test('each transaction that writes has a COMMIT of its own, and the others end with a read', () => {
  const commits = ['DELETE FROM a', 'DELETE FROM b', 'SELECT 1'].map((text) => queries('BEGIN', text, 'COMMIT')[2]);
  expect(commits.map((commit) => commit?.role)).toEqual(['write', 'write', 'read']);
  expect(commits[0]?.name).not.toBe(commits[1]?.name);
});

test('scripts, keys and statements prepared before the fault are positions of their own', () => {
  const bind = (name: string) => pg('B', `\0${name}\0`) + pg('E', '\0') + pg('S', '');
  const requests = [
    ...['a', 'b'].flatMap((name) => [resp('EVALSHA', name.repeat(40), '0'), resp('INCR', `${name}:1`), bind(name)]),
    resp('INCR', 'a:2'),
  ];
  const positions = requests.flatMap((request) => positionsIn([request]));
  expect(positions.map(({ role }) => role)).toEqual(requests.map(() => 'write'));
  expect(new Set(positions.map(({ name }) => name)).size).toBe(6);
});

test("MySQL's login is cut only once the server has accepted it, and never under TLS", () => {
  const packet = (id: number, body: string) => `${String.fromCharCode(body.length, 0, 0, id)}${body}`;
  const [greeting, login] = [packet(0, '\n8.0\0'), packet(1, '\0'.repeat(32))];
  const plain = ['', greeting, login, packet(2, '\xfeswitch'), packet(3, 'secret')];
  expect(positionsIn(plain)).toEqual([]);
  expect(positionsIn([...plain, packet(4, '\0\0\0')])).toMatchObject([{ role: 'login', isCutAfter: true }]);
  const [hello, data] = ['\x16\x03\x03\0\x02\x01\0', '\x17\x03\x03\0\x02ab'];
  const encrypted = ['', greeting, login + hello, hello, data, data, data, data, data, data];
  expect(positionsIn(encrypted)).toEqual([]);
  expect(positionsIn([...encrypted, data])).toMatchObject([{ role: 'write' }]);
  expect(positionsIn([hello])).toMatchObject([{ role: 'login' }]);
  // A gate must see the statement that follows the shortest login.
  const ofGate = (segments: string[]) => positionsIn(segments, new CallTrackers({ mysqlLoginCalls: 1 }));
  const upgraded = ['', greeting, login, '', hello, hello, data, data, data, data, data, data];
  expect([positionsIn(upgraded).length, ofGate(upgraded).length]).toEqual([0, 2]);
  expect([ofGate(plain), ofGate(encrypted)]).toMatchObject([[], [{ role: 'write' }, { role: 'write' }]]);
});

test("a consumer's acknowledgement is a position, unlike its heartbeat", () => {
  const ack = `\x01\0\x01\0\0\0\x0d\0\x3c\0\x50${'\0'.repeat(9)}\xce`;
  const segments = ['AMQP\0\0\x09\x01', '', '\x08\0\0\0\0\0\0\xce', '', ack];
  expect(positionsIn(segments).map(({ name }) => name)).toEqual(['login', 'ack']);
});
