/**
 * Decides where the graph shows network faults: as marks on links, and as badges on nodes. A fault that targets a
 * single visible link gets a mark but no badge.
 */
import type { ActiveFault } from '#core/shared/faults/fault.ts';
import { nodesOf } from '#core/shared/faults/fault-kinds.ts';
import { areConnected, edgeName, type MessageFault } from '#core/shared/faults/fault-rules.ts';
import { isTombstoned, type ClusterSnapshot, type NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { t } from '../../messages/i18n.ts';
import { describeLink } from '../../parts/describe-fault.ts';
import { faultsByEdge, linkMark, type LinkMark } from '../../parts/fault-marks.ts';
import { membersOf, type Layout } from './layout.ts';
import type { Link, Pair } from './links.ts';

export type FaultBadge = { node: string; text: string; isCut: boolean };

export type FaultOverlay = {
  /** The fault mark to draw on each link, by edge name. */
  marks: ReadonlyMap<string, LinkMark>;
  /**
   * Names of the links whose latency a fault can affect: the links that the fault targets, and the links upstream of
   * those.
   */
  affected: ReadonlySet<string>;
  badges: FaultBadge[];
};

const NO_OVERLAY: FaultOverlay = { marks: new Map(), affected: new Set(), badges: [] };

const isNetworkFault = (spec: ActiveFault['spec']): spec is MessageFault =>
  spec.kind === 'link' || spec.kind === 'partition';

/** The two nodes of a fault that targets exactly one edge; otherwise null. */
function singlePairOf(spec: MessageFault): Pair | null {
  const [froms, tos] = spec.kind === 'link' ? [spec.from, spec.to] : [spec.sideA, spec.sideB];
  if (tos === 'all' || froms.length !== 1 || tos.length !== 1) return null;
  return { from: froms[0] ?? '', to: tos[0] ?? '' };
}

/** The badges for a fault: on the source nodes of a link fault, and on the smaller side of a partition. */
function badgesOf(spec: MessageFault, nodes: readonly NodeSnapshot[]): FaultBadge[] {
  const peer = singlePairOf(spec)?.to;
  if (spec.kind === 'link') {
    const effects = describeLink(spec).join(', ');
    const target = spec.to === 'all' ? t('badge.all') : (peer ?? t('badge.nodes', { count: spec.to.length }));
    return spec.from.map((node) => ({ node, text: t('badge.link', { effects, target }), isCut: false }));
  }
  const isSideA = spec.sideA.length <= spec.sideB.length;
  const [side, opposite] = isSideA ? [spec.sideA, spec.sideB] : [spec.sideB, spec.sideA];
  const textFor = ({ node, role }: NodeSnapshot): string => {
    if (spec.oneWay) return t(isSideA ? 'badge.outgoing-blocked' : 'badge.incoming-blocked');
    const peers = nodes.filter((other) => other.node !== node && areConnected(role, other.role));
    if (peers.every((other) => opposite.includes(other.node))) return t('badge.isolated');
    return peer === undefined ? t('badge.partitioned') : t('badge.cut-from', { peer });
  };
  return nodes
    .filter(({ node }) => side.includes(node))
    .map((node) => ({ node: node.node, text: textFor(node), isCut: true }));
}

/** Returns the badges of all network faults on a node. Used by views that do not draw links. */
export function faultBadgesOn(node: NodeSnapshot, { faults, nodes }: ClusterSnapshot): FaultBadge[] {
  if (isTombstoned(node)) return [];
  const specs = faults.map(({ spec }) => spec).filter(isNetworkFault);
  return specs.flatMap((spec) => badgesOf(spec, nodes)).filter((badge) => badge.node === node.node);
}

/** The names of all links on a call path that leads to one of the `elements`. */
function upstreamOf(elements: Iterable<string>, links: readonly Link[]): string[] {
  const calls = links.filter(({ kind }) => kind === 'calls');
  const reached = new Set(elements);
  // Iterating a Set also visits the entries that are added meanwhile.
  for (const callee of reached) for (const { from, to } of calls) if (to === callee) reached.add(from);
  return calls.filter(({ to }) => reached.has(to)).map(edgeName);
}

/**
 * Computes the graph's fault marks (on links) and badges (on nodes). `links` are the links that are drawn. A node that
 * is down gets no mark or badge, because no traffic reaches it.
 */
export function faultOverlayOf(
  faults: readonly ActiveFault[],
  nodes: readonly NodeSnapshot[],
  { elementOf }: Layout,
  links: readonly Link[],
): FaultOverlay {
  if (faults.length === 0) return NO_OVERLAY;
  const running = nodes.filter((node) => !isTombstoned(node));
  const isRunning = (name: string): boolean => running.some(({ node }) => node === name);
  const edgeFaults = faultsByEdge(faults, running);
  const nodesAt = (id: string): readonly string[] => {
    const element = elementOf.get(id);
    return element === undefined ? [] : membersOf(element);
  };
  const marked = links.flatMap((link) => {
    const mark = linkMark(nodesAt(link.from), nodesAt(link.to), edgeFaults);
    return mark === null ? [] : [{ link, mark }];
  });
  const marks = new Map(marked.map(({ link, mark }) => [edgeName(link), mark]));
  const specs = faults.map(({ spec }) => spec);
  const needsBadge = (spec: MessageFault): boolean => {
    const pair = singlePairOf(spec);
    if (pair === null) return true;
    const isMarked = marks.has(edgeName(pair)) || marks.has(edgeName({ from: pair.to, to: pair.from }));
    return !isMarked && isRunning(pair.from) && isRunning(pair.to);
  };
  const badges = specs
    .filter(isNetworkFault)
    .filter(needsBadge)
    .flatMap((spec) => badgesOf(spec, running))
    .filter(({ node }) => isRunning(node));
  const impaired = specs.filter((spec) => !isNetworkFault(spec)).flatMap(nodesOf);
  const sources = [...marked.map(({ link }) => link.from), ...impaired.map((node) => elementOf.get(node)?.id ?? node)];
  return { marks, affected: new Set([...marks.keys(), ...upstreamOf(sources, links)]), badges };
}
