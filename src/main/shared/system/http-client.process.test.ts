import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { SELF_SIGNED } from '../load/self-signed.testing.ts';
import { probe, sendRequest } from './http-client.ts';

let server: http.Server;
let over: AbortController;
let deadline: AbortController;
beforeEach(async () => {
  [over, deadline] = [new AbortController(), new AbortController()];
  server = http.createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
});
afterEach(() => {
  over.abort();
  server.closeAllConnections();
  server.close();
});

const send = (more: Partial<Parameters<typeof sendRequest>[1]> = {}): ReturnType<typeof sendRequest> =>
  sendRequest(
    `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    { method: 'GET', headers: {}, body: null, ...more },
    { defaultHeaders: {}, deadline: deadline.signal, signal: over.signal },
  );

test('sends a binary body byte for byte, and header values as UTF-8', async () => {
  const arrived = once(server, 'request');
  const headers = { 'X-Name': '日本', Accept: 'a/b', accept: 'c/d', Host: ['shop'] };
  const ended = send({ method: 'POST', headers, body: 'CJYB/w==', bodyEncoding: 'base64' });
  const [request, response] = (await arrived) as [http.IncomingMessage, http.ServerResponse];
  expect((await buffer(request)).toString('hex')).toBe('089601ff');
  expect(Buffer.from(String(request.headers['x-name']), 'latin1').toString()).toBe('日本');
  expect(request.headers.accept).toBe('a/b, c/d');
  response.end();
  expect(await ended).toEqual({ outcome: 'complete', status: 200 });
});

test.each([
  { headers: { 名前: 'x' } },
  { headers: { 'X-Name': 'a\r\nb' } },
  { body: '!', bodyEncoding: 'base64' as const },
])('rejects %j as a bad request', (request) =>
  expect(() => send(request)).toThrow(expect.objectContaining({ code: 'bad-request' })),
);

test.each([
  ['HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nhalf', { outcome: 'truncated', status: 200 }],
  ['HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nhalf\r\n', { outcome: 'truncated', status: 200 }],
  ['HTTP/1.1 200 OK\r\nConnection: close\r\n\r\nwhole', { outcome: 'complete', status: 200 }],
  ['', { outcome: 'no-response', status: null }],
])('a server that closes after %j', async (bytes, end) => {
  server.on('request', ({ socket }) => socket.end(bytes));
  expect(await send()).toEqual(end);
});

test.each([
  ['a second last chunk', 'Transfer-Encoding: chunked\r\nConnection: close\r\n\r\n5\r\nwhole\r\n0\r\n\r\n0\r\n\r\n'],
  ['more than its length', 'Content-Length: 5\r\n\r\nwhole<!-- 3 ms -->'],
  ['bare line feeds', 'Content-Length: 5\n\nwhole'],
  ['a length beside its chunks', 'Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nwhole\r\n0\r\n\r\n'],
  ['20 kB of headers', `Link: ${'a'.repeat(20_000)}\r\nContent-Length: 5\r\n\r\nwhole`],
])('reads a response with %s, as a browser does', async (_, rest) => {
  server.on('request', ({ socket }) => socket.end(`HTTP/1.1 200 OK\r\n${rest}`));
  let body = '';
  const options = { defaultHeaders: {}, signal: over.signal, onData: (chunk: Buffer) => (body += String(chunk)) };
  const end = await sendRequest(`http://${addressOf(server)}/`, { method: 'GET', headers: {}, body: null }, options);
  expect([end, body]).toEqual([{ outcome: 'complete', status: 200 }, 'whole']);
});

test('an endless response ends at the deadline', async () => {
  server.on('request', (_, response) => {
    response.writeHead(200, { 'Content-Type': 'text/event-stream' });
    // The body exceeds the socket buffers, so the write completes only after the client has read the status line.
    response.write(Buffer.alloc(64 * 1_048_576), () => deadline.abort());
  });
  expect(await send()).toEqual({ outcome: 'unfinished', status: 200 });
});

test('a request without a response ends at the deadline', async () => {
  server.on('request', () => deadline.abort());
  expect(await send()).toEqual({ outcome: 'unfinished', status: null });
});

test('an upgrade ends with its status', async () => {
  server.on('upgrade', (_, socket) => {
    socket.on('end', () => socket.destroy()).resume();
    socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n');
  });
  const headers = { Connection: 'Upgrade', Upgrade: 'websocket' };
  expect(await send({ headers })).toEqual({ outcome: 'complete', status: 101 });
});

const addressOf = (listening: http.Server): string => `127.0.0.1:${(listening.address() as AddressInfo).port}`;

test.each(['GET', 'TRACE'])('a %s probe accepts a self-signed certificate and credentials', async (method) => {
  const secure = https.createServer(SELF_SIGNED, ({ headers }, response) =>
    response.writeHead(headers.authorization === `Basic ${btoa('lab:secret')}` ? 204 : 401).end(),
  );
  await once(secure.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void secure.close());
  const result = await probe(`https://lab:secret@${addressOf(secure)}/`, method, over.signal);
  expect(result).toEqual({ status: 204, error: null });
});

test('a probe resolves with the status of an endless response, and then closes it', async () => {
  const arrived = once(server, 'request');
  const result = probe(`http://${addressOf(server)}/`, 'GET', over.signal);
  const [, response] = (await arrived) as [http.IncomingMessage, http.ServerResponse];
  const closed = once(response, 'close');
  response.write('data: 1\n\n');
  expect(await result).toEqual({ status: 200, error: null });
  await closed;
});

test.each([
  ['http', 'socket hang up'],
  ['ws', 'Protocol "ws:" not supported. Expected "http:"'],
])('a failed %s probe gives the reason, without the password', async (scheme, error) => {
  server.on('request', ({ socket }) => socket.end());
  const result = await probe(`${scheme}://lab:secret@${addressOf(server)}/`, 'GET', over.signal);
  expect(result).toEqual({ status: null, error });
});
