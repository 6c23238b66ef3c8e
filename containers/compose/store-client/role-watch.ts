/** Polls each server of a replicated database for its replication role, such as leader or replica. */
import type { MemberStatus, StoreServer, StoreTarget } from '../../shared/protocol/store-client.ts';
import type { StoreAdapter } from './adapter.ts';

export async function statusOf(
  adapter: Pick<StoreAdapter, 'status'>,
  member: StoreServer,
  target: StoreTarget,
): Promise<MemberStatus> {
  const status = await adapter.status(member, target).catch(() => ({ role: 'unreachable' as const, upstream: null }));
  return { node: member.node, ...status };
}

/**
 * Polls every member's status. Calls `onChange` with all statuses after the first round, and again after each change.
 * Members are polled independently, so a hung member does not delay the others. Returns a function that stops polling.
 */
export function watchRoles(
  adapter: Pick<StoreAdapter, 'status'>,
  target: StoreTarget,
  intervalMs: number,
  onChange: (members: MemberStatus[]) => void,
): () => void {
  const latest = new Map<string, MemberStatus>();
  const inFlight = new Set<string>();
  let isStopped = false;

  async function poll(member: StoreServer): Promise<void> {
    inFlight.add(member.node);
    const status = await statusOf(adapter, member, target);
    inFlight.delete(member.node);
    const previous = latest.get(member.node);
    if (isStopped || (previous?.role === status.role && previous.upstream === status.upstream)) return;
    latest.set(member.node, status);
    if (latest.size === target.members.length) onChange(target.members.flatMap(({ node }) => latest.get(node) ?? []));
  }

  function pollAll(): void {
    for (const member of target.members) if (!inFlight.has(member.node)) poll(member).catch(() => undefined);
  }

  pollAll();
  const timer = setInterval(pollAll, intervalMs);
  return () => {
    isStopped = true;
    clearInterval(timer);
  };
}
