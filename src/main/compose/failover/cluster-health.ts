/** Checks whether a store is healthy and able to fail over, and waits until it is. */
import { setTimeout as delay } from 'node:timers/promises';
import type { MemberStatus } from '#protocol/store-client.ts';
import { leadersIn, roleProblem } from '#core/compose/failover/health.ts';
import { leaderTerm } from '#core/compose/failover/report.ts';
import type { ReplicatedStore } from '#core/compose/failover/store.ts';
import type { ProjectStores } from '../store-client/project-stores.ts';

const POLL_MS = 500;

/** `leader` is set only if exactly one member claims to be the leader. `problem` is null if the cluster is healthy. */
export type Health = { members: MemberStatus[]; leader: string | null; problem: string | null };

export async function readRoles(stores: ProjectStores, store: ReplicatedStore): Promise<MemberStatus[]> {
  return (await stores.observer(store)).call('roles', { target: stores.target(store) });
}

export async function checkHealth(stores: ProjectStores, store: ReplicatedStore): Promise<Health> {
  const members = await readRoles(stores, store);
  const [first = null, second] = leadersIn(members);
  const leader = second === undefined ? first : null;
  const problem = roleProblem(members, leaderTerm(store.system)) ?? (await stores.failoverBlocker(store, leader ?? ''));
  return { members, leader, problem };
}

/**
 * Waits until two consecutive checks find the store healthy with the same leader. One check is not enough, because
 * members are not polled at the same instant. Returns the last check if the timeout passes or `signal` aborts.
 */
export async function waitUntilHealthy(
  stores: ProjectStores,
  store: ReplicatedStore,
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<Health> {
  const untilMs = Date.now() + timeoutMs;
  let healthyLeader: string | null = null;
  for (;;) {
    const health = await checkHealth(stores, store);
    const isStable = health.problem === null && health.leader === healthyLeader;
    if (isStable || signal?.aborted || Date.now() >= untilMs) return health;
    healthyLeader = health.problem === null ? health.leader : null;
    await delay(POLL_MS);
  }
}
