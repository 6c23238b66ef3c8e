/** The shared engine test cases, with every node on a remote host. */
import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { startDockerHosts, type TestHosts } from '../../shared/engine/docker/docker-hosts.testing.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import { engineCases } from '../../shared/engine/engine.cases.ts';
import { writeTestBundles } from '../../shared/engine/engine-role.testing.ts';
import { findEngine } from '../../app/find-engine.ts';

let home = '';
let machines: TestHosts;
let engine: ContainerEngine;

beforeAll(async () => {
  home = await mkdtemp(path.join(os.tmpdir(), 'orrery-fleet-'));
  await writeTestBundles(path.join(home, 'bundles'));
  machines = await startDockerHosts(2);
  engine = await findEngine('docker', {
    home,
    bundlesFolder: path.join(home, 'bundles'),
    labelPrefix: `dev.orrery-test-${randomBytes(4).toString('hex')}`,
  });
  for (const { name, docker } of machines.hosts) await engine.hosts?.add({ name, docker });
});

afterAll(async () => {
  await engine.clean();
  for (const { name } of machines.hosts) await engine.hosts?.remove(name, true);
  await engine.close();
  await machines.end();
  await rm(home, { recursive: true, force: true });
});

engineCases({
  name: 'Fleet',
  engine: () => engine,
  real: true,
  freePort,
  // Published nodes run on the panel's own machine.
  hostOf: (node, role) =>
    role === 'master' || role === 'headnode' ? 'home' : node.endsWith('2') ? 'host-2' : 'host-1',
});
