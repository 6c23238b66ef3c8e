/** Positions edge labels so that none covers another label or a node. A label without room is shortened or left out. */
import type { GraphEdge } from './edge-routing.ts';
import { boxAt, contains, encloses, inflate, overlaps, pointAt, pointsAlong } from './geometry.ts';
import type { Box, Point, Size } from './geometry.ts';
import { boxOf, STORE_TITLE_HEIGHT, type Layout } from './layout.ts';

/**
 * Minimum clearances in pixels. `CARD_CLEARANCE` leaves room around a card for arrowheads and fault badges.
 * `LABEL_CLEARANCE` separates two labels.
 */
const CARD_CLEARANCE = 10;
const LABEL_CLEARANCE = 2;
/** Positions tried along each segment of an edge. */
const STEPS_PER_SEGMENT = 16;
/** In a graph with more edges than this, labels do not try to avoid other edges, which would take too long. */
const AVOIDED_EDGES_MAX = 80;
const TYPICAL_LABEL: Size = { width: 88, height: 36 };
const ONE_LINE_LABEL: Size = { width: 96, height: 26 };

/** A point on an edge, and its `position` along it from 0 (start) to 1 (end). `isClear`: no other edge is near. */
type Anchor = Point & { position: number; isClear: boolean };

/**
 * Where labels can be placed. This depends only on the layout and the edges, so it is recomputed only when those
 * change.
 */
export type LabelSpace = {
  /** The area that labels must stay inside: the part of the graph that is visible when it is fitted to the view. */
  bounds: Box;
  obstacles: Box[];
  /** For each edge, the candidate positions for its label, best first. */
  anchors: ReadonlyMap<string, Anchor[]>;
};

/**
 * Computes the candidate label positions. Positions where the label covers no other edge come first, so that it is
 * clear which edge the label belongs to. Among those, positions near the middle of the edge come first.
 */
export function labelSpaceOf(
  { placed, stores, box: bounds, isDense }: Layout,
  edges: readonly GraphEdge[],
): LabelSpace {
  const obstacles = [
    ...placed.map((element) => inflate(boxOf(element), CARD_CLEARANCE)),
    ...stores.map(({ box }) => ({ ...box, bottom: box.top + STORE_TITLE_HEIGHT })),
  ];
  const avoided =
    edges.length > AVOIDED_EDGES_MAX ? [] : edges.map(({ id, curve }) => ({ id, points: pointsAlong(curve) }));
  const anchorsOn = ({ id, curve }: GraphEdge): Anchor[] => {
    const steps = curve.length * STEPS_PER_SEGMENT;
    const candidates = Array.from({ length: steps - 1 }, (_, step) => {
      const position = (step + 1) / steps;
      const point = pointAt(curve, position);
      const box = boxAt(point, isDense ? ONE_LINE_LABEL : TYPICAL_LABEL);
      const covered = avoided.filter((other) => other.id !== id && other.points.some((along) => contains(box, along)));
      const isClear = avoided.length > 0 && covered.length === 0;
      return { ...point, position, isClear, cost: covered.length + Math.abs(position - 0.5) };
    });
    return candidates.sort((a, b) => a.cost - b.cost);
  };
  return { bounds, obstacles, anchors: new Map(edges.map((edge) => [edge.id, anchorsOn(edge)])) };
}

/**
 * A label to place on an edge. `variants` are its forms, from the most complete to the smallest. An optional label is
 * left out rather than placed over another edge.
 */
export type LabelRequest<T extends Size> = {
  edge: GraphEdge;
  priority: number;
  isOptional?: boolean;
  variants: readonly T[];
};
export type PlacedLabel<T extends Size> = { edge: GraphEdge; label: T; position: number; centre: Point };

/**
 * Horizontal shifts to try, as fractions of the label's width. The label is first centred on its edge, and then shifted
 * to either side.
 */
const SHIFTS = [0, -0.4, 0.4];

/** Places the labels greedily, the highest priority first. */
export function placeLabels<T extends Size>(requests: readonly LabelRequest<T>[], space: LabelSpace): PlacedLabel<T>[] {
  const taken = [...space.obstacles];
  const placeVariant = ({ edge, isOptional }: LabelRequest<T>, label: T): PlacedLabel<T> | null => {
    for (const shift of isOptional ? [0] : SHIFTS)
      for (const { position, x, y, isClear } of space.anchors.get(edge.id) ?? []) {
        if (isOptional && !isClear) continue;
        const centre = { x: x + shift * label.width, y };
        const box = boxAt(centre, label);
        if (!encloses(space.bounds, box) || taken.some((other) => overlaps(box, other))) continue;
        taken.push(inflate(box, LABEL_CLEARANCE));
        return { edge, label, position, centre };
      }
    return null;
  };
  return requests
    .toSorted((a, b) => b.priority - a.priority)
    .flatMap((request) => {
      for (const label of request.variants) {
        const placed = placeVariant(request, label);
        if (placed !== null) return [placed];
      }
      return [];
    });
}
