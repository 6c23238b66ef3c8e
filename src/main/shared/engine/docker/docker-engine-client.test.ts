import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { inspect } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { connectDocker } from './docker-engine-client.ts';

test('the debug text that the client builds for every call is short', async () => {
  const client = connectDocker({ socketPath: '/nowhere/docker.sock' });
  // The text is long only once the agent has been used.
  await expect(client.call(client.docker.ping())).rejects.toMatchObject({ code: 'engine-unavailable' });
  const agent: unknown = Reflect.get(client.docker.modem, 'agent');
  expect(inspect({ agent }, { showHidden: true, depth: null }).length).toBeLessThan(100);
  client.close();
});

test('connects to the given socket regardless of DOCKER_HOST', async () => {
  vi.stubEnv('DOCKER_HOST', 'tcp://127.0.0.1:1');
  const client = connectDocker({ socketPath: '/nowhere/docker.sock' });
  vi.unstubAllEnvs();
  await expect(client.call(client.docker.ping())).rejects.toMatchObject({
    details: { reason: expect.stringContaining('/nowhere/docker.sock') },
  });
  client.close();
});

/** A fake `ssh … docker system dial-stdio`: forwards stdin and stdout to a port. */
const passOn = (port: number): string[] => [
  process.execPath,
  '-e',
  `const socket = require('net').connect(${port}, '127.0.0.1'); process.stdin.pipe(socket).pipe(process.stdout)`,
];

test('reuses one connection to an engine behind a proxy command', async () => {
  let connections = 0;
  const server = http.createServer((request, response) =>
    response.end(`${request.url}`.endsWith('/_ping') ? 'OK' : '{}'),
  );
  server.on('connection', () => connections++);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('no port');
  const client = connectDocker({ command: passOn(address.port) });
  try {
    await client.call(client.docker.ping());
    await client.call(client.docker.info());
    expect(connections).toBe(1);
  } finally {
    client.close();
    server.close();
  }
});

test('reports the error of a proxy command that cannot reach the engine', async () => {
  const complaint = 'console.error("Permission denied (publickey)."); process.exit(255)';
  const client = connectDocker({ command: [process.execPath, '-e', complaint] });
  await expect(client.call(client.docker.ping())).rejects.toMatchObject({
    code: 'engine-unavailable',
    details: { reason: 'Permission denied (publickey).' },
  });
  client.close();
});

test('measures the clock to the millisecond, and again only if the Date header contradicts that', async () => {
  const nowMs = Date.parse('2026-01-01T00:00:00.250Z');
  vi.useFakeTimers({ toFake: ['Date'], now: nowMs });
  onTestFinished(() => void vi.useRealTimers());
  let behindMs = 470;
  const paths: string[] = [];
  const server = http.createServer((request, response) => {
    const date = new Date(nowMs - behindMs);
    paths.push(`${request.url}`);
    response.setHeader('Date', date.toUTCString());
    response.end(JSON.stringify({ SystemTime: date.toISOString() }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const client = connectDocker({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, tls: null });
  onTestFinished(() => {
    client.close();
    server.close();
  });
  await client.syncClock();
  await client.syncClock();
  expect([client.time.behindMs, paths.splice(0)]).toEqual([470, ['/info', '/_ping']]);
  behindMs = -3_600_123;
  await client.syncClock();
  expect([client.time.behindMs, paths]).toEqual([behindMs, ['/_ping', '/info']]);
});

test('a read that gets no response is sent again, and a slow change is awaited but never repeated', async () => {
  const server = http.createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = connectDocker({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, tls: null });
  const methods: unknown[] = [];
  server.on('request', ({ method }) => methods.push(method));
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => {
    vi.useRealTimers();
    client.close();
    server.close().closeAllConnections();
  });
  const nextResponse = async () => ((await once(server, 'request')) as [unknown, http.ServerResponse])[1];

  const listing = client.call(client.docker.listContainers());
  await nextResponse();
  vi.advanceTimersByTime(30_000);
  (await nextResponse()).end('[]');
  expect(await listing).toEqual([]);

  const pausing = client.call(client.docker.getContainer('web').pause());
  const response = await nextResponse();
  vi.advanceTimersByTime(80_000);
  response.writeHead(204).end();
  await pausing;
  expect(methods).toEqual(['GET', 'GET', 'POST']);
});
