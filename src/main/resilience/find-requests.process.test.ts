/** Looks for pages on local servers that stand in for a project's published ports. */
import { once } from 'node:events';
import http from 'node:http';
import net, { type AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { findPages } from './find-pages.ts';
import { chooseRequests } from './find-requests.ts';

const HTML = { 'content-type': 'text/html' };

async function listen(server: net.Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

async function pathsOn(server: net.Server): Promise<string[] | 'starting'> {
  const found = await findPages(await listen(server), new AbortController().signal);
  return found === 'starting' ? found : found.map(({ address }) => address.replace(/^http:\/\/[^/]+/, ''));
}

test('keeps the pages that work, and never requests an action or another port', async () => {
  const received: string[] = [];
  const otherPort = await listen(net.createServer(() => received.push('other port')));
  const redirects: Record<string, string> = {
    '/': '/home',
    '/away': `http://localhost:${otherPort}/`,
    '/account': '/logout',
    '/loop': '/loop',
  };
  const links = ['/?p=1', '/?p=2', '/away', '/account', '/loop', '/broken', '/feed', '/todos/1/delete'];
  const site = http.createServer(({ method, url = '' }, response) => {
    received.push(`${method} ${url}`);
    if (url in redirects) response.writeHead(302, { location: redirects[url] }).end();
    else if (url === '/broken') response.writeHead(500).end();
    else if (url === '/feed') response.writeHead(200, { 'content-type': 'text/event-stream' }).write('\n');
    else if (url === '/healthz') response.end('ok');
    else response.writeHead(200, HTML).end(links.map((link) => `<a href="${link}">x</a>`).join(''));
  });
  expect(await pathsOn(site)).toEqual(['/home', '/?p=1', '/healthz']);
  expect(received.filter((line) => !line.startsWith('GET ') || /logout|delete/.test(line))).toEqual([]);
});

test('reads only the start of an endless page', async () => {
  const site = http.createServer(({ url }, response) => {
    if (url === '/') response.writeHead(200, HTML).write('<a href="/about">'.padEnd(1_000_000));
    else response.writeHead(url === '/about' ? 200 : 404).end();
  });
  expect(await pathsOn(site)).toEqual(['/', '/about']);
});

test('tells a server that is starting from one that does not speak HTTP', async () => {
  expect(await pathsOn(http.createServer((_, response) => response.writeHead(502).end()))).toBe('starting');
  expect(await pathsOn(net.createServer((socket) => socket.resume().end()))).toBe('starting');
  expect(await pathsOn(net.createServer((socket) => socket.resume().end('SSH-2.0-x\r\n')))).toEqual([]);
});

test('keeps three requests without a warning, and any that reaches a further service', () => {
  const toDb = { problem: null, services: ['web', 'db'] };
  const checks = {
    shallow: { problem: 'shallow' as const, services: ['web'] },
    limited: { ...toDb, problem: 'unstable' as const },
    unseen: { problem: null, services: null },
    a: toDb,
    b: toDb,
    c: toDb,
    d: toDb,
    search: { problem: null, services: ['web', 'index'] },
  };
  expect(chooseRequests(Object.keys(checks), Object.values(checks))).toEqual(['a', 'b', 'c', 'search']);
});
