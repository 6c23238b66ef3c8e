import { mkdtemp, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import { engineCases } from '../../shared/engine/engine.cases.ts';
import { writeTestBundles } from '../../shared/engine/engine-role.testing.ts';
import { NO_SIGSTOP, ProcessEngine } from './process-engine.ts';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { isWindows } from '#containers/shared/platform.ts';

let home = '';
let engine: ContainerEngine;

beforeAll(async () => {
  home = await mkdtemp(path.join(os.tmpdir(), 'orrery-process-'));
  await writeTestBundles(path.join(home, 'bundles'));
  engine = new ProcessEngine({ home, bundlesFolder: path.join(home, 'bundles') });
  await engine.prepare(() => undefined);
});

afterAll(async () => {
  await engine.clean();
  await engine.close();
  await rm(home, { recursive: true, force: true });
});

engineCases({
  name: 'process',
  engine: () => engine,
  real: true,
  cannotPause: isWindows() ? NO_SIGSTOP : undefined,
  freePort,
});
