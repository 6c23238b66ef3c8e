/** Access to a cluster's HTTP server over real sockets: host names, pages, preflights. */
import { connect } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import { HttpAccess } from './http-access.ts';
import { serveHttp, type CrossOriginRequest, type Route } from './http-server.ts';

let close = async (): Promise<void> => {};
afterEach(() => close());

const routes: Route[] = [
  { method: 'GET', path: '/health', summary: 'Health', handle: () => ({ status: 200, json: { status: 'healthy' } }) },
  { method: 'GET', path: '/records/*', summary: 'Read', handle: () => ({ status: 200, json: 'read' }) },
  { method: 'PUT', path: '/records/*', summary: 'Write', handle: () => ({ status: 200, json: 'written' }) },
  { method: 'POST', path: '/echo', summary: 'Echo', handle: () => ({ status: 200, json: 'echo' }) },
  { method: 'POST', path: '/control/stop', summary: 'Control', control: true, handle: () => ({ status: 204 }) },
  {
    method: 'GET',
    path: '/changes',
    summary: 'Changes something',
    browsers: 'never',
    handle: () => ({ status: 200, json: 'changed' }),
  },
];

let access: HttpAccess;
let pages: CrossOriginRequest[];

async function serve(): Promise<{ url: string; port: number }> {
  access = new HttpAccess();
  pages = [];
  const onPage = (call: CrossOriginRequest): void => void pages.push(call);
  const options = { bind: '127.0.0.1', port: 0, node: 'master', secret: '0123456789abcdef', routes, access, onPage };
  const server = await serveHttp(options);
  close = server.close;
  return { url: `http://127.0.0.1:${server.port}`, port: server.port };
}

/** Sends bytes and returns everything received until the server closes. */
function talk(port: number, bytes: string | Uint8Array): Promise<string> {
  return new Promise((resolve) => {
    let heard = '';
    const socket = connect({ port, host: '127.0.0.1' });
    socket.on('data', (chunk) => (heard += chunk.toString()));
    socket.on('error', () => {});
    socket.on('close', () => resolve(heard));
    socket.write(bytes);
  });
}

test('cross-site pages and foreign hosts are rejected in every request form; non-browser clients are allowed', async () => {
  const { url, port } = await serve();
  const host = `Host: 127.0.0.1:${port}\r\n`;
  expect((await fetch(`${url}/health`)).status).toBe(200);
  const cases: [head: string, status: string, code: string][] = [
    [`GET /health HTTP/1.1\r\n${host}Origin: http://127.0.0.1:${port}\r\n`, '200', 'healthy'],
    [`GET /health HTTP/1.1\r\n${host}Sec-Fetch-Site: cross-site\r\n`, '403', 'foreign-page'],
    ['GET /health HTTP/1.1\r\nHost: evil.example\r\nSec-Fetch-Site: same-origin\r\n', '403', 'foreign-host'],
    // A foreign host is rejected even without browser headers.
    ['GET /health HTTP/1.1\r\nHost: evil.example\r\n', '403', 'foreign-host'],
    ['HEAD /health HTTP/1.1\r\nHost: evil.example\r\n', '403', ''],
    ['GET http://evil.example/health HTTP/1.1\r\nHost: localhost\r\n', '403', 'foreign-host'],
    ['GET /health HTTP/1.1\r\nHost: localhost\r\nHost: evil.example\r\n', '400', ''],
    [`GET /changes HTTP/1.1\r\n${host}`, '200', 'changed'],
    [`GET /changes HTTP/1.1\r\n${host}User-Agent: Mozilla/5.0\r\n`, '403', 'foreign-page'],
    [`POST /echo HTTP/1.1\r\n${host}Origin: https://evil.example\r\nContent-Length: 0\r\n`, '403', 'foreign-page'],
  ];
  for (const [head, status, code] of cases) {
    const heard = await talk(port, `${head}Connection: close\r\n\r\n`);
    expect([heard.slice(9, 12), heard.includes(code)], head).toEqual([status, true]);
    expect(heard, head).not.toContain('Access-Control');
  }
});

test('the Host header is checked for each request on a keep-alive connection', async () => {
  const { port } = await serve();
  const ask = (host: string, more = ''): string => `GET /health HTTP/1.1\r\nHost: ${host}\r\n${more}\r\n`;
  const heard = await talk(port, ask('localhost') + ask('evil.example') + ask('localhost', 'Connection: close\r\n'));
  expect([...heard.matchAll(/HTTP\/1\.1 (\d+)/g)].map(([, status]) => status)).toEqual(['200', '403', '200']);
});

describe('a page from an allowed origin', () => {
  const page = 'http://localhost:5173';

  test('passes the preflight and can read responses, including errors', async () => {
    const { url } = await serve();
    access.origins = new Set([page]);
    const asked = { 'Access-Control-Request-Method': 'PUT', 'Access-Control-Request-Headers': 'content-type,if-match' };
    const preflight = await fetch(`${url}/records/a`, { method: 'OPTIONS', headers: { Origin: page, ...asked } });
    expect(preflight.status).toBe(204);
    expect(Object.fromEntries(preflight.headers)).toMatchObject({
      'access-control-allow-origin': page,
      'access-control-allow-methods': expect.stringContaining('PUT'),
      'access-control-allow-headers': 'content-type, if-match',
      vary: 'Origin',
    });
    for (const [path, status] of [
      ['/health', 200],
      ['/nothing', 404],
      ['/changes', 200],
    ]) {
      const response = await fetch(`${url}${path}`, { headers: { Origin: page } });
      expect([response.status, response.headers.get('access-control-allow-origin')], String(path)).toEqual([
        status,
        page,
      ]);
    }
    expect(pages.at(-1)).toMatchObject({ origin: page, path: '/changes', error: null });
  });

  test('may not send the Authorization header, and other origins are still rejected', async () => {
    const { url } = await serve();
    access.origins = new Set([page]);
    const headers = {
      Origin: page,
      'Access-Control-Request-Method': 'GET',
      'Access-Control-Request-Headers': 'authorization',
    };
    const preflight = await fetch(`${url}/control/stop`, { method: 'OPTIONS', headers });
    expect(preflight.headers.get('access-control-allow-headers')).toBe('');
    const other = await fetch(`${url}/health`, {
      method: 'OPTIONS',
      headers: { ...headers, Origin: 'http://localhost:5174' },
    });
    expect([other.status, other.headers.get('access-control-allow-origin')]).toEqual([403, null]);
    expect(pages.at(-1)).toMatchObject({ origin: 'http://localhost:5174', error: { code: 'foreign-page' } });
  });
});

test('OPTIONS lists the methods of a path', async () => {
  const { url } = await serve();
  const response = await fetch(`${url}/records/a`, { method: 'OPTIONS' });
  expect([response.status, response.headers.get('allow')]).toEqual([204, expect.stringMatching(/^GET, .*OPTIONS$/)]);
  expect((await fetch(`${url}/nothing`, { method: 'OPTIONS' })).status).toBe(404);
});
