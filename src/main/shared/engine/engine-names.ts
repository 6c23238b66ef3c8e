/** Names and labels of the objects that an engine creates. */
import { OrreryError } from '#protocol/errors.ts';
import { ROLE_PORTS, ROLES } from '#protocol/roles.ts';
import type { PortName, Role } from '#protocol/roles.ts';
import type { ClusterRef, NodeRef } from './engine.ts';

/**
 * Pattern of cluster and node names. It allows only characters that are valid in paths, host names and Docker object
 * names alike.
 */
const NAME = /^[a-z0-9][a-z0-9-]{0,48}$/;

/** Returns a valid cluster or node name; otherwise throws bad-request. */
export function checkName(kind: 'cluster' | 'node', name: string): string {
  if (NAME.test(name)) return name;
  throw new OrreryError('bad-request', {
    reason: `"${name}" is not a valid ${kind} name: use 1 to 49 of a–z, 0–9 and -, not starting with -`,
  });
}

export function checkNode<Node extends { cluster: string; node: string }>(node: Node): Node {
  checkName('cluster', node.cluster);
  checkName('node', node.node);
  return node;
}

/** Returns the node if its role listens on that port; otherwise throws bad-request. */
export function checkPort<Node extends NodeRef>(node: Node, port: PortName): Node {
  if (ROLE_PORTS[node.role].includes(port)) return checkNode(node);
  throw new OrreryError('bad-request', { reason: `a ${node.role} has no ${port} port` });
}

/** Copies only the fields that identify a node. */
export const refOf = ({ cluster, run, node, role }: NodeRef): NodeRef => ({ cluster, run, node, role });

/** Returns a map key that identifies a node within an engine. */
export function keyOf(node: { cluster: string; node: string }): string {
  return `${node.cluster}/${node.node}`;
}

export const networkName = (cluster: string): string => `orrery-${checkName('cluster', cluster)}`;
/** Returns the name of a node's container, which is also the name of its volume. */
export const containerName = (node: { cluster: string; node: string }): string =>
  `orrery-${checkNode(node).cluster}-${node.node}`;

export const LABEL_PREFIX = 'dev.orrery';
export type LabelKeys = ReturnType<typeof labelKeys>;

/**
 * Returns the label keys under `prefix`. The prefix is `dev.orrery`, except in tests, which use a unique one for
 * isolation.
 */
export const labelKeys = (prefix: string) => ({
  cluster: `${prefix}.cluster`,
  run: `${prefix}.run`,
  role: `${prefix}.role`,
  node: `${prefix}.node`,
  /** Hash of the container's specification. */
  spec: `${prefix}.spec`,
});

export function clusterLabels(keys: LabelKeys, cluster: ClusterRef): Record<string, string> {
  return { [keys.cluster]: cluster.cluster, [keys.run]: cluster.run };
}

export function nodeLabels(keys: LabelKeys, node: NodeRef): Record<string, string> {
  return { ...clusterLabels(keys, node), [keys.role]: node.role, [keys.node]: node.node };
}

/** Parses a node from labels; null if they do not describe one of our nodes. */
export function nodeOfLabels(keys: LabelKeys, labels: Record<string, string> | undefined): NodeRef | null {
  const cluster = labels?.[keys.cluster];
  const node = labels?.[keys.node];
  const role = labels?.[keys.role];
  if (cluster === undefined || node === undefined || !isRole(role)) return null;
  return { cluster, run: labels?.[keys.run] ?? '', node, role };
}

function isRole(role: unknown): role is Role {
  return ROLES.some((candidate) => candidate === role);
}
