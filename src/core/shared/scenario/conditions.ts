/** Evaluates the conditions of `wait` steps against a snapshot. */
import { isTombstoned, isDown, type ClusterSnapshot, type NodeSnapshot } from '../state/cluster-snapshot.ts';
import { capabilitiesOf } from '../state/node-role.ts';
import type { RoleTracker } from './role-tracker.ts';
import type { Condition } from './step-schema.ts';

export function isConditionMet(
  condition: Exclude<Condition, { kind: 'failed-tasks' | 'stores-healthy' }>,
  snapshot: ClusterSnapshot,
  roles: RoleTracker,
): boolean {
  const { nodes } = snapshot;
  switch (condition.kind) {
    case 'all-ready':
      return nodes.every(isAsDesired);
    case 'state':
      return nodes.some(({ node, state }) => node === condition.node && state === condition.state);
    case 'workers': {
      const ready = nodes.filter(({ role, state }) => role === 'worker' && state === 'ready').length;
      return condition.count === 0 ? ready === 0 : ready >= condition.count;
    }
    case 'copies':
      return isFullyReplicated(snapshot);
    case 'leader-elected':
    case 'old-leader-rejoined':
      return roles.isMet(condition, snapshot);
  }
}

/**
 * Whether every shard has all its replicas on live nodes. `store.short` lists the under-replicated shards. The store's
 * status alone is not enough, because the headnode keeps counting a dead datanode's replicas until it detects the
 * failure.
 */
function isFullyReplicated({ nodes, store, views }: ClusterSnapshot): boolean {
  const downNodes = new Set(nodes.filter(isDown).map(({ node }) => node));
  const isServing = store.status?.state === 'serving' && Object.keys(store.short).length === 0;
  return isServing && !views.some(({ members }) => members.some((node) => downNodes.has(node)));
}

/** Whether a node is ready, on standby, or not supposed to be running. */
export const isAsDesired = (node: NodeSnapshot): boolean =>
  node.state === 'ready' || node.state === 'standby' || !shouldBeRunning(node);

/**
 * Whether a node is expected to be running. False for nodes that were stopped on purpose and stay down, and for
 * services that have finished.
 */
function shouldBeRunning(node: NodeSnapshot): boolean {
  const { role, heldDown, asked, tombstone } = node;
  if (!isTombstoned(node) || asked?.what === 'respawn') return true;
  if (capabilitiesOf(role).restartsAutomatically) return !heldDown;
  if (tombstone === null) return true;
  // `tombstone.by` is who ended the node, or null if it exited by itself.
  const hasCrashed = tombstone.by === null && tombstone.exitCode !== 0;
  return hasCrashed;
}

const NAMED_NODES_MAX = 5;

/** Names the nodes that keep a condition from holding, with their state; empty if it is not about nodes. */
export function describeUnmet(condition: Condition, { nodes }: ClusterSnapshot): string {
  if (condition.kind === 'state' && !nodes.some(({ node }) => node === condition.node))
    return `there is no node ${condition.node}`;
  const obstacles = nodes.filter((node) => isObstacle(condition, node)).map(describeNode);
  const moreCount = obstacles.length - NAMED_NODES_MAX;
  const named = [...obstacles.slice(0, NAMED_NODES_MAX), ...(moreCount > 0 ? [`${moreCount} more`] : [])];
  if (condition.kind !== 'workers') return named.join(', ');
  const ready = nodes.filter(({ role, state }) => role === 'worker' && state === 'ready').length;
  return [`${ready} ${ready === 1 ? 'worker is' : 'workers are'} ready`, ...named].join(', ');
}

function isObstacle(condition: Condition, node: NodeSnapshot): boolean {
  switch (condition.kind) {
    case 'all-ready':
      return !isAsDesired(node);
    case 'state':
      return node.node === condition.node;
    case 'workers':
      return node.role === 'worker' && (node.state === 'ready') === (condition.count === 0);
    case 'copies':
      return (node.role === 'datanode' || node.role === 'headnode') && node.state !== 'ready';
    default:
      return false;
  }
}

function describeNode({ node, state, tombstone }: NodeSnapshot): string {
  if (state !== 'dead' || tombstone === null || tombstone.exitCode === null) return `${node} is ${state}`;
  return tombstone.cause === 'out-of-memory'
    ? `${node} ran out of memory`
    : `${node} exited with code ${tombstone.exitCode}`;
}
