import http from 'node:http';
import { inspect } from 'node:util';
import { expect, test, vi } from 'vitest';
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

test("estimates the engine's clock offset from its fastest response", async () => {
  const server = http.createServer((_, response) => {
    response.setHeader('Date', new Date(Date.now() - 3_600_000).toUTCString());
    response.end('OK');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const client = connectDocker({
    host: '127.0.0.1',
    port: Number(Reflect.get(server.address() ?? {}, 'port')),
    tls: null,
  });
  try {
    await client.syncClock();
    expect(Math.round(client.time.behindMs / 2_000)).toBe(1_800);
  } finally {
    client.close();
    server.close();
  }
});
