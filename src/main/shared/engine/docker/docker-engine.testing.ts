/** For tests on real containers: a Docker engine with a unique label prefix and an image of the current sources. */
import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { programsFolder } from '#containers/programs.testing.ts';
import { discoverDocker, machineContext, type DockerCandidate } from './docker-discovery.ts';
import { connectDocker } from './docker-engine-client.ts';
import { DockerEngine } from './docker-engine.ts';
import type { ContainerEngine } from '../engine.ts';
import { LABEL_PREFIX } from '../engine-names.ts';
import { shareCache } from '../shared-cache.testing.ts';

export type DockerTestEngine = {
  engine: ContainerEngine;
  image: string;
  labelPrefix: string;
  home: string;
  /** Random for each run. */
  unique: string;
  /** Removes everything that the engine created, and closes it. */
  end(): Promise<void>;
};

/** An engine that uses an existing image and never builds one. */
export function engineWithImage(labelPrefix: string, image: string): DockerEngine {
  const candidate = findCandidate();
  const imageFrom = { client: connectDocker(candidate.target), tag: () => Promise.resolve(image) };
  return new DockerEngine({ home: '', bundlesFolder: '', candidate, labelPrefix, imageFrom });
}

/** Whether the engine can limit and pause containers. Rootless Docker on a kernel with control groups v1 cannot. */
export async function hasControlGroups(): Promise<boolean> {
  const engine = engineWithImage(LABEL_PREFIX, '');
  const { lacksControlGroups } = await engine.info();
  await engine.close();
  return lacksControlGroups !== true;
}

function findCandidate(): DockerCandidate {
  const [candidate] = discoverDocker(machineContext(os.homedir())).candidates;
  if (candidate === undefined) throw new Error('this test needs a Docker engine');
  return candidate;
}

/** Throws if Docker is unavailable. `bundlesFolder`: the role bundles; must be passed outside a test run. */
export async function dockerTestEngine(bundlesFolder = programsFolder()): Promise<DockerTestEngine> {
  const unique = randomBytes(4).toString('hex');
  const home = await mkdtemp(path.join(os.tmpdir(), 'orrery-docker-'));
  shareCache(home);
  const labelPrefix = `dev.orrery-test-${unique}`;
  // Use the panel's regular image, so that it is built once rather than for every test file.
  const maker = new DockerEngine({ home, bundlesFolder, candidate: findCandidate() });
  const image = await maker.prepare(() => undefined);
  await maker.close();
  const engine = engineWithImage(labelPrefix, image);
  return {
    engine,
    image,
    labelPrefix,
    home,
    unique,
    async end() {
      await engine.clean();
      await engine.close();
      await rm(home, { recursive: true, force: true });
    },
  };
}
