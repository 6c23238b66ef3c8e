/** The window's *Load test* preset against simulated workers, of which one is killed, on a busy machine. */
import { describe, expect, test } from 'vitest';
import { createRandom } from '#algorithms/seeded-random.ts';
import { compareRuns } from './compare-runs.ts';
import type { LoadPlan } from './load-plan.ts';
import { summarise } from './load-summary.ts';
import { parseShape, parseThresholds } from './plan-text.ts';
import { runVirtually } from './virtual-run.testing.ts';

const WARMUP_MS = 10_000;
const SERVICE_MS = 53;

type Variation = { killAtS?: number; lagMs?: number; plan?: Partial<LoadPlan> };

/** Three workers share one queue. From `killAtS` on, only two of them take tasks. */
function run(seed: string, { killAtS = Infinity, lagMs = 9, plan: changes }: Variation = {}) {
  const random = createRandom(`workers ${seed}`);
  const freeAtMs = [0, 0, 0];
  const { plan, seconds } = runVirtually(
    {
      seed,
      loop: { kind: 'open', rate: 45, shape: { kind: 'poisson' } },
      durationMs: 60_000,
      warmupMs: WARMUP_MS,
      thresholds: parseThresholds('p95<500ms, errors<1%'),
      ...changes,
    },
    (at) => {
      if (at >= WARMUP_MS + killAtS * 1_000) freeAtMs.length = 2;
      const worker = freeAtMs.indexOf(Math.min(...freeAtMs));
      const doneMs = Math.max(at, freeAtMs[worker] ?? 0) + random.exponential(SERVICE_MS);
      freeAtMs[worker] = doneMs;
      return { doneMs };
    },
    () => lagMs,
  );
  return { plan, seconds, state: 'finished' as const, summary: summarise(plan, seconds) };
}

type Run = ReturnType<typeof run>;
const compare = (first: Run[], second: Run[]) =>
  compareRuns(first, second, { quantile: 0.95, random: createRandom('compare').next });
const isDifferent = ({ difference }: ReturnType<typeof compare>) => difference === 'better' || difference === 'worse';

describe.each(['a', 'b', 'c'])('a worker that is killed halfway (seed %s)', (seed) => {
  const [clean, killed] = [run(`clean ${seed}`), run(`killed ${seed}`, { killAtS: 30 })];

  test('fails the run despite 9 ms of lag', () => {
    expect(killed.summary).toMatchObject({ verdict: 'fail', invalid: [{ rule: 'lag' }], coverage: { decided: 2 } });
  });

  test('makes the run worse than a clean one, in either order', () => {
    expect(compare([clean], [killed])).toMatchObject({ difference: 'worse', excluded: 0 });
    expect(compare([killed], [clean]).difference).toBe('better');
  });
});

test('a difference in the last third is found, with its period', () => {
  expect(compare([run('clean')], [run('late', { killAtS: 40 })])).toMatchObject({
    difference: 'worse',
    period: { fromS: 40, toS: 60 },
  });
});

test('a run whose p95 falls among timeouts is worse', () => {
  const plan = { timeoutMs: 2_000 };
  expect(compare([run('clean', { plan })], [run('timeouts', { killAtS: 30, plan })])).toMatchObject({
    difference: 'worse',
    ratio: null,
    isAmongFailed: { first: false, second: true },
  });
});

test('a difference that the lag explains is not reported', () => {
  const plan = { loop: { kind: 'open', rate: 10, shape: { kind: 'poisson' } } } as const;
  expect(compare([run('calm', { plan })], [run('lagging', { plan, lagMs: 400 })])).toMatchObject({
    difference: 'not-enough-data',
    isWithinLag: true,
  });
});

test.each(['poisson', 'spike:100@20s+5s', 'ramp:70'])(
  'with the shape %s, at most one in twenty pairs of clean runs differs',
  { tags: ['slow'] },
  (shape) => {
    const plan = { loop: { kind: 'open', rate: 45, shape: parseShape(shape, 60_000) } } as const;
    const runs = Array.from({ length: 20 }, (_, index) => run(`${shape} ${index}`, { plan, lagMs: 1 }));
    const pairs = runs.flatMap((first, index) => runs.slice(index + 1).map((second) => compare([first], [second])));
    expect(pairs.filter(isDifferent).length / pairs.length).toBeLessThanOrEqual(0.05);
  },
);
