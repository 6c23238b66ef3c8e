/** Waits for conditions on a project's replicated stores. */
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import { unresolved } from '#core/shared/faults/role-targets.ts';

/**
 * Poll interval. It is long because each poll detects the stores again, which lists the processes of every container.
 */
const POLL_MS = 1_000;

/**
 * Waits until every store has one leader and could fail over. At the timeout, throws `role-unresolved` if the project
 * has no store, and otherwise `store-unhealthy` with the reason.
 */
export async function waitForHealthyStores(client: Client, limitMs: number, signal: AbortSignal): Promise<void> {
  for (const endMs = Date.now() + limitMs; ; await delay(POLL_MS, undefined, { signal })) {
    const { problem } = await client.call('stores.health', undefined, { signal });
    if (problem === null) return;
    if (Date.now() < endMs) continue;
    const { replicatedStores = [] } = await client.call('cluster.picture', undefined, { signal });
    throw replicatedStores.length === 0 ? unresolved(problem) : new OrreryError('store-unhealthy', { reason: problem });
  }
}
