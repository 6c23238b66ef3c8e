/** Bounds a tap's CPU use under heavy traffic by capturing packets in only one of every N time windows. Pure. */

/** Length of a sampling window; capture is on or off for a whole window. */
export const SPAN_MS = 100;
/**
 * The tap captures packets in one of every `oneIn` time windows. `turn` is the current window's index in that cycle,
 * and window 0 is the one that is captured.
 */
export type SamplingState = { oneIn: number; turn: number };
export const EVERYTHING: SamplingState = { oneIn: 1, turn: 0 };
export const isCaptureWindow = ({ turn }: SamplingState): boolean => turn === 0;

/**
 * Packet rates above which sampling starts. `normal` is the default, and costs a few percent of a core. `logging` is
 * the most that a tap can read. It applies while request logging is on, because sampling would leave gaps in the log.
 */
export const PACKETS_PER_S_MAX = { normal: 20_000, logging: 100_000 } as const;
/** While sampling, the tap aims to capture this fraction of `PACKETS_PER_S_MAX`. */
const SAMPLED_RATIO = 0.5;
/** Upper limit of `oneIn`. With sparser sampling, a rarely called service would never be seen. */
const ONE_IN_MAX = 8;

/**
 * Returns the sampling state for the next window. `load` is the packet rate of the last captured window, divided by
 * `PACKETS_PER_S_MAX`. Windows are aligned to the wall clock, so all taps on a machine capture the same windows and see
 * a request together with its downstream calls.
 */
export function nextSample(before: SamplingState, load: number, nowMs: number): SamplingState {
  const oneIn = isCaptureWindow(before) ? oneInAt(load, before.oneIn) : before.oneIn;
  return { oneIn, turn: Math.round(nowMs / SPAN_MS) % oneIn };
}

function oneInAt(load: number, before: number): number {
  let next = before;
  while (load > 1 && next * SAMPLED_RATIO < load && next < ONE_IN_MAX) next *= 2;
  // Halve `oneIn` only once the load is well below the level that doubles it. This hysteresis avoids flapping.
  return next === before && before > 1 && load < before / 4 ? before / 2 : next;
}
