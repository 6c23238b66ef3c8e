/** Builds a replicated store's member list for the journal, from the detected containers and their polled roles. */
import type { MemberStatus } from '#protocol/store-client.ts';
import type { ReplicatedStore as DetectedStore, StoreEndpoint } from './store.ts';
import type { StoreMember } from '../../shared/state/replicated-store.ts';

const byNode = (a: StoreEndpoint, b: StoreEndpoint): number => a.node.localeCompare(b.node, 'en', { numeric: true });

export const sharesMembers = (a: DetectedStore, b: DetectedStore): boolean =>
  a.system === b.system && a.members.some(({ node }) => b.members.some((other) => other.node === node));

/**
 * Merges a new detection of a store with the earlier ones, keeping the store's id. Detection misses stopped servers, so
 * earlier members are kept for as long as their containers exist.
 */
export function mergeDetections(
  earlier: readonly DetectedStore[],
  latest: DetectedStore,
  exists: (node: string) => boolean,
): DetectedStore {
  const union = (list: 'members' | 'monitors'): StoreEndpoint[] => {
    const endpoints = [...earlier, latest].flatMap((store) => store[list]).filter(({ node }) => exists(node));
    return [...new Map(endpoints.map((endpoint) => [endpoint.node, endpoint])).values()].sort(byNode);
  };
  const [first = latest] = earlier;
  return {
    ...latest,
    id: first.id,
    manager: latest.manager ?? first.manager,
    group: latest.group ?? first.group,
    members: union('members'),
    monitors: union('monitors'),
    unknownPeers: [],
  };
}

/**
 * Combines a detected store with its polled roles into a sorted list of members. Monitors, such as Sentinels, are not
 * polled: they count as reachable while their container runs.
 */
export function storeMembersOf(
  store: DetectedStore,
  statuses: readonly MemberStatus[],
  isRunning: (node: string) => boolean,
): StoreMember[] {
  const servers = store.members.map(({ node, port }): StoreMember => {
    const reported = isRunning(node) ? statuses.find((status) => status.node === node)?.role : undefined;
    const member = { node, port, holdsData: true };
    if (reported === 'syncing') return { ...member, role: 'follower', isSyncing: true };
    return { ...member, role: reported === 'replica' ? 'follower' : (reported ?? 'unreachable') };
  });
  const monitors = store.monitors
    .filter(({ node }) => !servers.some((server) => server.node === node))
    .map(({ node, port }): StoreMember => ({
      node,
      port,
      holdsData: false,
      role: isRunning(node) ? 'monitor' : 'unreachable',
    }));
  return [...servers, ...monitors].sort(byNode);
}
