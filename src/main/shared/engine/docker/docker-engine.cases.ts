/** The shared engine test cases for implementations of Docker's API: Docker and Podman. */
import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { machineContext } from './docker-discovery.ts';
import { connectDocker } from './docker-engine-client.ts';
import { startOrRemove, tapOptions } from './docker-engine-taps.ts';
import { DockerTerminals } from './docker-engine-terminals.ts';
import { startSocketProxy } from './socket-proxy.testing.ts';
import type { ContainerEngine } from '../engine.ts';
import { engineCases } from '../engine.cases.ts';
import { writeTestBundles } from '../engine-role.testing.ts';
import { findEngine } from '../../../app/find-engine.ts';
import { shareCache } from '../shared-cache.testing.ts';
import { freePort } from '#containers/shared/free-port.testing.ts';

/** @param socket the engine's socket; defaults to the machine's */
export function dockerEngineCases(product: 'Docker' | 'Podman', socket?: string): void {
  let home = '';
  let engine: ContainerEngine;

  beforeAll(async () => {
    home = await mkdtemp(path.join(os.tmpdir(), 'orrery-docker-'));
    shareCache(home);
    await writeTestBundles(path.join(home, 'bundles'));
    const machine = machineContext(os.homedir());
    engine = await findEngine('docker', {
      home,
      bundlesFolder: path.join(home, 'bundles'),
      // Unique labels: clean() must not remove other containers on this engine.
      labelPrefix: `dev.orrery-test-${randomBytes(4).toString('hex')}`,
      discoveryContext: socket === undefined ? machine : { ...machine, env: { DOCKER_HOST: `unix://${socket}` } },
    });
    await engine.prepare(() => undefined);
  });

  afterAll(async () => {
    await engine.clean();
    await engine.close();
    await rm(home, { recursive: true, force: true });
  });

  engineCases({ name: product, title: new RegExp(`^${product} \\d`), engine: () => engine, real: true, freePort });

  test(`${product}: a sidecar and a console receive only what is written to them`, async () => {
    const proxy = await startSocketProxy(home, socket);
    const client = connectDocker({ socketPath: proxy.socketPath });
    onTestFinished(() => {
      client.close();
      proxy.close();
    });
    const image = (await engine.prepare(() => undefined)) ?? '';
    const options = tapOptions('echo', image, {}, { arguments: [], rights: { NetworkMode: 'none' } });
    const container = await client.docker.createContainer({
      ...options,
      Cmd: ['-e', 'process.stdin.pipe(process.stdout)'],
    });
    const sidecar = await startOrRemove(client, container);
    onTestFinished(() => sidecar.close());
    const lines = sidecar.lines[Symbol.asyncIterator]();
    sidecar.write('command');
    expect((await lines.next()).value).toBe('command');
    const terminal = await new DockerTerminals(client).console('echo', container.id, { columns: 80, rows: 24 });
    await terminal.write('typed\n');
    expect((await lines.next()).value).toBe('typed');
  });
}
