/** Points, boxes and Bézier curves. All lengths are graph pixels, which equal CSS pixels at zoom 1. */

export type Point = { x: number; y: number };
export type Size = { width: number; height: number };
export type Box = { left: number; right: number; top: number; bottom: number };

/** The box of this size around a centre. */
export const boxAt = ({ x, y }: Point, { width, height }: Size): Box => ({
  left: x - width / 2,
  right: x + width / 2,
  top: y - height / 2,
  bottom: y + height / 2,
});

export const inflate = ({ left, right, top, bottom }: Box, margin: number): Box => ({
  left: left - margin,
  right: right + margin,
  top: top - margin,
  bottom: bottom + margin,
});

/** The smallest box that contains all of `boxes`. */
export const boundsOf = (boxes: readonly Box[]): Box => ({
  left: Math.min(...boxes.map(({ left }) => left)),
  right: Math.max(...boxes.map(({ right }) => right)),
  top: Math.min(...boxes.map(({ top }) => top)),
  bottom: Math.max(...boxes.map(({ bottom }) => bottom)),
});

export const overlaps = (a: Box, b: Box): boolean =>
  a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;

export const encloses = (outer: Box, inner: Box): boolean =>
  inner.left >= outer.left && inner.right <= outer.right && inner.top >= outer.top && inner.bottom <= outer.bottom;

export const contains = ({ left, right, top, bottom }: Box, { x, y }: Point): boolean =>
  x > left && x < right && y > top && y < bottom;

/** A cubic Bézier segment: start, two control points, end. */
export type Segment = readonly [Point, Point, Point, Point];
/** Consecutive segments; each starts where the previous one ends. */
export type Curve = readonly [Segment, ...Segment[]];

/** The point at `position` on a curve, from 0 (start) to 1 (end). Each segment covers an equal range. */
export function pointAt(curve: Curve, position: number): Point {
  const index = Math.min(curve.length - 1, Math.floor(position * curve.length));
  const [a, b, c, d] = curve[index] ?? curve[0];
  const t = position * curve.length - index;
  const u = 1 - t;
  const [wa, wb, wc, wd] = [u * u * u, 3 * u * u * t, 3 * u * t * t, t * t * t];
  return { x: wa * a.x + wb * b.x + wc * c.x + wd * d.x, y: wa * a.y + wb * b.y + wc * c.y + wd * d.y };
}

const POINTS_PER_SEGMENT = 24;

/** Points along a curve, close enough together to test it for collisions. */
export function pointsAlong(curve: Curve): Point[] {
  const steps = curve.length * POINTS_PER_SEGMENT;
  return Array.from({ length: steps + 1 }, (_, step) => pointAt(curve, step / steps));
}

/** A point in the syntax of SVG paths. */
export const svgPoint = ({ x, y }: Point): string => `${x.toFixed(1)} ${y.toFixed(1)}`;

export const svgPath = (curve: Curve): string =>
  `M${svgPoint(curve[0][0])}${curve.map((segment) => `C${segment.slice(1).map(svgPoint).join(' ')}`).join('')}`;
