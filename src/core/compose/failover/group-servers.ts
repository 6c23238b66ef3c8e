/**
 * Groups identified servers into replicated stores. Two servers belong together if they have the same cluster id, if
 * one lists the other among its `peers`, if they are Redis replicas of the same primary, or if a Sentinel monitors them
 * together.
 */
import type { ServerIdentity, StoreSystem } from '#protocol/store-client.ts';
import type { Detection, ReplicatedStore, StoreEndpoint } from './store.ts';

export type IdentifiedServer = StoreEndpoint & {
  system: StoreSystem;
  addresses: readonly string[];
  identity: ServerIdentity;
};

const byNode = (a: StoreEndpoint, b: StoreEndpoint): number => a.node.localeCompare(b.node, 'en', { numeric: true });
const endpointOf = ({ node, port }: StoreEndpoint): StoreEndpoint => ({ node, port });

/**
 * Whether the server is the one at `endpoint`. For etcd, only the address is compared. An etcd member announces its
 * peer port, but Orrery connects to its client port.
 */
const isAt = ({ system, addresses, port }: IdentifiedServer, endpoint: string): boolean =>
  addresses.some((address) =>
    system === 'etcd' ? endpoint.startsWith(`${address}:`) : endpoint === `${address}:${port}`,
  );

const isAtAny = (server: IdentifiedServer, endpoints: readonly string[]): boolean =>
  endpoints.some((endpoint) => isAt(server, endpoint));

/** Whether two servers belong to the same store. `monitored` lists each primary that a Sentinel monitors. */
function areRelated(
  a: IdentifiedServer,
  b: IdentifiedServer,
  monitored: NonNullable<ServerIdentity['monitored']>,
): boolean {
  if (a.system !== b.system) return false;
  if (a.identity.clusterId !== null && a.identity.clusterId === b.identity.clusterId) return true;
  if (isAtAny(b, a.identity.peers) || isAtAny(a, b.identity.peers)) return true;
  // A Redis replica's only peer is its primary.
  const haveSamePrimary = a.system === 'redis' && a.identity.peers.some((peer) => b.identity.peers.includes(peer));
  return haveSamePrimary || monitored.some(({ endpoints }) => isAtAny(a, endpoints) && isAtAny(b, endpoints));
}

export function groupServers(servers: readonly IdentifiedServer[]): Detection {
  const sentinels = servers.filter(({ identity }) => identity.monitored !== undefined);
  const monitored = sentinels.flatMap(({ identity }) => identity.monitored ?? []);
  // Each server joins, and thereby merges, all groups that contain a related server.
  let groups: IdentifiedServer[][] = [];
  for (const server of servers.filter((candidate) => !sentinels.includes(candidate))) {
    const related = groups.filter((group) => group.some((other) => areRelated(server, other, monitored)));
    groups = [...groups.filter((group) => !related.includes(group)), [...related.flat(), server]];
  }
  const detection: Detection = { stores: [], skipped: [] };
  for (const group of groups) {
    const store = storeOf(group.toSorted(byNode), sentinels, servers);
    if (store === null) continue;
    const nodes = [...new Set(store.members.map(({ node }) => node))];
    const { product } = store;
    // If only one member was found but it expects peers, the store is still starting. A standalone etcd or MongoDB
    // server lists itself as a peer (often as `localhost`), so it expects peers only if it lists more than one.
    const hasMissingPeers =
      store.system === 'redis'
        ? store.unknownPeers.length > 0
        : group.some(({ identity }) => identity.peers.length > 1);
    if (store.members.length === 1)
      detection.skipped.push({ nodes, product, cause: hasMissingPeers ? 'starting' : 'single' });
    else if (nodes.length < store.members.length)
      detection.skipped.push({ nodes, product, cause: 'unsupported', reason: 'several members in one container' });
    else detection.stores.push(store);
  }
  detection.stores.sort((a, b) => a.id.localeCompare(b.id));
  return detection;
}

/** Describes a group of related servers as a store. Returns null if all are arbiters, which hold no data. */
function storeOf(
  group: readonly IdentifiedServer[],
  sentinels: readonly IdentifiedServer[],
  all: readonly IdentifiedServer[],
): ReplicatedStore | null {
  const members = group.filter(({ identity }) => identity.isArbiter !== true);
  const [first] = members;
  if (first === undefined) return null;
  // One entry for each Sentinel that monitors this store.
  const watching = sentinels.flatMap((sentinel) =>
    (sentinel.identity.monitored ?? [])
      .filter(({ endpoints }) => members.some((member) => isAtAny(member, endpoints)))
      .map((entry) => ({ sentinel, ...entry })),
  );
  // If no Sentinel matched this Redis store, one may still monitor it under an address that Orrery does not know. So
  // treat every monitored address that matches no server in the project as an unknown peer.
  const isRedisWithoutSentinel = first.system === 'redis' && watching.length === 0;
  const unmatchedMonitored = sentinels
    .flatMap(({ identity }) => (isRedisWithoutSentinel ? (identity.monitored ?? []) : []))
    .filter(({ endpoints }) => !all.some((server) => isAtAny(server, endpoints)));
  const peers = [
    ...group.map(({ identity }) => identity.peers),
    ...[...watching, ...unmatchedMonitored].map(({ endpoints }) => endpoints),
  ];
  const arbiters = group.filter((candidate) => !members.includes(candidate));
  const patroniApis = members.flatMap(({ node, identity: { monitorPort: port } }) =>
    port === undefined ? [] : { node, port },
  );
  const withManager = members.find(({ identity }) => identity.manager !== null) ?? first;
  return {
    id: first.node,
    system: first.system,
    product: first.identity.product,
    version: first.identity.version,
    manager: watching.length > 0 ? 'Sentinel' : withManager.identity.manager,
    group: watching[0]?.group ?? withManager.identity.group,
    members: members.map(endpointOf),
    monitors: [...watching.map(({ sentinel }) => sentinel), ...arbiters, ...patroniApis].map(endpointOf).sort(byNode),
    unknownPeers: [...new Set(peers.flat())].filter((peer) => !group.some((server) => isAt(server, peer))),
  };
}
