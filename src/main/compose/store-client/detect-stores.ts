/**
 * Finds the replicated stores of a project: picks the containers that run a store program, and probes their servers.
 * Servers that cannot be used are reported in `skipped` with a cause, such as `denied` (no login was accepted),
 * `unsupported` or `starting` (no server has responded yet).
 */
import { isIPv4 } from 'node:net';
import { STORE_SYSTEMS, type Login, type StoreSystem } from '#protocol/store-client.ts';
import { groupServers, type IdentifiedServer } from '#core/compose/failover/group-servers.ts';
import { loginsFor, type GivenLogins } from '#core/compose/failover/launch.ts';
import {
  isSentinelPort,
  postgresManagerIn,
  preparesSystem,
  redisPortsIn,
  runsSystem,
  STORE_PROGRAMS,
  unsupportedProductIn,
} from '#core/compose/failover/programs.ts';
import { SENTINEL, type Detection, type SkippedServers } from '#core/compose/failover/store.ts';
import type { ContainerLaunch } from '#core/shared/services/container.ts';
import type { StoreClient } from './store-client.ts';

/**
 * A running container that may be a store member. If it shares another container's network namespace, it has that
 * container's addresses and ports.
 */
export type Candidate = {
  node: string;
  addresses: readonly string[];
  /** Its listening TCP ports; null if they are not known. */
  ports: readonly number[] | null;
  processes: readonly string[];
};

export type DetectionSource = {
  candidates: readonly Candidate[];
  launchOf(node: string): Promise<ContainerLaunch>;
  /** Returns a store client (a helper container that connects to databases) that can reach the given nodes. */
  clientFor(nodes: readonly string[]): Promise<StoreClient>;
};

/**
 * By default, a database program is probed only if at least two containers run it. With `includeSingle`, one is enough.
 * `login` overrides the credentials found in the containers.
 */
export type DetectOptions = { login?: GivenLogins; includeSingle?: boolean };

type ServerWithLogin = IdentifiedServer & { login: Login };
type Probed = { servers: ServerWithLogin[]; skipped: SkippedServers[] };

const PATRONI_PORT = 8008;

export async function detectStores(
  source: DetectionSource,
  options: DetectOptions,
): Promise<Detection & { servers: ServerWithLogin[] }> {
  const servers: ServerWithLogin[] = [];
  const skipped = unsupportedClusters(source.candidates);
  for (const system of STORE_SYSTEMS) {
    const candidates = source.candidates.filter(
      ({ processes }) => runsSystem(processes, system) || preparesSystem(processes, system),
    );
    if (candidates.length < (options.includeSingle ? 1 : 2)) continue;
    const launches = await Promise.all(candidates.map(({ node }) => source.launchOf(node)));
    const results = candidates.map((candidate, index) => {
      // Try this container's own credentials first, then those of its peers.
      const logins = loginsFor(system, [...launches.slice(index, index + 1), ...launches], options.login);
      return probeContainer(source, system, candidate, logins);
    });
    const probed = await Promise.all(results);
    const found = probed.flatMap((result) => result.servers);
    // A given password that fits no server is a mistake, even if the containers' own passwords were accepted.
    const { password } = options.login ?? {};
    const isWrong = password !== undefined && !found.some(({ login }) => login.password === password);
    for (const server of found) {
      if (!isWrong || server.login.password === undefined) servers.push(server);
      else skipped.push({ nodes: [server.node], product: STORE_PROGRAMS[system].product, cause: 'denied' });
    }
    skipped.push(...probed.flatMap((result) => result.skipped));
  }
  const grouped = groupServers(servers);
  return { stores: grouped.stores, skipped: [...mergeSkipped(skipped), ...grouped.skipped], servers };
}

