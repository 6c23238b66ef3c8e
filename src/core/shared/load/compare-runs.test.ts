import { describe, expect, test } from 'vitest';
import { bucketOf } from '#algorithms/histogram.ts';
import { createRandom, type SeededRandom } from '#algorithms/seeded-random.ts';
import { compareRuns, compareUnits } from './compare-runs.ts';
import { type Population, populationOf } from './latency-counts.ts';
import { summarise } from './load-summary.ts';
import { mannWhitney } from './mann-whitney.ts';
import { studentTails } from './slow-period.ts';
import { runVirtually } from './virtual-run.testing.ts';

/** A run of lognormal latencies around `medianMs`, whose median itself varies from run to run. */
function run(random: SeededRandom, medianMs: number, failed = 0): Population {
  const normal = () => Math.sqrt(-2 * Math.log(1 - random.next())) * Math.cos(2 * Math.PI * random.next());
  const own = medianMs * Math.exp(0.05 * normal());
  const counts = Array.from({ length: 300 }, () => [bucketOf(own * Math.exp(0.5 * normal()) * 1_000), 1] as const);
  return populationOf([counts], failed);
}
const runs = (random: SeededRandom, count: number, medianMs: number) =>
  Array.from({ length: count }, () => run(random, medianMs));
const compare = (random: SeededRandom, first: Population[], second: Population[]) =>
  compareUnits(first, second, {
    quantile: 0.95,
    random: random.next,
    failedMs: 10_000,
    delayMs: { first: 0, second: 0 },
    factorMin: 1,
  });

describe('comparison', () => {
  test('of a system with itself finds a difference in at most 5 % of cases', { tags: ['slow'] }, () => {
    let different = 0;
    const cases = 300;
    for (let index = 0; index < cases; index += 1) {
      const random = createRandom(`a/a ${index}`);
      const { difference } = compare(random, runs(random, 5, 20), runs(random, 5, 20));
      if (difference === 'better' || difference === 'worse') different += 1;
    }
    expect(different / cases).toBeLessThanOrEqual(0.05);
  });

  test('finds a real difference and its direction', () => {
    const random = createRandom('a/b');
    const slow = runs(random, 6, 20);
    const fast = runs(random, 6, 12);
    const better = compare(random, slow, fast);
    expect(better.difference).toBe('better');
    expect(better.ratio).toBeGreaterThan(0.5);
    expect(better.high).toBeLessThan(0.75);
    expect(compare(random, fast, slow).difference).toBe('worse');
  });

  test('reports same for equal systems, and not-enough-data for too few runs', () => {
    const random = createRandom('same');
    expect(compare(random, runs(random, 20, 20), runs(random, 20, 20)).difference).toBe('same');
    expect(compare(random, runs(random, 4, 20), runs(random, 5, 50)).difference).toBe('not-enough-data');
  });

  test('ranks a percentile among failed requests as worse, without a ratio', () => {
    const random = createRandom('failing');
    const failing = Array.from({ length: 5 }, () => run(random, 20, 100));
    expect(compare(random, runs(random, 5, 20), failing)).toMatchObject({ difference: 'worse', ratio: null });
    expect(compare(random, failing, failing)).toMatchObject({ difference: 'not-enough-data', ratio: null });
  });

  test('leaves out a closed-loop run with an outage, which adds hardly any requests', () => {
    const closedRun = (hangsMs: number) => {
      const { plan, seconds } = runVirtually(
        { loop: { kind: 'closed', users: 2, thinkMs: 10 }, durationMs: 60_000 },
        (at) => ({ doneMs: at >= 25_000 && at < 25_000 + hangsMs ? Infinity : at + 5 }),
      );
      return { plan, seconds, state: 'finished' as const, summary: summarise(plan, seconds) };
    };
    const against = (hangsMs: number) =>
      compareRuns([closedRun(0)], [closedRun(hangsMs)], { quantile: 0.95, random: createRandom('outage').next });
    expect([against(0), against(1_000)]).toMatchObject([
      { difference: 'same', excluded: 0 },
      { difference: 'not-enough-data', excluded: 1 },
    ]);
  });

  function record(durationMs: number, tookMs: number, inFlightMax = 4_000) {
    const loop = { kind: 'open', rate: 20, shape: { kind: 'poisson' } } as const;
    const { plan, seconds } = runVirtually({ loop, durationMs, inFlightMax }, (at) => ({ doneMs: at + tookMs }));
    return { plan, seconds, state: 'finished' as const, summary: summarise(plan, seconds) };
  }

  test('excludes runs that are invalid, interrupted or redirected', () => {
    const [slow, fast] = [record(60_000, 40), record(60_000, 10)];
    const against = (second: Parameters<typeof compareRuns>[1][number]) =>
      compareRuns([slow], [second], { quantile: 0.5, random: createRandom('excluded').next });
    expect(against(fast)).toMatchObject({ difference: 'better', excluded: 0 });
    for (const second of [
      record(60_000, 10, 1),
      { ...fast, state: 'stopped' as const },
      { ...fast, summary: summarise(fast.plan, fast.seconds, { endedEarly: null, paused: true }) },
      { ...fast, summary: { ...fast.summary, redirects: { '302 → /login': fast.summary.ok } } },
    ])
      expect(against(second)).toMatchObject({ difference: 'not-enough-data', excluded: 1 });
  });

  test('of two single runs uses blocks of 10 s, and needs at least five', () => {
    const random = createRandom('blocks').next;
    const long = compareRuns([record(60_000, 20)], [record(60_000, 40)], { quantile: 0.95, random });
    expect(long).toMatchObject({ units: 'blocks', difference: 'worse', first: 6 });
    const short = compareRuns([record(20_000, 20)], [record(20_000, 40)], { quantile: 0.95, random });
    expect(short.difference).toBe('not-enough-data');
  });
});

