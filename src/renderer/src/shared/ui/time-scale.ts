/** Time scale and axis helpers. */

/** Maps a time range to a width in pixels, newest on the right. */
export type TimeScale = { fromMs: number; toMs: number; width: number };

export function xOf(scale: TimeScale, atMs: number): number {
  return ((atMs - scale.fromMs) / (scale.toMs - scale.fromMs)) * scale.width;
}

const AXIS_MS_MIN = 60_000;

/**
 * Returns the start of a time axis that ends at `toMs` and is between `minSpanMs` and `maxSpanMs` long. Within those
 * limits the axis starts just before the first data point, `firstMs`, so that the data fills the chart.
 */
export function axisStart(toMs: number, maxSpanMs: number, firstMs: number | null, minSpanMs = AXIS_MS_MIN): number {
  // Margin before the first data point: 2 s on the default one-minute axis.
  const marginMs = minSpanMs / 30;
  const preferredMs = (firstMs ?? -Infinity) - marginMs;
  const earliestMs = toMs - maxSpanMs;
  const latestMs = toMs - minSpanMs;
  return Math.max(earliestMs, Math.min(preferredMs, latestMs));
}

const STEPS_S = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1_800, 3_600, 7_200, 14_400, 43_200];

/** Returns timestamps for axis ticks at round intervals, at least `spacing` pixels apart. */
export function ticks(scale: TimeScale, spacing: number): number[] {
  const perPixel = (scale.toMs - scale.fromMs) / scale.width;
  const minStepMs = perPixel * spacing;
  const stepMs = 1_000 * (STEPS_S.find((step) => step * 1_000 >= minStepMs) ?? 86_400);
  const result: number[] = [];
  for (let at = Math.ceil(scale.fromMs / stepMs) * stepMs; at <= scale.toMs; at += stepMs) result.push(at);
  return result;
}

/** Returns the index of the time drawn nearest to `x`, or null if none is within `reach` pixels. */
export function nearest(scale: TimeScale, times: readonly number[], x: number, reach: number): number | null {
  let best: number | null = null;
  let bestDistance = reach;
  times.forEach((atMs, index) => {
    const distance = Math.abs(xOf(scale, atMs) - x);
    if (distance > bestDistance) return;
    best = index;
    bestDistance = distance;
  });
  return best;
}
