/** Stops the original's containers and starts them again, in Compose's order and with its hooks. Never recreates one. */
import { clauseOf, OrreryError } from '#protocol/errors.ts';
import type { OriginalContainer } from '#core/shared/services/original.ts';
import { pause } from '../../../../shared/engine/concurrency.ts';
import { outcomesOf } from '../../../project/container-actions.ts';
import { hooksOfProject } from '../../../project/service-hooks.ts';
import type { CopyEngine } from '../copy-engine.ts';

/** After this long, a container starts although a dependency is not healthy. */
const HEALTHY_WITHIN_MS = 120_000;
const POLL_MS = 250;
/** Docker's default. Docker Desktop may allow only a second, in which a Redis would not have saved its data. */
const GRACE_MS_MIN = 10_000;

const stopGently = ({ docker }: CopyEngine, { name, id, graceMs }: OriginalContainer): Promise<boolean> =>
  docker.act(name, id, 'stop', { graceMs: Math.max(graceMs, GRACE_MS_MIN) });

const needs = (container: OriginalContainer, dependency: OriginalContainer): boolean =>
  container.joins.includes(dependency.id) || container.dependsOn.some(({ service }) => service === dependency.service);

/** Returns what failed, by container. */
async function inOrder(
  containers: readonly OriginalContainer[],
  waitsFor: (container: OriginalContainer, dependency: OriginalContainer) => boolean,
  work: (container: OriginalContainer) => Promise<void>,
): Promise<string> {
  const named = (name: string): OriginalContainer[] => containers.filter((container) => container.name === name);
  const outcomes = await outcomesOf(
    containers.map(({ name }) => name),
    async (name) => {
      await Promise.all(named(name).map(work));
    },
    (name) =>
      named(name).flatMap((container) =>
        containers.flatMap((dependency) => (waitsFor(container, dependency) ? dependency.name : [])),
      ),
  );
  return outcomes.flatMap((outcome) => (outcome.ok ? [] : `${outcome.node}: ${clauseOf(outcome.error)}`)).join('; ');
}

/** Throws `sandbox-failed`. */
export async function stopOriginal(
  target: CopyEngine,
  project: string,
  containers: readonly OriginalContainer[],
): Promise<void> {
  const hooks = hooksOfProject(target, project);
  const stop = async (container: OriginalContainer): Promise<void> => {
    await hooks.run(container.name, { ...container, oneOff: false }, 'pre_stop');
    await stopGently(target, container);
  };
  const failed = await inOrder(containers, (container, dependency) => needs(dependency, container), stop);
  if (failed !== '') throw new OrreryError('sandbox-failed', { reason: `${project} did not stop (${failed})` });
}

/**
 * Starts those of the containers that still exist, and returns what failed.
 * @param mayBeStopping whether the engine may still be executing a stop, which would undo a start
 */
export async function startOriginal(
  target: CopyEngine,
  project: string,
  ids: readonly string[],
  mayBeStopping: boolean,
): Promise<string> {
  const { docker, originals } = target;
  const containers = (await originals.containers(project)).filter(({ id }) => ids.includes(id));
  const hooks = hooksOfProject(target, project);
  const isAwaited = ({ service }: OriginalContainer): boolean =>
    containers.some(({ dependsOn }) =>
      dependsOn.some((dependency) => dependency.service === service && dependency.until === 'healthy'),
    );
  return inOrder(containers, needs, async (container) => {
    const { id, name, state } = container;
    if (mayBeStopping && state === 'running') await stopGently(target, container);
    await hooks.act(name, { ...container, oneOff: false }, 'start');
    const deadline = AbortSignal.timeout(HEALTHY_WITHIN_MS);
    // The check of a container that has exited fails to run, and there is then nothing to wait for.
    while (
      isAwaited(container) &&
      !deadline.aborted &&
      (await docker.checkHealth(name, id).catch(() => null)) === false
    )
      await pause(POLL_MS);
  });
}
