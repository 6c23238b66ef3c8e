/**
 * Routes links as curves from the side of one card to the side of another. Edges that meet at a card get separate
 * attachment points (ports), so that each arrowhead is visible. Edges are routed around any cards in their way.
 */
import { edgeName } from '#core/shared/faults/fault-rules.ts';
import { contains, inflate, pointsAlong, svgPath, svgPoint, type Curve, type Point, type Segment } from './geometry.ts';
import { boxOf, type Layout, type Placed } from './layout.ts';
import type { Link } from './links.ts';

export type GraphEdge = Link & {
  id: string;
  /** The edge's curve. It ends one arrowhead length away from each card. */
  curve: Curve;
  /**
   * SVG paths of the curve and its two arrowheads. `startStub` is a plain line that replaces `startArrow` when the
   * start has no arrowhead.
   */
  paths: { line: string; endArrow: string; startArrow: string; startStub: string };
};

const ARROW = { length: 9, halfWidth: 4.5 };
/** Space between a card and the tip of an arrowhead, in pixels. */
const ARROW_GAP = 1;
/**
 * `PORT_SPACING` is the maximum distance between neighbouring ports (the points where edges attach to a card). `CORNER`
 * is the margin at each corner of a card that is kept free of ports. Both are in pixels.
 */
const PORT_SPACING = { x: 14, y: 24 };
const CORNER = 10;
/** Minimum distance between an edge and a card that it passes, in pixels. */
const CLEARANCE = 12;

/** The axis along which an edge leaves and enters its cards. */
type Axis = 'x' | 'y';
const across = (axis: Axis): Axis => (axis === 'x' ? 'y' : 'x');
const halfExtent = ({ width, height }: Placed, axis: Axis): number => (axis === 'x' ? width : height) / 2;
const pointOn = (axis: Axis, along: number, aside: number): Point =>
  axis === 'x' ? { x: along, y: aside } : { x: aside, y: along };
const moved = (point: Point, axis: Axis, by: number): Point => ({ ...point, [axis]: point[axis] + by });

/**
 * One end of an edge, at the card `element`. `side` is 1 for the card's right or bottom side, and -1 for its left or
 * top side. `offset` is the port's distance from the middle of that side.
 */
type End = { element: Placed; other: Placed; axis: Axis; side: number; offset: number };

/** Whether the two cards are in the same row or column. An edge between such cards is drawn as an arc. */
const isArc = ({ element, other, axis }: End): boolean => Math.abs(element[axis] - other[axis]) < 1;

function endAt(element: Placed, other: Placed, axis: Axis): End {
  const end = { element, other, axis, side: 1, offset: 0 };
  const arcSide = element.kind === 'node' && element.hasArcsLeft ? -1 : 1;
  return { ...end, side: isArc(end) ? arcSide : Math.sign(other[axis] - element[axis]) };
}

/**
 * Returns the sort key that orders the edges on one side of a card, so that they do not cross there. Arcs (edges within
 * one row or column) attach nearest to the card's corners. The shortest arc is the outermost.
 */
function portOrder(end: End): number {
  const { element, other, axis } = end;
  const sideways = other[across(axis)] - element[across(axis)];
  if (isArc(end)) return Math.sign(sideways) * (1e6 - Math.abs(sideways));
  // If two edges have the same sideways offset, attach the longer one nearer to the middle, because it bends later.
  return sideways - (Math.sign(sideways) * Math.abs(other[axis] - element[axis])) / 1_000;
}

/** Sets each end's `offset`, so that the ends on one side of a card are evenly spaced. */
function spreadPorts(ends: readonly End[]): void {
  for (const sharing of Map.groupBy(ends, ({ element, axis, side }) => `${element.id} ${axis} ${side}`).values())
    sharing
      .sort((a, b) => portOrder(a) - portOrder(b))
      .forEach((end, index) => {
        const room = 2 * (halfExtent(end.element, across(end.axis)) - CORNER);
        const spacing = Math.min(PORT_SPACING[end.axis], room / Math.max(1, sharing.length - 1));
        end.offset = (index - (sharing.length - 1) / 2) * spacing;
      });
}

/** Returns the point where this end of the edge attaches to the card, moved outwards by `distance`. */
const portOf = ({ element, axis, side, offset }: End, distance: number): Point =>
  pointOn(axis, element[axis] + side * (halfExtent(element, axis) + distance), element[across(axis)] + offset);

function arrowAt(end: End): string {
  const base = portOf(end, ARROW_GAP + ARROW.length);
  const corners = [-ARROW.halfWidth, ARROW.halfWidth].map((by) => moved(base, across(end.axis), by));
  return `M${[portOf(end, ARROW_GAP), ...corners].map(svgPoint).join('L')}Z`;
}

/** A segment that is parallel to `axis` at both ends. */
function bend(from: Point, to: Point, axis: Axis): Segment {
  const half = (to[axis] - from[axis]) / 2;
  return [from, moved(from, axis, half), moved(to, axis, -half), to];
}

/**
 * Returns the distance, in pixels, from an arc's ends to its control points. Longer arcs bulge more, so that they
 * enclose shorter arcs.
 */
function arcDepth(length: number, axis: Axis): number {
  return axis === 'x' ? Math.min(128, 24 + length * 0.28) : Math.min(50, length * 0.08);
}

