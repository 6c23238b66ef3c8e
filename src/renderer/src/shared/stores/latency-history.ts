/**
 * Keeps the recent overall request rate and p95 in memory, for the timeline. The Latency page does not use this; it
 * queries the stored history.
 */
import { countOf, quantile } from '#algorithms/histogram.ts';
import type { LatencyBatch } from '#protocol/stream.ts';

export const WINDOW_MS = 2_000;
/** Number of aggregation windows kept, which covers slightly more time than the timeline shows. */
const WINDOWS_KEPT = 180;

/**
 * One aggregation window. `startMs` is a multiple of `WINDOW_MS`, `counts` is the latency histogram by bucket, and
 * `point` caches the rate and p95.
 */
type Window = { startMs: number; counts: Map<number, number>; point: OverallPoint | null };
export type OverallPoint = { startMs: number; perSecond: number | null; p95Ms: number | null };

export function createOverallLatency() {
  /**
   * Aggregation windows by start time. Eviction drops the first entry, so windows must be inserted in time order. That
   * order holds because samples from the master and the headnode are always less than one window apart.
   */
  const windows = new Map<number, Window>();
  let firstWindowMs = Infinity;
  /** Time of the newest sample. Windows that end after it are incomplete, so `overall` leaves them out. */
  let newestSampleMs = -Infinity;

  function windowAt(atMs: number): Window {
    const startMs = Math.floor(atMs / WINDOW_MS) * WINDOW_MS;
    const existing = windows.get(startMs);
    if (existing !== undefined) return existing;
    const created: Window = { startMs, counts: new Map(), point: null };
    windows.set(startMs, created);
    firstWindowMs = Math.min(firstWindowMs, startMs);
    const [oldest] = windows.keys();
    if (windows.size > WINDOWS_KEPT && oldest !== undefined) windows.delete(oldest);
    return created;
  }

  return {
    add({ atMs, latencies }: { atMs: number; latencies: readonly LatencyBatch[] }): void {
      newestSampleMs = Math.max(newestSampleMs, atMs);
      if (latencies.length === 0) return;
      const window = windowAt(atMs);
      window.point = null;
      for (const { buckets } of latencies)
        for (const [bucket, count] of buckets) window.counts.set(bucket, (window.counts.get(bucket) ?? 0) + count);
    },
    /** Adds the windows for which no sample was received. `past` must be in time order. */
    backfill(past: readonly OverallPoint[]): void {
      const fetched = past.map((point): Window => ({ startMs: point.startMs, counts: new Map(), point }));
      const all = [...fetched, ...windows.values()].toSorted((a, b) => a.startMs - b.startMs);
      windows.clear();
      // The sort is stable, so a live window replaces a fetched one.
      for (const window of all) windows.set(window.startMs, window);
      firstWindowMs = Math.min(firstWindowMs, past[0]?.startMs ?? Infinity);
    },
    /**
     * Returns the rate and p95 of all requests for each completed window in the range. Both are null before the first
     * measurement.
     */
    overall(fromMs: number, toMs: number): OverallPoint[] {
      const points: OverallPoint[] = [];
      const first = Math.floor(fromMs / WINDOW_MS) * WINDOW_MS;
      for (let startMs = first; startMs + WINDOW_MS <= Math.min(toMs, newestSampleMs); startMs += WINDOW_MS) {
        const window = windows.get(startMs);
        if (window === undefined) points.push({ startMs, perSecond: startMs < firstWindowMs ? null : 0, p95Ms: null });
        else points.push((window.point ??= pointOf(window)));
      }
      return points;
    },
  };
}

function pointOf({ startMs, counts }: Window): OverallPoint {
  const buckets = [...counts];
  const p95Us = quantile(buckets, 0.95);
  const perSecond = (countOf(buckets) * 1_000) / WINDOW_MS;
  return { startMs, perSecond, p95Ms: p95Us === null ? null : p95Us / 1_000 };
}
