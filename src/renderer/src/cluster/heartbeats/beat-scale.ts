/** Scales for the heartbeat strip and the φ gauge. */
import type { Beat } from '#protocol/stream.ts';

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

/** Estimates how many heartbeats were missed, both between the given heartbeats and since the last one. */
export function missedBeats(beats: Iterable<Pick<Beat, 'gapMs'>>, intervalMs: number, silentMs: number): number {
  const missedIn = (gapMs: number): number => Math.max(0, Math.round(gapMs / intervalMs) - 1);
  let missed = Math.max(0, Math.floor(silentMs / intervalMs - 0.5));
  for (const { gapMs } of beats) if (gapMs !== null) missed += missedIn(gapMs);
  return missed;
}
