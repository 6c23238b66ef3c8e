/** Works out which edges and nodes of the graph the active faults affect. */
import type { ActiveFault } from '#core/shared/faults/fault.ts';
import { nodesOf } from '#core/shared/faults/fault-kinds.ts';
import type { LinkSpec } from '#core/shared/faults/kinds/link.ts';
import { edgeName, edgesOf, type NodeWithRole } from '#core/shared/faults/fault-rules.ts';

/** Faults on one direction of an edge. */
export type EdgeFaults = { isCut: boolean; links: LinkSpec[] };

/** Groups the active partitions and link faults by directed edge, keyed by `from→to`. */
export function faultsByEdge(
  faults: readonly ActiveFault[],
  nodes: readonly NodeWithRole[],
): ReadonlyMap<string, EdgeFaults> {
  const result = new Map<string, EdgeFaults>();
  for (const { spec } of faults) {
    if (spec.kind !== 'partition' && spec.kind !== 'link') continue;
    for (const edge of edgesOf(spec, nodes)) {
      const entry = result.get(edgeName(edge)) ?? { isCut: false, links: [] };
      if (spec.kind === 'partition') entry.isCut = true;
      else entry.links.push(spec);
      result.set(edgeName(edge), entry);
    }
  }
  return result;
}

/**
 * The faults on a graph edge. `cut` is the direction that a partition blocks, where `forward` means from → to. `links`
 * are the link faults, such as delay or packet loss.
 */
export type LinkMark = { cut: 'forward' | 'reverse' | 'both' | null; links: LinkSpec[] };

/** Combines the faults in both directions between two nodes or groups of nodes. Returns null if there are none. */
export function linkMark(
  from: readonly string[],
  to: readonly string[],
  edgeFaults: ReadonlyMap<string, EdgeFaults>,
): LinkMark | null {
  const forward = between(from, to, edgeFaults);
  const reverse = between(to, from, edgeFaults);
  const links = [...new Set([...forward, ...reverse].flatMap((entry) => entry.links))];
  const isCut = (directions: EdgeFaults[]): boolean => directions.some((entry) => entry.isCut);
  const cut = cutDirection(isCut(forward), isCut(reverse));
  return cut === null && links.length === 0 ? null : { cut, links };
}

function cutDirection(isForwardCut: boolean, isReverseCut: boolean): LinkMark['cut'] {
  if (isForwardCut && isReverseCut) return 'both';
  if (isForwardCut) return 'forward';
  return isReverseCut ? 'reverse' : null;
}

function between(
  from: readonly string[],
  to: readonly string[],
  edgeFaults: ReadonlyMap<string, EdgeFaults>,
): EdgeFaults[] {
  if (edgeFaults.size === 0) return [];
  return from.flatMap((a) => to.flatMap((b) => edgeFaults.get(edgeName({ from: a, to: b })) ?? []));
}

/** Filters faults to those that target one of the nodes, or that affect the edge. */
export function faultsAffecting(
  faults: readonly ActiveFault[],
  nodes: readonly NodeWithRole[],
  about: { nodes: readonly string[] } | { from: string; to: string },
): ActiveFault[] {
  if ('nodes' in about) return faults.filter(({ spec }) => nodesOf(spec).some((node) => about.nodes.includes(node)));
  const { from, to } = about;
  return faults.filter((fault) => linkMark([from], [to], faultsByEdge([fault], nodes)) !== null);
}
