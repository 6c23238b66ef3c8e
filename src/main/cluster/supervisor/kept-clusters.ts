/** Stopped clusters whose volumes are kept: their list, their sizes, and their deletion. */
import { OrreryError } from '#protocol/errors.ts';
import type { KeptCluster } from '#contract/contract.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import { engineOf, isKept, type ClusterFiles, type EngineChoice, type KeptFile } from './cluster-files.ts';
import { isOnOtherEngine } from './new-cluster.ts';

type KeptOptions = {
  files: ClusterFiles;
  engineFor(choice: EngineChoice): Promise<ContainerEngine>;
};

export class KeptClusters {
  readonly #options: KeptOptions;
  /** Names of the clusters that are being started or deleted. */
  readonly #inUse = new Set<string>();

  constructor(options: KeptOptions) {
    this.#options = options;
  }

  list(): KeptCluster[] {
    return this.#files().map(({ name, engine, interrupted, desired: { nodes } }) => {
      const count = (role: string) => nodes.filter((node) => node.role === role).length;
      return {
        name,
        engine,
        workers: count('worker'),
        datanodes: count('datanode'),
        ...(interrupted && { interrupted }),
      };
    });
  }

  /** Volume size in bytes of each kept cluster, by name; null if its engine is unavailable or reports no sizes. */
  async sizes(): Promise<Record<string, number | null>> {
    const files = this.#files();
    const sizes: Record<string, number | null> = {};
    for (const [kind, group] of Map.groupBy(files, ({ engine }) => engine)) {
      const bytes = await this.#options
        .engineFor(kind)
        .then((engine) => engine.volumeBytes())
        .catch(() => null);
      for (const { name, cluster } of group) sizes[name] = bytes?.get(cluster) ?? null;
    }
    return sizes;
  }

  /**
   * Deletes a kept cluster: first its volumes, then its cluster file. Throws `not-found`, `conflict`,
   * `engine-unavailable`, `engine-failed`.
   */
  delete(name: string): Promise<null> {
    return this.exclusively(name, async () => {
      const { files, engineFor } = this.#options;
      const file = files.all().find((known) => known.name === name);
      if (file === undefined) throw new OrreryError('not-found', { what: `The kept cluster ${name}` });
      if (file.running) throw new OrreryError('conflict', { reason: `Cluster ${name} is running` });
      const engine = await engineFor(engineOf(file));
      const { id, title } = await engine.info();
      if (isOnOtherEngine(file, id))
        throw new OrreryError('conflict', { reason: `Cluster ${name} is not stored on ${title}` });
      // Refuse if one of the cluster's hosts is unreachable. Its volumes cannot be removed now, and would be orphaned
      // once the cluster file is deleted.
      const hosts = new Set(file.desired.nodes.map(({ host }) => host));
      const unreachable = engine.hosts?.all.find((host) => host.trouble !== null && hosts.has(host.name));
      if (unreachable !== undefined)
        throw new OrreryError('host-unavailable', { host: unreachable.name, reason: `it stores data of ${name}` });
      await engine.removeCluster(file.cluster, { keepVolumes: false });
      const { volumes } = await engine.leftovers(file.cluster);
      if (volumes > 0) throw new OrreryError('engine-failed', { reason: `${volumes} volumes could not be removed` });
      files.drop(file.cluster);
      return null;
    });
  }

  /**
   * Runs `work` while holding a lock on the cluster's name, so that starting and deleting a cluster cannot overlap.
   * Throws `conflict` if the lock is taken.
   */
  async exclusively<T>(name: string | null, work: () => Promise<T>): Promise<T> {
    if (name === null) return work();
    if (this.#inUse.has(name))
      throw new OrreryError('conflict', { reason: `Cluster ${name} is being started or deleted` });
    this.#inUse.add(name);
    try {
      return await work();
    } finally {
      this.#inUse.delete(name);
    }
  }

  /** Clears `interrupted` on all kept clusters, so that none of them is resumed at the next start. */
  clearInterrupted(): void {
    for (const { interrupted, ...file } of this.#files()) if (interrupted) this.#options.files.save(file);
  }

  #files(): KeptFile[] {
    const kept = this.#options.files.all().filter(isKept);
    return kept.sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  }
}
