/** The small map of a project's services, and how far the requests of a test reach in it. Pure. */
import { edgeText } from '#core/compose/resilience/edge.ts';
import { layersOf } from '#core/shared/services/layers.ts';
import { OUTSIDE, type Connection } from '#core/shared/services/traffic.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { withFewCrossings } from '../../../shared/features/topology/column-order.ts';
import { boundsOf, inflate } from '../../../shared/features/topology/geometry.ts';
import { boxOf, layoutOf, type Layout, type Placed } from '../../../shared/features/topology/layout.ts';
import type { Pair } from '../../../shared/features/topology/links.ts';
import { serviceIn } from '../resilience-view.ts';

export type Reach = 'reached' | 'background' | 'unreached';
export type MapLink = Pair & { reach: Reach };
type Node = Pick<NodeSnapshot, 'node' | 'service'>;
type Traffic = Pick<Connection, 'from' | 'to' | 'requestsPerS'>;

const CARD = { height: 28, padding: 24, characterWidth: 7.3 };
const GAP = { width: 56, height: 20 };

/**
 * The links between services: those that were seen, and those that `depends_on` suggests. `reached` are the connections
 * of the user's requests, such as `api → db:5432`.
 */
export function linksOf(nodes: readonly Node[], traffic: readonly Traffic[], reached: readonly string[]): MapLink[] {
  const pairOf = ({ from, to }: Pair): Pair => ({ from: serviceIn(nodes, from), to: serviceIn(nodes, to) });
  const busy = new Set(traffic.flatMap((one) => (one.requestsPerS > 0 ? edgeText(pairOf(one)) : [])));
  const reachOf = (name: string): Reach =>
    reached.some((key) => key.startsWith(`${name}:`)) ? 'reached' : busy.has(name) ? 'background' : 'unreached';
  const declared = nodes.flatMap(
    ({ service }) => service?.dependsOn?.map((other) => ({ from: service.service, to: other.service })) ?? [],
  );
  const pairs = [...traffic.map(pairOf), ...declared].filter(({ from, to }) => from !== to && from !== OUTSIDE);
  return [...new Map(pairs.map((pair) => [edgeText(pair), pair]))]
    .toSorted(([a], [b]) => a.localeCompare(b, 'en'))
    .map(([name, pair]) => ({ ...pair, reach: reachOf(name) }));
}

/** Columns of name tags, with callers to the left. */
export function layOutMap(services: readonly string[], links: readonly Pair[]): Layout {
  const layers = layersOf(services, links);
  const items = services.map((id) => ({ id, family: id }));
  const columns = [...Map.groupBy(items, ({ id }) => layers.get(id) ?? 0)].toSorted(([a], [b]) => a - b);
  const placed: Placed[] = [];
  let left = 0;
  for (const column of withFewCrossings(
    columns.map(([, members]) => members),
    links,
  )) {
    const width = CARD.padding + CARD.characterWidth * Math.max(...column.map(({ id }) => id.length));
    for (const [row, { id }] of column.entries()) {
      const y = (row - (column.length - 1) / 2) * (CARD.height + GAP.height);
      placed.push({ kind: 'node', role: 'service', id, x: left + width / 2, y, width, height: CARD.height });
    }
    left += width + GAP.width;
  }
  const box = inflate(boundsOf(placed.map(boxOf)), GAP.height);
  return layoutOf({ flow: 'right', placed, isDense: true, hubs: new Map(), stores: [], box });
}