/**
 * Finds a gap where an edge running along `axis` can pass the `cards`. Returns the free coordinate on the other axis
 * that is nearest to `desired`.
 */
function gapNear(desired: number, cards: readonly Placed[], axis: Axis): number {
  const aside = across(axis);
  const reach = (card: Placed): number => halfExtent(card, aside) + CLEARANCE;
  const isFree = (position: number): boolean => cards.every((card) => Math.abs(position - card[aside]) >= reach(card));
  const beside = cards.flatMap((card) => [card[aside] - reach(card) - 2, card[aside] + reach(card) + 2]);
  const [nearest = desired] = [desired, ...beside]
    .filter(isFree)
    .sort((a, b) => Math.abs(a - desired) - Math.abs(b - desired));
  return nearest;
}

/** A curve between two points that is parallel to `axis` at both ends and passes between the cards in its way. */
function curveBetweenCards(from: Point, to: Point, axis: Axis, placed: readonly Placed[]): Curve {
  const side = Math.sign(to[axis] - from[axis]);
  const direct: Curve = [bend(from, to, axis)];
  const between = placed.filter((card) => (card[axis] - from[axis]) * (card[axis] - to[axis]) < 0);
  const points = between.length === 0 ? [] : pointsAlong(direct);
  const isBlocked = between
    .map((card) => inflate(boxOf(card), CLEARANCE))
    .some((box) => points.some((point) => contains(box, point)));
  if (!isBlocked) return direct;
  // The edge passes straight through each row or column of cards that lies between its ends. In each one, it uses the
  // gap that is nearest to the destination.
  const ranks = [...Map.groupBy(between, (card) => card[axis])].sort(([a], [b]) => side * (a - b));
  const waypoints = ranks.flatMap(([centre, cards]) => {
    const half = Math.max(...cards.map((card) => halfExtent(card, axis)));
    const gap = gapNear(to[across(axis)], cards, axis);
    return [pointOn(axis, centre - side * half, gap), pointOn(axis, centre + side * half, gap)];
  });
  const laterSegments = waypoints.map((point, index) => bend(point, waypoints[index + 1] ?? to, axis));
  return [bend(from, waypoints[0] ?? to, axis), ...laterSegments];
}

/** Bézier control point distance, as a fraction of the radius, that approximates a quarter ellipse. */
const ELLIPSE_CONTROL = 0.55;

/** A curve from the master's side around the headnode, which is directly below it, and down to a datanode. */
function aroundHeadnode(start: End, end: End, { placed, elementOf }: Layout): Curve {
  const [from, to] = [portOf(start, ARROW.length), portOf(end, ARROW.length)];
  const headnode = boxOf(elementOf.get('headnode') ?? start.element);
  const turn = { x: start.side * Math.max(Math.abs(to.x), headnode.right + 2 * CLEARANCE), y: headnode.bottom };
  const controls = [
    moved(from, 'x', (turn.x - from.x) * ELLIPSE_CONTROL),
    moved(turn, 'y', (from.y - turn.y) * ELLIPSE_CONTROL),
  ] as const;
  return [[from, ...controls, turn], ...curveBetweenCards(turn, to, 'y', placed)];
}

function curveBetween(start: End, end: End, layout: Layout): Curve {
  // Only an edge from the master to a datanode changes its axis (see `axesOf`).
  if (start.axis !== end.axis) return aroundHeadnode(start, end, layout);
  const { axis } = start;
  const [from, to] = [portOf(start, ARROW.length), portOf(end, ARROW.length)];
  if (!isArc(start)) return curveBetweenCards(from, to, axis, layout.placed);
  const depth = start.side * arcDepth(Math.abs(to[across(axis)] - from[across(axis)]), axis);
  return [[from, moved(from, axis, depth), moved(to, axis, depth), to]];
}

/** The axes on which an edge leaves `from` and enters `to`. */
function axesOf(from: Placed, to: Placed, flow: Layout['flow']): [Axis, Axis] {
  // In a cluster, the clients' card is to the left of the master and headnode, so its edges run horizontally.
  if (flow === 'right' || from.kind === 'client' || to.kind === 'client') return ['x', 'x'];
  return from.role === 'master' && to.role === 'datanode' ? ['x', 'y'] : ['y', 'y'];
}

/** Routes the links whose ends are both in the layout. */
export function routeEdges(layout: Layout, links: readonly Link[]): GraphEdge[] {
  const routes = links.flatMap((link) => {
    const [from, to] = [layout.elementOf.get(link.from), layout.elementOf.get(link.to)];
    if (from === undefined || to === undefined) return [];
    const [startAxis, endAxis] = axesOf(from, to, layout.flow);
    return [{ link, start: endAt(from, to, startAxis), end: endAt(to, from, endAxis) }];
  });
  spreadPorts(routes.flatMap(({ start, end }) => [start, end]));
  return routes.map(({ link, start, end }) => {
    const curve = curveBetween(start, end, layout);
    const startStub = `M${svgPoint(portOf(start, 0))}L${svgPoint(curve[0][0])}`;
    const paths = { line: svgPath(curve), endArrow: arrowAt(end), startArrow: arrowAt(start), startStub };
    return { ...link, id: edgeName(link), curve, paths };
  });
}
