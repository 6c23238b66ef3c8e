/** Runs an isolated panel in the benchmark's process. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Client } from '#contract/contract.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { localClient } from '#main/shared/command-line/panel-client.ts';
import { waitFor } from '#main/shared/system/wait-for.ts';
import { createPanel, type Panel } from '#main/app/panel/panel.ts';

/** An image may have to be built first. */
const LIMIT_MS = 300_000;

/** Runs `use` with a new panel, then removes the panel and its cluster. */
export async function withPanel<T>(use: (client: Client, panel: Panel) => Promise<T>): Promise<T> {
  const home = await mkdtemp(path.join(tmpdir(), 'orrery-bench-'));
  const panel = await createPanel({ home, host: 'web' });
  const client = localClient(panel.handlers);
  try {
    return await use(client, panel);
  } finally {
    client.close();
    await panel.close('remove');
    await rm(home, { recursive: true, force: true });
  }
}

/** Resolves with the first snapshot that satisfies the predicate. */
export async function until(client: Client, is: (snapshot: ClusterSnapshot) => boolean): Promise<ClusterSnapshot> {
  const { seq } = await client.call('cluster.picture', undefined);
  return waitFor(client, { afterSeq: seq, limitMs: LIMIT_MS }, ({ snapshot }) => is(snapshot));
}

/** Returns the workers that are in `state`. */
export const workersIn = ({ nodes }: ClusterSnapshot, state: string) =>
  nodes.filter((node) => node.role === 'worker' && node.state === state);

export const isRunning = ({ phase }: ClusterSnapshot): boolean => phase === 'running';

/** Spawns `count` workers and resolves with their names when all are ready. */
export async function spawnWorkers(client: Client, count: number): Promise<string[]> {
  const { nodes } = await client.call('nodes.spawn', { role: 'worker', count });
  await until(client, (snapshot) => {
    const ready = snapshot.nodes.filter(({ state }) => state === 'ready').map(({ node }) => node);
    return nodes.every((node) => ready.includes(node));
  });
  return nodes;
}

/** Removes the nodes and resolves when they are gone. */
export async function removeNodes(client: Client, nodes: string[]): Promise<void> {
  await client.call('nodes.remove', { nodes });
  await until(client, (snapshot) => !snapshot.nodes.some(({ node }) => nodes.includes(node)));
}

/** A container's memory use in MB. Uses the third reading, because earlier ones may still reflect its startup. */
export async function memoryMb(client: Client, name: string): Promise<number> {
  const abort = new AbortController();
  let readings = 0;
  for await (const usages of client.stream('nodes.usage', undefined, abort.signal)) {
    const usage = usages.find(({ node }) => node === name);
    if (typeof usage?.memoryBytes !== 'number' || ++readings < 3) continue;
    abort.abort();
    return usage.memoryBytes / 1e6;
  }
  throw new Error('the usage stream ended');
}
