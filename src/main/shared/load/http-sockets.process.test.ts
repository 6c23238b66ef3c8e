import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { HttpSockets } from './http-sockets.ts';

const REQUEST = Buffer.from('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n');
const CLIENT_LIMIT_MS = 100;

/** Connects to a new server. `ends` collects the status or error of each request. */
async function connectTo(listener: http.RequestListener, nowMs = () => 0) {
  const server = http.createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const ends: string[] = [];
  const sockets = new HttpSockets({
    target: {
      host: '127.0.0.1',
      port,
      tls: false,
      insecure: false,
      isHead: false,
      task: false,
      idempotent: true,
      requests: [],
      good: [],
    },
    addresses: [{ address: '127.0.0.1', family: 4 }],
    timeoutMs: CLIENT_LIMIT_MS,
    nowMs,
    events: { responded: (_, { status }) => ends.push(String(status)), failed: (_, kind) => ends.push(kind) },
  });
  onTestFinished(() => {
    sockets.close();
    server.close();
  });
  return { sockets, ends };
}

test('opens a new connection after unsolicited data on an idle one', async () => {
  let sendUnsolicited = () => {};
  const { sockets, ends } = await connectTo((request, response) => {
    sendUnsolicited = () => request.socket.end('HTTP/1.1 408 Request Timeout\r\nConnection: close\r\n\r\n');
    response.end('ok');
  });
  sockets.send(0, REQUEST);
  await expect.poll(() => ends).toEqual(['200']);
  sendUnsolicited();
  await expect.poll(() => sockets.openCount).toBe(0);
  sockets.send(1, REQUEST);
  await expect.poll(() => ends).toEqual(['200', '200']);
});

test.each([
  [CLIENT_LIMIT_MS - 1, '200'],
  [CLIENT_LIMIT_MS + 5, 'timeout'],
])('a response after %i ms ends as %s, without a sweep', async (latencyMs, end) => {
  let clockMs = 0;
  const respond: http.RequestListener = (_, response) => {
    clockMs += latencyMs;
    response.end('ok');
  };
  const { sockets, ends } = await connectTo(respond, () => clockMs);
  sockets.send(0, REQUEST);
  await expect.poll(() => ends).toEqual([end]);
});
