/** Messages that a server pushes count one by one; keepalives do not count. */
import { expect, test } from 'vitest';
import { Wire } from './packets.testing.ts';
import { replay } from './recorded.testing.ts';

const ENDS = { peer: '10.0.0.2', peerPort: 40_000, localPort: 8080 };
const chunk = (text: string): string => `${text.length.toString(16)}\r\n${text}\r\n`;
const streamOf = (type: string): string =>
  `HTTP/1.1 200 OK\r\nContent-Type: ${type}\r\nTransfer-Encoding: chunked\r\n\r\n`;

/** Counts a response, followed by one segment per second. Segments that start with `>` are the caller's. */
function countsOf(response: string, segments: readonly string[]) {
  const wire = new Wire();
  wire.open(ENDS);
  wire.exchange(ENDS, 'GET /events HTTP/1.1\r\n\r\n', response, 1);
  for (const text of segments) {
    wire.nowMs += 1_000;
    wire.send({ ...ENDS, isOutgoing: !text.startsWith('>'), text: text.replace(/^>/, '') });
  }
  return wire.take()[0];
}

test('server-sent events count once each, however they are chunked', () => {
  const chunks = ['data: a\n\ndata: b\ndata: c\n\n', ': ping\n\n', 'id: 3\r\ndata: d\r\n', '\r\n', 'data', ': e\n\n'];
  const flow = countsOf(streamOf('text/event-stream') + chunk('data: first\n\n'), chunks.map(chunk));
  expect(flow).toMatchObject({ requests: 6, pushed: 5, errors: 0 });
});

test.each([
  ['application/json', 3],
  ['text/html', 0],
])('lines of a slow %s response are %i messages', (type, pushed) => {
  expect(countsOf(streamOf(type), [...['{}\n', '{}\n', '{}\n'].map(chunk), '0\r\n\r\n'])).toMatchObject({ pushed });
});

test('WebSocket pings and pongs are neither messages nor requests', () => {
  const [message, ping, pong] = ['\x81\x02hi', '\x89\0', '>\x8a\x80mask'];
  const flow = countsOf('HTTP/1.1 101 Switching Protocols\r\n\r\n', [message, ping, pong, message, ping, pong]);
  expect(flow).toMatchObject({ requests: 3, pushed: 2, waiting: 0 });
});

test('the ten events of an etcd watch are pushed, and its gRPC calls have their real names', () => {
  const { flow, commands } = replay('etcd-client');
  expect(flow.pushed).toBe(10);
  expect(commands).toMatchObject({ 'message /etcdserverpb.Watch/Watch': 10, 'POST /etcdserverpb.KV/Put': 10 });
  expect(replay('etcd-client', 8_700).flow.pushed).toBe(8);
});

test('heartbeats are not missing while the same connection carries data instead', () => {
  const wire = new Wire();
  wire.open(ENDS);
  for (let second = 0; second < 30; second += 1) {
    wire.nowMs += 1_000;
    if (second < 6) wire.exchange(ENDS, 'PING\r\n', 'PONG\r\n', 0);
    else wire.send({ ...ENDS, text: 'PUB orders 2\r\nhi\r\n' });
  }
  expect(wire.take()).toMatchObject([{ protocol: 'nats', beat: { intervalMs: 1_000, lastSeenMs: wire.nowMs } }]);
});
