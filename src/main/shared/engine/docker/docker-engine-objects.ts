/** Lists, counts and removes the containers, networks and volumes that carry our labels. Never touches any others. */
import type Docker from 'dockerode';
import type { DockerClient } from './docker-engine-client.ts';
import { dockerError } from './docker-errors.ts';
import type { Leftovers } from '../engine.ts';
import type { LabelKeys } from '../engine-names.ts';
import { pause } from '../concurrency.ts';

const REMOVAL_LIMIT_MS = 30_000;
const REMOVALS_POLL_MS = 20;
/** How long to retry the removal of an overlay network. */
const NETWORK_RELEASE_MS = 6_000;

/**
 * Selects containers, networks and volumes: all of Orrery's (no field set), those of one cluster, or those of one node.
 */
export type Selection = { cluster?: string; node?: string };

export class DockerObjects {
  #client: DockerClient;
  #keys: LabelKeys;

  #isRemoteHost: boolean;

  /** @param isRemoteHost true to skip overlay networks, which only the panel's local engine may remove */
  constructor(client: DockerClient, keys: LabelKeys, isRemoteHost: boolean) {
    this.#client = client;
    this.#keys = keys;
    this.#isRemoteHost = isRemoteHost;
  }

  async containers(selection: Selection): Promise<Docker.ContainerInfo[]> {
    const { docker, call } = this.#client;
    const listed = await call(docker.listContainers({ all: true, filters: this.#filter(selection) }));
    return listed.filter(({ Labels }) => this.#isSelected(Labels, selection));
  }

  async networks(selection: Selection): Promise<Docker.NetworkInspectInfo[]> {
    const { docker, call } = this.#client;
    const listed = await call(docker.listNetworks({ filters: this.#filter(selection) }));
    const removable = listed.filter(({ Scope }) => !this.#isRemoteHost || Scope !== 'swarm');
    return removable.filter(({ Labels }) => this.#isSelected(Labels, selection));
  }

  async volumes(selection: Selection): Promise<Docker.VolumeInspectInfo[]> {
    const { docker, call } = this.#client;
    const { Volumes } = await call(docker.listVolumes({ filters: this.#filter(selection) }));
    // The engine returns null if there are no volumes.
    return (Volumes ?? []).filter(({ Labels }) => this.#isSelected(Labels, selection));
  }

  async count(selection: Selection): Promise<Leftovers> {
    const [nodes, networks, volumes] = await Promise.all([
      this.containers(selection),
      this.networks(selection),
      this.volumes(selection),
    ]);
    return { nodes: nodes.length, networks: networks.length, volumes: volumes.length };
  }

  /**
   * Returns each cluster's total volume size in bytes. Docker measures every volume on the machine for this call.
   * Volumes that it cannot measure (size -1) are skipped.
   */
  async volumeBytes(): Promise<Map<string, number>> {
    const { docker, call } = this.#client;
    // Read the cluster labels from `volumes()` rather than from the disk usage response, so that this method counts the
    // same volumes as the rest of this class.
    const clusterOf = new Map((await this.volumes({})).map(({ Name, Labels }) => [Name, Labels[this.#keys.cluster]]));
    // Call `/system/df` directly, because `docker.df()` cannot pass the type filter. Without the filter, Docker
    // measures all images and containers too.
    const usage = new Promise<{ Volumes?: Docker.VolumeInspectInfo[] | null }>((resolve, reject) => {
      const request = { path: '/system/df?', options: { type: 'volume' }, method: 'GET', statusCodes: { 200: true } };
      docker.modem.dial(request, (error, body) => (error ? reject(error) : resolve(body as object)));
    });
    const sizes = new Map<string, number>();
    for (const { Name, UsageData } of (await call(usage)).Volumes ?? []) {
      const cluster = clusterOf.get(Name);
      const bytes = UsageData?.Size ?? -1;
      if (cluster !== undefined && bytes >= 0) sizes.set(cluster, (sizes.get(cluster) ?? 0) + bytes);
    }
    return sizes;
  }

  /**
   * Removes the selected containers, then their volumes (unless `keepVolumes` is set) and networks. Returns how many of
   * each there were.
   */
  async removeAll(selection: Selection, options: { keepVolumes: boolean }): Promise<Leftovers> {
    const nodes = await this.removeContainers(selection);
    const volumes = options.keepVolumes ? 0 : await this.removeVolumes(selection);
    const networks = await this.#removeNetworks(selection);
    return { nodes, networks, volumes };
  }

  /** Force-removes containers and waits until they are gone; returns how many there were. */
  async removeContainers(selection: Selection): Promise<number> {
    const { docker, call } = this.#client;
    const listed = await this.containers(selection);
    const options = { limitMs: REMOVAL_LIMIT_MS };
    // The image of a worker's function may declare volumes, which are then anonymous and only its own.
    const remove = ({ Id, Labels }: Docker.ContainerInfo) =>
      docker.getContainer(Id).remove({ force: true, v: Labels[this.#keys.role] === 'worker' });
    await Promise.all(listed.map((container) => awaitRemoval(call(remove(container), options))));
    if (listed.length === 0) return 0;
    // Another client may still be removing a container: wait until it is gone.
    const deadline = performance.now() + REMOVAL_LIMIT_MS;
    const wasListed = ({ Id }: Docker.ContainerInfo): boolean => listed.some((container) => container.Id === Id);
    while ((await this.containers(selection)).some(wasListed)) {
      if (performance.now() > deadline) break;
      await pause(REMOVALS_POLL_MS);
    }
    return listed.length;
  }

  /**
   * Removes the selected networks and returns how many there were. Retries for overlay networks, because Docker Swarm
   * takes a moment to notice that their last container has left. A network that an unreachable host still uses is left
   * behind.
   */
  async #removeNetworks(selection: Selection): Promise<number> {
    const { docker, call } = this.#client;
    const listed = await this.networks(selection);
    const deadline = performance.now() + NETWORK_RELEASE_MS;
    for (let remaining = listed; remaining.length > 0; remaining = await this.networks(selection)) {
      await Promise.all(remaining.map(({ Id }) => awaitRemoval(call(docker.getNetwork(Id).remove()))));
      const hasOverlayNetwork = remaining.some(({ Scope }) => Scope === 'swarm');
      if (!hasOverlayNetwork || performance.now() > deadline) break;
      await pause(REMOVALS_POLL_MS);
    }
    return listed.length;
  }

  async removeVolumes(selection: Selection): Promise<number> {
    const { docker, call } = this.#client;
    const listed = await this.volumes(selection);
    await Promise.all(listed.map(({ Name }) => awaitRemoval(call(docker.getVolume(Name).remove()))));
    return listed.length;
  }

  /**
   * Builds a Docker filter on the cluster label alone; `#isSelected` checks the other labels afterwards. Podman
   * mishandles a filter with several labels: it matches volumes that have any one of them, and no images.
   */
  #filter({ cluster }: Selection): { label: string[] } {
    return { label: [cluster === undefined ? this.#keys.cluster : `${this.#keys.cluster}=${cluster}`] };
  }

  #isSelected(labels: Record<string, string> | undefined, { cluster, node }: Selection): boolean {
    const { cluster: clusterKey, node: nodeKey } = this.#keys;
    const clusterLabel = labels?.[clusterKey];
    // An object without the cluster label is not Orrery's.
    if (clusterLabel === undefined) return false;
    const matchesCluster = cluster === undefined || clusterLabel === cluster;
    const matchesNode = node === undefined || labels?.[nodeKey] === node;
    return matchesCluster && matchesNode;
  }
}

/** Awaits a removal, ignoring objects that are already gone, being removed, or still held by a Swarm task. */
async function awaitRemoval(removal: Promise<unknown>): Promise<void> {
  try {
    await removal;
  } catch (cause) {
    const error = dockerError(cause);
    const reason = String(error.details['reason']);
    if (/no such|not found|is already in progress|in use by task/i.test(reason)) return;
    throw error;
  }
}
