/** Looks for pages on local servers that stand in for a project's published ports. */
import { once } from 'node:events';
import http from 'node:http';
import net, { type AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import type { WebPort } from '#core/compose/workload/found-requests.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { findHome } from './find-pages.ts';
import { outcomesOf } from './find-requests.ts';
import { attemptOf, findSites, offerOf } from './find-site.ts';
import { startTraffic } from './synthetic-traffic.ts';

const HTML = { 'content-type': 'text/html' };
const LINKS = '<a href="/deletetask/1">Delete</a> <a href="/about">About</a>';
const { signal } = new AbortController();

async function listen(server: net.Server, address?: string): Promise<WebPort> {
  await once(server.listen(0, address ?? '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { node: 'web', service: 'web', port: 80, hostPort: (server.address() as AddressInfo).port, address };
}

function nodesOf({ hostPort, address }: WebPort, healthPaths: string[] = []) {
  const ports = [{ container: 80, host: hostPort, protocol: 'tcp' as const, ...(address && { address }) }];
  return [
    { node: 'web', service: { service: 'web', image: '', hostNetwork: false, interactive: false, ports, healthPaths } },
  ];
}

async function examine(port: WebPort, options: { healthPaths?: string[] } = {}) {
  const search = { nodes: nodesOf(port, options.healthPaths), signal };
  const [site = expect.unreachable()] = await findSites(new Map([[port, await findHome(port, signal)]]), search);
  const attempts = site.pages.map((page) => attemptOf(port, page, page.problem ?? 'kept'));
  return { outcomes: Object.fromEntries(attempts.map(({ path, outcome }) => [path, outcome])), ...offerOf(site, []) };
}

test('requests only the home page and health paths, and offers the links', async () => {
  const received = new Set<string>();
  const other = await listen(net.createServer(() => received.add('other port')));
  const redirects: Record<string, string> = {
    '/': '/share/s3cret',
    '/health': `http://localhost:${other.hostPort}/`,
    '/healthz': '/healthz',
    '/readyz': '/readyz/',
  };
  const site = http.createServer(({ method, url = '' }, response) => {
    received.add(`${method} ${url}`);
    if (url in redirects) response.writeHead(302, { location: redirects[url] }).end();
    else if (url === '/api/health') response.writeHead(503).end();
    else if (url === '/server/health') response.writeHead(200, { 'content-type': 'text/event-stream' }).write('\n');
    else response.writeHead(200, HTML).end(url === '/readyz/' ? 'ok' : LINKS);
  });
  const { outcomes, links } = await examine(await listen(site), { healthPaths: ['/status'] });
  expect(outcomes).toEqual({
    '/ → /share/*': 'kept',
    '/status': 'kept',
    '/health': 'redirect',
    '/healthz': 'redirect',
    '/api/health': 503,
    '/actuator/health': 'other-content',
    '/server/health': 'other-content',
    '/readyz → /readyz/': 'kept',
  });
  expect(links).toEqual([
    { request: 'GET web:80/deletetask/1', text: 'Delete' },
    { request: 'GET web:80/about', text: 'About' },
  ]);
  expect([...received].filter((line) => !/^GET \/(?:share\/s3cret|status|.*health.*|readyz\/?)?$/.test(line))).toEqual(
    [],
  );
});

test('a site that responds only to its host name is offered under that name', async () => {
  const site = http.createServer(({ headers }, response) =>
    response.writeHead(headers.host?.startsWith('localhost:') ? 200 : 404, HTML).end(LINKS),
  );
  const port = await listen(site);
  expect((await examine(port)).links[1]?.request).toBe(`GET http://localhost:${port.hostPort}/about`);
});

// Only Linux has further loopback addresses by default.
test.runIf(process.platform === 'linux')('found and named requests go to the published address', async () => {
  const site = http.createServer((_, response) => response.end());
  const port = await listen(site, '127.0.0.2');
  expect((await findHome(port, signal)).problem).toBeNull();
  const closing = new AbortController();
  onTestFinished(() => closing.abort());
  const snapshot = { nodes: nodesOf(port) } as ClusterSnapshot;
  const project = { snapshot: async () => snapshot, closed: closing.signal };
  const { requests } = await startTraffic(project, ['web:80/', `localhost:${port.hostPort}/`]);
  await Promise.all(requests.map((request) => request.send(snapshot.nodes, signal)));
  expect(requests.map((request) => request.evidenceSince(0).responses[0]?.status)).toEqual([200, 200]);
});

test('reads only the start of an endless page', async () => {
  const site = http.createServer(({ url }, response) => {
    if (url === '/') response.writeHead(200, HTML).write('<a href="/about">'.padEnd(1_000_000));
    else response.writeHead(404).end();
  });
  expect((await examine(await listen(site))).links).toEqual([{ request: 'GET web:80/about', text: '' }]);
});

test('distinguishes a server that is starting from one that does not speak HTTP', async () => {
  const isStarting = async (server: net.Server) => (await findHome(await listen(server), signal)).isStarting;
  expect(await isStarting(http.createServer((_, response) => response.writeHead(502).end()))).toBe(true);
  expect(await isStarting(net.createServer((socket) => socket.resume().end()))).toBe(true);
  const ssh = () => net.createServer((socket) => socket.resume().end('SSH-2.0-x\r\n'));
  expect(await isStarting(ssh())).toBe(false);
  expect((await examine(await listen(ssh()))).outcomes).toEqual({ '/': 'no-response' });
});

test('keeps three requests without a warning, and any that reaches a further service', () => {
  const toDb = { status: 200, problem: null, services: ['web', 'db'] };
  const checks = [
    { ...toDb, problem: 'shallow' as const, services: ['web'] },
    { ...toDb, problem: 'unstable' as const },
    { ...toDb, problem: 'error' as const, status: 429 },
    { ...toDb, services: null },
    ...Array.from({ length: 4 }, () => toDb),
    { ...toDb, services: ['web', 'index'] },
  ];
  expect(outcomesOf(checks).join(' ')).toBe('shallow unstable 429 unobserved kept kept kept redundant kept');
});
