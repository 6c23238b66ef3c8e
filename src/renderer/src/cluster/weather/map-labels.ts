/** Places city labels on the map without overlaps. */
import { MAP_WIDTH } from './world-outline.ts';

type Dot = { slug: string; city: string; x: number; y: number };
type Box = { left: number; right: number; top: number; bottom: number };

/** Average width of a letter, in pixels. */
const LETTER_WIDTH = 7;
const HEIGHT = 14;
const GAP = 9;

/**
 * Places each city's label to the left or right of its dot, and returns the sides by city slug. Earlier dots have
 * priority. A label that fits on neither side is omitted.
 */
export function placeLabels(dots: readonly Dot[]): Map<string, 'left' | 'right'> {
  // Labels must not cover the dots either.
  const taken: Box[] = dots.map(({ x, y }) => ({ left: x - 5, right: x + 5, top: y - 5, bottom: y + 5 }));
  const placed = new Map<string, 'left' | 'right'>();
  for (const dot of dots) {
    for (const side of ['right', 'left'] as const) {
      const box = boxOf(dot, side);
      if (box.left < 0 || box.right > MAP_WIDTH || taken.some((other) => overlap(box, other))) continue;
      taken.push(box);
      placed.set(dot.slug, side);
      break;
    }
  }
  return placed;
}

function boxOf({ city, x, y }: Dot, side: 'left' | 'right'): Box {
  const width = city.length * LETTER_WIDTH;
  const left = side === 'right' ? x + GAP : x - GAP - width;
  return { left, right: left + width, top: y - HEIGHT / 2, bottom: y + HEIGHT / 2 };
}

function overlap(a: Box, b: Box): boolean {
  return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
}
