import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import type { HostInfo } from '#contract/contract.ts';
import { KEY_PATH, KEY_PREFIX, LINK_PATH, SOCKET_PATH, SUBPROTOCOL } from '#contract/names.ts';
import { socketChannel } from '#contract/rpc/channel.ts';
import { createClient } from '#contract/rpc/client.ts';
import { fakeHandlers } from '#contract/rpc/bridge.testing.ts';
import { startWebHost, type WebHost } from './websocket-host.ts';

const info: HostInfo = { host: 'web', version: '1', platform: 'test', dataFolder: '/tmp' };
const actors: unknown[] = [];
let folder = '';
let host: WebHost;

beforeEach(async () => {
  actors.length = 0;
  folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-web-'));
  writeFileSync(path.join(folder, 'index.html'), 'the page __CSP_NONCE__');
  const handlers = fakeHandlers({
    'host.info': (_, context) => {
      actors.push(context?.actor);
      return Promise.resolve(info);
    },
  });
  host = await startWebHost({ handlers, folder, port: 0 });
});
afterEach(async () => {
  await host.close();
  rmSync(folder, { recursive: true });
});

const get = (url: string, headers: Record<string, string> = {}) => fetch(url, { headers, redirect: 'manual' });
/** Opens a link as a browser does; returns its cookie and the code that the page sees. */
async function openLink(): Promise<{ cookie: string; code: string }> {
  const { headers } = await get(host.newLink());
  const code = /^\/#code=([\w-]{32})$/.exec(headers.get('location') ?? '')?.[1];
  return { cookie: headers.get('set-cookie')?.split(';')[0] ?? '', code: code ?? expect.fail('no code') };
}
const letIn = async () => (await openLink()).cookie;
const claimKey = (cookie: string, code: string, origin = host.origin) =>
  fetch(`${host.origin}${KEY_PATH}`, { method: 'POST', body: code, headers: { Cookie: cookie, Origin: origin } });
/** Headers of a WebSocket upgrade request from Orrery's own page. */
async function ownPage(): Promise<{ Cookie: string; Origin: string; 'Sec-WebSocket-Protocol': string }> {
  const { cookie, code } = await openLink();
  const key = await (await claimKey(cookie, code)).text();
  return { Cookie: cookie, Origin: host.origin, 'Sec-WebSocket-Protocol': `${SUBPROTOCOL}, ${KEY_PREFIX}${key}` };
}

/** Sends a raw request, because fetch sets Host itself and normalizes paths. */
function raw(lines: string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = net.connect(Number(new URL(host.origin).port), '127.0.0.1');
    let text = '';
    socket.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
    socket.on('end', () => resolve(text)).on('error', reject);
    socket.write([...lines, 'Connection: close', '', ''].join('\r\n'));
  });
}

/** The status of the response to an upgrade: 101 when it is accepted. */
async function upgrade(headers: Record<string, string>, pathname = SOCKET_PATH): Promise<number> {
  const { 'Sec-WebSocket-Protocol': protocols = '', ...others } = headers;
  const offered = protocols === '' ? [] : protocols.split(', ');
  const socket = new WebSocket(`${host.origin.replace('http', 'ws')}${pathname}`, offered, { headers: others });
  return new Promise((resolve) => {
    socket.on('error', () => {});
    socket.on('unexpected-response', (_, response) => {
      response.resume();
      resolve(response.statusCode ?? 0);
    });
    socket.on('open', () => {
      socket.close();
      resolve(101);
    });
  });
}

