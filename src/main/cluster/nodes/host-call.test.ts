import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { handleHostCall } from './host-call.ts';
import { WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';

const servers: Server[] = [];
afterEach(() => servers.splice(0).forEach((server) => server.close()));

/** Responds to every request with `text` and records it in `seen`; resolves to the port. */
async function serve(host: string, seen: string[], text = ''): Promise<number> {
  const server = createServer((request, response) => {
    let body = '';
    request.on('data', (chunk: Buffer) => (body += chunk.toString()));
    request.on('end', () => {
      seen.push(`${request.method} ${request.url} ${body}`);
      response.end(text);
    });
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, host, resolve));
  return (server.address() as AddressInfo).port;
}

test('calls a program on loopback, and sends the master its response or the error', async () => {
  const responses: string[] = [];
  const calls: string[] = [];
  const master = { base: `http://127.0.0.1:${await serve('127.0.0.1', responses)}`, secret: 'secret' };
  const port = await serve('127.0.0.1', calls, 'fine');
  await handleHostCall(master, {
    id: 7,
    method: 'POST',
    port,
    path: '/receive-task',
    json: { id: 'a' },
    timeoutMs: WAIT_TIMEOUT_MS,
  });
  await handleHostCall(master, { id: 8, method: 'GET', port: 1, path: '/health', timeoutMs: WAIT_TIMEOUT_MS });
  expect(calls).toEqual(['POST /receive-task {"id":"a"}']);
  expect(responses).toEqual([
    'POST /control/host-answer {"id":7,"answer":{"reached":true,"status":200,"text":"fine"}}',
    'POST /control/host-answer {"id":8,"answer":{"reached":false,"reason":"it cannot be reached (ECONNREFUSED)"}}',
  ]);
});

test('aborts an endless response', async () => {
  const responses: string[] = [];
  const master = { base: `http://127.0.0.1:${await serve('127.0.0.1', responses)}`, secret: 'secret' };
  const endless = createServer((_, response) => {
    const write = (): void => {
      while (response.write('x'.repeat(10_000)));
    };
    response.on('drain', write);
    write();
  });
  servers.push(endless);
  await new Promise<void>((resolve) => endless.listen(0, '127.0.0.1', resolve));
  const { port } = endless.address() as AddressInfo;
  await handleHostCall(master, { id: 1, method: 'GET', port, path: '/health', timeoutMs: WAIT_TIMEOUT_MS });
  expect(responses).toEqual([expect.stringContaining('"reached":false,"reason":"it answered more than 65536 bytes"')]);
});
