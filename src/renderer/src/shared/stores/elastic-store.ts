/** Worker, autoscaler and balancer state: the latest sample, and ten minutes of one-second points. */
import type { AutoscalerSnapshot } from '#protocol/autoscaler.ts';
import type { BalancerState, Trace, WorkerLoad } from '#protocol/stream.ts';
import type { SamplePush } from '#contract/contract.ts';
import { clusterStore } from './cluster-store.ts';

/** Minimum interval between chart points: one second, less 50 ms because samples can arrive early. */
const POINT_EVERY_MS = 950;
/** Number of chart points kept, which covers ten minutes. */
const POINTS_KEPT = 600;
const TRACES_KEPT = 30;
/** Traffic percentages cover this period. One sample is too short: under light load, it often has no request at all. */
const TRAFFIC_WINDOW_MS = 5_000;

export type ElasticPoint = {
  atMs: number;
  active: number;
  standby: number;
  /** Number of workers that are starting and not yet ready. */
  starting: number;
  /** The autoscaler's target worker count; null while it is off. */
  desired: number | null;
  ratePerS: number;
  p95Ms: number | null;
};

export type ExplainedTrace = Trace & { why: NonNullable<Trace['why']> };

type ElasticState = {
  autoscaler: AutoscalerSnapshot | null;
  workers: readonly WorkerLoad[];
  /** The workers' loads from each sample of the last `TRAFFIC_WINDOW_MS`, oldest first. */
  recent: readonly { atMs: number; workers: readonly WorkerLoad[] }[];
  balancer: BalancerState | null;
  /** Chart points, oldest first. The array's identity changes only when a point is added. */
  points: readonly ElasticPoint[];
  /** Recent request traces that record why the balancer chose their worker, newest first. */
  explained: readonly ExplainedTrace[];
};

const EMPTY: ElasticState = { autoscaler: null, workers: [], recent: [], balancer: null, points: [], explained: [] };
let elasticState = EMPTY;

export function applyElasticSample({ sample }: SamplePush): void {
  const { autoscaler, workers = [], balancer = null, traces } = sample;
  // Only the master's samples include the autoscaler.
  if (autoscaler === undefined) return;
  const explained = traces.flatMap((trace) => (trace.why === undefined ? [] : [{ ...trace, why: trace.why }]));
  const recent = elasticState.recent.filter(({ atMs }) => sample.atMs - atMs <= TRAFFIC_WINDOW_MS);
  elasticState = {
    autoscaler,
    workers,
    recent: [...recent, { atMs: sample.atMs, workers }],
    balancer,
    points: withPoint(elasticState.points, sample.atMs, autoscaler),
    explained: [...explained.reverse(), ...elasticState.explained].slice(0, TRACES_KEPT),
  };
}

function withPoint(
  points: ElasticState['points'],
  atMs: number,
  autoscaler: AutoscalerSnapshot,
): ElasticState['points'] {
  if (atMs - (points.at(-1)?.atMs ?? -Infinity) < POINT_EVERY_MS) return points;
  const { active, standby, desired, facts, settings } = autoscaler;
  const starting = clusterStore
    .getState()
    .snapshot.nodes.filter(({ role, state }) => role === 'worker' && (state === 'starting' || state === 'wanted'));
  const point = {
    atMs,
    active,
    standby,
    starting: starting.length,
    desired: settings.enabled ? desired : null,
    ratePerS: facts.rate2,
    p95Ms: facts.p95Ms,
  };
  return [...points, point].slice(-POINTS_KEPT);
}

/** Each worker's fraction of the requests that were dispatched recently. Empty if there were none. */
export function trafficFractions(): Map<string, number> {
  const { recent, workers } = elasticState;
  const before = new Map(recent[0]?.workers.map(({ node, dispatched }) => [node, dispatched]));
  const counts = workers.map(({ node, dispatched }) => {
    const difference = dispatched - (before.get(node) ?? 0);
    // A worker's counter starts again from 0 when the worker restarts.
    return { node, count: difference < 0 ? dispatched : difference };
  });
  const total = counts.reduce((sum, { count }) => sum + count, 0);
  return new Map(total === 0 ? [] : counts.map(({ node, count }) => [node, count / total]));
}

export function resetElastic(): void {
  elasticState = EMPTY;
}

export const elasticNow = (): ElasticState => elasticState;
