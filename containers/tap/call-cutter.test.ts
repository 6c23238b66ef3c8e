import { expect, test } from 'vitest';
import { CallCutter } from './call-cutter.ts';
import { CaptureCorrections } from './capture-corrections.ts';
import { ACK, Packet, RST, SYN } from './packet.ts';
import { packetBytes, Wire, type Segment } from './packets.testing.ts';

const ENDS = { peer: '10.0.0.2', peerPort: 40_000, localPort: 5432 };
const resp = (...words: string[]) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
const pg = (kind: string, body: string) => `${kind}\0\0\0${String.fromCharCode(body.length + 4)}${body}`;
const READY = pg('Z', 'I');

function packetOf(segment: Segment, atUs = 0): Packet {
  const [packet, bytes] = [new Packet(), packetBytes(segment)];
  packet.read(bytes, 0, bytes.length, segment.isOutgoing ?? false, false);
  return Object.assign(packet, { atUs });
}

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
