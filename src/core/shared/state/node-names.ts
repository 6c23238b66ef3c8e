/** Node names (`master`, `headnode`, `worker-7`, `datanode-2`) and their sort order. */
import { ROLES, type SpawnableRole } from '#protocol/roles.ts';
import type { NodeRole } from './node-role.ts';

export const nodeName = (role: SpawnableRole, number: number): string => `${role}-${number}`;

/** The number in a node's name; 0 for master and headnode. */
export function nodeNumber(node: string): number {
  const digits = /-(\d+)$/.exec(node)?.[1];
  return digits === undefined ? 0 : Number(digits);
}

const ORDER: readonly NodeRole[] = [...ROLES, 'service'];

/**
 * Comparator for showing nodes: master, workers, headnode, datanodes, each role by number. Compose services are sorted
 * by name.
 */
export function compareNodes(a: { node: string; role: NodeRole }, b: { node: string; role: NodeRole }): number {
  if (a.role === 'service' && b.role === 'service') return a.node.localeCompare(b.node, 'en', { numeric: true });
  return ORDER.indexOf(a.role) - ORDER.indexOf(b.role) || nodeNumber(a.node) - nodeNumber(b.node);
}

export type Monitor = 'master' | 'headnode';

/**
 * Returns the monitor (master or headnode) that watches nodes of this role; null if the panel watches them directly.
 */
export function monitorOf(role: NodeRole): Monitor | null {
  if (role === 'worker') return 'master';
  return role === 'datanode' ? 'headnode' : null;
}

/** The host that runs the panel. Master and headnode stay there, because the panel calls them over loopback. */
export const HOME_HOST = 'home';
