/** A replicated data store in a Compose project, such as Redis with Sentinel: its members, their roles and its events. */
import type { StoreSystem } from '#protocol/store-client.ts';

export type { StoreSystem };

/**
 * The role that a member itself reports. A `monitor` holds no data and only takes part in elections, like a Sentinel.
 * `unreachable`: the member did not respond to Orrery, for example because it is stopped or paused.
 */
export type MemberRole = 'leader' | 'follower' | 'monitor' | 'unreachable';

export type StoreMember = {
  node: string;
  /** The container port on which the member serves clients. */
  port: number;
  /** False for monitors. Unlike `role`, this does not change while the member is unreachable. */
  holdsData: boolean;
  role: MemberRole;
  /** Set for a follower that is not receiving the leader's writes, as during an election or a full synchronisation. */
  isSyncing?: true;
};

export type ReplicatedStore = {
  /** Unique in the project, and stable while the project is open. */
  id: string;
  system: StoreSystem;
  /** The product's name for display, such as `Valkey` or `PostgreSQL`. */
  product: string;
  /** What elects a new leader, such as `Sentinel` or `Patroni`; absent if nothing does. */
  manager?: string;
  /** Sorted by node name. */
  members: StoreMember[];
  /** The members that claim to lead, the most recently elected first. More than one is a split brain. */
  leaders: string[];
  /**
   * Like `leaders`, but also includes leaders that have become unreachable. The reducer uses it to recognise a stale
   * leader when it returns.
   */
  electionOrder?: string[];
  /** The most recently elected leader. It stays set while the store has no leader; null if none was ever seen. */
  lastLeader: string | null;
};

/** Journal events of replicated stores. `store` is the store's id. */
export type ReplicationEvent =
  /** A store was found, or its set of members changed. */
  | ({ type: 'store-detected'; store: string } & Pick<ReplicatedStore, 'system' | 'product' | 'manager' | 'members'>)
  /**
   * At least one member's role changed. Only this event carries the new state. The event types below are emitted after
   * it, and describe the change to users.
   */
  | { type: 'store-roles'; store: string; members: StoreMember[] }
  /**
   * A member became leader. `previous` equals `leader` if the store had no leader and then the same member took over
   * again.
   */
  | { type: 'store-leader-changed'; store: string; leader: string; previous: string | null }
  /** Several members claim to lead. `leaders` lists the most recently elected first. */
  | { type: 'store-split-brain'; store: string; leaders: string[] }
  | { type: 'store-split-brain-ended'; store: string; leader: string }
  /** No reachable member claims to lead. */
  | { type: 'store-no-leader'; store: string; previous: string | null };

/** The store to which a node belongs, with the node's membership. */
export function membershipOf(
  stores: readonly ReplicatedStore[] | undefined,
  node: string,
): { store: ReplicatedStore; member: StoreMember } | null {
  for (const store of stores ?? []) {
    const member = store.members.find((candidate) => candidate.node === node);
    if (member !== undefined) return { store, member };
  }
  return null;
}

/**
 * Returns what is wrong with the members' roles, or null if the store has one leader and all other members are
 * reachable and in sync.
 */
export function roleProblem({ leaders, members }: ReplicatedStore): string | null {
  if (leaders.length !== 1) return leaders.length === 0 ? 'it has no leader' : `${leaders.join(' and ')} claim to lead`;
  const lagging = members.find(({ role, isSyncing }) => role === 'unreachable' || isSyncing === true);
  return lagging === undefined ? null : `${lagging.node} is ${lagging.isSyncing ? 'not in sync' : 'unreachable'}`;
}

/** The default client ports of etcd, Consul and ZooKeeper, in which Patroni keeps its leader lock. */
const COORDINATOR_PORTS = [2379, 8500, 2181];

/**
 * Classifies a connection as a store's replication or monitoring traffic; null for any other connection. `port` is the
 * destination port.
 */
export function storeLinkOf(
  { replicatedStores }: { replicatedStores?: readonly ReplicatedStore[] | undefined },
  from: string,
  to: string,
  port?: number,
): 'replication' | 'monitoring' | null {
  const [client, server] = [membershipOf(replicatedStores, from), membershipOf(replicatedStores, to)];
  if (client === null) return null;
  if (client.store === server?.store)
    return client.member.holdsData && server.member.holdsData ? 'replication' : 'monitoring';
  const isCoordinator = server?.store.system === 'etcd' || COORDINATOR_PORTS.includes(port ?? 0);
  return client.store.manager === 'Patroni' && isCoordinator ? 'monitoring' : null;
}

/** The term that a system's own documentation uses for a role, such as `primary` and `standby` for PostgreSQL. */
export const roleTerm = (system: StoreSystem, role: MemberRole): string =>
  role === 'unreachable' ? role : ROLE_TERMS[system][role];

const ROLE_TERMS = {
  redis: { leader: 'primary', follower: 'replica', monitor: 'sentinel' },
  etcd: { leader: 'leader', follower: 'follower', monitor: 'monitor' },
  postgres: { leader: 'primary', follower: 'standby', monitor: 'monitor' },
  mongodb: { leader: 'primary', follower: 'secondary', monitor: 'arbiter' },
} as const;
