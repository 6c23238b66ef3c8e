/** Starts Orrery's record store: a headnode and datanodes as plain processes on loopback. */
import { startMonitor, startNode } from '../compute/cluster.ts';
import type { Stage } from '../compute/processes.ts';

const DATANODES = ['datanode-1', 'datanode-2', 'datanode-3'];
const START_LIMIT_MS = 120_000;

/** Resolves with the headnode's HTTP port when every shard has three replicas. */
export async function startStore(stage: Stage): Promise<number> {
  const { http, frames } = await startMonitor(stage, 'headnode');
  for (const node of DATANODES) await startNode(stage, node, { ORRERY_HEADNODE: `127.0.0.1:${frames}` });
  await stage.until('the shards have all their copies', () => isWhole(http), START_LIMIT_MS);
  return http;
}

/** Whether the headnode at this port has shards, and none is under-replicated. */
export async function isWhole(http: number): Promise<boolean> {
  const response = await fetch(`http://127.0.0.1:${http}/metrics`, { signal: AbortSignal.timeout(2_000) });
  const text = await response.text();
  return /^orrery_shards [1-9]/m.test(text) && /^orrery_shards_short 0$/m.test(text);
}
