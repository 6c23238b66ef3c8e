/**
 * Returns the incarnation number with which a node rejoins. It is normally the wall time. If the clock was set back, it
 * is raised above all of the node's earlier incarnations. Values in `known` that are not finite are ignored.
 */
export function nextIncarnation(nowMs: number, ...known: readonly number[]): number {
  return Math.max(Math.floor(nowMs), ...known.filter(Number.isFinite).map((incarnation) => incarnation + 1));
}
