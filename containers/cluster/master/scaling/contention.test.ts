import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { createRandom } from '../../../shared/algorithms/seeded-random.ts';
import { boundOf, contentionAfter, NO_CONTENTION, type Contention } from './contention.ts';
import { classOf, ServiceByLoad } from './service-by-load.ts';

type Load = {
  /** Number of workers that the scaling rule wants. All workers that contention allows are busy. */
  need: number;
  seconds: number;
  /** Mean of the exponentially distributed service times in a pool of that size. */
  meanMs: (workers: number) => number;
  taskClass?: string;
};

class Rig {
  readonly phases: Contention['phase'][] = [];
  contention: Contention = NO_CONTENTION;
  workers = 0;
  #service = new ServiceByLoad();
  #nowMs = 1_000_000;
  readonly #random;

  constructor(seed: number) {
    this.#random = createRandom(seed);
  }

  /** Completes tasks one by one, and polls after each as the autoscaler does. Stops early in the phase `until`. */
  run({ need, seconds, meanMs, taskClass = 'weather' }: Load, until?: Contention['phase']): this {
    const endMs = this.#nowMs + seconds * 1_000;
    while (this.#nowMs < endMs && this.contention.phase !== until) {
      const workers = (this.workers = Math.min(need, boundOf(this.contention, this.#nowMs)));
      const nowMs = (this.#nowMs += meanMs(workers) / workers);
      this.#service.add(taskClass, workers, this.#random.exponential(meanMs(workers)), nowMs);
      const inputs = { nowMs, desired: workers, concurrency: workers, serviceAt: this.#service.recentBins(nowMs) };
      const next = contentionAfter(this.contention, inputs);
      if (next === this.contention) continue;
      this.contention = next;
      this.phases.push(next.phase);
      this.#service = new ServiceByLoad();
    }
    return this;
  }
}

const onThreeCores = (workers: number): number => 20 * Math.max(1, workers / 3);
const forSeeds = (check: (seed: number) => void): void =>
  fc.assert(fc.property(fc.integer({ min: 1, max: 10_000 }), check), { numRuns: 10, seed: 1 });

/** A pool that has grown from 3 to 12 workers, while its service time changed from 20 ms to `meanMs`. */
function suspected(seed: number, meanMs: Load['meanMs']): Rig {
  const rig = new Rig(seed).run({ need: 3, seconds: 5, meanMs: () => 20 });
  expect(rig.run({ need: 12, seconds: 10, meanMs }, 'baseline').phases).toEqual(['baseline']);
  return rig;
}

const capped = (seed: number): Rig =>
  suspected(seed, onThreeCores).run({ need: 40, seconds: 30, meanMs: onThreeCores }, 'capped');

describe('CPU contention', () => {
  test('caps the pool once a trial has confirmed it', () => {
    forSeeds((seed) => {
      const rig = capped(seed).run({ need: 40, seconds: 10, meanMs: onThreeCores });
      expect([rig.phases, rig.workers]).toEqual([['baseline', 'trial', 'capped'], 12]);
    });
  });

  test('is refuted by the trial if the tasks had only become heavier', () => {
    forSeeds((seed) => {
      const rig = suspected(seed, () => 80).run({ need: 40, seconds: 15, meanMs: () => 80 });
      expect([rig.phases, rig.workers]).toEqual([['baseline', 'trial', 'none'], 40]);
    });
  });

  test('is not suspected when service time is the same at every load', () => {
    const rig = new Rig(1);
    for (const need of [1, 2, 3, 5, 8, 12, 18, 30]) rig.run({ need, seconds: 20, meanMs: () => 100 });
    expect(rig.phases).toEqual([]);
  });

  test('is not suspected from too few tasks', () => {
    const rig = new Rig(1).run({ need: 3, seconds: 20, meanMs: () => 100 });
    expect(rig.run({ need: 12, seconds: 0.5, meanMs: () => 400 }).phases).toEqual([]);
  });

  test('is not suspected because tasks of another class were shorter', () => {
    const rig = new Rig(1).run({ need: 1, seconds: 2, meanMs: () => 1, taskClass: 'calculator' });
    expect(rig.run({ need: 4, seconds: 20, meanMs: () => 50 }).phases).toEqual([]);
  });
});

describe('a cap', () => {
  test('is retested with 50 % more workers, and lasts twice as long if they do not help', () => {
    const load = { need: 40, seconds: 60, meanMs: onThreeCores };
    const rig = capped(7).run(load, 'trial').run(load, 'capped');
    expect(rig.workers).toBe(18);
    expect(rig.contention).toMatchObject({ phase: 'capped', workers: 12, capMs: 60_000 });
  });

  test('is lifted at the retest if more workers help by then', () => {
    expect(capped(7).run({ need: 40, seconds: 40, meanMs: () => 80 }).workers).toBe(40);
  });

  test('is lifted at once if tasks stay as slow as in the trial, as when other programs take the CPUs', () => {
    const rig = capped(7);
    const slowMs = onThreeCores(rig.workers);
    expect(rig.run({ need: 40, seconds: 8, meanMs: () => slowMs }).workers).toBe(40);
  });

  test('does not apply to another class of tasks', () => {
    expect(capped(7).run({ need: 40, seconds: 3, meanMs: () => 20, taskClass: 'echo' }).workers).toBe(40);
  });
});

test('tasks are of one class if they are of one kind and state about the same duration', () => {
  const work = (serviceMs: number, as = 'sleep') =>
    classOf({ kind: 'work', payload: { serviceMs, distribution: 'constant', as } });
  expect(work(50)).toBe(work(52));
  expect(new Set([work(50), work(70), work(50, 'cpu'), classOf({ kind: 'calculator', payload: '1' })]).size).toBe(4);
});
