/** Combines a Compose project's connections into the links that the graph, the table and the inspector show. */
import type { TapPurpose } from '#protocol/tap.ts';
import type { Connection } from '#core/shared/services/traffic.ts';
import { edgeName } from '#core/shared/faults/fault-rules.ts';
import { membershipOf, storeLinkOf, type ReplicatedStore } from '#core/shared/state/replicated-store.ts';

/**
 * All connections from one node to another that have the same purpose. `from` is normally the caller. For replication
 * the direction follows the data: `from` is the source, even though the replica opens the connection.
 */
export type ProjectLink = { from: string; to: string; kind: TapPurpose; connections: Connection[] };

type Stores = readonly ReplicatedStore[] | undefined;

/**
 * Link kinds in order of priority. If two nodes have links of several kinds in one direction, the graph shows only the
 * kind that comes first.
 */
const KINDS_BY_PRIORITY: readonly TapPurpose[] = ['calls', 'replication', 'monitoring'];

/**
 * Returns a connection's purpose: calls, replication or monitoring. The tap (the packet-capturing sidecar) normally
 * detects the purpose, but cannot always, for example with TLS. The fallback uses the two nodes' roles in a replicated
 * store, such as leader and follower.
 */
function purposeOf({ from, to, port, purpose = 'calls' }: Connection, stores: Stores): TapPurpose {
  if (purpose !== 'calls') return purpose;
  const callee = membershipOf(stores, to);
  // The purpose that the two nodes' roles suggest. Null unless the connection is internal to a replicated store.
  const storeLink = storeLinkOf({ replicatedStores: stores }, from, to, port);
  const isCalleeMonitor = callee?.member.holdsData === false;
  if (storeLink === 'monitoring' || isCalleeMonitor) return 'monitoring';
  if (storeLink === null || callee === null) return 'calls';
  // A connection to the leader is replication only if it goes to the leader's client port. The exception is etcd, where
  // any port counts, because it replicates over a separate peer port.
  const isDataPort = callee.store.system === 'etcd' || port === callee.member.port;
  return callee.store.lastLeader === to && isDataPort ? 'replication' : 'monitoring';
}

/**
 * Whether a replication connection is obsolete: it is closed, and its data source (`to`) is not a leader. A closed
 * connection to a leader is not obsolete, because it indicates an outage.
 */
function isObsoleteReplication({ to, open }: Connection, stores: Stores): boolean {
  const store = membershipOf(stores, to)?.store;
  const isFromLeader = store !== undefined && (store.lastLeader === to || store.leaders.includes(to));
  return open === 0 && !isFromLeader;
}

/**
 * Groups connections into links by direction and purpose, so two nodes may have several links. Leaves out unused
 * connections, and closed replication connections whose source is not a leader.
 */
export function projectLinks(connections: readonly Connection[], stores: Stores): ProjectLink[] {
  const links = new Map<string, ProjectLink>();
  for (const connection of connections) {
    const kind = purposeOf(connection, stores);
    const isReplication = kind === 'replication';
    const isUnused = connection.requests === 0 && connection.open === 0;
    const isOmitted = isReplication ? isObsoleteReplication(connection, stores) : isUnused;
    if (isOmitted) continue;
    const [from, to] = isReplication ? [connection.to, connection.from] : [connection.from, connection.to];
    const key = `${edgeName({ from, to })} ${kind}`;
    const link = links.get(key) ?? { from, to, kind, connections: [] };
    link.connections.push(connection);
    links.set(key, link);
  }
  return [...links.values()];
}

/** Picks the link with the highest priority for each direction between two nodes. The result is keyed by edge name. */
export function mainLinks(links: readonly ProjectLink[]): Map<string, ProjectLink> {
  const rank = ({ kind }: ProjectLink): number => KINDS_BY_PRIORITY.indexOf(kind);
  const main = new Map<string, ProjectLink>();
  for (const link of links) {
    const other = main.get(edgeName(link));
    if (other === undefined || rank(link) < rank(other)) main.set(edgeName(link), link);
  }
  return main;
}
