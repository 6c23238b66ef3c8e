/** Measures how many copies like the open one fit on the machine. */
import os from 'node:os';
import { fittingCopies } from '#core/compose/resilience/planning/sandbox-estimate.ts';
import type { ProjectSession } from '../../project/project-session.ts';
import type { CopyEngine } from './copy-engine.ts';

const STATS_MS = 5_000;

/** Infinite if the engine does not say. */
async function memoryOf({ docker }: CopyEngine, node: string, id: string): Promise<number> {
  for await (const { memoryBytes } of docker.stats(node, id, AbortSignal.timeout(STATS_MS)))
    return memoryBytes ?? Infinity;
  return Infinity;
}

export async function roomForCopies(target: CopyEngine, { containers }: ProjectSession): Promise<number> {
  const running = containers.filter(({ container }) => container.state === 'running');
  const sizes = running.map(({ node, container }) => memoryOf(target, node, container.id).catch(() => Infinity));
  const copyBytes = (await Promise.all(sizes)).reduce((sum, bytes) => sum + bytes, 0);
  if (copyBytes === Infinity) return 1;
  const { cpus, memoryBytes } = await target.engine.info();
  // The engine may run in a virtual machine, beside the original. Only Linux counts its caches as free memory.
  const freeBytes = Math.min(memoryBytes - 2 * copyBytes, process.platform === 'linux' ? os.freemem() : Infinity);
  return fittingCopies({ cpus, freeBytes, copyBytes });
}
