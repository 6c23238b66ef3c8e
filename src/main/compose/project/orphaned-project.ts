/** Finds the project that an earlier Orrery process had open when it was killed. */
import type { DiscoveredProject } from '#contract/contract.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { ProjectInfo } from '#core/shared/services/project.ts';
import type { ProjectEngine } from './compose-runner.ts';

/** Maximum delay before a container's start appears in the journal. Containers are polled every 5 s. */
const JOURNAL_LAG_MS = 10_000;

/**
 * Returns the project that a killed Orrery process had open, and the state to restore on closing (`before`). Returns
 * null if the project is gone or was open on another engine. If the user has restarted the project since the kill,
 * `before` is `running`, so that closing leaves the project up.
 */
export async function findOrphanedProject(
  { engine, docker }: ProjectEngine,
  { snapshot, atMs }: { snapshot: ClusterSnapshot; atMs: number },
): Promise<{ project: DiscoveredProject; before: ProjectInfo['before'] } | null> {
  const { project: previous, engine: knownEngine } = snapshot;
  // Identify the engine by its address, which its title contains in parentheses.
  const address = /\(([^)]+)\)/.exec((await engine.info()).title)?.[0] ?? '';
  if (previous === null || !knownEngine?.title.includes(address)) return null;
  const project = (await docker.projects()).find(
    ({ name, folder }) => name === previous.name && folder === previous.folder,
  );
  if (project === undefined) return null;
  const containers = await docker.containers(previous.name);
  const isRestarted = containers.some(
    ({ service, startedAtMs }) => service !== '' && startedAtMs > atMs + JOURNAL_LAG_MS,
  );
  return { project, before: isRestarted && project.running > 0 ? 'running' : previous.before };
}
