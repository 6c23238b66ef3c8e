/** Converts stored weather observations into chart points. */

export const POINTS_MAX = 150;

/** Downsamples to at most `max` evenly spaced points, always including the last. */
export function downsample<Point>(points: readonly Point[], max = POINTS_MAX): Point[] {
  if (points.length <= max) return [...points];
  const stride = (points.length - 1) / (max - 1);
  return Array.from({ length: max }, (_, at) => points[Math.round(at * stride)]).filter((point) => point !== undefined);
}

export const fahrenheit = (celsius: number): number => celsius * 1.8 + 32;
