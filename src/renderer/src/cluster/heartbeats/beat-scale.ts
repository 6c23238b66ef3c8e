/** Scales for the heartbeat strip and the φ gauge. */
import type { Beat } from '#protocol/stream.ts';
import type { PastBeat } from '#contract/contract.ts';

export const STRIP_SPAN_MS = 60_000;
/** Default maximum of the φ gauge, since φ can be infinite. `phiMax` raises it for high thresholds. */
const PHI_SHOWN_MAX = 16;

export type BeatTick = { x: number; late: boolean };

/**
 * Returns a tick mark for each heartbeat in the last STRIP_SPAN_MS. A heartbeat is `late` if the interval before it
 * exceeded twice the mean.
 */
export function beatTicks(
  beats: Iterable<Pick<Beat, 'atMs' | 'gapMs'>>,
  nowMs: number,
  width: number,
  meanMs: number,
): BeatTick[] {
  const ticks: BeatTick[] = [];
  for (const { atMs, gapMs } of beats) {
    const ageMs = nowMs - atMs;
    if (ageMs < 0 || ageMs > STRIP_SPAN_MS) continue;
    ticks.push({ x: width * (1 - ageMs / STRIP_SPAN_MS), late: gapMs !== null && gapMs > meanMs * 2 });
  }
  return ticks;
}

/** The largest φ that a gauge with these thresholds shows. */
export function phiMax(...thresholds: number[]): number {
  return Math.max(PHI_SHOWN_MAX, ...thresholds.map((threshold) => Math.ceil(threshold * 1.25)));
}

/** Filled fraction of a φ gauge, 0 to 1. Linear, because φ is already logarithmic. */
export function phiFraction(phi: number, max = PHI_SHOWN_MAX): number {
  if (!(phi > 0)) return 0;
  return Math.min(phi, max) / max;
}

/**
 * Counts the heartbeats that were due in the last STRIP_SPAN_MS and did not arrive. One counts as missed once it is half
 * an interval late. Across a change of the interval, the longer one applies. `intervalMs` is the current interval.
 */
export function missedBeats(beats: readonly PastBeat[], intervalMs: number, nowMs: number): number {
  let missed = 0;
  for (const [at, beat] of beats.entries()) {
    const next = beats[at + 1] ?? { atMs: nowMs, intervalMs };
    const everyMs = Math.max(beat.intervalMs ?? intervalMs, next.intervalMs ?? intervalMs);
    const overdue = Math.floor((next.atMs - beat.atMs) / everyMs - 0.5);
    const tooOld = Math.max(0, Math.floor((nowMs - STRIP_SPAN_MS - beat.atMs) / everyMs));
    missed += Math.max(0, overdue - tooOld);
  }
  return missed;
}
