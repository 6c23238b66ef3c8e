import { expect, test } from 'vitest';
import { frame2, Wire } from './packets.testing.ts';

const ALICE = { peer: '10.0.0.2', peerPort: 40_000, localPort: 8080 };
const BOB = { peer: '10.0.0.3', peerPort: 40_000, localPort: 8080 };
const GET = 'GET /users/17?full=1 HTTP/1.1\r\nHost: api\r\n\r\n';
const ALIVE = 'POST /nodes/17/heartbeat HTTP/1.1\r\n\r\n';
const OK = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok';

test('messages at a regular interval are heartbeats, and others are not', () => {
  const wire = new Wire();
  const node = { peer: '10.0.0.4', peerPort: 45_000, localPort: 9000 };
  wire.open(ALICE);
  for (let count = 0; count < 6; count += 1) {
    wire.datagram(node, `HEARTBEAT ${count} load=0.${count}`);
    wire.exchange(ALICE, GET, OK, 100 * count);
    wire.nowMs += 1_000 - 100 * count + (count % 2) * 30;
  }
  const flows = wire.take();
  const beat = flows.find(({ port }) => port === 9000)?.beat;
  expect(beat).toMatchObject({ from: 'caller', intervalMs: expect.closeTo(1_000, -2) });
  wire.nowMs += 10_000;
  wire.datagram(node, 'BYE');
  expect(wire.take().find(({ port }) => port === 9000)?.beat).toBeNull();
});

test('gRPC calls can be heartbeats, and so can messages in a streaming call', () => {
  const wire = new Wire();
  const [ping, pong] = [frame2(6, 0, 0, '12345678'), frame2(6, 1, 0, '12345678')];
  wire.open(ALICE);
  wire.open(BOB);
  wire.exchange(BOB, frame2(1, 4, 1, '\x83'), frame2(1, 4, 1, '\x88'), 10);
  for (let stream = 1; stream < 13; stream += 2) {
    const call = frame2(1, 4, stream, '\x83\x44\x0f/members.A/Ping') + frame2(8, 0, stream, '\0\0\0\x05');
    wire.exchange(ALICE, call, frame2(1, 4, stream, '\x88'), 20);
    wire.exchange(ALICE, ping, pong, 80);
    wire.send({ ...BOB, text: frame2(0, 0, 1, 'alive') });
    wire.nowMs += 1_900;
  }
  const beat = { from: 'caller', intervalMs: 2_000 };
  const [calls, messages] = wire.take();
  expect([calls?.requests, messages?.requests].sort()).toEqual([6, 7]);
  for (const flow of [calls, messages]) expect(flow).toMatchObject({ protocol: 'http2', beat });
});

test('heartbeats that resume after an outage are recognized from the first message', () => {
  const wire = new Wire();
  const beganMs = wire.nowMs;
  wire.open(ALICE);
  for (const pauseMs of [1_000, 1_000, 1_000, 1_000, 30_000, 1_000, 1_000, 1_000, 0]) {
    wire.exchange(ALICE, ALIVE, OK, 0);
    if (pauseMs === 0 || wire.nowMs - beganMs > 5_000)
      expect(wire.take()[0]?.beat).toMatchObject({ intervalMs: 1_000 });
    else wire.take();
    wire.nowMs += pauseMs;
  }
});

test('regular requests that speed up are ordinary traffic, not stopped heartbeats', () => {
  const wire = new Wire();
  const ask = (times: number, everyMs: number) => {
    for (let count = 0; count < times; count += 1) {
      wire.exchange(ALICE, ALIVE, OK, 10);
      wire.nowMs += everyMs - 10;
    }
    return wire.take()[0]?.beat;
  };
  wire.open(ALICE);
  expect(ask(6, 1_000)).toMatchObject({ intervalMs: 1_000 });
  expect(ask(12, 100)).toBe('work');
  expect(ask(12, 100)).toBeNull();
});

/** `atS`: arrival time of each message, in seconds. */
const beatAfter = (atS: readonly number[], say: (wire: Wire, index: number) => void) => {
  const wire = new Wire();
  const beganMs = wire.nowMs;
  wire.open(ALICE);
  for (const [index, at] of atS.entries()) {
    wire.nowMs = beganMs + at * 1_000;
    say(wire, index);
  }
  return wire.take().find(({ beat }) => beat !== null)?.beat ?? null;
};
const every = (seconds: number, count: number) => Array.from({ length: count }, (_, index) => index * seconds);

test.each<[string, readonly number[], string]>([
  ['a polling client', every(1, 60), 'GET /items HTTP/1.1\r\n\r\n'],
  ['a client that stores ten messages', every(2, 10), 'POST /message HTTP/1.1\r\n\r\n{"text":"17"}'],
  ['a leader that replicates writes', every(1.2, 25), 'POST /replicate HTTP/1.1\r\n\r\n{"key":"a"}'],
  ['a client with a custom protocol', every(2, 10), '{"op":"put","key":"a17"}'],
])('%s sends no heartbeats, however regular its requests', (_, atS, text) => {
  expect(beatAfter(atS, (wire) => wire.exchange(ALICE, text, OK, 5))).toBeNull();
});

test.each([
  ['over HTTP', 'PUT /raft/append_entries HTTP/1.1\r\n\r\n{"term":3,"entries":[]}'],
  ['in a custom protocol', '{"type":"heartbeat","node":"data1","load":0.7}\n'],
  ['in Spanish', 'LATIDO nodo3'],
])('a heartbeat is recognized %s', (_, text) => {
  const beat = beatAfter(every(3, 6), (wire) => wire.send({ ...ALICE, text }));
  expect(beat).toMatchObject({ from: 'caller', intervalMs: 3_000 });
});

test('regular datagrams are heartbeats without a keyword, and a pause does not change their interval', () => {
  const node = { peer: '10.0.0.4', peerPort: 45_000, localPort: 9000 };
  const send = (wire: Wire) => wire.datagram(node, '\x82\xa1t\x03\xa1n\x01');
  expect(beatAfter([0, 3, 4, 9, 11, 12, 17, 18], send)).toBeNull();
  // The sender's clock keeps running while it is paused, so the first interval afterwards is short.
  expect(beatAfter([...every(5, 7), 50, 51, 55, 60], send)).toMatchObject({ intervalMs: 5_000 });
});

test("regular file chunks are not heartbeats, even if each request's first segment is short", () => {
  const wire = new Wire();
  wire.open(ALICE);
  for (let count = 0; count < 8; count += 1) {
    wire.send({ ...ALICE, text: 'POST /live HTTP/1.1\r\n\r\n' });
    wire.exchange(ALICE, 'x'.repeat(1_500), OK, 10);
    wire.nowMs += 790;
  }
  expect(wire.take()[0]).toMatchObject({ requests: 8, beat: null });
});

test('a regular loop through many kinds of request is not a heartbeat', () => {
  const wire = new Wire();
  wire.open(ALICE);
  for (let count = 0; count < 60; count += 1) {
    wire.exchange(ALICE, `GET /${'abcdef'[count % 6]} HTTP/1.1\r\n\r\n`, OK, 10);
    wire.nowMs += 90;
  }
  expect(wire.take()[0]).toMatchObject({ requests: 60, beat: null });
});
