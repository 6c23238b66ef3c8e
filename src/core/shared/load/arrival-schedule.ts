/**
 * Generates request arrival times as a non-homogeneous Poisson process, by thinning (Lewis and Shedler 1979). Arrivals
 * are produced one at a time, so memory does not grow with the length of the run.
 */
import type { Random } from '#protocol/step.ts';
import type { LoadShape } from './load-plan.ts';

export type OpenLoad = { rate: number; shape: LoadShape };

/** The planned rate at `tMs` after the start, in requests per second. The warm-up uses the initial rate. */
export function rateAt({ rate, shape }: OpenLoad, tMs: number, durationMs: number): number {
  const t = Math.max(0, tMs);
  switch (shape.kind) {
    case 'constant':
    case 'poisson':
      return rate;
    case 'step':
      return shape.steps.findLast((step) => step.atMs <= t)?.rate ?? rate;
    case 'ramp':
      return rate + (shape.toRate - rate) * Math.min(1, t / durationMs);
    case 'spike':
      return t >= shape.atMs && t < shape.atMs + shape.forMs ? shape.rate : rate;
    case 'sine':
      return Math.max(0, rate + shape.amplitude * Math.sin((2 * Math.PI * t) / shape.periodMs));
  }
}

/**
 * How many intervals a ramp and a sine period are split into. In each interval, arrivals are drawn at its peak rate,
 * and the excess is discarded (thinning). More intervals mean fewer discarded arrivals.
 */
const PIECES_RAMP = 50;
const PIECES_PERIOD = 16;

/** An interval in which the rate never exceeds `bound`. */
type Piece = { untilMs: number; bound: number };

/**
 * Returns the times at which the run is split into intervals, in ascending order. Each interval has its own upper bound
 * on the rate.
 */
function boundaries({ shape }: OpenLoad, durationMs: number): number[] {
  const everyMultipleOf = (stepMs: number): number[] =>
    Array.from({ length: Math.max(0, Math.ceil(durationMs / stepMs) - 1) }, (_, index) => (index + 1) * stepMs);
  switch (shape.kind) {
    case 'constant':
    case 'poisson':
      return [];
    case 'step':
      return shape.steps.map((step) => step.atMs);
    case 'spike':
      return [shape.atMs, shape.atMs + shape.forMs];
    case 'ramp':
      return everyMultipleOf(durationMs / PIECES_RAMP);
    case 'sine':
      // Split each period so that every peak and trough falls on a boundary. The rate is then monotonic between
      // boundaries, so its maximum is at one end.
      return everyMultipleOf(shape.periodMs / PIECES_PERIOD);
  }
}

function* pieces(load: OpenLoad, durationMs: number): Generator<Piece> {
  let fromMs = 0;
  for (const boundary of [...boundaries(load, durationMs), durationMs]) {
    const untilMs = Math.min(boundary, durationMs);
    if (untilMs <= fromMs) continue;
    // Read the rate just before the interval ends. A rate change exactly at the end belongs to the next interval.
    const endMs = untilMs - 1e-6;
    yield { untilMs, bound: Math.max(rateAt(load, fromMs, durationMs), rateAt(load, endMs, durationMs)) };
    fromMs = untilMs;
  }
}

/** The highest rate of a run, in requests per second. */
export function peakRate(load: OpenLoad, durationMs: number): number {
  let peak = 0;
  for (const { bound } of pieces(load, durationMs)) peak = Math.max(peak, bound);
  return peak;
}

/** Expected number of requests in `durationMs`, by the midpoint rule. */
export function expectedArrivals(load: OpenLoad, durationMs: number): number {
  const steps = 2_000;
  let sum = 0;
  for (let step = 0; step < steps; step += 1) sum += rateAt(load, ((step + 0.5) / steps) * durationMs, durationMs);
  return (sum / steps) * (durationMs / 1_000);
}

/** Returns the next arrival time in ms after the start, or Infinity once the run is over. */
export type Arrivals = () => number;

/** Arrivals from `-warmupMs` to `durationMs`. Equal seeds give equal arrivals. */
export function createArrivals(options: {
  load: OpenLoad;
  durationMs: number;
  warmupMs: number;
  random: Random;
}): Arrivals {
  const { load, durationMs, warmupMs } = options;
  return load.shape.kind === 'constant' ? evenArrivals(load.rate, -warmupMs, durationMs) : poissonArrivals(options);
}

function evenArrivals(rate: number, fromMs: number, untilMs: number): Arrivals {
  let index = 0;
  return () => {
    const at = fromMs + (index * 1_000) / rate;
    if (!(at < untilMs)) return Infinity;
    index += 1;
    return at;
  };
}

function poissonArrivals({ load, durationMs, warmupMs, random }: Parameters<typeof createArrivals>[0]): Arrivals {
  const warmup: Piece[] = warmupMs > 0 ? [{ untilMs: 0, bound: rateAt(load, 0, durationMs) }] : [];
  const intervals = [...warmup, ...pieces(load, durationMs)];
  let at = -warmupMs;
  let index = 0;
  return () => {
    for (;;) {
      const piece = intervals[index];
      if (piece === undefined) return Infinity;
      // 1 − random is never 0, so the logarithm is finite.
      const next = piece.bound > 0 ? at - (1_000 / piece.bound) * Math.log(1 - random()) : Infinity;
      if (next >= piece.untilMs) {
        // The arrival falls beyond this interval: discard it and draw again from the boundary, with the next interval's
        // bound. This is valid because a Poisson process is memoryless.
        at = piece.untilMs;
        index += 1;
        continue;
      }
      at = next;
      // Thinning: keep the arrival with probability rate / bound.
      if (random() * piece.bound <= rateAt(load, at, durationMs)) return at;
    }
  };
}
