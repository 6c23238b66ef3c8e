/**
 * Spawns and removes many workers, then throws if ports, containers, volumes, networks, file descriptors or memory
 * leaked.
 */
import { readdirSync } from 'node:fs';
import type { Client } from '#contract/contract.ts';
import { docker } from '#main/compose/tap/tapped-project.testing.ts';
import { isRunning, memoryMb, removeNodes, spawnWorkers, until, withPanel } from '../own-panel.ts';

/** Allowed growth: pools and caches still grow after the first rounds. */
const SLACK = { containers: 0, ports: 0, networks: 0, volumes: 0, descriptors: 8, panelMb: 48, masterMb: 24 };
type Held = typeof SLACK;

const LISTS = { containers: ['ps', '-aq'], networks: ['network', 'ls', '-q'], volumes: ['volume', 'ls', '-q'] };

/** `workers`: the total to spawn and remove, `atOnce` at a time. */
export async function turnWorkersOver(options: { workers: number; atOnce: number; say(line: string): void }) {
  const { workers, atOnce, say } = options;
  const { cluster, ...turnover } = await withPanel(async (client) => {
    const { cluster: started } = await client.call('cluster.start', { engine: 'docker', workers: 1, datanodes: 0 });
    await until(client, isRunning);
    // The first round fills the caches and pools.
    await removeNodes(client, await spawnWorkers(client, atOnce));
    const before = await held(client, started);
    say(`before: ${JSON.stringify(before)}`);
    const startedMs = performance.now();
    for (let done = 0; done < workers; done += atOnce) {
      await removeNodes(client, await spawnWorkers(client, Math.min(atOnce, workers - done)));
      if ((done / atOnce) % 20 === 19) say(`${done + atOnce}: ${JSON.stringify(await held(client, started))}`);
    }
    const spawnMs = (performance.now() - startedMs) / workers;
    const after = await held(client, started);
    say(`after ${workers}: ${JSON.stringify(after)}`);
    mustBeEqual(before, after);
    return { cluster: started, before, after, workers, spawnMs };
  });
  for (const [what, list] of Object.entries(LISTS)) {
    const left = await count(list, cluster);
    if (left > 0) throw new Error(`${left} ${what} are left after the stop`);
  }
  return turnover;
}

async function held(client: Client, cluster: string): Promise<Held> {
  globalThis.gc?.();
  const published = await docker('ps', '--filter', labelOf(cluster), '--format', '{{.Ports}}');
  return {
    containers: await count(LISTS.containers, cluster),
    ports: new Set(published.match(/\d+\.\d+\.\d+\.\d+:\d+->/g) ?? []).size,
    networks: await count(LISTS.networks, cluster),
    volumes: await count(LISTS.volumes, cluster),
    // This process is the panel.
    descriptors: readdirSync('/proc/self/fd').length,
    panelMb: Math.round(process.memoryUsage().heapUsed / 1e6),
    masterMb: Math.round(await memoryMb(client, 'master')),
  };
}

const labelOf = (cluster: string) => `label=dev.orrery.cluster=${cluster}`;

async function count(list: string[], cluster: string): Promise<number> {
  return (await docker(...list, '--filter', labelOf(cluster))).split('\n').filter(Boolean).length;
}

function mustBeEqual(before: Held, after: Held): void {
  const names = Object.keys(SLACK) as (keyof Held)[];
  const left = names.filter((name) => after[name] > before[name] + SLACK[name]);
  if (left.length > 0) throw new Error(`something is left behind: ${left.join(', ')}`);
  if (after.ports !== 2) throw new Error(`${after.ports} ports are published, not 2`);
}
