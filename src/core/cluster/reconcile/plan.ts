/**
 * The reconciler: compares desired with observed state and returns the actions that close the gap. It runs after every
 * change and is idempotent: a node with an action in progress (`busy`) gets no second one.
 */
import type { SpawnableRole } from '#protocol/roles.ts';
import { SERVICE_MS_MAX } from '#protocol/tasks.ts';
import type { MemberHealth } from '#protocol/stream.ts';
import type { EngineState } from '../../shared/state/cluster-snapshot.ts';
import type { DesiredCluster, DesiredNode } from './desired.ts';
import { monitorOf, type Monitor } from '../../shared/state/node-names.ts';
import { NO_NOTES, type NodeNotes } from './node-notes.ts';

export type PlanTimings = {
  /** If a node is not ready this long after launch, report what it is waiting for. */
  readyTimeoutMs: number;
  /**
   * Delay before the first restart of the master or headnode. It is long enough for the user to see the exit, and short
   * enough to do no harm.
   */
  restartDelayMs: number;
  /** Initial restart backoff. It doubles with each consecutive failure. */
  backoffFirstMs: number;
  backoffMaxMs: number;
  /**
   * How long a node may drain before it is removed anyway. For a worker, this is longer than the master allows its last
   * task to run. Datanodes get more time, because their replicas have to move.
   */
  drainTimeoutMs: Record<SpawnableRole, number>;
};

export const PLAN_TIMINGS: PlanTimings = {
  readyTimeoutMs: 30_000,
  restartDelayMs: 250,
  backoffFirstMs: 500,
  backoffMaxMs: 30_000,
  drainTimeoutMs: { worker: SERVICE_MS_MAX + 20_000, datanode: 120_000 },
};

/** A crash loop is reported after this many consecutive exits before becoming ready. */
const CRASHES_REPORTED = 3;
/**
 * Maximum time that the restart of a worker or datanode waits for its monitor (master or headnode) to be notified of
 * the exit.
 */
const NOTIFY_GRACE_MS = 1_000;

/** The observed state of a node: fields of its snapshot, plus the supervisor's bookkeeping (`NodeNotes`). */
export type ObservedNode = NodeNotes & {
  node: string;
  engineState: EngineState;
  /** The node's state according to its monitor; null if the monitor has none for it. */
  monitorState: MemberHealth | null;
  /** Whether the node has been ready since it was last launched. */
  wasReady: boolean;
  launchedAtMs: number | null;
  /** Whether the node's host is unreachable, in a multi-host cluster. */
  isHostSilent: boolean;
};

export type Observed = {
  /** Whether the engine has stopped responding. The state of the nodes is then unknown, so no action is planned. */
  engineLost: boolean;
  stopping: boolean;
  /** Whether the master and the headnode are responding. */
  monitors: Record<Monitor, boolean>;
  nodes: ReadonlyMap<string, ObservedNode>;
  /** Containers of this cluster that are not in the desired state. */
  strays: readonly string[];
};

export type Action =
  | { kind: 'launch' | 'kill' | 'stop' | 'remove' | 'drain' | 'remove-stray' | 'replace'; node: string }
  | { kind: 'forward-engine-event'; monitor: Monitor; node: string; type: 'exited' | 'started'; atMs: number }
  | { kind: 'report-not-ready'; node: string; awaited: string; waitedMs: number }
  | { kind: 'report-crashes'; node: string; times: number };

/**
 * The result of one reconciliation. `wakeAtMs` is when to reconcile again even if nothing changes; null to wait for a
 * change.
 */
export type Plan = { actions: Action[]; wakeAtMs: number | null };

type PlanContext = { observed: Observed; nowMs: number; timings: PlanTimings; result: Plan };

