/** Sets a swept parameter on the open project or cluster, and restores it. */
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError, ReportedError, throwIfRefused, toOrreryError } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import type { LoadPlan } from '#core/shared/load/load-plan.ts';
import { byName } from '#core/shared/load/served-by.ts';
import { isDown, type ClusterSnapshot, type NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { Sweep } from '#core/shared/sweep/sweep.ts';
import { throwIfFailed, waitFor } from '../system/wait-for.ts';

/** `prepare` resolves when the step is ready for its load. */
export type Control = { prepare(index: number, signal: AbortSignal): Promise<unknown>; restore(): Promise<unknown> };

export type ControlPorts = {
  client: Client;
  /** Removes stopped containers of the project, but not their volumes. */
  removeContainers(nodes: readonly string[]): Promise<void>;
  /** Resolves when each of these containers listens on a port, if `model` does. */
  awaitListening(nodes: readonly string[], model: string, signal: AbortSignal): Promise<void>;
};

const READY_LIMIT_MS = 180_000;
/** A balancer learns of a replica that has come or gone from its next health check or name lookup. */
const DISCOVERY_MS = 2_000;

const refusal = (reason: string): OrreryError => new OrreryError('bad-usage', { reason });

/** Throws `bad-usage` or `no-cluster` if the parameter does not exist here. Changes nothing. */
export async function controlOf(sweep: Sweep, plan: LoadPlan, ports: ControlPorts): Promise<Control> {
  if (sweep.kind === 'rate') return { prepare: async () => null, restore: async () => null };
  const { client } = ports;
  const snapshot = await client.call('cluster.picture', undefined);
  if (snapshot.phase !== 'running') throw new OrreryError('no-cluster');
  const services = [...new Set(snapshot.nodes.flatMap(({ service }) => service?.service || []))];
  const isKnown =
    snapshot.project === null
      ? ['workers', 'policy'].includes(sweep.name)
      : sweep.kind === 'replicas' && services.includes(sweep.name);
  if (!isKnown) {
    const names = snapshot.project === null ? ['workers', 'policy'] : services.toSorted();
    throw refusal(`there is no ${sweep.name} to sweep here; choose one of ${[...names, 'rate'].join(', ')}`);
  }
  if (sweep.kind === 'replicas')
    return snapshot.project === null
      ? workerControl(client, snapshot, sweep.values, plan)
      : replicaControl(ports, snapshot, sweep);
  const { policy } = await client.call('balancer.set', {});
  return {
    prepare: (index) => client.call('balancer.set', { policy: sweep.values[index] ?? policy }),
    restore: () => client.call('balancer.set', { policy }),
  };
}

type Select = (snapshot: ClusterSnapshot) => NodeSnapshot[];

/** Waits until exactly `count` of the selected nodes are up, and all of them are ready and measured. */
async function untilReady(client: Client, select: Select, count: number, signal?: AbortSignal): Promise<string[]> {
  const { seq } = await client.call('cluster.picture', undefined);
  let up: NodeSnapshot[] = [];
  const isReady = ({ state, service, measuring }: NodeSnapshot): boolean =>
    state === 'ready' && (service === undefined || measuring !== undefined);
  try {
    await waitFor(
      client,
      { afterSeq: seq, limitMs: READY_LIMIT_MS, ...(signal && { signal }) },
      ({ events, snapshot }) => {
        if (snapshot.phase !== 'running') throw new OrreryError('no-cluster');
        throwIfFailed(events, (name) => select(snapshot).some(({ node }) => node === name));
        const exited = select(snapshot).find((node) => node.service && isDown(node) && node.tombstone?.by === null);
        if (exited !== undefined)
          throw new ReportedError('not-ready', `${exited.node} has exited; see its log`, { node: exited.node });
        up = select(snapshot).filter((node) => !isDown(node) || node.state === 'wanted');
        return up.length === count && up.every(isReady);
      },
    );
    return up.map(({ node }) => node);
  } catch (error) {
    if (toOrreryError(error).code !== 'deadline-exceeded') throw error;
    const text = `${up.filter(isReady).length} of ${count} were ready after ${READY_LIMIT_MS / 60_000} minutes`;
    throw new ReportedError('deadline-exceeded', text, { ms: READY_LIMIT_MS });
  }
}

/** The project's own containers are only stopped, because removing one would delete the files in it. */
function replicaControl(
  ports: ControlPorts,
  snapshot: ClusterSnapshot,
  { name, values }: Extract<Sweep, { kind: 'replicas' }>,
): Control {
  const { client } = ports;
  const select: Select = ({ nodes }) =>
    nodes
      .filter(({ node, service }) => service?.service === name && !node.startsWith(`${name}-run-`))
      .toSorted((a, b) => byName(a.node, b.node));
  const unready = select(snapshot).find(({ state }) => state !== 'ready');
  if (unready !== undefined)
    throw refusal(`${unready.node} is ${unready.state}; a sweep starts from replicas that are all ready`);
  const own = select(snapshot).map(({ node }) => node);
  const stop = async (nodes: string[]) => nodes.length > 0 && client.call('faults.inject', { kind: 'stop', nodes });
  /** Runs the first `count` of the project's own containers, and returns the others that exist. */
  const runOwn = async (count: number): Promise<NodeSnapshot[]> => {
    const present = select(await client.call('cluster.picture', undefined));
    const desired = own.slice(0, count);
    const down = present.flatMap((node) => (desired.includes(node.node) && isDown(node) ? node.node : []));
    if (down.length > 0) throwIfRefused(await client.call('nodes.respawn', { nodes: down }));
    return present.filter(({ node }) => !desired.includes(node));
  };
  const running = (nodes: readonly NodeSnapshot[]): string[] =>
    nodes.flatMap((node) => (isDown(node) ? [] : node.node));
  return {
    async prepare(index, signal) {
      const count = values[index] ?? own.length;
      const others = await runOwn(count);
      if (count > own.length) await client.call('projects.scale', { service: name, count });
      else await stop(running(others));
      await ports.awaitListening(await untilReady(client, select, count, signal), own[0] ?? '', signal);
      await delay(DISCOVERY_MS, undefined, { signal });
    },
    async restore() {
      const added = await runOwn(own.length);
      await stop(running(added));
      await ports.removeContainers(added.map(({ node }) => node));
      await untilReady(client, select, own.length);
    },
  };
}

/** Scales the workers that serve the target, with the autoscaler off. */
async function workerControl(
  client: Client,
  snapshot: ClusterSnapshot,
  values: readonly number[],
  { target }: LoadPlan,
): Promise<Control> {
  const workers = ({ nodes }: ClusterSnapshot) =>
    nodes.filter(({ role, external }) => role === 'worker' && external === undefined);
  const pools = workers(snapshot).map((node) => node.function);
  const body = target.kind === 'http' ? (target.body ?? '') : '';
  const called = target.kind === 'function' ? target.name : /"kind"\s*:\s*"([^"]+)"/.exec(body)?.[1];
  if (target.kind === 'function' && !pools.includes(called)) throw refusal(`no function ${called} is loaded`);
  // Without plain workers, a function's workers take the built-in kinds.
  const pool = pools.includes(called) ? called : pools.includes(undefined) ? undefined : pools.at(-1);
  const select: Select = (state) => workers(state).filter((node) => node.function === pool);
  const isActive = ({ state }: NodeSnapshot): boolean =>
    state !== 'dead' && state !== 'draining' && state !== 'standby';
  const { settings } = await client.call('autoscaler.set', {});
  const scale = async (count: number, signal?: AbortSignal): Promise<unknown> => {
    const present = select(await client.call('cluster.picture', undefined));
    const kept = present.filter(isActive).slice(0, count);
    const surplus = present.flatMap((node) => (kept.includes(node) || node.state === 'dead' ? [] : node.node));
    if (surplus.length > 0) throwIfRefused(await client.call('nodes.remove', { nodes: surplus }));
    if (kept.length < count)
      await client.call('nodes.spawn', { role: 'worker', count: count - kept.length, function: pool ?? null });
    return untilReady(client, select, count, signal);
  };
  return {
    async prepare(index, signal) {
      if (settings.enabled) await client.call('autoscaler.set', { enabled: false });
      await scale(values[index] ?? 1, signal);
    },
    async restore() {
      try {
        await scale(select(snapshot).filter(isActive).length);
      } finally {
        if (settings.enabled)
          await client.call('autoscaler.set', { enabled: true, function: settings.function ?? null });
      }
    },
  };
}
