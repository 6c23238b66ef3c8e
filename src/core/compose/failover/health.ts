/** Decides from the members' roles whether a cluster is healthy, and whether a killed leader may be restarted. */
import type { MemberStatus } from '#protocol/store-client.ts';

export const leadersIn = (members: readonly MemberStatus[]): string[] =>
  members.flatMap(({ node, role }) => (role === 'leader' ? node : []));

/**
 * Describes what is wrong with the members' roles. Returns null if there is exactly one leader and every other member
 * replicates. `term` is the system's word for a leader, such as `primary`.
 */
export function roleProblem(members: readonly MemberStatus[], term: string): string | null {
  const leaders = leadersIn(members);
  if (leaders.length === 0) return `there is no ${term}`;
  if (leaders.length > 1) return `${leaders.join(' and ')} each claim to be the ${term}`;
  const behind = members.find(({ role }) => role === 'unreachable' || role === 'syncing');
  if (behind === undefined) return null;
  return `${behind.node} ${behind.role === 'unreachable' ? 'does not respond' : 'is not replicating'}`;
}

/**
 * Returns the members that may still replicate from the node `killed`. They would discard their data if that node
 * restarted empty. Members with an unknown `upstream` are included: a stopped container's name no longer resolves, so
 * their upstream may be `killed`.
 */
export const followersOf = (members: readonly MemberStatus[], killed: string): string[] =>
  members.flatMap(({ node, role, upstream }) =>
    node === killed || role === 'leader' || (upstream !== null && upstream !== killed) ? [] : node,
  );
