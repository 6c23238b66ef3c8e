/**
 * The process engine as it runs on Windows, without signals. On other systems a Unix socket replaces the named pipe.
 */
import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { isWindows } from '#containers/shared/platform.ts';
import { newControlPipe } from '../platform.ts';
import { writeTestBundles } from './engine-role.testing.ts';
import { engineCases } from './engine.cases.ts';
import type { NodeSpec } from './engine.ts';
import { NO_SIGSTOP, ProcessEngine } from '../../cluster/process-engine/process-engine.ts';
import { ProcessRegistry } from '../../cluster/process-engine/process-registry.ts';

let home = '';
let engine: ProcessEngine;

const newEngine = (): ProcessEngine =>
  new ProcessEngine({
    home,
    bundlesFolder: path.join(home, 'bundles'),
    newControlPipe: () => newControlPipe() ?? path.join(home, randomBytes(4).toString('hex')),
  });

beforeAll(async () => {
  home = await mkdtemp(path.join(os.tmpdir(), 'orrery-pipe-'));
  await writeTestBundles(path.join(home, 'bundles'));
  engine = newEngine();
});

afterAll(async () => {
  await engine.clean();
  await engine.close();
  await rm(home, { recursive: true, force: true });
});

engineCases({ name: 'control pipe', engine: () => engine, real: true, cannotPause: NO_SIGSTOP, freePort });

const spec: NodeSpec = {
  cluster: 'adopted',
  run: 'run-1',
  node: 'worker-1',
  role: 'worker',
  env: { ORRERY_NODE: 'worker-1', ORRERY_ROLE: 'worker' },
  limits: { memoryBytes: 1, cpus: 1, pids: 1 },
};

test('a later panel finds a node that does not respond, and never a process that reuses its id', async () => {
  const [registry, later] = [new ProcessRegistry(home), newEngine()];
  await engine.launch(spec);
  const record = await registry.read(spec);
  if (!record?.pid) throw new Error('no record');
  if (!isWindows()) process.kill(record.pid, 'SIGSTOP');
  expect(await later.list()).toMatchObject([{ node: 'worker-1', state: 'running' }]);

  await later.kill(spec);
  await registry.write({ ...record, pid: process.pid });
  expect(await later.list()).toMatchObject([{ node: 'worker-1', state: 'exited' }]);
  await later.close();
});
