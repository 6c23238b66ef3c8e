import dns from 'node:dns/promises';
import { EventEmitter } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import http from 'node:http';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { isWindows } from '#containers/shared/platform.ts';
import type { DiscoveryContext } from '../shared/engine/docker/docker-discovery.ts';
import { findEngine } from './find-engine.ts';
import { WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';

/** A machine without a container engine. */
const bare: DiscoveryContext = {
  env: {},
  home: '/nowhere',
  platform: 'linux',
  userId: 1,
  exists: () => false,
  read: () => null,
};
const options = { home: '/nowhere', bundlesFolder: '/nowhere', discoveryContext: bare, pingTimeoutMs: WAIT_TIMEOUT_MS };

test('without Docker, auto falls back to processes', async () => {
  const engine = await findEngine('auto', options);
  expect(engine.kind).toBe('process');
});

test('an unreachable DOCKER_HOST is reported with its error', async () => {
  const world = { ...bare, env: { DOCKER_HOST: 'unix:///nowhere/docker.sock' } };
  const reason = expect.stringMatching(/unix:\/\/\/nowhere\/docker.sock \(DOCKER_HOST\): .*ENOENT/);
  await expect(findEngine('docker', { ...options, discoveryContext: world })).rejects.toMatchObject({
    details: { reason },
  });
});

test('requesting Docker when it is unavailable fails without a fallback', async () => {
  await expect(findEngine('docker', options)).rejects.toMatchObject({
    code: 'engine-unavailable',
    details: { reason: 'no docker socket was found' },
  });
});

test('requesting processes skips Docker discovery', async () => {
  const world = { ...bare, exists: () => expect.fail('looked for a socket') };
  const engine = await findEngine('process', { ...options, discoveryContext: world });
  expect(engine.kind).toBe('process');
});

test('an engine on another machine is rejected at once, with the reason', async () => {
  // Only the remote-engine check sees the mocked address. If the check were broken, the connection would still go to
  // loopback.
  const lookup = vi.spyOn(dns, 'lookup').mockResolvedValue([{ address: '192.0.2.7', family: 4 }] as never);
  syncBuiltinESMExports();
  onTestFinished(() => {
    lookup.mockRestore();
    syncBuiltinESMExports();
  });
  const world = { ...bare, env: { DOCKER_HOST: 'tcp://localhost:1' } };
  await expect(findEngine('docker', { ...options, discoveryContext: world })).rejects.toMatchObject({
    code: 'engine-unavailable',
    details: { reason: expect.stringContaining('runs on another machine') },
  });
});

test('tries to connect to an engine on a local port', async () => {
  const world = { ...bare, env: { DOCKER_HOST: 'tcp://localhost:1' } };
  await expect(findEngine('docker', { ...options, discoveryContext: world })).rejects.toMatchObject({
    details: { reason: expect.stringContaining('ECONNREFUSED') },
  });
});

describe('an engine that accepts connections but does not respond', () => {
  /** Accepts connections immediately but responds only after `wake`, like a resuming virtual machine. */
  async function sleepingEngine() {
    const folder = mkdtempSync(path.join(tmpdir(), 'orrery-sleep-'));
    const socket = isWindows() ? `//./pipe/${path.basename(folder)}-docker.sock` : path.join(folder, 'docker.sock');
    const responses = new EventEmitter();
    let isAwake = false;
    const wake = () => {
      isAwake = true;
      responses.emit('awake');
    };
    const facts = { ServerVersion: '29.0.1', OSType: 'linux', Architecture: 'x86_64', NCPU: 2, MemTotal: 2 ** 30 };
    const server = http.createServer((request, response) => {
      const answer = () => response.end(request.url?.endsWith('/_ping') ? 'OK' : JSON.stringify(facts));
      if (isAwake) answer();
      else responses.once('awake', answer);
    });
    await new Promise<void>((resolve) => server.listen(socket, resolve));
    onTestFinished(() => {
      wake();
      server.close();
      rmSync(folder, { recursive: true });
    });
    const world = { ...bare, env: { DOCKER_HOST: `${isWindows() ? 'npipe' : 'unix'}://${socket}` } };
    return { wake, options: { ...options, home: folder, discoveryContext: world, pingTimeoutMs: 100 } };
  }

  test.each(['auto', 'docker'] as const)('is waited for, and the wait is reported (%s)', async (kind) => {
    const { wake, options: asleep } = await sleepingEngine();
    const onWaiting = vi.fn<() => void>(wake);
    const engine = await findEngine(kind, { ...asleep, onWaiting });
    onTestFinished(() => engine.close());
    expect((await engine.info()).title).toMatch(/^Docker 29/);
    expect(onWaiting).toHaveBeenCalledTimes(1);
  });

  test('is skipped if the caller cannot wait, and the fallback engine gives the reason', async () => {
    const { options: asleep } = await sleepingEngine();
    const engine = await findEngine('auto', asleep);
    onTestFinished(() => engine.close());
    expect((await engine.info()).title).toMatch(/^Processes .*docker\.sock failed: no answer within 100 ms/);
  });
});
