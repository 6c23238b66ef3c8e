/** Applies journal events to the replicated stores of the snapshot, and derives those events from polled roles. */
import type { MemberRole, ReplicatedStore, ReplicationEvent, StoreMember } from './replicated-store.ts';

export function reduceStores(stores: readonly ReplicatedStore[], event: ReplicationEvent): ReplicatedStore[] {
  const known = stores.find(({ id }) => id === event.store);
  if (event.type === 'store-detected') {
    const { type: _, store: id, ...description } = event;
    const store = withMembers({ leaders: [], lastLeader: null, ...known, id, ...description }, event.members);
    // Drop other stores that share a data member with this one. While a cluster is forming, subsets of its members may
    // have been detected as separate stores.
    const isAbsorbed = (other: ReplicatedStore) =>
      other.system === store.system &&
      other.members.some(({ node, holdsData }) => holdsData && store.members.some((member) => member.node === node));
    return [...stores.filter((other) => other !== known && !isAbsorbed(other)), store].sort((a, b) =>
      a.id.localeCompare(b.id),
    );
  }
  return stores.map((store) =>
    store === known && event.type === 'store-roles' ? withMembers(store, event.members) : store,
  );
}

/**
 * Applies the polled roles of a store's members, and orders its leaders from newest to oldest. A member that starts to
 * claim leadership normally counts as the newest. The exception is a former leader that was unreachable and returns
 * while another member leads: it is stale, and keeps its old position.
 */
function withMembers(store: ReplicatedStore, members: StoreMember[]): ReplicatedStore {
  const nodesWith = (target: MemberRole) => members.filter(({ role }) => role === target).map(({ node }) => node);
  const [claimants, followers] = [nodesWith('leader'), nodesWith('follower')];
  // The earlier leaders that have not stepped down, newest first. This includes unreachable ones.
  const previousOrder = (store.electionOrder ?? store.leaders).filter((node) => !followers.includes(node));
  const isNewlyElected = (node: string): boolean => {
    const isEarlierLeader = previousOrder.includes(node);
    const returnsUnopposed = claimants.length === 1 && !store.leaders.includes(node);
    return !isEarlierLeader || returnsUnopposed;
  };
  const electionOrder = [...new Set([...claimants.filter(isNewlyElected), ...previousOrder])];
  const leaders = electionOrder.filter((node) => claimants.includes(node));
  return { ...store, members, leaders, electionOrder, lastLeader: leaders[0] ?? store.lastLeader };
}

/** The events to journal when a poll of `store` returned `members`; none if no role changed. */
export function roleChangeEvents(store: ReplicatedStore, members: StoreMember[]): ReplicationEvent[] {
  const isUnchanged = ({ role, isSyncing }: StoreMember, index: number) =>
    role === store.members[index]?.role && isSyncing === store.members[index].isSyncing;
  if (members.every(isUnchanged)) return [];
  const events: ReplicationEvent[] = [{ type: 'store-roles', store: store.id, members }];
  const { leaders } = withMembers(store, members);
  const [leader] = leaders;
  const previous = store.lastLeader;
  if (leader === undefined) {
    if (store.leaders.length > 0) events.push({ type: 'store-no-leader', store: store.id, previous });
    return events;
  }
  if (leader !== store.leaders[0]) events.push({ type: 'store-leader-changed', store: store.id, leader, previous });
  const hasNewRival = leaders.length > 1 && leaders.length > store.leaders.length;
  if (hasNewRival) events.push({ type: 'store-split-brain', store: store.id, leaders });
  const hasSplitBrainEnded = leaders.length === 1 && store.leaders.length > 1;
  if (hasSplitBrainEnded) events.push({ type: 'store-split-brain-ended', store: store.id, leader });
  return events;
}
