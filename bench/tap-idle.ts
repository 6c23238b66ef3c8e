/**
 * Cost of watching an idle project. Each container listens on a port and keeps a connection to a registry, with one
 * exchange every 10 s. Files are `out/containers` folders of other builds, whose taps run at the same time.
 */
import os from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { Semaphore } from '#main/shared/engine/concurrency.ts';
import { discoverDocker, machineContext } from '#main/shared/engine/docker/docker-discovery.ts';
import { connectDocker, type DockerClient } from '#main/shared/engine/docker/docker-engine-client.ts';
import { dockerTestEngine, type DockerTestEngine } from '#main/shared/engine/docker/docker-engine.testing.ts';
import { attachTap, type Tap } from '#main/compose/tap/tap.ts';
import { docker, TappedProject } from '#main/compose/tap/tapped-project.testing.ts';
import { BUNDLES } from './compute/cluster.ts';
import { logMachine, type Figures, type Options } from './measure.ts';
import { statsOf } from './tap.ts';

const WARM_UP_MS = 15_000;
/** As long as the interval of a tap's unconditional socket scan. */
const PERIOD_MS = 60_000;
const SERVICE = `
const net = require('net');
net.createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(8080, () => console.log('listening'));
if (process.argv[1]) {
  const registry = net.connect(8080, process.argv[1]).resume();
  setInterval(() => registry.write('alive'), 10000);
}`;

export async function run({ quick, files = [], say }: Options): Promise<Figures> {
  const builds: DockerTestEngine[] = [];
  for (const folder of [BUNDLES, ...files]) builds.push(await dockerTestEngine(folder));
  const [own] = builds;
  const [candidate] = discoverDocker(machineContext(os.homedir())).candidates;
  if (own === undefined || candidate === undefined) throw new Error('Docker was not found');
  const client = connectDocker(candidate.target);
  const project = new TappedProject(own.image, own.unique);
  const taps: Tap[] = [];
  const figures: Figures = {};
  try {
    await project.start();
    const registry = await project.run([], ['-e', SERVICE]);
    await project.firstLine(registry);
    const starts = new Semaphore(3);
    let count = 0;
    const add = async (container: string): Promise<void> => {
      for (const { engine } of builds) if (engine.taps) taps.push(await attachTap({ host: engine.taps, container }));
    };
    for (const size of quick ? [24] : [24, 60]) {
      const next = async () => add((count += 1) === 1 ? registry : await project.run([], ['-e', SERVICE, registry]));
      await Promise.all(Array.from({ length: size - count }, () => starts.run(next)));
      await delay(WARM_UP_MS);
      const before = await Promise.all(builds.map((build) => usageOf(client, build)));
      await delay(PERIOD_MS);
      const after = await Promise.all(builds.map((build) => usageOf(client, build)));
      logMachine(say);
      for (const [index, { cpuMs, atMs, mb }] of after.entries()) {
        const prefix = `${index === 0 ? '' : `peer${index}_`}idle_${size}`;
        figures[`${prefix}_cores`] = (cpuMs - (before[index]?.cpuMs ?? 0)) / (atMs - (before[index]?.atMs ?? 0));
        figures[`${prefix}_mb`] = mb;
      }
    }
    return figures;
  } finally {
    await Promise.allSettled(taps.map((tap) => tap.close()));
    client.close();
    await project.end();
    for (const build of builds) await build.end();
  }
}

/** CPU time and memory of one build's taps, from their cgroups. */
async function usageOf(client: DockerClient, { labelPrefix }: DockerTestEngine) {
  const containers = (await docker('ps', '--quiet', '--filter', `label=${labelPrefix}.cluster=taps`)).split('\n');
  const all = await Promise.all(containers.map((container) => statsOf(client, container)));
  const total = (field: 'cpuNs' | 'mb') => all.reduce((sum, stats) => sum + stats[field], 0);
  return { cpuMs: total('cpuNs') / 1e6, mb: total('mb'), atMs: performance.now() };
}
