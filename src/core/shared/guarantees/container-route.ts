/** Decides which requests of a guarantee are sent from inside a project's network, and to which container. */
import { OrreryError } from '#protocol/errors.ts';
import { isOwnHost } from '#protocol/own-addresses.ts';
import type { Login } from '#protocol/store-client.ts';
import { activeLeaders, resolveRole, type StoresSnapshot } from '../faults/role-targets.ts';
import { isDown, type NodeSnapshot } from '../state/cluster-snapshot.ts';
import { decoded, type GuaranteeProtocol, parseTargetAddress, type TargetAddress } from './target-address.ts';
import { isDatabase } from './validate-requests.ts';

/**
 * The container to which a request is sent. `basePath` is prepended to the path of an HTTP request. `followsRole` is
 * true if the target is a role such as `leader`, so that the node can change.
 */
export type ContainerRoute = { node: string; port: number; login: Login; basePath: string; followsRole: boolean };

const DEFAULT_PORTS = { http: null, redis: 6379, postgres: 5432, mongodb: 27017 };

/**
 * Decides to which container a request is sent from inside the project's network. This applies if the target is a role
 * (such as `leader`), a database or an unpublished port. Other targets are called from the host, and the result is
 * null. `connectedTo` is the client's current node. The client stays with it as long as it claims to be the leader,
 * like a client on the old leader's side of a partition. Throws `role-unresolved` or `bad-usage`.
 */
export function containerRouteOf(
  snapshot: StoresSnapshot,
  target: string,
  protocol: GuaranteeProtocol,
  connectedTo: string | null = null,
): ContainerRoute | null {
  const address = parseTargetAddress(target);
  if (address === null || snapshot.project === null) return null;
  // If an HTTP target names a role such as `leader`, the store is etcd. No other supported store has an HTTP API.
  const roleTarget = resolveRole(snapshot, address.host, { system: protocol === 'http' ? 'etcd' : protocol });
  const destination =
    roleTarget === null ? serviceOf(snapshot, address, protocol) : memberOf(snapshot, roleTarget, connectedTo);
  if (destination === null) return null;
  if (address.scheme === 'https') throw usageError(`https:// needs a published port of ${destination.node}`);
  const database = protocol === 'http' ? '' : decoded(address.path.slice(1));
  return {
    node: destination.node,
    port: roleTarget === null ? destination.port : (address.port ?? destination.port),
    login: { ...address.login, ...(database !== '' && { database }) },
    basePath: protocol === 'http' ? address.path.replace(/\/$/, '') : '',
    followsRole: roleTarget !== null,
  };
}

type Destination = { node: string; port: number };

/** Finds a node by its own name, or else by its service's. The first replica and its service share a name. */
export const nodeNamed = (nodes: readonly NodeSnapshot[], name: string): NodeSnapshot | undefined =>
  nodes.find(({ node }) => node === name) ?? nodes.find(({ service }) => service?.service === name);

const usageError = (reason: string): OrreryError => new OrreryError('bad-usage', { reason });

/** Picks the member of a replicated store that has the role, preferring `connectedTo`. */
function memberOf(
  snapshot: StoresSnapshot,
  { store, role, nodes }: NonNullable<ReturnType<typeof resolveRole>>,
  connectedTo: string | null,
): Destination | null {
  const candidates = role === 'leader' ? activeLeaders(snapshot, store) : nodes;
  const chosen = candidates.find((node) => node === connectedTo) ?? candidates[0];
  return store.members.find(({ node }) => node === chosen) ?? null;
}

/**
 * Finds the container that an address names, by service name or by a port published on localhost. Returns null if the
 * address is to be called from the host.
 */
function serviceOf({ nodes }: StoresSnapshot, address: TargetAddress, protocol: GuaranteeProtocol): Destination | null {
  const port = address.port ?? DEFAULT_PORTS[protocol];
  const mappingOfHostPort = (node: NodeSnapshot) => node.service?.ports.find(({ host }) => host === port);
  const namedNode = nodeNamed(nodes, address.host);
  const node = namedNode ?? (isOwnHost(address.host) ? nodes.find(mappingOfHostPort) : undefined);
  // SQL and MongoDB requests are always sent from inside the project's network, even if the port is published.
  const mustCallFromInside = isDatabase(protocol);
  if (node === undefined && mustCallFromInside) throw usageError(`${address.host} is not a service of the project`);
  if (node === undefined || port === null) return null;

  // In `service:port`, the port may be the container port or the host port. In `localhost:port`, it is the host port.
  const mappingOfContainerPort = namedNode?.service?.ports.find(({ container }) => container === port);
  const published = mappingOfContainerPort ?? mappingOfHostPort(node);
  const isCalledFromHost = published !== undefined && !mustCallFromInside;
  if (isCalledFromHost) return null;
  if (isDown(node)) throw usageError(`${node.node} is down`);
  return { node: node.node, port: published?.container ?? port };
}
