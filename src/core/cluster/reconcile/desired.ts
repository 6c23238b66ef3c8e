/** The desired state of a cluster, edited by the window, the command line and the autoscaler. */
import { EXIT_RESTART, type Role, type SpawnableRole } from '#protocol/roles.ts';
import type { ErrorCode, ErrorDetails } from '#protocol/errors.ts';
import { nodeName } from '../../shared/state/node-names.ts';

/**
 * The desired state of a node.
 * - `running`: the node should be up.
 * - `killed`: send SIGKILL, then show a tombstone until the node is respawned. A worker or datanode that exits by
 * itself also becomes `killed`; master and headnode return to `running`.
 * - `stopped`: like `killed`, but send SIGTERM first.
 * - `restarting`: stop the node, then return to `running`.
 * - `draining`, then `removed`: move the node's work elsewhere, then delete the node.
 */
export type Intent = 'running' | 'killed' | 'stopped' | 'restarting' | 'draining' | 'removed';

/** The desired state of one node. */
export type DesiredNode = {
  node: string;
  role: Role;
  intent: Intent;
  /** Prevents the automatic restart of a master or headnode. */
  heldDown: boolean;
  /** The node's machine in a multi-host cluster, assigned at its first launch. */
  host?: string | undefined;
  /** Whether the node may run only on `host`. */
  isPinned?: boolean | undefined;
  /** The user's function that a worker holds. */
  function?: string | undefined;
};

/**
 * The desired nodes. `next` is the number that the next new node of each role gets, as in `worker-4`. Numbers are never
 * reused.
 */
export type DesiredCluster = { nodes: DesiredNode[]; next: Record<SpawnableRole, number> };

const runningNode = (node: string, role: Role): DesiredNode => ({ node, role, intent: 'running', heldDown: false });

export function initialDesired(counts: Record<SpawnableRole, number>): DesiredCluster {
  const monitorsOnly: DesiredCluster = {
    nodes: [runningNode('master', 'master'), runningNode('headnode', 'headnode')],
    next: { worker: 1, datanode: 1 },
  };
  const workers = withSpawned(monitorsOnly, 'worker', counts.worker).desired;
  return withSpawned(workers, 'datanode', counts.datanode).desired;
}

/** A cluster for a run, which needs no record store. */
export const masterOnly = (): DesiredCluster => ({
  nodes: [runningNode('master', 'master')],
  next: { worker: 1, datanode: 1 },
});

export const hasHeadnode = (desired: DesiredCluster): boolean => desiredNode(desired, 'headnode') !== undefined;

/** Adds `count` nodes of a role, optionally pinned to one host, or as workers of a function. */
export function withSpawned(
  desired: DesiredCluster,
  role: SpawnableRole,
  count: number,
  pinnedTo?: string,
  pool?: string,
): { desired: DesiredCluster; nodes: string[] } {
  const first = desired.next[role];
  const nodes = Array.from({ length: count }, (_, index) => nodeName(role, first + index));
  const pinning = pinnedTo === undefined ? {} : { host: pinnedTo, isPinned: true };
  return {
    desired: {
      nodes: [
        ...desired.nodes,
        ...nodes.map((node) => ({
          ...runningNode(node, role),
          ...pinning,
          ...(pool !== undefined && { function: pool }),
        })),
      ],
      next: { ...desired.next, [role]: first + count },
    },
    nodes,
  };
}

/**
 * Returns the desired state for restarting a saved (named) cluster. All its datanodes start again, because they hold
 * its records, and new ones are added if more are requested. Workers are stateless, so exactly the requested number
 * starts.
 */
export function resumed(saved: DesiredCluster, counts: Record<SpawnableRole, number>): DesiredCluster {
  const staying = saved.nodes.filter((node) => node.intent !== 'draining' && node.intent !== 'removed');
  const workers = staying.filter((node) => node.role === 'worker').slice(0, counts.worker);
  const missing = hasHeadnode(saved) ? [] : [runningNode('headnode', 'headnode')];
  const others = [...staying.filter((node) => node.role !== 'worker'), ...missing];
  let desired: DesiredCluster = {
    nodes: [...others, ...workers].map(({ node, role, host, isPinned }) => ({
      ...runningNode(node, role),
      // Workers are stateless, so they keep their host only if they are pinned to it.
      ...((role !== 'worker' || isPinned === true) && { host, isPinned }),
    })),
    next: saved.next,
  };
  const datanodes = others.filter((node) => node.role === 'datanode').length;
  desired = withSpawned(desired, 'worker', counts.worker - workers.length).desired;
  return withSpawned(desired, 'datanode', Math.max(0, counts.datanode - datanodes)).desired;
}

export function desiredNode(desired: DesiredCluster, node: string): DesiredNode | undefined {
  return desired.nodes.find((candidate) => candidate.node === node);
}

export function withIntent(desired: DesiredCluster, node: string, intent: Intent): DesiredCluster {
  return withChange(desired, node, { intent });
}

export function withHeldDown(desired: DesiredCluster, node: string, heldDown: boolean): DesiredCluster {
  return withChange(desired, node, { heldDown });
}

export function withoutDesiredNode(desired: DesiredCluster, node: string): DesiredCluster {
  return { ...desired, nodes: desired.nodes.filter((candidate) => candidate.node !== node) };
}

export function withHost(desired: DesiredCluster, node: string, host: string): DesiredCluster {
  return withChange(desired, node, { host });
}

/**
 * Updates a node's intent after it exited. A worker or datanode stays down unless a restart was requested; master and
 * headnode are always restarted.
 */
export function afterExit(desired: DesiredCluster, node: string, exitCode?: number): DesiredCluster {
  const existing = desiredNode(desired, node);
  if (existing === undefined || existing.intent === 'draining' || existing.intent === 'removed') return desired;
  const willRestart = existing.role === 'master' || existing.role === 'headnode' || existing.intent === 'restarting';
  // A node requests its own restart by exiting with this code.
  const asksForRestart = exitCode === EXIT_RESTART && existing.intent === 'running';
  const intent: Intent = willRestart || asksForRestart ? 'running' : 'killed';
  return existing.intent === intent ? desired : withChange(desired, node, { intent });
}

/**
 * Returns the error for a request that is not allowed on this node, or null if it is allowed. `isDown` means that the
 * node has no live container.
 */
export function validateNodeRequest(
  desired: DesiredCluster,
  node: string,
  request: 'kill' | 'remove' | 'respawn' | 'hold-down',
  isDown: boolean,
): { code: ErrorCode; details: ErrorDetails } | null {
  const existing = desiredNode(desired, node);
  if (existing === undefined) return { code: 'unknown-node', details: { node } };
  const spawnable = existing.role === 'worker' || existing.role === 'datanode';
  const conflict = (reason: string) => ({ code: 'node-busy' as const, details: { reason } });
  switch (request) {
    case 'kill':
      return null;
    case 'remove':
      return spawnable ? null : conflict(`A cluster cannot be without its ${existing.role}`);
    case 'respawn':
      if (existing.intent === 'draining' || existing.intent === 'removed') return conflict(`${node} is being removed`);
      return existing.intent !== 'running' && !isDown ? conflict(`${node} is still stopping`) : null;
    case 'hold-down':
      return spawnable ? conflict(`${node} stays down by itself`) : null;
  }
}

function withChange(desired: DesiredCluster, node: string, change: Partial<DesiredNode>): DesiredCluster {
  const nodes = desired.nodes.map((existing) => (existing.node === node ? { ...existing, ...change } : existing));
  return { ...desired, nodes };
}
