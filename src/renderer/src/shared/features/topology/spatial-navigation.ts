/** Spatial navigation of the graph with the arrow keys. */
import type { Point } from './geometry.ts';

export type ArrowDirection = 'left' | 'right' | 'up' | 'down';

const ARROWS: Record<string, ArrowDirection> = {
  ArrowLeft: 'left',
  ArrowRight: 'right',
  ArrowUp: 'up',
  ArrowDown: 'down',
};

export function directionOf(key: string): ArrowDirection | null {
  return ARROWS[key] ?? null;
}

/**
 * Returns the element nearest to `start` in `direction`, or null. Distance perpendicular to `direction` counts double.
 * Elements that are too far off to the side are ignored: more than 45° for left and right, and about 80° for up and
 * down.
 */
export function neighbour(points: ReadonlyMap<string, Point>, start: string, direction: ArrowDirection): string | null {
  const here = points.get(start);
  if (!here) return null;
  const vertical = direction === 'up' || direction === 'down';
  const sign = direction === 'left' || direction === 'up' ? -1 : 1;
  let best: string | null = null;
  let bestCost = Infinity;
  for (const [id, point] of points) {
    const dx = point.x - here.x;
    const dy = point.y - here.y;
    const ahead = sign * (vertical ? dy : dx);
    const aside = Math.abs(vertical ? dx : dy);
    if (id === start || ahead <= 0 || aside > ahead * (vertical ? 6 : 1)) continue;
    const cost = ahead + 2 * aside;
    if (cost >= bestCost) continue;
    best = id;
    bestCost = cost;
  }
  return best;
}
