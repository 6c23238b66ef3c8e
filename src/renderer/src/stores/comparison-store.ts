/** Compares each edge's median latency during a fault with its baseline before the fault. */
import { useCallback, useEffect } from 'react';
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { edgeName } from '#core/faults/fault-rules.ts';
import { monitorOf } from '#core/state/node-names.ts';
import { tierFor } from '#core/latency/latency-history.ts';
import type { NodeSnapshot } from '#core/state/cluster-snapshot.ts';
import { exceeds, TOLERANCES } from '#core/statistics.ts';
import { getClient } from '../bridge.ts';
import { usePolled } from '../parts/use-polled.ts';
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

/** Refreshes the comparison while a fault is active. */
export function useCompareDuringFaults(): void {
  const faultStartMs = useCluster(({ faults }) =>
    faults.length === 0 ? null : Math.min(...faults.map((fault) => fault.askedAtMs)),
  );
  const compare = useCallback(async () => {
    if (faultStartMs === null) return NONE;
    const nowMs = windowNowMs();
    // Leave out the aggregation window in which the fault began, because it mixes requests from before and during the
    // fault. The window length depends on the data's age: older data is stored in longer windows.
    const { windowMs } = tierFor(nowMs - faultStartMs + BASELINE_WINDOW_MS);
    const baselineEndMs = Math.floor(faultStartMs / windowMs) * windowMs;
    const [before, now] = await Promise.all([
      mediansBetween(baselineEndMs - BASELINE_WINDOW_MS, baselineEndMs),
      mediansBetween(Math.max(baselineEndMs + windowMs, nowMs - CURRENT_WINDOW_MS), nowMs),
    ]);
    const names = new Set([...before.keys(), ...now.keys()]);
    return new Map(
      [...names].map((name) => [name, { beforeMs: before.get(name) ?? null, nowMs: now.get(name) ?? null }]),
    );
  }, [faultStartMs]);
  const edges = usePolled(compare, () => faultStartMs !== null) ?? NONE;
  useEffect(() => comparisonStore.setState({ edges: faultStartMs === null ? NONE : edges }), [edges, faultStartMs]);
}
