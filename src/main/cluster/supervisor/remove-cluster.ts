/** Removes a cluster from its runtime, and counts what is left of it. */
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import type { ClusterFile } from './cluster-files.ts';

export type Removal = {
  left: { nodes: number; networks: number; volumes: number };
  /** Whether everything was removed, apart from volumes that are kept on purpose. */
  isComplete: boolean;
  /** Unreachable hosts that still have nodes of the cluster. */
  silentHosts: string[];
};

/** Removes a cluster's containers and networks, and its volumes unless the cluster is named. */
export async function removeCluster(engine: ContainerEngine, file: ClusterFile): Promise<Removal> {
  const first = await tryRemove(engine, file);
  // Retry once, because the first attempt can miss a container that was still being created.
  return first.isComplete || first.silentHosts.length > 0 ? first : tryRemove(engine, file);
}

async function tryRemove(engine: ContainerEngine, { cluster, name, desired }: ClusterFile): Promise<Removal> {
  const keepVolumes = name !== null;
  await engine.removeCluster(cluster, { keepVolumes });
  const { nodes, networks, volumes } = await engine.leftovers(cluster);
  // Count the nodes on unreachable hosts as left over: they cannot be removed until their host responds.
  const unreachableHosts =
    engine.hosts?.all.filter(({ trouble: hostError }) => hostError !== null).map((host) => host.name) ?? [];
  const unreachableNodes = desired.nodes.filter(({ host }) => host !== undefined && unreachableHosts.includes(host));
  const left = {
    nodes: nodes + unreachableNodes.length,
    networks,
    volumes: volumes + unreachableNodes.filter(({ role }) => role === 'datanode').length,
  };
  return {
    left,
    isComplete: left.nodes === 0 && left.networks === 0 && (keepVolumes || left.volumes === 0),
    silentHosts: unreachableHosts.filter((hostName) => unreachableNodes.some(({ host }) => host === hostName)),
  };
}
