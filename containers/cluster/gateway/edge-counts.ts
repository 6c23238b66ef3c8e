/** Merges request counts. An edge is the traffic from one node to another. */
import type { EdgeCount } from '../../shared/protocol/stream.ts';

/** Sums the counts of edges with the same `from` and `to`. The result keeps the order of first appearance. */
export function sumEdges(edges: Iterable<EdgeCount>): EdgeCount[] {
  const sums = new Map<string, EdgeCount>();
  for (const edge of edges) {
    const name = `${edge.from} ${edge.to}`;
    const sum = sums.get(name);
    if (sum === undefined) {
      sums.set(name, { ...edge });
      continue;
    }
    sum.sent += edge.sent;
    sum.ok += edge.ok;
    sum.failed += edge.failed;
    sum.inFlight += edge.inFlight;
  }
  return [...sums.values()];
}
