/** Histogram of heartbeat inter-arrival times, with the counts that the detector's normal distribution predicts. */
export type GapBin = { fromMs: number; toMs: number; count: number; expected: number };
export type GapHistogram = { bins: GapBin[]; count: number; meanMs: number; deviationMs: number };

const BINS = 40;
/** The histogram covers at least this many standard deviations on each side of the mean. */
const SIGMAS = 3;

/**
 * Bins the heartbeat intervals, or returns null if there are none. The bins cover every interval and at least ±3 σ
 * around the mean. `expected` is the count that the normal distribution predicts for a bin.
 */
export function gapHistogram(gapsMs: readonly number[], meanMs: number, sigmaMs: number): GapHistogram | null {
  if (gapsMs.length === 0) return null;
  let minMs = meanMs - SIGMAS * sigmaMs;
  let maxMs = meanMs + SIGMAS * sigmaMs;
  let sum = 0;
  for (const gap of gapsMs) {
    sum += gap;
    minMs = Math.min(minMs, gap);
    maxMs = Math.max(maxMs, gap);
  }
  minMs = Math.max(0, minMs);
  const widthMs = Math.max(1, maxMs - minMs) / BINS;
  const bins = Array.from({ length: BINS }, (_, at): GapBin => {
    const fromMs = minMs + at * widthMs;
    const toMs = fromMs + widthMs;
    const probability = normalCdf((toMs - meanMs) / sigmaMs) - normalCdf((fromMs - meanMs) / sigmaMs);
    return { fromMs, toMs, count: 0, expected: probability * gapsMs.length };
  });
  const sampleMean = sum / gapsMs.length;
  let squares = 0;
  for (const gap of gapsMs) {
    squares += (gap - sampleMean) ** 2;
    const bin = bins[Math.min(BINS - 1, Math.floor((gap - minMs) / widthMs))];
    if (bin) bin.count += 1;
  }
  return { bins, count: gapsMs.length, meanMs: sampleMean, deviationMs: Math.sqrt(squares / gapsMs.length) };
}

/** Standard normal CDF, using the same logistic approximation as the detector. */
function normalCdf(y: number): number {
  return 1 / (1 + Math.exp(-y * (1.5976 + 0.070566 * y * y)));
}
