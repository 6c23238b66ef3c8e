/** From the fault's decision to what the caller's tap reports. */
import { expect, test } from 'vitest';
import type { MessageEffect } from '../../shared/protocol/message-effects.ts';
import { CaptureCorrections } from './capture-corrections.ts';
import { Faults } from './faults-core.ts';
import { ACK, FIN, RST, SYN } from './packet.ts';
import { frame2, packetBytes, packetOf, Wire, type Segment } from './packets.testing.ts';
import { prefixOf } from './tcp-segments.ts';

const ENDS = { peer: '10.0.0.2', peerPort: 80, localPort: 40_000 };
const HANG: MessageEffect = { kind: 'hang', share: 1, halfway: true };
const GET = 'GET /users HTTP/1.1\r\n\r\n';
const sized = (length: number) => `HTTP/1.1 200 OK\r\nContent-Length: ${length}\r\n\r\n`;
const CHUNKED = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n';
const pg = (kind: string, body: string) => `${kind}\0\0\0${String.fromCharCode(body.length + 4)}${body}`;
const mysql = (id: number, body: string) => `${String.fromCharCode(body.length, 0, 0, id)}${body}`;
const record = (text: string, kind = 23) => `${String.fromCharCode(kind, 3, 3, 0, text.length)}${text}`;
const [H2_GET, H2_OK] = [frame2(1, 5, 1, '\x82'), frame2(1, 4, 1, '\x88')];
const [TLS_REQUEST, TLS_HEADERS] = [record('a'.repeat(40)), record('h'.repeat(90))];

/** A connection whose caller has the fault, and a tap. `receive` returns the bytes that reach the program. */
function connect(effect: MessageEffect, faults = faultsWith(effect), localPort = ENDS.localPort) {
  const { traffic } = new Wire();
  traffic.log.switch(true);
  const corrections = new CaptureCorrections(traffic);
  const sequences = { sent: 1, received: 1 };
  const decide = (segment: Partial<Segment>) => {
    const whole = { ...ENDS, localPort, ...segment };
    return { whole, ...faults.decide(packetOf(whole), 'out', 0, () => 0) };
  };
  function send(text: string, flags = ACK, atUs = 1e6): void {
    corrections.add(packetOf(decide({ isOutgoing: true, text, flags, sequence: sequences.sent }).whole, atUs), 1);
    sequences.sent += text.length;
  }
  function receive(text: string): string {
    const { whole, action, cut, breakAt } = decide({ text, sequence: sequences.received });
    if (action !== 'pass') corrections.replace(packetOf(whole), cut ? 'reset' : 'nothing', 1e6, breakAt);
    corrections.add(packetOf(whole, 1e6), 1);
    sequences.received += text.length;
    if (breakAt === undefined) return action === 'pass' ? text : '';
    return Buffer.from(prefixOf(packetBytes(whole), breakAt).bytes).toString('latin1', 40);
  }
  const outcomes = (atUs: number) => traffic.log.take(atUs).requests.map(({ outcome }) => outcome);
  return { send, receive, outcomes, decide, log: traffic.log };
}

function faultsWith(effect: MessageEffect): Faults {
  const faults = new Faults();
  faults.apply({ id: 'f', direction: 'out', peers: [ENDS.peer], effects: [effect], forMs: 1 });
  return faults;
}

const RESPONSES = [
  ['HTTP', GET, [`${sized(4)}abcd`], `${sized(4)}ab`],
  ['HTTP with a later body', GET, [sized(6), 'abcd', 'ef'], `${sized(6)}ab`],
  ['HTTP in chunks', GET, [`${CHUNKED}1\r\na\r\n1\r\nb\r\n`, '0\r\n\r\n'], `${CHUNKED}1\r\na\r`],
  ['HTTP without a body', GET, [sized(0)], 'HTTP/1.1 200 OK\r\nCo'],
  ['HTTP/2', H2_GET, [H2_OK, frame2(0, 1, 1, 'abcd')], H2_OK + frame2(0, 1, 1, 'abcd').slice(0, -2)],
  ['Redis', '*2\r\n$3\r\nGET\r\n$1\r\na\r\n', ['$8\r\nabcdefgh\r\n'], '$8\r\nabc'],
  [
    'MySQL',
    [mysql(1, '\0'.repeat(32)), mysql(0, '\x03SELECT a')],
    [mysql(1, 'ab') + mysql(2, 'cd')],
    `${mysql(1, 'ab')}\x02\0\0`,
  ],
  ['TLS', TLS_REQUEST, [TLS_HEADERS + record('b'.repeat(25))], `${TLS_HEADERS + record('b'.repeat(25))}`.slice(0, -15)],
] as const;

