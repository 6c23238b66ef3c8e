/** The work of `orrery clean`. */
import { existsSync } from 'node:fs';
import { OrreryError } from '#protocol/errors.ts';
import type { KubernetesChoice } from '#contract/kubernetes-schema.ts';
import { createClusterFiles, type ClusterFiles } from '../../cluster/supervisor/cluster-files.ts';
import { removeAbandonedCopies } from '../../compose/sandbox/copy/restore.ts';
import type { Leftovers } from '../../shared/engine/engine.ts';
import { openHome, testHomesIn } from '../../shared/home.ts';
import { withEngines, type EngineFinder } from './panel-engines.ts';

/**
 * Removes this data folder's clusters from every available engine, and deletes their files. Does the same for the data
 * folders of `orrery test`. `all` also removes other panels' clusters and orphaned resources. A namespace may be shared
 * with other people, so on Kubernetes it does that only in the place that `kubernetes` names.
 */
export async function cleanEverything(
  folder: string,
  { all = false, kubernetes }: { all?: boolean; kubernetes?: KubernetesChoice | undefined } = {},
): Promise<Leftovers> {
  const homes = [folder, ...testHomesIn(folder).filter((tests) => existsSync(tests))];
  const filesIn = (home: string): ClusterFiles => createClusterFiles(openHome(home).clusters);
  const removed: Leftovers[] = [];
  for (const home of homes) removed.push(...(await withEngines(home, (find) => cleanLocal(find, filesIn(home), all))));
  // Last, because an unreachable Kubernetes is an error: its pods keep running.
  for (const home of homes) removed.push(...(await withEngines(home, (find) => cleanKubernetes(find, filesIn(home)))));
  if (all && kubernetes !== undefined)
    removed.push(await withEngines(folder, async (find) => (await find(kubernetes)).clean()));
  const total = (kind: keyof Leftovers): number => removed.reduce((sum, counts) => sum + (counts[kind] ?? 0), 0);
  return { nodes: total('nodes'), networks: total('networks'), volumes: total('volumes') };
}

async function cleanLocal(engineFor: EngineFinder, files: ClusterFiles, all: boolean): Promise<Leftovers[]> {
  const removed: Leftovers[] = [];
  for (const choice of ['docker', 'process'] as const) {
    const engine = await engineFor(choice).catch(unlessUnavailable);
    if (engine === null) continue;
    await removeAbandonedCopies(engine);
    removed.push(await engine.clean(all ? undefined : files.all().map(({ cluster }) => cluster)));
    for (const file of files.all()) if (file.engine === choice) files.drop(file.cluster);
  }
  return removed;
}

export async function cleanKubernetes(engineFor: EngineFinder, files: ClusterFiles): Promise<Leftovers[]> {
  const removed: Leftovers[] = [];
  for (const { cluster, kubernetes } of files.all()) {
    if (kubernetes === undefined) continue;
    removed.push(await (await engineFor(kubernetes)).clean([cluster]));
    files.drop(cluster);
  }
  return removed;
}

function unlessUnavailable(error: unknown): null {
  if (error instanceof OrreryError && error.code === 'engine-unavailable') return null;
  throw error;
}