describe('pages', () => {
  test('a link is exchanged once for an HttpOnly cookie', async () => {
    const link = host.newLink();
    const response = await get(link);
    expect(response.status).toBe(303);
    expect(response.headers.get('location')).toMatch(/^\/#code=/);
    expect((await get(link)).status).toBe(401);
    expect(response.headers.get('set-cookie')).toMatch(/^orrery_\d+=[\w-]{32}; HttpOnly; SameSite=Lax; Path=\/$/);
    expect(response.headers.get('set-cookie')).not.toContain(host.token);
    const page = await get(`${host.origin}/`, { Cookie: await letIn() });
    expect(page.status).toBe(200);
    expect(await page.text()).toMatch(/^the page [\w-]{22}$/);
    expect(page.headers.get('content-security-policy')).toContain("script-src 'self' 'nonce-");
  });

  test('a used link leads a signed-in browser to the page, without new credentials', async () => {
    const link = host.newLink();
    const [cookie = ''] = (await get(link)).headers.get('set-cookie')?.split(';') ?? [];
    const { status, headers } = await get(link, { Cookie: cookie });
    expect([status, headers.get('location'), headers.get('set-cookie')]).toEqual([303, '/', null]);
    expect((await get(`${host.origin}/?token=`, { Cookie: cookie })).status).toBe(401);
  });

  test('a missing or wrong cookie, or a wrong token, gets 401', async () => {
    const [cookie] = (await letIn()).split('=');
    const responses = await Promise.all([
      get(`${host.origin}/`),
      get(`${host.origin}/?token=wrong`),
      get(`${host.origin}/?token=`),
      get(`${host.origin}/`, { Cookie: `${cookie}=wrong` }),
      get(`${host.origin}/index.html`, { Authorization: `Bearer ${host.token}` }),
    ]);
    expect(responses.map(({ status }) => status)).toEqual([401, 401, 401, 401, 401]);
    expect(await responses[0]?.text()).toContain('A link works once');
  });

  test('a foreign Host header is rejected, even with the token', async () => {
    const { search } = new URL(host.newLink());
    const response = await raw([`GET /${search} HTTP/1.1`, 'Host: evil.example']);
    expect(response).toMatch(/^HTTP\/1\.1 403 /);
    expect(response).not.toContain('Set-Cookie');
  });

  test('serves only files inside the folder, and only to GET and HEAD', async () => {
    writeFileSync(path.join(path.dirname(folder), 'orrery-outside.json'), '{}');
    const cookie = `Cookie: ${await letIn()}`;
    const hostLine = 'Host: 127.0.0.1';
    for (const target of ['/../orrery-outside.json', '/%2e%2e/orrery-outside.json', '/..%2forrery-outside.json']) {
      expect(await raw([`GET ${target} HTTP/1.1`, hostLine, cookie])).toMatch(/^HTTP\/1\.1 404 /);
    }
    expect(await raw(['GET http:// HTTP/1.1', hostLine, cookie])).toMatch(/^HTTP\/1\.1 40[04] /);
    expect(await raw(['POST / HTTP/1.1', hostLine, cookie])).toMatch(/^HTTP\/1\.1 405 .*Allow: GET, HEAD/s);
    rmSync(path.join(path.dirname(folder), 'orrery-outside.json'));
  });
});

describe('the socket', () => {
  test('accepts our page with cookie and key, and the command line with the token', async () => {
    expect(await upgrade(await ownPage())).toBe(101);
    expect(await upgrade({ Authorization: `Bearer ${host.token}` })).toBe(101);
  });

  test('rejects another local server, although it also receives the cookie', async () => {
    const { cookie, code } = await openLink();
    expect(await upgrade({ Cookie: cookie, Origin: host.origin })).toBe(401);
    expect((await claimKey(cookie, 'guess')).status).toBe(401);
    expect((await claimKey(cookie, code, 'http://127.0.0.1:1')).status).toBe(403);
    const { 'Sec-WebSocket-Protocol': key } = await ownPage();
    expect(await upgrade({ Cookie: cookie, Origin: host.origin, 'Sec-WebSocket-Protocol': key })).toBe(401);
    const given = `${SUBPROTOCOL}, ${KEY_PREFIX}${await (await claimKey(cookie, code)).text()}`;
    expect(await upgrade({ Cookie: cookie, Origin: host.origin, 'Sec-WebSocket-Protocol': given })).toBe(101);
    expect((await claimKey(cookie, code)).status, 'once the key was used').toBe(401);
  });

  test('issues new links only to the command line', async () => {
    const ask = (headers: Record<string, string>) =>
      fetch(`${host.origin}${LINK_PATH}`, { method: 'POST', headers }).then(({ status }) => status);
    expect(await ask({ Authorization: `Bearer ${host.token}` })).toBe(200);
    expect(await ask({ Authorization: `Bearer ${host.token}`, Origin: 'http://evil.example' })).toBe(401);
    expect(await ask({ Cookie: await letIn(), Origin: host.origin })).toBe(401);
  });

  test('rejects all other clients', async () => {
    const { Cookie: cookie, 'Sec-WebSocket-Protocol': key } = await ownPage();
    const bearer = `Bearer ${host.token}`;
    expect({
      stranger: await upgrade({ Origin: host.origin }),
      wrongToken: await upgrade({ Authorization: 'Bearer wrong' }),
      foreignPage: await upgrade({ Cookie: cookie, 'Sec-WebSocket-Protocol': key, Origin: 'http://evil.example' }),
      otherPort: await upgrade({ Cookie: cookie, 'Sec-WebSocket-Protocol': key, Origin: 'http://127.0.0.1:1' }),
      noOrigin: await upgrade({ Cookie: cookie, 'Sec-WebSocket-Protocol': key }),
      foreignPageWithToken: await upgrade({ Authorization: bearer, Origin: 'http://evil.example' }),
      foreignHost: await upgrade({ Authorization: bearer, Host: 'evil.example' }),
      otherPath: await upgrade({ Authorization: bearer }, '/other'),
    }).toEqual({
      stranger: 401,
      wrongToken: 403,
      foreignPage: 403,
      otherPort: 403,
      noOrigin: 403,
      foreignPageWithToken: 403,
      foreignHost: 403,
      otherPath: 404,
    });
  });

  test('serves RPC calls, and identifies the actor', async () => {
    const connect =
      (headers: Record<string, string>, protocols: string[] = []) =>
      async () => {
        const socket = new WebSocket(`${host.origin.replace('http', 'ws')}${SOCKET_PATH}`, protocols, { headers });
        await once(socket, 'open');
        return socketChannel(socket);
      };
    const { 'Sec-WebSocket-Protocol': protocols, ...headers } = await ownPage();
    const page = createClient(connect(headers, protocols.split(', ')));
    const commandLine = createClient(connect({ Authorization: `Bearer ${host.token}` }));
    expect(await page.call('host.info', undefined)).toEqual(info);
    expect(await commandLine.call('host.info', undefined)).toEqual(info);
    expect(actors).toEqual(['user', 'command-line']);
    page.close();
    commandLine.close();
  });

  test('closes on oversized or binary messages', async () => {
    for (const message of ['x'.repeat(8 * 1_048_576 + 1), Buffer.from('{}')]) {
      const socket = new WebSocket(`${host.origin.replace('http', 'ws')}${SOCKET_PATH}`, {
        headers: { Authorization: `Bearer ${host.token}` },
      });
      socket.on('error', () => {});
      await once(socket, 'open');
      socket.send(message);
      const [code] = (await once(socket, 'close')) as [number];
      expect([1003, 1009]).toContain(code);
    }
  });
});

test('a port in use fails with port-taken', async () => {
  const port = Number(new URL(host.origin).port);
  await expect(startWebHost({ handlers: fakeHandlers(), folder, port })).rejects.toMatchObject({
    code: 'port-taken',
    details: { port },
  });
});
