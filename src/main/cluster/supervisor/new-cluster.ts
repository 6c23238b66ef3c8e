/** Prepares a cluster's start: its file, ports, network and kept volumes. */
import { randomBytes, randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { OrreryError } from '#protocol/errors.ts';
import type { ClusterOptions } from '#contract/contract.ts';
import { courseHostPorts, courseHttpPort, type CoursePort } from '#core/cluster/course/course-ports.ts';
import { initialDesired, masterOnly, resumed } from '#core/cluster/reconcile/desired.ts';
import type { JournalBody } from '#core/shared/state/journal.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import type { Journal } from '../../shared/store/journal.ts';
import { withDefaults } from '../kubernetes/saved-choice.ts';
import { engineOf, type ClusterFile, type EngineChoice } from './cluster-files.ts';
import { checkCoursePorts, type PortPool } from './port-pool.ts';

/** `isMasterOnly` is for a run, which adds the workers of its function. */
export type StartOptions = ClusterOptions & { isMasterOnly?: true };

/** The engine for a start. `auto` means that of the kept cluster, or else `fallback`. */
export function chooseEngine(
  { engine, kubernetes = {} }: ClusterOptions,
  keptFile: ClusterFile | undefined,
  fallback: EngineChoice,
): EngineChoice {
  if (engine === 'kubernetes') return withDefaults(kubernetes, keptFile?.kubernetes);
  if (engine !== 'auto') return engine;
  return keptFile === undefined ? fallback : engineOf(keptFile);
}

/**
 * Builds the cluster file for a requested cluster. Also returns the engine's title, and the number of volumes that the
 * cluster still has. `keptFile` is the file of the stopped cluster with the same name, if any. Throws `conflict`,
 * `port-taken`, `ports-exhausted`.
 */
export async function newFile(
  options: StartOptions,
  engine: ContainerEngine,
  keptFile: ClusterFile | undefined,
  ports: PortPool,
): Promise<{ title: string; file: ClusterFile; volumes: number }> {
  if (keptFile !== undefined && keptFile.engine !== engine.kind)
    throw new OrreryError('conflict', {
      reason: `Cluster ${keptFile.name} is stored on the ${keptFile.engine} runtime`,
    });
  const { id: engineId, title } = await engine.info();
  if (keptFile !== undefined && isOnOtherEngine(keptFile, engineId))
    throw new OrreryError('conflict', { reason: `Cluster ${keptFile.name} is not stored on ${title}` });
  const volumes = keptFile === undefined ? 0 : (await engine.leftovers(keptFile.cluster)).volumes;
  // If all of a kept cluster's volumes are gone, its record store starts as a new one. Otherwise keep `storeExists`, so
  // that the headnode does not mistake the existing store for a new one.
  const storeExists = keptFile?.storeExists === true && volumes > 0;
  const counts = { worker: options.workers, datanode: options.datanodes };
  const coursePorts = options.coursePorts.length > 0 ? options.coursePorts : await keptCoursePorts(keptFile, ports);
  await checkCoursePorts(ports, coursePorts, []);
  const [pooledPort, headnode] = await twoPorts(ports);
  // A course may require a fixed HTTP port for the master. In that case, give back the port just taken from the pool.
  const coursePort = courseHttpPort(coursePorts);
  if (coursePort !== null) ports.give(pooledPort);
  const initial = options.isMasterOnly === true ? masterOnly() : initialDesired(counts);
  const file = {
    cluster: keptFile?.cluster ?? randomBytes(4).toString('hex'),
    run: randomUUID(),
    name: options.name,
    secret: keptFile?.secret ?? randomBytes(32).toString('base64url'),
    engine: engine.kind,
    ...(engine.target !== undefined && { kubernetes: engine.target }),
    ...(engineId !== undefined && { engineId }),
    running: true,
    spansHosts: (engine.hosts?.all.length ?? 0) > 0,
    ports: { master: coursePort ?? pooledPort, headnode },
    ...(options.store !== undefined && { store: options.store }),
    ...(options.disposable !== undefined && { disposable: options.disposable }),
    ...(storeExists && { storeExists }),
    coursePorts,
    desired: keptFile === undefined ? initial : resumed(keptFile.desired, counts),
  };
  return { title, file, volumes };
}

/** A kept cluster's course ports, without those that another program has taken since: its data must still open. */
async function keptCoursePorts(keptFile: ClusterFile | undefined, ports: PortPool): Promise<CoursePort[]> {
  const free: CoursePort[] = [];
  for (const course of keptFile?.coursePorts ?? []) {
    const areFree = await Promise.all(courseHostPorts([course]).map((port) => ports.isFree(port)));
    if (areFree.every(Boolean)) free.push(course);
  }
  return free;
}

/** Whether the cluster is stored on a different engine. False for older files, which have no engine id. */
export const isOnOtherEngine = (file: ClusterFile, engineId: string | undefined): boolean =>
  file.engineId !== undefined && engineId !== undefined && file.engineId !== engineId;

/** Creates the cluster's network. For a kept cluster, first removes containers left by an earlier run. */
export async function createNetwork(engine: ContainerEngine, file: ClusterFile, kept: boolean): Promise<void> {
  const { cluster, run, spansHosts = false } = file;
  if (kept) await engine.removeCluster(cluster, { keepVolumes: true });
  await engine.createCluster({ cluster, run }, { spansHosts });
}

/** Records a journal event if a kept cluster has lost volumes since it stopped, e.g. to `docker volume prune`. */
export function reportLostVolumes(kept: ClusterFile, remainingVolumes: number, journal: Journal): void {
  const lost = (kept.volumes ?? 0) - remainingVolumes;
  if (lost > 0) journal.record({ type: 'volumes-lost', name: kept.name ?? kept.cluster, lost, of: kept.volumes ?? 0 });
}

export function startingEvent(file: ClusterFile, engineTitle: string, adopted: boolean): JournalBody {
  const { cluster, run, name, engine } = file;
  return { type: 'cluster-starting', cluster, run, name, engine, engineTitle, adopted };
}

async function twoPorts(ports: PortPool): Promise<[number, number]> {
  const first = await ports.take();
  try {
    return [first, await ports.take()];
  } catch (error) {
    ports.give(first);
    throw error;
  }
}

/** Whether a running cluster matches the `requested` options. */
export function matchesOptions(file: ClusterFile, requested: ClusterOptions): boolean {
  const count = (role: string) => file.desired.nodes.filter((node) => node.role === role).length;
  return (
    (requested.engine === 'auto' || requested.engine === file.engine) &&
    isDeepStrictEqual({ ...file.kubernetes, ...requested.kubernetes }, { ...file.kubernetes }) &&
    requested.name === file.name &&
    // A request for a disposable cluster matches only a cluster that was started with the same `disposable` value.
    // Otherwise data could be deleted without consent.
    (requested.disposable === undefined || requested.disposable === file.disposable) &&
    // Compare the store modes only if both are set.
    (requested.store ?? file.store) === (file.store ?? requested.store) &&
    // A named cluster keeps its course ports unless others are requested.
    (isDeepStrictEqual(requested.coursePorts, file.coursePorts) ||
      (file.name !== null && requested.coursePorts.length === 0)) &&
    requested.workers === count('worker') &&
    requested.datanodes === count('datanode')
  );
}
