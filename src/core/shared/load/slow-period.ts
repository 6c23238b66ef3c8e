/**
 * Finds a period in which one run was much slower than another. A rank test over all blocks cannot: if only three of
 * six blocks differ, no ordering of them is significant. So this test uses the size of the difference, in logarithms.
 */

/** The latency of one block at the compared quantile, and the most that the load generator added to it. */
export type BlockLatency = { ms: number; delayMs: number };

/** The blocks from `from` up to, but not including, `to`. `p` is corrected for the number of periods tried. */
export type SlowPeriod = { from: number; to: number; p: number };

/** A single slow block can be a hiccup of the machine. */
const BLOCKS_MIN = 2;
/** How many times slower the period must be than the other run's slowest period of that length. */
const FACTOR_MIN = 2;
/** The latency that remains if the generator's delay explains all of it. */
const LATENCY_MIN_MS = 0.001;

const logOf = (ms: number): number => Math.log(Math.max(LATENCY_MIN_MS, ms));

/** Returns a function that sums `values` from one index up to another, in constant time. */
function rangeSum(values: readonly number[]): (from: number, to: number) => number {
  const sums = [0];
  for (const value of values) sums.push((sums.at(-1) ?? 0) + value);
  return (from, to) => (sums[to] ?? 0) - (sums[from] ?? 0);
}

/**
 * Returns the period of `run` that differs most from all other blocks of both runs, by Student's t-test; null if none is
 * slow enough. A spike or a ramp that both runs share is no such period.
 */
export function slowestPeriod(run: readonly BlockLatency[], other: readonly BlockLatency[]): SlowPeriod | null {
  const logs = [...run, ...other].map(({ ms }) => logOf(ms));
  const count = logs.length;
  const sum = rangeSum(logs);
  const sumWithoutDelay = rangeSum(run.map(({ ms, delayMs }) => logOf(ms - delayMs)));
  const mean = sum(0, count) / count;
  const totalSquares = logs.reduce((squares, value) => squares + (value - mean) ** 2, 0);
  let best = { from: 0, to: 0, squares: 0 };
  let periods = 0;
  for (let length = BLOCKS_MIN; length <= run.length; length += 1) {
    const otherLength = Math.min(length, other.length);
    let otherSlowest = -Infinity;
    for (let from = run.length; from + otherLength <= count; from += 1)
      otherSlowest = Math.max(otherSlowest, sum(from, from + otherLength) / otherLength);
    for (let from = 0, to = length; to <= run.length; from += 1, to += 1) {
      periods += 1;
      if (sumWithoutDelay(from, to) / length < otherSlowest + Math.log(FACTOR_MIN)) continue;
      // The sum of squares between the period and all other blocks. The t statistic grows with it.
      const squares = (Math.max(0, sum(from, to) - length * mean) ** 2 * count) / (length * (count - length));
      if (squares > best.squares) best = { from, to, squares };
    }
  }
  if (best.squares === 0) return null;
  const freedom = count - 2;
  const t = Math.sqrt((best.squares * freedom) / Math.max(0, totalSquares - best.squares));
  return { from: best.from, to: best.to, p: Math.min(1, periods * studentTails(t, freedom)) };
}

/** P(|T| > t) of Student's distribution, for whole degrees of freedom: Abramowitz and Stegun 26.7.3 and 26.7.4. */
export function studentTails(t: number, freedom: number): number {
  const angle = Math.atan(t / Math.sqrt(freedom));
  const cos = Math.cos(angle);
  const isOdd = freedom % 2 === 1;
  let series = 0;
  for (let power = isOdd ? 1 : 0, term = cos ** power; power <= freedom - 2; power += 2) {
    series += term;
    term *= (cos * cos * (power + 1)) / (power + 2);
  }
  const within = Math.sin(angle) * series;
  return Math.max(0, 1 - (isOdd ? (2 / Math.PI) * (angle + within) : within));
}