export function plan(
  desired: DesiredCluster,
  observed: Observed,
  nowMs: number,
  timings: PlanTimings = PLAN_TIMINGS,
): Plan {
  const result: Plan = { actions: [], wakeAtMs: null };
  if (observed.engineLost || observed.stopping) return result;
  const context: PlanContext = { observed, nowMs, timings, result };
  for (const node of observed.strays) result.actions.push({ kind: 'remove-stray', node });
  for (const spec of desired.nodes) {
    const node = observed.nodes.get(spec.node) ?? unobservedNode(spec.node);
    planEngineEvent(spec, node, context);
    planReadiness(spec, node, context);
    planCrashReport(spec, node, context);
    if (node.busy) continue;
    if (node.isHostSilent) {
      planReplacement(spec, node, result);
      continue;
    }
    if (node.notBeforeMs !== null && node.notBeforeMs > nowMs) wakeAt(result, node.notBeforeMs);
    else planContainer(spec, node, context);
  }
  return result;
}

/**
 * Handles a node whose host is unreachable. Its container cannot be controlled, and may still be running. If the master
 * declared a worker dead, a new worker replaces it. The old one is removed when its host returns. Datanodes are never
 * replaced, because they hold records. Neither are workers that are pinned to the host.
 */
function planReplacement(
  { role, intent, isPinned }: DesiredNode,
  { node, monitorState, wasReady }: ObservedNode,
  result: Plan,
): void {
  // After the master restarts, it has no state for a worker that cannot reach it. Such a worker counts as lost too, if
  // it was ready before.
  const isLost = monitorState === 'dead' || (monitorState === null && wasReady);
  if (role === 'worker' && isPinned !== true && intent === 'running' && isLost)
    result.actions.push({ kind: 'replace', node });
}

function planContainer(spec: DesiredNode, node: ObservedNode, context: PlanContext): void {
  switch (spec.intent) {
    case 'running':
      return planRunning(spec, node, context);
    case 'killed':
      if (isAlive(node)) context.result.actions.push({ kind: 'kill', node: node.node });
      return;
    case 'stopped':
    case 'restarting':
      if (isAlive(node)) context.result.actions.push({ kind: 'stop', node: node.node });
      return;
    case 'draining':
      return planDrain(spec, node, context);
    case 'removed':
      context.result.actions.push({ kind: 'remove', node: node.node });
  }
}

export function unobservedNode(node: string): ObservedNode {
  return {
    ...NO_NOTES,
    node,
    engineState: 'none',
    monitorState: null,
    wasReady: false,
    launchedAtMs: null,
    isHostSilent: false,
  };
}

/** Backoff before the next launch, in ms from the failure or exit. */
export function restartBackoffMs(failures: number, timings: PlanTimings): number {
  if (failures === 0) return timings.restartDelayMs;
  return Math.min(timings.backoffMaxMs, timings.backoffFirstMs * 2 ** (failures - 1));
}

const isAlive = (node: ObservedNode) =>
  node.engineState === 'launched' || node.engineState === 'running' || node.engineState === 'paused';

function wakeAt(result: Plan, atMs: number): void {
  result.wakeAtMs = Math.min(result.wakeAtMs ?? Number.POSITIVE_INFINITY, atMs);
}

/** Launches a node that should be running but is not, as soon as its backoff and any other delay have passed. */
function planRunning(spec: DesiredNode, node: ObservedNode, { observed, nowMs, timings, result }: PlanContext): void {
  if (isAlive(node) || spec.heldDown) return;
  const earliestTimesMs = [0];
  if (node.failedAtMs !== null) earliestTimesMs.push(node.failedAtMs + restartBackoffMs(node.failures, timings));
  if (node.exitedAtMs !== null) {
    const monitor = monitorOf(spec.role);
    if (monitor === null) {
      // The node is the master or the headnode, which restarts automatically.
      earliestTimesMs.push(node.exitedAtMs + restartBackoffMs(node.failures, timings));
    } else {
      // Wait briefly, so that the monitor learns of the old container's exit before the new container starts.
      const isNotificationPending = observed.monitors[monitor] && (!node.notified || node.notifying);
      if (isNotificationPending) earliestTimesMs.push(node.exitedAtMs + NOTIFY_GRACE_MS);
    }
  }
  const dueMs = Math.max(...earliestTimesMs);
  if (dueMs <= nowMs) result.actions.push({ kind: 'launch', node: node.node });
  else wakeAt(result, dueMs);
}

