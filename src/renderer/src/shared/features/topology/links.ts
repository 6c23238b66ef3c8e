/**
 * Derives the links of the built-in cluster, and decides which links of a cluster or Compose project are hidden by
 * default.
 */
import type { TapPurpose } from '#protocol/tap.ts';
import { OUTSIDE } from '#core/shared/services/traffic.ts';
import { edgeName } from '#core/shared/faults/fault-rules.ts';
import { monitorOf } from '#core/shared/state/node-names.ts';
import { CLIENT, type Layout } from './layout.ts';

export type Pair = { from: string; to: string };

/**
 * A link between two elements of the graph. A cluster has one more kind than a Compose project: a `peer` link connects
 * two datanodes, and represents both directions.
 */
export type Link = Pair & { kind: TapPurpose | 'peer' };

/**
 * If there are more peer links than this, they are hidden by default, like `monitoring` links. Six datanodes have 15
 * peer links.
 */
const PEER_LINKS_MAX = 15;

/**
 * Returns the links of a cluster: clients to master and headnode, master to workers, and headnode to datanodes. Also
 * links the `active` pairs, which are nodes that have had traffic. Links to the nodes of a group are merged into one
 * link to the group.
 */
export function clusterLinks({ placed, elementOf }: Layout, active: readonly Pair[]): Link[] {
  const links = new Map<string, Link>();
  const add = (fromNode: string, toNode: string): void => {
    const [from, to] = [elementOf.get(fromNode), elementOf.get(toNode)];
    if (from === undefined || to === undefined || from === to) return;
    const isPeer = from.kind !== 'client' && to.kind !== 'client' && from.role === to.role;
    const link: Link = { from: from.id, to: to.id, kind: isPeer ? 'peer' : 'calls' };
    if (!links.has(edgeName({ from: to.id, to: from.id }))) links.set(edgeName(link), link);
  };
  for (const element of placed) {
    const monitor = element.kind === 'client' ? null : monitorOf(element.role);
    if (monitor !== null) add(monitor, element.id);
  }
  add(CLIENT, 'master');
  add(CLIENT, 'headnode');
  for (const { from, to } of active) add(from, to);
  return [...links.values()];
}

/** Returns the links that are hidden by default. Such a link appears when the user selects it or one of its ends. */
export function hiddenLinks(links: readonly Link[], { hubs }: Pick<Layout, 'hubs'>): Link[] {
  const hasManyPeers = links.filter(({ kind }) => kind === 'peer').length > PEER_LINKS_MAX;
  return links.filter(({ kind, to }) => kind === 'monitoring' || (kind === 'peer' && hasManyPeers) || hubs.has(to));
}

/** The selected elements and those linked to them, or the two ends of the selected edge. Null without a selection. */
export function neighbourhoodOf(
  selected: readonly string[],
  edge: Pair | null,
  links: readonly Link[],
): Set<string> | null {
  const near = edge === null ? links.filter((link) => touches(link, selected)) : [edge];
  const elements = new Set([...selected, ...near.flatMap(({ from, to }) => [from, to])]);
  return elements.size === 0 ? null : elements;
}

export const touches = ({ from, to }: Pair, elements: readonly string[]): boolean =>
  elements.includes(from) || elements.includes(to);

/** Whether faults can be injected on a link. Both ends must be single nodes, not a group or the clients. */
export const acceptsFaults = ({ from, to }: Pair, { elementOf }: Layout): boolean =>
  [from, to].every((id) => id === OUTSIDE || elementOf.get(id)?.kind === 'node');