describe('Mann–Whitney', () => {
  test('is exact for small samples', () => {
    // Complete separation: 2 of 252 orderings are as extreme.
    expect(mannWhitney([1, 2, 3, 4, 5], [6, 7, 8, 9, 10])).toBeCloseTo(2 / 252, 10);
    // Three against three can never reach 0.05.
    expect(mannWhitney([1, 2, 3], [4, 5, 6])).toBeCloseTo(0.1, 10);
    expect(mannWhitney([1, 3, 5], [2, 4, 6])).toBeCloseTo(0.7, 10);
  });

  test('approximates with ties, and is symmetric', () => {
    expect(mannWhitney([1, 1, 1], [1, 1, 1])).toBe(1);
    const a = [1, 2, 2, 3, 4, 5, 6];
    const b = [4, 5, 5, 6, 7, 8, 9];
    expect(mannWhitney(a, b)).toBeCloseTo(mannWhitney(b, a), 10);
    expect(mannWhitney(a, b)).toBeLessThan(0.05);
  });
});

test.each([
  [12.706, 1],
  [4.303, 2],
  [2.262, 9],
  [2.228, 10],
  [1.98, 120],
])('the two tails of Student beyond %d hold 5 %% at %d degrees of freedom', (t, freedom) =>
  expect(studentTails(t, freedom)).toBeCloseTo(0.05, 3),
);

test('runs of different loads are marked as unlike, and get no period', () => {
  const runAt = (rate: number, durationMs: number) => {
    const loop = { kind: 'open', rate, shape: { kind: 'constant' } } as const;
    const { plan, seconds } = runVirtually({ loop, durationMs }, (atMs) => ({
      doneMs: atMs + (atMs > 60_000 ? 500 : 5),
    }));
    return [{ plan, seconds, state: 'finished' as const, summary: summarise(plan, seconds) }];
  };
  const options = { quantile: 0.95, random: createRandom('unlike').next };
  expect(compareRuns(runAt(10, 60_000), runAt(20, 90_000), options)).toMatchObject({ isUnlike: true, period: null });
  expect(compareRuns(runAt(10, 60_000), runAt(10, 60_000), options).isUnlike).toBe(false);
});