async function probeContainer(
  source: DetectionSource,
  system: StoreSystem,
  candidate: Candidate,
  logins: Login[],
): Promise<Probed> {
  const { node, addresses, processes } = candidate;
  const subject = { nodes: [node], product: STORE_PROGRAMS[system].product };
  if (!runsSystem(processes, system)) return { servers: [], skipped: [{ ...subject, cause: 'starting' }] };
  const address = addresses.find((candidateAddress) => isIPv4(candidateAddress));
  if (address === undefined)
    return {
      servers: [],
      skipped: [{ ...subject, cause: 'unsupported', reason: 'host networking or no IPv4 address' }],
    };
  const client = await source.clientFor([node]);
  const ports = portsToProbe(system, candidate, source.candidates);
  const servers: ServerWithLogin[] = [];
  const problems: SkippedServers[] = [];
  for (const port of ports) {
    // Patroni, a failover manager for PostgreSQL, has a REST API on one of the container's other ports.
    const otherPorts =
      postgresManagerIn(processes) === 'Patroni'
        ? [...new Set([...ports, PATRONI_PORT])].filter((other) => other !== port)
        : [];
    const result = await client.call('identify', { system, address, port, otherPorts, logins });
    const product = system === 'redis' && isSentinelPort(processes, port) ? SENTINEL : subject.product;
    if (result.status === 'denied') problems.push({ ...subject, product, cause: 'denied' });
    if (result.status === 'unsupported') problems.push({ ...subject, cause: 'unsupported', reason: result.reason });
    if (result.status === 'identified') {
      const manager = result.identity.manager ?? postgresManagerIn(processes);
      servers.push({
        node,
        port,
        system,
        addresses,
        identity: { ...result.identity, manager },
        // `result.login` is the index of the login that the server accepted.
        login: logins[result.login] ?? {},
      });
    }
    // Stop at the first server found, except for Redis. A Redis container often runs both a data server and a Sentinel.
    const hasFoundServer = result.status !== 'unknown';
    if (hasFoundServer && system !== 'redis') break;
  }
  if (servers.length > 0) return { servers, skipped: problems.filter(({ cause }) => cause === 'denied') };
  return { servers, skipped: [problems[0] ?? { ...subject, cause: 'starting' }] };
}

/**
 * Returns the container's ports to probe, default ports first. For Redis, the ports are read from its process titles
 * (such as `redis-server *:6379`) where possible.
 */
function portsToProbe(system: StoreSystem, candidate: Candidate, all: readonly Candidate[]): number[] {
  const defaultPorts = STORE_PROGRAMS[system].ports;
  const titlePorts = ({ processes }: Candidate) => redisPortsIn(processes);
  // Containers with the same address share a network namespace. Skip the ports that belong to the other containers'
  // servers.
  const neighbours = all.filter((other) => other !== candidate && other.addresses[0] === candidate.addresses[0]);
  const neighbourPorts = neighbours.flatMap(titlePorts);
  const redisPorts = system === 'redis' ? titlePorts(candidate) : [];
  const ports = redisPorts.length > 0 ? redisPorts : (candidate.ports ?? defaultPorts);
  return [...new Set(ports)]
    .filter((port) => !neighbourPorts.includes(port))
    .sort((a, b) => Number(defaultPorts.includes(b)) - Number(defaultPorts.includes(a)));
}

/** Returns one entry for each unsupported database product that runs in at least two containers. */
function unsupportedClusters(candidates: readonly Candidate[]): SkippedServers[] {
  return [...Map.groupBy(candidates, ({ processes }) => unsupportedProductIn(processes))].flatMap(([product, group]) =>
    product === null || group.length < 2
      ? []
      : { nodes: group.map(({ node }) => node), product, cause: 'unsupported' as const },
  );
}

/** Merges the entries that differ only in their nodes. */
function mergeSkipped(skipped: readonly SkippedServers[]): SkippedServers[] {
  const groups = Map.groupBy(skipped, ({ product, cause, reason }) => `${product} ${cause} ${reason}`);
  return [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map((first) => ({ ...first, nodes: [...new Set(group.flatMap(({ nodes }) => nodes))].sort() })),
  );
}
