/**
 * The waits before and after a scenario's steps. They all return normally on timeout, and return early if `signal`
 * aborts.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { toOrreryError } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import { type InjectedFault, detectionMs } from '#core/shared/scenario/detection.ts';
import { isAsDesired } from '#core/shared/scenario/conditions.ts';
import { isProject, type Scenario } from '#core/shared/scenario/scenario-schema.ts';
import { waitFor } from '../system/wait-for.ts';
import type { RunningWatch } from '../guarantees/watch-guarantee.ts';

const FIRST_WRITE_LIMIT_MS = 30_000;
/** Timeout of each recovery wait: first for expired faults to be removed, then for the nodes to become ready. */
const RECOVERY_LIMIT_MS = 60_000;
const DETECTION_POLL_MS = 250;

export async function sleepUntil(atMs: number, signal: AbortSignal): Promise<void> {
  await delay(Math.max(0, atMs - Date.now()), undefined, { signal }).catch(() => undefined);
}

/**
 * Waits until each guarantee's clients have read back a write. A fault injected before then would have no data to
 * destroy.
 */
export async function waitForFirstWrites(watches: readonly RunningWatch[], signal: AbortSignal): Promise<void> {
  const done = new AbortController();
  const limit = sleepUntil(Date.now() + FIRST_WRITE_LIMIT_MS, AbortSignal.any([signal, done.signal]));
  await Promise.race([Promise.all(watches.map(({ ready }) => ready)), limit]);
  done.abort();
}

/** Waits until none of `faults` is active. If that will take time, first calls `onWait` with the expected duration. */
export async function waitForFaultsToEnd(
  client: Client,
  faults: ReadonlySet<string | undefined>,
  signal: AbortSignal,
  onWait: (forMs: number) => void,
): Promise<void> {
  const active = (snapshot: ClusterSnapshot) => snapshot.faults.filter(({ fault }) => faults.has(fault));
  const endTimesMs = active(await client.call('cluster.picture', undefined)).map(({ endsAtMs }) => endsAtMs ?? 0);
  if (endTimesMs.length === 0 || signal.aborted) return;
  const forMs = Math.max(0, Math.max(...endTimesMs) - Date.now());
  if (forMs > 0) onWait(forMs);
  await waitForSnapshot(client, forMs + RECOVERY_LIMIT_MS, signal, (snapshot) => active(snapshot).length === 0);
}

/**
 * Returns the store members that still claim to be the leader although a new leader was elected. They may still hold
 * writes that they will discard when they step down.
 */
const deposedLeaders = ({ replicatedStores = [] }: ClusterSnapshot): string[] =>
  replicatedStores.flatMap(({ leaders }) => leaders.slice(1));

/**
 * Waits until all `nodes` have recovered: each is ready or was stopped on purpose, and none is a deposed leader that
 * still claims to lead. `unready` lists the nodes that had not recovered at the timeout. `hasWaited` is false if there
 * was no need to wait.
 */
export async function waitForNodesReady(
  client: Client,
  nodes: readonly string[],
  signal: AbortSignal,
): Promise<{ unready: string[]; hasWaited: boolean }> {
  let unready: string[] = [];
  let hasWaited = false;
  await waitForSnapshot(client, RECOVERY_LIMIT_MS, signal, (snapshot) => {
    const deposed = deposedLeaders(snapshot);
    unready = snapshot.nodes
      .filter((entry) => nodes.includes(entry.node) && (!isAsDesired(entry) || deposed.includes(entry.node)))
      .map(({ node }) => node);
    hasWaited ||= unready.length > 0;
    return unready.length === 0;
  });
  return { unready: signal.aborted ? [] : unready, hasWaited };
}

/**
 * Waits until the built-in cluster's failure detector has noticed every killed node, or the scenario's longest
 * `detection` limit has passed. Returns at once for a Compose project, or if the scenario has no such limit.
 */
export async function waitForFailureDetection(
  { open, expect }: Scenario,
  injectedFaults: readonly InjectedFault[],
  events: () => Promise<JournalEvent[]>,
  signal: AbortSignal,
): Promise<void> {
  const limits = [expect, ...expect.during].flatMap(({ detection }) => detection?.value ?? []);
  // A kill is the only fault without a duration.
  const kills = injectedFaults.filter(({ lastedMs }) => lastedMs === Infinity);
  if (isProject(open) || limits.length === 0 || kills.length === 0) return;
  const endMs = Math.max(...kills.map(({ atMs }) => atMs)) + Math.max(...limits);
  while (!signal.aborted && Date.now() <= endMs) {
    const journalEvents = await events();
    if (kills.every((kill) => detectionMs(kill, journalEvents) !== null)) return;
    await sleepUntil(Date.now() + DETECTION_POLL_MS, signal);
  }
}

async function waitForSnapshot(
  client: Client,
  limitMs: number,
  signal: AbortSignal,
  isReached: (snapshot: ClusterSnapshot) => boolean,
): Promise<void> {
  const { seq } = await client.call('cluster.picture', undefined);
  try {
    await waitFor(client, { afterSeq: seq, limitMs, signal }, ({ snapshot }) => isReached(snapshot));
  } catch (error) {
    if (!signal.aborted && toOrreryError(error).code !== 'deadline-exceeded') throw error;
  }
}
