/**
 * Network faults on a real Redis replica, checked through Redis itself. The replica opens the connection, but the
 * primary sends the data.
 */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';
import type { Client } from '#contract/contract.ts';
import { isVerified, type FaultSpec } from '#core/shared/faults/fault.ts';
import { localClient } from '../../shared/command-line/panel-client.ts';
import { shareCache } from '../../shared/engine/shared-cache.testing.ts';
import { createPanel, type Panel } from '../../app/panel/panel.ts';
import { docker } from '../tap/tapped-project.testing.ts';

const WAIT = { timeout: WAIT_TIMEOUT_MS, interval: 20 };
const DELAY_MS = 1_000;
const forMs = 600_000;
const SYSTEM_FOLDERS = ['/usr/bin', '/usr/lib', '/lib', '/lib64'];

let folder: string;
const ports = { primary: 0, replica: 0 };
const panels: Panel[] = [];
let client: Client;
let writes = 0;

function composeFile(): string {
  const service = {
    image: '${ORRERY_IMAGE:-debian:stable}',
    entrypoint: ['/usr/bin/redis-server', '--protected-mode', 'no', '--save', '', '--dir', '/dev/shm'],
    volumes: SYSTEM_FOLDERS.map((system) => `${system}:${system}:ro`),
    stop_signal: 'SIGKILL',
  };
  const services = {
    primary: { ...service, command: ['--repl-diskless-sync-delay', '0'], ports: [`127.0.0.1:${ports.primary}:6379`] },
    replica: { ...service, command: ['--replicaof', 'primary', '6379'], ports: [`127.0.0.1:${ports.replica}:6379`] },
    sidecar: { ...service, command: ['--port', '6380'], network_mode: 'service:primary' },
  };
  return JSON.stringify({ services });
}

async function open(): Promise<Client> {
  const home = path.join(folder, `home-${panels.length}`);
  shareCache(home);
  const panel = await createPanel({ home, host: 'web' });
  panels.push(panel);
  const opened = localClient(panel.handlers);
  await opened.call('projects.open', { path: folder });
  return opened;
}

async function redis(server: keyof typeof ports, command: string): Promise<string> {
  const socket = connect(ports[server], '127.0.0.1');
  try {
    socket.write(`${command}\r\n`);
    return String(await once(socket, 'data', { signal: AbortSignal.timeout(WAIT_TIMEOUT_MS) })).trim();
  } finally {
    socket.destroy();
  }
}

/** Writes a new key to the primary, and returns it. */
async function write(value = 'x'): Promise<string> {
  const key = `key-${(writes += 1)}`;
  expect(await redis('primary', `SET ${key} ${value}`)).toBe('+OK');
  return key;
}
const isReplicated = async (key: string) => (await redis('replica', `EXISTS ${key}`)) === ':1';
const replicated = (key: string) => vi.waitFor(async () => expect(await isReplicated(key)).toBe(true), WAIT);

async function lagMs(): Promise<number> {
  const startMs = performance.now();
  await replicated(await write());
  // Real time: the lag is the effect under test, and a slow machine can only lengthen it.
  return performance.now() - startMs;
}

const cut = (from: string, to: string): FaultSpec => {
  return { kind: 'partition', sideA: [from], sideB: [to], oneWay: true, forMs };
};
const delay = (from: string, to: string, more: Partial<Extract<FaultSpec, { kind: 'link' }>> = {}): FaultSpec => {
  return { kind: 'link', from: [from], to: [to], bothWays: true, delayMs: DELAY_MS, forMs, ...more };
};
const heal = (panel = client) => panel.call('faults.heal', { fault: 'all' });

describe('a Redis replica', { tags: ['redis'] }, () => {
  beforeAll(async () => {
    folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-tap-replica-'));
    for (const server of ['primary', 'replica'] as const) ports[server] = await freePort();
    writeFileSync(path.join(folder, 'compose.yaml'), composeFile());
    client = await open();
    await vi.waitFor(async () => expect(await redis('replica', 'ROLE')).toContain('connected'), WAIT);
    await lagMs();
  });
  afterEach(async () => {
    await heal();
  });
  afterAll(async () => {
    await docker('compose', '--project-name', path.basename(folder).toLowerCase(), 'down');
    for (const panel of panels) await panel.close();
    rmSync(folder, { recursive: true, force: true });
  });

  test.each([
    ['one way from the primary', delay('primary', 'replica', { bothWays: false })],
    ['as a scenario step from the primary', delay('primary', 'replica')],
    ['in both directions, named from the replica', delay('replica', 'primary', { delayOn: 'both' })],
  ])('lags behind under a delay %s', async (_, spec) => {
    await client.call('faults.inject', spec);
    expect(await lagMs()).toBeGreaterThanOrEqual(DELAY_MS);
    expect(await heal()).toMatchObject({ clean: true });
  });

  test('receives no writes across a one-way partition from the primary', async () => {
    const injected = new AbortController();
    const injecting = client.call('faults.inject', cut('primary', 'replica')).finally(() => injected.abort());
    while (!injected.signal.aborted) await write();
    const { measured } = await injecting;
    expect(measured.at(-1)?.measures).toMatchObject([{ subject: 'primary→replica', found: 0, ok: true }]);
    const key = await write();
    expect(await redis('primary', 'SET waited x\r\nWAIT 1 1500')).not.toContain(':1');
    expect(await isReplicated(key)).toBe(false);
    await heal();
    await replicated(key);
  });

  test('receives more writes than fit in a TCP window while only its outbound messages are dropped', async () => {
    await client.call('faults.inject', cut('replica', 'primary'));
    for (let count = 0; count < 100; count += 1) await write('x'.repeat(60_000));
    await replicated(await write());
  });

  test("a fault on a service that shares another's network is rejected and names the owner", async () => {
    await expect(client.call('faults.inject', cut('sidecar', 'replica'))).rejects.toThrow('the network of primary');
  });

  test("two Orrery processes inject concurrently, and neither heals or hides the other's fault", async () => {
    const second = await open();
    onTestFinished(() => second.close());
    await client.call('faults.inject', delay('primary', 'replica'));
    const { measured } = await second.call('faults.inject', delay('primary', 'replica', { delayOn: 'both' }));
    expect(isVerified(measured.at(-1)?.measures ?? [])).toBe(true);
    expect(await lagMs()).toBeGreaterThanOrEqual(2 * DELAY_MS);
    expect(await heal(second)).toMatchObject({ clean: null, unknown: expect.stringContaining('another Orrery') });
    await panels.pop()?.close();
    expect(await lagMs()).toBeGreaterThanOrEqual(DELAY_MS);
    expect(await heal()).toMatchObject({ clean: true });
  });

  test('a fault fails when its tap is killed, and heal does not report that network as clean', async () => {
    await client.call('faults.inject', cut('primary', 'replica'));
    const key = await write();
    const replica = await docker('inspect', '-f', '{{.Id}}', `${path.basename(folder).toLowerCase()}-replica-1`);
    const running = await docker('ps', '--no-trunc', '--format', '{{.ID}} {{.Command}}');
    for (const [id = ''] of running.split('\n').flatMap((line) => (line.includes(' tap') ? [line.split(' ')] : []))) {
      const network = await docker('inspect', '-f', '{{.HostConfig.NetworkMode}}', id).catch(() => 'gone');
      if (network === `container:${replica}`) await docker('kill', id);
    }
    await vi.waitFor(async () => expect(await client.call('faults.list', undefined)).toEqual([]), WAIT);
    await replicated(key);
    expect(await heal()).toMatchObject({ clean: null, unknown: 'the rules of replica could not be read' });
  });
});
