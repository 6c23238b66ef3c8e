/** Resource limits for each node role. They are the same on every engine. */
import type { Role } from '#protocol/roles.ts';

/** Resource limits of one node. `cpus` is in cores: 1 means one fully used core. */
export type NodeLimits = { memoryBytes: number; cpus: number; pids: number };

const MEBIBYTE = 1024 * 1024;

export const NODE_LIMITS: Record<Role, NodeLimits> = {
  master: { memoryBytes: 512 * MEBIBYTE, cpus: 2, pids: 128 },
  headnode: { memoryBytes: 512 * MEBIBYTE, cpus: 2, pids: 128 },
  worker: { memoryBytes: 256 * MEBIBYTE, cpus: 1, pids: 128 },
  datanode: { memoryBytes: 512 * MEBIBYTE, cpus: 1, pids: 128 },
};

/** Capabilities of an engine: its number of processors (0: unknown), and whether its kernel can limit their use. */
export type CpuSupport = { cpus: number; cpuQuota: boolean };

/**
 * Returns the CPU limit to set, or null if none can be set. Engines reject a limit above their core count. They reject
 * every limit if the kernel lacks CFS quotas, as on some NAS systems and Raspberry Pis.
 */
export function cpuLimit(requested: number, { cpus, cpuQuota }: CpuSupport): number | null {
  if (!cpuQuota) return null;
  return cpus > 0 ? Math.min(requested, cpus) : requested;
}

const MIN_IN_SYNC_DEFAULT = 2;

/**
 * How many replicas a write must reach before it is acknowledged (ORRERY_MIN_IN_SYNC). Capped at the number of
 * datanodes; otherwise a small cluster could never accept a write.
 */
export function minInSyncOf(datanodes: number, requested: unknown): number {
  const replicas = requested === undefined ? MIN_IN_SYNC_DEFAULT : Number(requested);
  return Math.max(1, Math.min(replicas, datanodes));
}
