/** Decides whether to resume the cluster whose data was kept when the desktop app or `serve` last ended. */
import { DEFAULT_NODES } from '#core/shared/doctor/preflight.ts';
import type { Client, ClusterOptions, KeptCluster } from '#contract/contract.ts';

/** Key of the setting that names the cluster kept at the last quit. The setting is null if no cluster was kept. */
export const KEPT_AT_QUIT = 'desktop.kept-at-quit';

/**
 * Returns the options with which to start a cluster: those of a kept cluster to resume, or else `requested`. A cluster
 * is resumed only if `requested` has the default options and a compatible engine. A cluster that a logout or crash
 * interrupted is more recent than the one kept at the last quit (`keptAtQuit`), so it takes precedence.
 */
export function resumeKeptCluster(
  requested: ClusterOptions,
  keptAtQuit: unknown,
  kept: readonly KeptCluster[],
): ClusterOptions {
  const { workers, datanodes, coursePorts } = requested;
  const hasDefaultOptions =
    workers === DEFAULT_NODES.workers && datanodes === DEFAULT_NODES.datanodes && !coursePorts?.length;
  const resumable =
    kept.findLast(({ interrupted }) => interrupted) ?? kept.find((cluster) => cluster.name === keptAtQuit);
  if (resumable === undefined || !hasDefaultOptions || requested.name !== null) return requested;
  if (requested.engine !== 'auto' && requested.engine !== resumable.engine) return requested;
  return { ...requested, name: resumable.name, workers: resumable.workers, datanodes: resumable.datanodes };
}

/** `resumeKeptCluster` for the clusters that this panel keeps. */
export async function firstClusterOf(client: Client, requested: ClusterOptions): Promise<ClusterOptions> {
  const kept = await client.call('cluster.kept', undefined);
  const { [KEPT_AT_QUIT]: keptAtQuit } = await client.call('settings.read', undefined);
  return resumeKeptCluster(requested, keptAtQuit, kept);
}
