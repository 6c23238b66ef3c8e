/** Median, and the rules that decide whether a latency is "slower than before". */

/** The median. For an even count it is the lower of the two middle values; null for an empty list. */
export function median(values: readonly number[]): number | null {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.floor((sorted.length - 1) / 2)] ?? null;
}

/**
 * How far a latency may rise above its baseline before it counts as slower. The limit is the larger of `baseline ×
 * factor` and `baseline + marginMs`. The factor allows for noise in slow requests, and the margin for noise in fast
 * ones. With `isAdditive`, the limit is `baseline × factor + marginMs`.
 */
export type Tolerance = { factor: number; marginMs: number; isAdditive?: boolean };

export const TOLERANCES = {
  /**
   * Above this tolerance, a latency during a fault is marked `slower` in the resilience report. Its edge turns amber on
   * the Topology page.
   */
  noticeable: { factor: 1.3, marginMs: 15 },
  /** Detects a regression against a saved resilience baseline, which may come from another machine. */
  regression: { factor: 1.5, marginMs: 250 },
  /** The same for a recovery time, which includes the wait for the next request and the work on a backlog. */
  slowerRecovery: { factor: 1.5, marginMs: 1_500 },
  /** A scenario has not recovered from a fault while its per-second p95 latency exceeds this tolerance. */
  notRecovered: { factor: 3, marginMs: 50 },
  /**
   * Between two resilience checks, a project is not back to normal while any operation's median latency exceeds this
   * tolerance.
   */
  notSettled: { factor: 3, marginMs: 100, isAdditive: true },
} as const satisfies Record<string, Tolerance>;

/** The highest latency that is still within the tolerance. */
export const toleratedMs = (baselineMs: number, { factor, marginMs, isAdditive = false }: Tolerance): number =>
  isAdditive ? baselineMs * factor + marginMs : Math.max(baselineMs * factor, baselineMs + marginMs);

export const exceeds = (valueMs: number, baselineMs: number, tolerance: Tolerance): boolean =>
  valueMs > toleratedMs(baselineMs, tolerance);
