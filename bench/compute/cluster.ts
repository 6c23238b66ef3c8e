/** Starts Orrery's nodes as processes on loopback, from the same bundles as the image. */
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { HttpClient } from './http-client.ts';
import type { Child, Stage } from './processes.ts';

/** Folder of the nodes' bundles, which are built before a benchmark runs. */
export const BUNDLES = path.resolve(import.meta.dirname, '..', '..', 'out', 'containers');

export const CLUSTER = 'bench';
export const SECRET = 'a-secret-of-the-bench-only';

export type Cluster = { master: Child; http: number; frames: number };

/** Resolves when all workers are ready. */
export async function startCluster(stage: Stage, workers: number, concurrency: number): Promise<Cluster> {
  const { node: master, http, frames } = await startMonitor(stage, 'master');
  for (let number = 1; number <= workers; number++) {
    const environment = { ORRERY_MASTER: `127.0.0.1:${frames}`, ORRERY_CONCURRENCY: `${concurrency}` };
    await startNode(stage, `worker-${number}`, environment);
  }
  await awaitReady(stage, http, workers);
  return { master, http, frames };
}

/** Resolves when the master reports `workers` ready workers. */
export async function awaitReady(stage: Stage, http: number, workers: number): Promise<void> {
  await stage.until(`${workers} workers are ready`, async () => (await readyWorkers(http)) === workers);
}

export async function readyWorkers(http: number): Promise<number> {
  const client = new HttpClient(http);
  try {
    const { body } = await client.request('GET', '/health');
    return (JSON.parse(body) as { members: { ready?: number } }).members.ready ?? 0;
  } finally {
    client.close();
  }
}

/** A master or headnode with its ports. */
export async function startMonitor(
  stage: Stage,
  name: 'master' | 'headnode',
): Promise<{ node: Child; http: number; frames: number }> {
  const node = await startNode(stage, name);
  const [, http, frames] = await node.line(/ ready http=(\d+) frames=(\d+)/);
  return { node, http: Number(http), frames: Number(frames) };
}

/** `ORRERY_BENCH_PROFILE` names a folder for CPU profiles of all nodes. */
export async function startNode(stage: Stage, node: string, environment: Record<string, string> = {}): Promise<Child> {
  const role = node.replace(/-\d+$/, '');
  const data = path.join(stage.folder, node);
  await mkdir(data, { recursive: true });
  const { ORRERY_BENCH_PROFILE: profile } = process.env;
  const flags = profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${profile}/${node}`];
  return stage.start(node, process.execPath, [...flags, path.join(BUNDLES, `${role}.mjs`)], {
    ORRERY_CLUSTER: CLUSTER,
    ORRERY_NODE: node,
    ORRERY_ROLE: role,
    ORRERY_SECRET: SECRET,
    ORRERY_DATA: data,
    ORRERY_PORT_HTTP: '0',
    ORRERY_PORT_FRAMES: '0',
    ORRERY_PORT_PROBE: '0',
    NODE_ENV: 'production',
    ...environment,
  });
}
