/** Cost of the failover report on the two examples: the time of a run, the memory of a client, and role polling. */
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from '#contract/contract.ts';
import { FAILOVER_FAULTS, type FailoverReport } from '#core/compose/failover/report.ts';
import { discoverDocker, machineContext } from '#main/shared/engine/docker/docker-discovery.ts';
import { connectDocker, type DockerClient } from '#main/shared/engine/docker/docker-engine-client.ts';
import { STORE_CLIENT_LABEL } from '#main/shared/engine/docker/docker-engine-store-clients.ts';
import { writeStoreProject } from '#main/compose/failover/store-project.testing.ts';
import { logMachine, type Figures, type Options } from './measure.ts';
import { withPanel } from './own-panel.ts';

const EXAMPLES = { sentinel: 'redis-sentinel', etcd: 'etcd' };
const MEMORY_INTERVAL_MS = 2_000;

export async function run(options: Options): Promise<Figures> {
  logMachine(options.say);
  const [candidate] = discoverDocker(machineContext(homedir())).candidates;
  if (candidate === undefined) throw new Error('this benchmark needs Docker');
  const engine = connectDocker(candidate.target);
  const root = await mkdtemp(path.join(tmpdir(), 'orrery-bench-'));
  const figures: Figures = {};
  try {
    await chmod(root, 0o755);
    for (const [name, example] of Object.entries(EXAMPLES)) {
      const folder = path.join(root, `bench-${name}-${process.pid}`);
      writeStoreProject(folder, example);
      const measured = await withPanel((client) => measure(client, engine, folder, options));
      for (const [figure, value] of Object.entries(measured)) figures[`${name}_${figure}`] = value;
    }
    return figures;
  } finally {
    engine.close();
    await rm(root, { recursive: true, force: true });
  }
}

async function measure(
  client: Client,
  engine: DockerClient,
  folder: string,
  { quick, say }: Options,
): Promise<Figures> {
  const startedMs = performance.now();
  const { project } = await client.call('projects.open', { path: folder });
  const usage = () => clientUsage(engine, project.name);
  let peakMb = 0;
  let report: FailoverReport | undefined;
  const running = runFailover(client);
  while (report === undefined) {
    report = await Promise.race([running, delay(MEMORY_INTERVAL_MS, undefined)]);
    peakMb = Math.max(peakMb, ...(await usage()).map(({ mb }) => mb));
  }
  const runS = (performance.now() - startedMs) / 1_000;
  say(`${report.product}: ${report.trials.map(({ fault, verdict }) => `${fault} ${verdict}`).join(', ')}`);
  if (report.trials.some(({ verdict }) => verdict === 'inconclusive')) throw new Error('a trial was inconclusive');
  // Only the client that polls the roles is left now.
  const idleMs = quick ? 20_000 : 60_000;
  const [before] = await usage();
  await delay(idleMs);
  const [after] = await usage();
  if (before === undefined || after === undefined) throw new Error('no client polls the roles');
  return { run_s: runS, client_mb: peakMb, polling_core_share: (after.cpuNs - before.cpuNs) / 1e6 / idleMs };
}

async function runFailover(client: Client): Promise<FailoverReport> {
  await client.call('failover.start', { faults: [...FAILOVER_FAULTS] });
  for await (const state of client.stream('failover.follow', undefined, new AbortController().signal)) {
    if (state?.failure) throw new Error(state.failure.error);
    if (state?.progress === null && state.report !== null) return state.report;
  }
  throw new Error('the run ended without a report');
}

/** CPU time and memory of each store client. Memory is without inactive page cache, as in `docker stats`. */
async function clientUsage({ docker }: DockerClient, project: string): Promise<{ cpuNs: number; mb: number }[]> {
  const clients = await docker.listContainers({ filters: { label: [`${STORE_CLIENT_LABEL}=${project}`] } });
  const usages = clients.map(async ({ Id }) => {
    const { cpu_stats: cpu, memory_stats: memory } = await docker
      .getContainer(Id)
      .stats({ stream: false, 'one-shot': true });
    const stats: Partial<typeof memory.stats> = memory.stats;
    return {
      cpuNs: cpu.cpu_usage.total_usage,
      mb: (memory.usage - (stats.total_inactive_file ?? stats.inactive_file ?? 0)) / 1e6,
    };
  });
  // A client may exit between the listing and its statistics.
  return (await Promise.allSettled(usages)).flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
}
