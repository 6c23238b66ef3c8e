/** Compares each edge's median latency during a fault with its baseline before the fault. */
import { useCallback, useEffect } from 'react';
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { edgeName } from '#core/shared/faults/fault-rules.ts';
import { monitorOf } from '#core/shared/state/node-names.ts';
import { tierFor } from '#core/shared/latency/latency-history.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import { exceeds, TOLERANCES } from '#core/shared/statistics.ts';
import { getClient } from '../bridge.ts';
import { useFetched } from '../parts/use-fetched.ts';
import { windowNowMs } from './clock-store.ts';
import { clusterStore, useCluster } from './cluster-store.ts';

/** An edge's median latency before the fault and now. Each is null if there were no responses in that period. */
export type LatencyComparison = { beforeMs: number | null; nowMs: number | null };
const NONE: ReadonlyMap<string, LatencyComparison> = new Map();

const BASELINE_WINDOW_MS = 30_000;
const CURRENT_WINDOW_MS = 6_000;

/** The latest comparison for each edge, keyed by edge name. */
const comparisonStore = createStore<{ edges: ReadonlyMap<string, LatencyComparison> }>(() => ({ edges: NONE }));

export const useComparisons = (): ReadonlyMap<string, LatencyComparison> =>
  useStore(comparisonStore, ({ edges }) => edges);

/** Whether an edge has stopped responding, or has slowed by more than the resilience report's tolerance. */
export const isDegraded = ({ beforeMs, nowMs }: LatencyComparison): boolean =>
  beforeMs !== null && (nowMs === null || exceeds(nowMs, beforeMs, TOLERANCES.noticeable));

/**
 * Returns the edge name (`from→to`) for a group in the latency history. In a Compose project, the group already has
 * that name. In a cluster, the group is named after the target node, and the caller follows from that node's role.
 */
function edgeOfGroup(group: string, nodes: readonly NodeSnapshot[]): string | null {
  if (group.includes('→')) return group;
  const node = nodes.find((candidate) => candidate.node === group);
  if (node === undefined || node.role === 'service') return null;
  return edgeName({ from: monitorOf(node.role) ?? 'client', to: group });
}

async function mediansBetween(fromMs: number, toMs: number): Promise<Map<string, number | null>> {
  const span = { fromMs, toMs, by: 'node', group: null, quantiles: [0.5] } as const;
  const { groups } = await getClient().call('latency.history', { ...span, quantiles: [0.5] });
  const { nodes } = clusterStore.getState().snapshot;
  return new Map(
    groups.flatMap(({ group, values }): [string, number | null][] => {
      const edge = edgeOfGroup(group, nodes);
      return edge === null ? [] : [[edge, values[0] ?? null]];
    }),
  );
}

const LOAD_CHANGES = new Set(['load-started', 'load-finished']);
const SYSTEM_CHANGES = new Set(['node-ready', 'node-exited', 'fault-ended']);

/**
 * The period with which a fault is compared: the time before it in which the load and the nodes were as at its start.
 * Null if there is none, or if the load has changed since, because a difference could then have either cause.
 * @param windowMs length of the latency history's windows; those that contain a change or the fault are left out
 */
export function baselineOf(
  events: readonly JournalEvent[],
  faultStartMs: number,
  windowMs: number,
): { fromMs: number; toMs: number } | null {
  const change = events.findLast(
    ({ atMs, body: { type } }) => LOAD_CHANGES.has(type) || (atMs < faultStartMs && SYSTEM_CHANGES.has(type)),
  );
  const toMs = Math.floor(faultStartMs / windowMs) * windowMs;
  const fromMs = Math.max(toMs - BASELINE_WINDOW_MS, Math.ceil((change?.atMs ?? 0) / windowMs) * windowMs);
  return fromMs < toMs ? { fromMs, toMs } : null;
}

/** Refreshes the comparison while a fault is active. */
export function useCompareDuringFaults(): void {
  const faultStartMs = useCluster(({ faults }) =>
    faults.length === 0 ? null : Math.min(...faults.map((fault) => fault.askedAtMs)),
  );
  const compare = useCallback(async () => {
    if (faultStartMs === null) return NONE;
    const nowMs = windowNowMs();
    // Older data is stored in longer windows.
    const { windowMs } = tierFor(nowMs - faultStartMs + BASELINE_WINDOW_MS);
    const baseline = baselineOf(clusterStore.getState().events, faultStartMs, windowMs);
    if (baseline === null) return NONE;
    const [before, now] = await Promise.all([
      mediansBetween(baseline.fromMs, baseline.toMs),
      mediansBetween(Math.max(baseline.toMs + windowMs, nowMs - CURRENT_WINDOW_MS), nowMs),
    ]);
    const names = new Set([...before.keys(), ...now.keys()]);
    return new Map(
      [...names].map((name) => [name, { beforeMs: before.get(name) ?? null, nowMs: now.get(name) ?? null }]),
    );
  }, [faultStartMs]);
  const edges = useFetched(faultStartMs === null ? null : compare, { pollMs: () => 1_000 }).value ?? NONE;
  useEffect(() => comparisonStore.setState({ edges: faultStartMs === null ? NONE : edges }), [edges, faultStartMs]);
}
