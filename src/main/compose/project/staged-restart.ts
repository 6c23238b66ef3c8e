/**
 * Restarts that take several calls to the engine. Docker reassigns the address of a stopped container, so a placeholder
 * container occupies it meanwhile.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError } from '#protocol/errors.ts';
import type { NodeOutcome } from '#contract/contract.ts';
import type { Actor } from '#core/shared/state/journal.ts';
import type { ProjectSession } from './project-session.ts';
import type { HookOptions } from './service-hooks.ts';

/** Long enough for a program to read its configuration. */
const ABSENCE_MS = 3_000;

type Address = { network: string; address: string };
/** Null until a tap has reported them. */
type Ports = readonly number[] | null;
type Held = Address & { node: string; ports: Ports };

/** The addresses that each project's containers have had before and after a move. */
const heldIn = new WeakMap<ProjectSession, Held[]>();

export async function hasHooks(project: ProjectSession, node: string): Promise<boolean> {
  return Object.values(await project.hooks.of(project.container(node))).flat().length > 0;
}

/** The time that hooks take hides whether a container was killed, so its exit code is read before it starts again. */
export async function restartNode(
  project: ProjectSession,
  node: string,
  by: Actor,
  options: HookOptions,
): Promise<void> {
  if (!(await hasHooks(project, node))) return project.do(node, 'restart', by, options);
  await stopForRestart(project, node, by, options);
  await project.refresh();
  await project.do(node, 'start', by, options);
}

/**
 * Restarts the container so that it gets a new address in every network where its address is not fixed, as a
 * redeployment does. Throws `engine-failed` if it restarted but kept one of those addresses.
 */
export async function restartWithNewAddress(
  project: ProjectSession,
  node: string,
  by: Actor,
  options: HookOptions,
): Promise<void> {
  const [dynamic, ports] = [await dynamicAddresses(project, node), project.taps.listeningPorts(node)];
  const avoided = [...dynamic, ...leftByOthers(project, node, ports, dynamic)];
  await stopForRestart(project, node, by, options);
  const release = await occupy(project, avoided);
  await project.do(node, 'start', by).finally(release);
  const now = await dynamicAddresses(project, node);
  const held = [...dynamic, ...now].map((one) => ({ ...one, node, ports }));
  heldIn.set(project, [...(heldIn.get(project) ?? []), ...held]);
  const reused = now.find(({ network, address }) =>
    dynamic.some((old) => old.network === network && old.address === address),
  );
  if (reused !== undefined)
    throw new OrreryError('engine-failed', { reason: `${node} was restarted, but kept its address ${reused.address}` });
}

/**
 * The free addresses at which another container has served one of these ports. A connect to a vanished address is retried for
 * minutes, and would then reach the wrong server, such as a replica in place of its primary.
 */
function leftByOthers(project: ProjectSession, node: string, ports: Ports, own: Address[]): Address[] {
  const inUse = project.containers.flatMap(({ container }) => container.addresses);
  return (heldIn.get(project) ?? []).filter(
    (one) =>
      one.node !== node &&
      !inUse.includes(one.address) &&
      (one.ports === null || ports === null || one.ports.some((port) => ports.includes(port))) &&
      own.some(({ network }) => network === one.network),
  );
}

/** Keeps the containers stopped for `downMs`, counted from the last one's exit. */
export async function restartAfter(
  project: ProjectSession,
  nodes: readonly string[],
  downMs: number,
  by: Actor,
  options: HookOptions,
): Promise<NodeOutcome[]> {
  const stops = await project.each(nodes, (node) => stopForRestart(project, node, by, options));
  const failures = stops.filter((outcome) => !outcome.ok);
  if (failures.length === 0) await delay(downMs);
  const stopped = nodes.filter((node) => !failures.some((failure) => failure.node === node));
  return [...failures, ...(await project.act(stopped, 'start', by))];
}

/** Restarts the containers while the `absent` ones are stopped, so that their names do not resolve. */
export async function restartWithout(
  project: ProjectSession,
  nodes: readonly string[],
  absent: readonly string[],
  by: Actor,
  options: HookOptions,
): Promise<NodeOutcome[]> {
  await using undo = new AsyncDisposableStack();
  const own = await Promise.all(nodes.map((node) => dynamicAddresses(project, node)));
  // Deferred until the absent containers are back, because a hook may wait for them.
  const postStart = undo.use(new AsyncDisposableStack());
  const exited = undo.use(new AsyncDisposableStack());
  for (const node of absent) {
    const addresses = await dynamicAddresses(project, node);
    undo.defer(() => project.do(node, 'start', by));
    await stopForRestart(project, node, by);
    undo.defer(await occupy(project, addresses));
  }
  for (const node of nodes) postStart.defer(() => project.hooks.run(node, project.container(node), 'post_start'));
  const outcomes = await project.each(nodes, (node) =>
    restartNode(project, node, by, { ...options, skips: ['post_start'] }),
  );
  await delay(ABSENCE_MS);
  await project.refresh();
  for (const [index, node] of nodes.entries())
    if (project.find(node)?.state === 'exited') exited.defer(await occupy(project, own[index] ?? []));
  return outcomes;
}

/** A `pre_stop` hook that fails may have taken the service out of rotation, which a restart undoes. */
async function stopForRestart(project: ProjectSession, node: string, by: Actor, options?: HookOptions): Promise<void> {
  try {
    await project.do(node, 'stop', by, options);
  } catch (error) {
    await project.do(node, 'restart', by, { skips: [...(options?.skips ?? []), 'pre_stop'] }).catch(() => undefined);
    throw error;
  }
}

async function dynamicAddresses(project: ProjectSession, node: string): Promise<Address[]> {
  return (await project.docker.networks(node, project.container(node).id)).filter(({ isFixed }) => !isFixed);
}

/** Returns the function that releases the addresses. Neither rejects: a placeholder that is closed removes itself. */
async function occupy(project: ProjectSession, addresses: readonly Address[]): Promise<() => Promise<void>> {
  const holders = await Promise.allSettled(
    [...Map.groupBy(addresses, ({ network }) => network)].map(async ([network, same]) =>
      project.engine.taps?.takeAddresses(
        network,
        same.map(({ address }) => address),
      ),
    ),
  );
  return async () => {
    await Promise.allSettled(holders.map(async (one) => (one.status === 'fulfilled' ? one.value?.() : null)));
  };
}