test.each(RESPONSES)('%s hangs halfway, and the caller waits until it gives up', (_, request, segments, arrived) => {
  const { send, receive, outcomes } = connect(HANG);
  for (const text of [request].flat()) send(text);
  expect(segments.map(receive).join('')).toBe(arrived);
  expect([outcomes(1.7e6), outcomes(3e6), outcomes(9e6)]).toEqual([[], ['waiting'], ['waiting']]);
  send('', RST, 10e6);
  expect(outcomes(11e6)).toEqual(['gave-up']);
});

test.each(RESPONSES)('%s is cut halfway, and the caller has a reset', (_, request, segments, arrived) => {
  const { send, receive, outcomes } = connect({ kind: 'cut', share: 1, halfway: true });
  for (const text of [request].flat()) send(text);
  expect(segments.map(receive).join('')).toBe(arrived);
  expect(outcomes(3e6)).toEqual(['reset']);
});

test("PostgreSQL's login passes, and its first query hangs halfway", () => {
  const { send, receive, outcomes } = connect(HANG);
  const [ready, rows] = [pg('Z', 'I'), pg('T', 'columns') + pg('D', 'a row of some length')];
  send('', SYN);
  send('\0\0\0\x12\0\x03\0\0user\0app\0\0');
  expect(receive(ready)).toBe(ready);
  send(pg('Q', 'SELECT * FROM orders\0'));
  expect(receive(rows + ready)).toBe(rows.slice(0, 24));
  expect(outcomes(9e6)).toEqual(['waiting']);
});

test.each([
  ['a stream that pauses between chunks', [CHUNKED, '1\r\na\r\n']],
  ['a download that its caller does not read', [sized(900_000), 'a'.repeat(40_000)]],
  ['a response that arrives in parts', [sized(4), 'ab', 'cd']],
])('without a fault, %s is answered', (_, segments) => {
  const { send, receive, outcomes } = connect({ kind: 'loss', share: 0 });
  send(GET);
  segments.forEach(receive);
  const early = outcomes(3e6);
  send('', FIN | ACK, 4e6);
  expect([...early, ...outcomes(9e6)]).toEqual(['answered']);
});

test('with `some`, half of the connections hang halfway, and the others get nothing', () => {
  const faults = faultsWith({ ...HANG, halfway: 'some' });
  const arrived = [1, 2, 3, 4].map((port) => {
    const { send, receive } = connect(HANG, faults, port);
    send(GET);
    return receive(`${sized(4)}abcd`);
  });
  expect(arrived).toEqual(['', `${sized(4)}ab`, `${sized(4)}ab`, '']);
});

test('the first half passes the queue, and a retransmission of the rest is held', () => {
  const { send, receive, decide } = connect(HANG);
  send(GET);
  const text = receive(`${sized(4)}abcd`);
  expect(decide({ text, sequence: 1 })).toMatchObject({ action: 'pass' });
  expect(decide({ text: 'cd', sequence: 1 + text.length })).toMatchObject({ until: 'f' });
});

test.each([
  [HANG, true],
  [{ kind: 'hang', share: 1 } as const, undefined],
])('a call is reported as stalled only if its response began: %j', (effect, isStalled) => {
  const { send, receive, log } = connect(effect);
  send(GET);
  receive(`${sized(4)}abcd`);
  const waiting = log.take(3e6).requests;
  send('', RST, 4e6);
  expect([...waiting, ...log.take(5e6).requests].map((one) => one.isStalled)).toEqual([isStalled, isStalled]);
});
