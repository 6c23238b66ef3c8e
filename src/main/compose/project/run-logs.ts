/** Streams a service's log, and continues when its container is restarted or replaced. */
import type { LogPush } from '#contract/contract.ts';
import type { ProjectContainer } from '#core/shared/services/container.ts';
import type { DockerProjects } from '../../shared/engine/docker/docker-engine-projects.ts';
import type { LogLine, LogOptions } from '../../shared/engine/engine.ts';
import type { Latest } from '../../shared/latest.ts';

type Source = {
  docker: Pick<DockerProjects, 'logs'>;
  /** The containers as they were last seen, by node. */
  latestContainers: Latest<ReadonlyMap<string, ProjectContainer>>;
};

/**
 * Streams a container's log, and emits a restart marker each time the container starts again. Without `follow`, ends
 * after the current run.
 */
export async function* logsOfRuns(
  { docker, latestContainers }: Source,
  node: string,
  first: ProjectContainer,
  options: LogOptions,
): AsyncGenerator<LogPush> {
  let run = first;
  let last: LogLine | null = null;
  for (;;) {
    for await (const line of docker.logs(node, run.id, options, last)) yield (last = line);
    const next = options.follow
      ? await nextRun(latestContainers, node, { run, lastMs: last?.atMs ?? 0 }, options.signal)
      : null;
    if (next === null) return;
    yield { atMs: next.startedAtMs, stream: 'stdout', text: '', restarted: true };
    if (next.id !== run.id) last = null;
    run = next;
  }
}

/** Waits for the node's container to be restarted or replaced. Returns the new run, or null if `signal` aborts. */
async function nextRun(
  latest: Source['latestContainers'],
  node: string,
  { run, lastMs }: { run: ProjectContainer; lastMs: number },
  signal: AbortSignal,
): Promise<ProjectContainer | null> {
  for await (const containers of latest.follow(signal)) {
    const container = containers.get(node);
    // A start time of 0 means that the container has never started.
    if (container === undefined || container.startedAtMs === 0) continue;
    // The log stream may already have continued across a restart. So count a restart as new only if it happened after
    // the last line that was read (`lastMs`).
    if (container.id !== run.id || container.startedAtMs > Math.max(run.startedAtMs, lastMs)) return container;
  }
  return null;
}
