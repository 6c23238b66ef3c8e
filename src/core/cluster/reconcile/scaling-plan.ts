/**
 * The panel's part of autoscaling. The master reports how many workers it wants and which have drained; the panel
 * starts and removes them. The plan is recomputed from the current state at every periodic report (level-triggered), so
 * nothing is lost while the master or the panel is down.
 */
import type { AutoscalerSnapshot } from '#protocol/autoscaler.ts';
import type { ClusterSnapshot, NodeSnapshot } from '../../shared/state/cluster-snapshot.ts';
import type { DesiredCluster } from './desired.ts';
import { NODES_MAX } from '../../shared/doctor/preflight.ts';
import { nodeNumber } from '../../shared/state/node-names.ts';

export type ScalingPlan = {
  /** Number of workers to start. */
  start: number;
  /** Workers to remove: those that the master has drained, and surplus ones that have not registered yet. */
  remove: string[];
};

const NO_CHANGE: ScalingPlan = { start: 0, remove: [] };
/** Crash-loop guard: no workers are started while this many have crashed within `CRASH_WINDOW_MS`. */
const CRASHES_MAX = 3;
const CRASH_WINDOW_MS = 30_000;

export function scalingPlan(
  autoscaler: AutoscalerSnapshot,
  desired: DesiredCluster,
  snapshot: ClusterSnapshot,
  nowMs: number,
  isExtra: (node: string) => boolean = () => false,
): ScalingPlan {
  // Do nothing while the autoscaler is off. A worker that drains then was stopped by the user or is exiting by itself.
  // It must not be removed, so that it stays visible as a dead node.
  if (!autoscaler.settings.enabled) return NO_CHANGE;
  const byName = new Map(snapshot.nodes.map((node) => [node.node, node]));
  const allWorkers = desired.nodes.filter(({ role }) => role === 'worker');
  // An extra worker is replacing one with outdated code, and does not count until it has.
  const workers = allWorkers.filter(
    (worker) => worker.function === autoscaler.settings.function && !isExtra(worker.node),
  );
  // Also remove workers that died while draining. They were being removed anyway, so they are not kept as dead nodes.
  const drained = workers.filter(
    ({ node, intent }) => (intent === 'running' || intent === 'killed') && byName.get(node)?.leaving === true,
  );
  const staying = workers.filter(
    ({ node, intent }) => intent === 'running' && byName.get(node)?.leaving !== true && !isLost(byName.get(node)),
  );
  const surplus = Math.max(0, staying.length - autoscaler.wanted);
  // Only workers that have never registered are removed here, newest first. The master chooses which registered workers
  // to drain.
  const unregistered = staying
    .filter(({ node }) => isUnregistered(byName.get(node)))
    .sort((a, b) => nodeNumber(b.node) - nodeNumber(a.node))
    .slice(0, surplus);
  const missing = Math.max(0, autoscaler.wanted - staying.length);
  const room = NODES_MAX.worker - allWorkers.length;
  const start = recentCrashes(snapshot, nowMs) >= CRASHES_MAX ? 0 : Math.min(missing, Math.max(0, room));
  return { start, remove: [...drained, ...unregistered].map(({ node }) => node) };
}

const isUnregistered = (node: NodeSnapshot | undefined): boolean =>
  node === undefined || (node.monitorState === null && node.readyTookMs === null);

/** Whether the worker is dead and will do no more work, even if its container still exists. */
function isLost(node: NodeSnapshot | undefined): boolean {
  return node?.state === 'dead';
}

/** Counts the workers that recently exited without a request (`tombstone.by` is null). */
function recentCrashes({ nodes }: ClusterSnapshot, nowMs: number): number {
  return nodes.filter(
    ({ role, tombstone }) =>
      role === 'worker' && tombstone !== null && tombstone.by === null && nowMs - tombstone.atMs < CRASH_WINDOW_MS,
  ).length;
}
