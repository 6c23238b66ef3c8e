import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { HttpSockets } from './http-sockets.ts';

test('opens a new connection after unsolicited data on an idle one', async () => {
  let said = () => {};
  const server = http.createServer((request, response) => {
    said = () => request.socket.end('HTTP/1.1 408 Request Timeout\r\nConnection: close\r\n\r\n');
    response.end('ok');
  });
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
    timeoutMs: 10_000,
    nowMs: () => performance.now(),
    events: { responded: (_, { status }) => ends.push(String(status)), failed: (_, kind) => ends.push(kind) },
  });
  const request = Buffer.from('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n');
  sockets.send(0, request);
  await expect.poll(() => ends).toEqual(['200']);
  said();
  await expect.poll(() => sockets.openCount).toBe(0);
  sockets.send(1, request);
  await expect.poll(() => ends).toEqual(['200', '200']);
  sockets.close();
  server.close();
});
