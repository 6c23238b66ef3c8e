/**
 * Explains why a project failed to start. Compose names the container that failed, but the cause is only in that
 * container's log.
 */
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { ProjectContainer } from '#core/shared/services/container.ts';
import { errorLine, plainLines } from '#core/shared/services/tool-output.ts';
import type { DockerProjects } from '../../shared/engine/docker/docker-engine-projects.ts';
import { lastLines } from '../../shared/engine/last-lines.ts';

const CONTAINERS_MAX = 3;
const LINES = 40;

/** Adds the last error in each failed container's log to `failure`. Call it before the containers are removed. */
export async function withContainerLogs(
  failure: unknown,
  docker: Pick<DockerProjects, 'containers' | 'logs'>,
  project: string,
): Promise<unknown> {
  const { code, details } = toOrreryError(failure);
  if (code !== 'compose-failed') return failure;
  try {
    const culprits = failedContainers(await docker.containers(project)).slice(0, CONTAINERS_MAX);
    const explanations = await Promise.all(
      culprits.map(async ({ id, service, state, unhealthy }) => {
        const lines = await lastLines(LINES, (options) => docker.logs(service, id, options));
        const logError = errorLine(plainLines(lines.join('\n')));
        const failsHealthCheck = unhealthy !== null && state === 'running';
        const check = !failsHealthCheck ? '' : `the health check of ${service} says “${unhealthy}”; `;
        if (logError !== null) return `${check}${service} says “${logError}”`;
        return `${check}${service} ${state === 'created' ? 'did not start' : 'said nothing'}`;
      }),
    );
    return new OrreryError(code, { ...details, reason: [details['reason'], ...explanations].join('; ') });
  } catch {
    return failure;
  }
}

/** Selects the containers that exited with an error or could not start. If there are none, selects unhealthy ones. */
function failedContainers(containers: readonly ProjectContainer[]): ProjectContainer[] {
  const ended = containers.filter(({ state, exitCode }) => state !== 'running' && exitCode !== 0);
  return ended.length > 0 ? ended : containers.filter(({ unhealthy }) => unhealthy !== null);
}
