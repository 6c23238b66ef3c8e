/**
 * A deterministic PRNG: Chris Doty-Humphrey's sfc32 ("small fast counting", 128 bits of state, passes PractRand). It is
 * seeded by a string hash, so a run can be split into independent streams: an extra draw from `network` does not affect
 * `disk`.
 */
import type { Random } from '../protocol/step.ts';
import { hashText } from './text-hash.ts';

export interface SeededRandom {
  /** Returns a number in [0, 1) with 32 random bits. It does not use `this`, so it can be passed as a callback. */
  readonly next: Random;
  /** An integer in [0, below). */
  integer(below: number): number;
  /** A number in [low, high). */
  between(low: number, high: number): number;
  /** True with this probability. */
  chance(probability: number): boolean;
  /** A non-negative number, exponentially distributed around `mean`. */
  exponential(mean: number): number;
  /** Picks a random item; undefined if the list is empty. */
  pick<Item>(items: readonly Item[]): Item | undefined;
  /** An independent stream, determined by the parent's seed and the label, regardless of earlier draws. */
  split(label: string): SeededRandom;
}

/** Creates a generator. The same seed gives the same sequence on every machine. */
export function createRandom(seed: number | string): SeededRandom {
  const next = sfc32(String(seed));
  return {
    next,
    integer: (below) => Math.floor(next() * below),
    between: (low, high) => low + (high - low) * next(),
    chance: (probability) => next() < probability,
    exponential: (mean) => -mean * Math.log(1 - next()),
    pick: (items) => items[Math.floor(next() * items.length)],
    split: (label) => createRandom(`${seed}/${label}`),
  };
}

function sfc32(label: string): Random {
  let a = hashText(label, 0x9e3779b9);
  let b = hashText(label, 0x243f6a88);
  let c = hashText(label, 0xb7e15162);
  let counter = 1;
  const next = (): number => {
    const sum = (((a + b) | 0) + counter) | 0;
    counter = (counter + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + sum) | 0;
    return (sum >>> 0) / 0x1_0000_0000;
  };
  // Discard the first outputs, which still correlate with the seed, as the author advises.
  for (let round = 0; round < 12; round += 1) next();
  return next;
}
