/**
 * Reducer for a single node. Its `state` is derived from two sources: `engineState`, the state of its container, and
 * `monitorState`, its health according to the master or headnode. A tombstone records how and when a dead node died.
 */
import type { MemberHealth, MonitorEvent } from '#protocol/stream.ts';
import type { NodeSnapshot, Tombstone } from './cluster-snapshot.ts';
import type { NodeState } from './journal.ts';
import type { NodeRole } from './node-role.ts';

export function newNodeSnapshot(node: string, role: NodeRole, atMs: number): NodeSnapshot {
  return {
    node,
    role,
    state: 'wanted',
    sinceMs: atMs,
    incarnation: null,
    readyTookMs: null,
    tombstone: null,
    trouble: null,
    heldDown: false,
    engineState: 'none',
    monitorState: null,
    launchedAtMs: null,
    pastIncarnation: null,
    leaving: false,
    asked: null,
  };
}

/**
 * Derives a node's state from the reports of the engine and of its monitor (master or headnode).
 * - An exit reported by the engine is final.
 * - If the monitor declares the node dead, it is dead even if its container still runs, since it may be partitioned.
 * - If the monitor has restarted and forgotten a ready node, the node is suspect until it registers again.
 */
function stateOf(node: NodeSnapshot): NodeState {
  if (node.engineState === 'exited') return 'dead';
  if (node.engineState === 'none') return 'wanted';
  // Show a created Compose container as `wanted` until it starts. Compose creates all containers first, and starts each
  // once its dependencies are up.
  if (node.engineState === 'launched' && node.role === 'service') return 'wanted';
  if (node.monitorState === 'dead') return 'dead';
  if (node.engineState === 'paused') return 'paused';
  if (node.asked?.what === 'remove') return 'draining';
  switch (node.monitorState) {
    case 'draining':
    case 'left':
      return 'draining';
    case 'ready':
    case 'standby':
    case 'suspect':
      return node.monitorState;
    case 'joining':
    case null:
      return node.readyTookMs === null ? 'starting' : 'suspect';
  }
}

/**
 * Returns a copy of the node with `change` applied and its state recomputed. `sinceMs` is updated when the state
 * changes, and the tombstone is cleared unless the node is dead.
 */
export function updateNode(node: NodeSnapshot, change: Partial<NodeSnapshot>, atMs: number): NodeSnapshot {
  const next = { ...node, ...change };
  const state = stateOf(next);
  const sinceMs = state === node.state && change.sinceMs === undefined ? node.sinceMs : atMs;
  return { ...next, state, sinceMs, tombstone: state === 'dead' ? next.tombstone : null };
}

/** Resets what was known about the previous container when a new one is launched. */
export function relaunched(node: NodeSnapshot, atMs: number): NodeSnapshot {
  const change: Partial<NodeSnapshot> = {
    engineState: 'launched',
    monitorState: null,
    launchedAtMs: atMs,
    pastIncarnation: node.incarnation ?? node.pastIncarnation,
    incarnation: null,
    readyTookMs: null,
    tombstone: null,
    trouble: null,
    leaving: false,
    asked: null,
    sinceMs: atMs,
  };
  return updateNode(node, change, atMs);
}

/**
 * Applies the health that the master or headnode reports for one incarnation (run) of a node, and ignores reports on
 * older incarnations. A reported drain, or `isDrained`, marks the node as `leaving` the cluster even if it has already
 * exited. The mark stays for the rest of that incarnation.
 */
export function applyHealth(
  node: NodeSnapshot,
  reported: MemberHealth,
  incarnation: number,
  atMs: number,
  isDrained = false,
): NodeSnapshot {
  const isStale = incarnation === node.pastIncarnation || (node.incarnation !== null && incarnation < node.incarnation);
  if (isStale || node.engineState === 'none' || wasStopped(node)) return node;

  const isSameIncarnation = node.incarnation === incarnation;
  const reportsDrain = isDrained || reported === 'draining' || reported === 'left';
  const leaving = reportsDrain || (isSameIncarnation && node.leaving);
  // A node that is leaving stays `draining`, even if it is reported as healthy.
  const reportsHealthy = reported === 'ready' || reported === 'standby';
  const health = leaving && reportsHealthy ? 'draining' : reported;

  const hasEnded = node.engineState === 'exited' || (isSameIncarnation && node.monitorState === 'dead');
  const isHealthUnchanged = isSameIncarnation && node.monitorState === health;
  if (hasEnded || isHealthUnchanged) return leaving === node.leaving ? node : { ...node, leaving };
  // `updateNode` keeps the tombstone only if the node is now dead.
  const tombstone: Tombstone = { cause: 'silent', atMs, exitCode: null, by: null };
  return updateNode(node, { monitorState: health, incarnation, leaving, tombstone }, atMs);
}

/**
 * Whether the node was stopped on request. Such a node drains before it exits, but is then shown as dead instead of
 * being removed.
 */
function wasStopped({ engineState, tombstone }: NodeSnapshot): boolean {
  return engineState === 'exited' && tombstone?.cause === 'stopped' && tombstone.by !== null;
}

/** The health implied by each membership event. */
const HEALTH_BY_EVENT = {
  'member-joined': 'joining',
  'member-ready': 'ready',
  'member-trusted': 'ready',
  'member-promoted': 'ready',
  'member-standby': 'standby',
  'member-suspect': 'suspect',
  'member-dead': 'dead',
  'member-draining': 'draining',
  'member-left': 'left',
} as const satisfies Partial<Record<MonitorEvent['type'], MemberHealth>>;
type HealthEvent = Extract<MonitorEvent, { type: keyof typeof HEALTH_BY_EVENT }>;
const isHealthEvent = (event: MonitorEvent): event is HealthEvent => Object.hasOwn(HEALTH_BY_EVENT, event.type);

/** Extracts the node's health from a membership event; null for any other event. */
export function healthIn(event: MonitorEvent): { node: string; health: MemberHealth; incarnation: number } | null {
  if (!isHealthEvent(event)) return null;
  return { node: event.node, health: HEALTH_BY_EVENT[event.type], incarnation: event.incarnation };
}
