import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { createRandom } from '../../../shared/algorithms/seeded-random.ts';
import { boundOf, contentionAfter, NO_CONTENTION, ServiceByLoad, type Contention } from './contention.ts';

/** Completes tasks one by one at concurrency `concurrency`; service times are exponential with mean `meanMs`. */
class Rig {
  readonly service = new ServiceByLoad();
  readonly #random;
  nowMs = 1_000_000;
  contention: Contention = NO_CONTENTION;

  constructor(seed: number) {
    this.#random = createRandom(seed);
  }

  /** Polls after every task, as the autoscaler does when scaling up. Stops at a bound below `desired`. */
  run(options: { concurrency: number; meanMs: number; seconds: number; desired?: number }): number | null {
    const { concurrency, meanMs, seconds, desired = concurrency } = options;
    const endMs = this.nowMs + seconds * 1_000;
    while (this.nowMs < endMs) {
      this.nowMs += meanMs / concurrency;
      this.service.add(concurrency, this.#random.exponential(meanMs), this.nowMs);
      const serviceAt = this.service.recentBins(this.nowMs);
      const inputs = { nowMs: this.nowMs, desired, concurrency: desired, serviceAt, needsMoreWorkers: true };
      this.contention = contentionAfter(this.contention, inputs);
      const bound = boundOf(this.contention);
      if (bound !== null && bound < desired) return bound;
    }
    return boundOf(this.contention);
  }
}

const seeds = fc.integer({ min: 1, max: 10_000 });

describe('CPU contention', () => {
  test('is detected within ten seconds when twelve busy workers share three cores', () => {
    fc.assert(
      fc.property(seeds, (seed) => {
        const rig = new Rig(seed);
        expect(rig.run({ concurrency: 3, meanMs: 100, seconds: 20 })).toBeNull();
        expect(rig.run({ concurrency: 12, meanMs: 400, seconds: 10 })).toBe(12);
      }),
      { numRuns: 30, seed: 1 },
    );
  });

  test('is not detected when service time is the same at every load', () => {
    const rig = new Rig(1);
    for (const concurrency of [1, 2, 3, 5, 8, 12, 18, 30])
      expect(rig.run({ concurrency, meanMs: 100, seconds: 20 })).toBeNull();
  });

  test('is not detected from too few tasks', () => {
    const rig = new Rig(1);
    rig.run({ concurrency: 3, meanMs: 100, seconds: 20 });
    expect(rig.run({ concurrency: 12, meanMs: 400, seconds: 0.5 })).toBeNull();
  });
});

describe('a later attempt to scale up', () => {
  function bounded(): Rig {
    const rig = new Rig(7);
    rig.run({ concurrency: 4, meanMs: 100, seconds: 20 });
    expect(rig.run({ concurrency: 12, meanMs: 300, seconds: 10 })).toBe(12);
    // The bound grows by at most 50%.
    expect(rig.run({ concurrency: 12, meanMs: 300, seconds: 65 })).toBe(18);
    return rig;
  }

  test('is rolled back if service time rises in proportion, and the wait before the next attempt doubles', () => {
    const rig = bounded();
    expect(rig.run({ concurrency: 18, meanMs: 450, seconds: 60 })).toBe(12);
    expect(rig.contention.ceiling?.lastsMs).toBe(120_000);
    expect(rig.run({ concurrency: 12, meanMs: 300, seconds: 110 })).toBe(12);
    expect(rig.run({ concurrency: 12, meanMs: 300, seconds: 20 })).toBe(18);
  });

  test('is kept if service time does not rise, because the tasks had only become heavier', () => {
    const rig = bounded();
    expect(rig.run({ concurrency: 18, meanMs: 300, seconds: 65 })).toBeNull();
    expect(rig.contention).toEqual(NO_CONTENTION);
  });
});