/** Forwards a node's start or exit to its monitor, once. */
function planEngineEvent(spec: DesiredNode, node: ObservedNode, { observed, result }: PlanContext): void {
  const monitor = monitorOf(spec.role);
  if (monitor === null || !observed.monitors[monitor] || node.notified || node.notifying) return;
  const type = node.engineState === 'exited' ? 'exited' : 'started';
  const startedAtMs = node.engineState === 'running' ? node.launchedAtMs : null;
  const atMs = type === 'exited' ? node.exitedAtMs : startedAtMs;
  if (atMs !== null) result.actions.push({ kind: 'forward-engine-event', monitor, node: node.node, type, atMs });
}

/** Reports, once per launch, a node that is still not ready after `readyTimeoutMs`. */
function planReadiness(spec: DesiredNode, node: ObservedNode, { observed, nowMs, timings, result }: PlanContext): void {
  if (spec.intent !== 'running' || node.wasReady || node.notReadyReported || node.launchedAtMs === null) return;
  if (node.engineState !== 'launched' && node.engineState !== 'running') return;
  const waitedMs = nowMs - node.launchedAtMs;
  if (waitedMs < timings.readyTimeoutMs) return wakeAt(result, node.launchedAtMs + timings.readyTimeoutMs);
  const awaited = awaitedBy(spec, node, observed);
  result.actions.push({ kind: 'report-not-ready', node: node.node, awaited, waitedMs });
}

function planCrashReport({ intent }: DesiredNode, node: ObservedNode, { result }: PlanContext): void {
  const { engineState, wasReady, notReadyReported, failures } = node;
  if (intent !== 'running' || engineState !== 'exited' || wasReady || notReadyReported) return;
  if (failures === CRASHES_REPORTED) result.actions.push({ kind: 'report-crashes', node: node.node, times: failures });
}

/** Describes what a node that is not ready is waiting for. */
function awaitedBy(spec: DesiredNode, node: ObservedNode, observed: Observed): string {
  if (node.engineState === 'launched') return 'its container to start';
  const monitor = monitorOf(spec.role);
  if (monitor === null) return `the ${spec.role} to respond to Orrery`;
  if (!observed.monitors[monitor]) return `the ${monitor}, which is not responding either`;
  return node.monitorState === null ? `its registration with the ${monitor}` : `the ${monitor} to report it ready`;
}

/** Asks the node's monitor to drain it. Removes the node once it has left, cannot be drained or has timed out. */
function planDrain(spec: DesiredNode, node: ObservedNode, { nowMs, timings, result }: PlanContext): void {
  const { monitorState, drain, wasReady } = node;
  // Draining needs a live node that its monitor knows. A node that was ready counts as known, even if a restarted
  // monitor has forgotten it. Any other node is removed at once.
  const isKnown = monitorState === null ? wasReady : monitorState !== 'left' && monitorState !== 'dead';
  const canDrain = isAlive(node) && isKnown;
  const timeoutMs = spec.role === 'worker' || spec.role === 'datanode' ? timings.drainTimeoutMs[spec.role] : 0;
  const endMs = (drain?.firstRequestedAtMs ?? nowMs) + timeoutMs;
  if (!canDrain || nowMs >= endMs) {
    result.actions.push({ kind: 'remove', node: node.node });
    return;
  }
  wakeAt(result, endMs);
  // Repeat the drain request until the master or headnode reports the node as draining. They forget the request if they
  // restart.
  if (monitorState === 'draining') return;
  const retryAtMs = drain?.retryAtMs ?? nowMs;
  if (retryAtMs <= nowMs) result.actions.push({ kind: 'drain', node: node.node });
  else wakeAt(result, retryAtMs);
}
