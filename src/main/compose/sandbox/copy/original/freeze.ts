/**
 * Freezes the original's containers and thaws them. Unlike a stop, that keeps their memory, processes and open
 * connections. Off their networks, they hold no port, and nothing can queue a request for them.
 */
import { clauseOf, messageOf } from '#protocol/errors.ts';
import { addressNumber } from '#core/compose/sandbox/copy/networks.ts';
import type { Endpoint, OriginalContainer } from '#core/shared/services/original.ts';
import { settleAll } from '../../../../shared/engine/concurrency.ts';
import type { Frozen } from '../../../../shared/engine/docker/docker-engine-copies.ts';
import type { CopyEngine } from '../copy-engine.ts';
import { whenPortsAreFree } from '../free-ports.ts';

/** How many free addresses below a container's own are filled, at most. */
const GAPS_MAX = 32;

/** Returns the ids of the containers that were between two restarts, and so could not be paused. */
export async function freeze({ docker, networks }: CopyEngine, containers: readonly Frozen[]): Promise<string[]> {
  const restarting: string[] = [];
  const pauseOne = ({ id }: Frozen): Promise<unknown> =>
    docker.act(id, id, 'pause').catch((error: unknown) => {
      if (!/is (?:restarting|not running)/.test(messageOf(error))) throw error;
      restarting.push(id);
    });
  // All are paused first, so that none sees another disappear.
  await settleAll(containers.map(pauseOne));
  await settleAll(
    containers.map(async ({ id, endpoints }) => {
      for (const { network } of restarting.includes(id) ? [] : endpoints) await networks.disconnect(id, network);
    }),
  );
  return restarting;
}

/** `failures` has what could not be undone, and `moved` the containers whose address another one has taken. */
export type Thawed = { failures: string[]; moved: string[] };

/** Finishes whatever part of a freeze has happened to the `present` containers, also after a reboot. Starts none. */
export async function thaw(
  target: CopyEngine,
  frozen: readonly Frozen[],
  present: readonly OriginalContainer[],
): Promise<Thawed> {
  const thawed: Thawed = { failures: [], moved: [] };
  const containers = present.filter(({ id }) => frozen.some((entry) => entry.id === id));
  const wanted = containers.flatMap((container) =>
    (frozen.find(({ id }) => id === container.id)?.endpoints ?? []).map((endpoint) => ({ container, endpoint })),
  );
  const failed =
    ({ name }: OriginalContainer) =>
    (error: unknown) =>
      void thawed.failures.push(`${name}: ${clauseOf(error)}`);
  const releases: Releases = new Map();
  for (const { container, endpoint } of inOrderOfConnection(wanted)) {
    const address = await reconnect(target, container, endpoint, releases).catch(failed(container));
    if (address && address !== endpoint.address) thawed.moved.push(container.name);
  }
  const paused = containers.filter(({ state }) => state === 'paused');
  await Promise.all(
    paused.map((container) => target.docker.act(container.name, container.id, 'unpause').catch(failed(container))),
  );
  await Promise.allSettled([...releases.values()].map((release) => release()));
  return thawed;
}

type Connection = { container: OriginalContainer; endpoint: Endpoint };
/** By network and address, what frees the placeholder that holds it. */
type Releases = Map<string, () => Promise<void>>;

/**
 * The engine gives a container's next connection the next interface, and the network's lowest free address. So each
 * container keeps its order, and as far as that allows, the lower addresses of a network come first.
 */
function* inOrderOfConnection(connections: readonly Connection[]): Generator<Connection> {
  const pending = new Set(connections);
  const isLowest = ({ endpoint }: Connection): boolean =>
    ![...pending].some(
      (rival) =>
        rival.endpoint.network === endpoint.network &&
        addressNumber(rival.endpoint.address) < addressNumber(endpoint.address),
    );
  while (pending.size > 0) {
    const due = [...Map.groupBy(pending, ({ container }) => container).values()].flatMap((group) => group.slice(0, 1));
    for (const next of [due.find(isLowest) ?? due[0] ?? []].flat()) {
      pending.delete(next);
      yield next;
    }
  }
}

/** Returns the container's address. Open connections survive only at the old one, so placeholders take the gaps below it. */
async function reconnect(
  { networks, engine }: CopyEngine,
  { id, endpoints, state }: OriginalContainer,
  { network, address: wanted, settings }: Endpoint,
  releases: Releases,
): Promise<string> {
  const current = endpoints.find((endpoint) => endpoint.network === network);
  if (current && settings.Aliases.every((alias) => current.settings.Aliases.includes(alias))) return current.address;
  // At a start, the engine connects a container without networks to its first one, but without its aliases.
  if (current) await networks.disconnect(id, network);
  await releases.get(`${network} ${wanted}`)?.();
  for (;;) {
    const address = await whenPortsAreFree(() => networks.connect(id, network, settings));
    const isInGap = state === 'paused' && addressNumber(address) < addressNumber(wanted);
    if (!isInGap || engine.taps === undefined || releases.size === GAPS_MAX) return address;
    await networks.disconnect(id, network);
    const release = await engine.taps.takeAddresses(network, [address]).catch(() => null);
    if (release === null) return whenPortsAreFree(() => networks.connect(id, network, settings));
    releases.set(`${network} ${address}`, release);
  }
}
