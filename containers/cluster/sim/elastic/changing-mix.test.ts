/** The pool must grow whatever ran before, and whatever else runs on the machine. */
import { describe, expect, test } from 'vitest';
import { createRandom } from '../../../shared/algorithms/seeded-random.ts';
import { elasticInvariants } from './elastic-invariants.ts';
import { ElasticWorld, type ElasticOptions, type SimTask } from './elastic-world.ts';

type Phase = { seconds: number; rate: number; task: SimTask };

const CALCULATION: SimTask = { kind: 'calculator', serviceMs: 0.5, distribution: 'exponential' };
const sleep = (serviceMs: number): SimTask => ({ kind: 'work', serviceMs, distribution: 'constant' });
/** A task whose duration the master cannot read from its payload. */
const lookup = (serviceMs: number): SimTask => ({ kind: 'weather', serviceMs, distribution: 'exponential' });

const stepLoad = (task: SimTask): Phase[] => [20, 50, 100].map((rate) => ({ seconds: 20, rate, task }));
const secondsOf = (phases: readonly Phase[]): number => phases.reduce((sum, { seconds }) => sum + seconds, 0);

function ran(phases: readonly Phase[], options: Partial<ElasticOptions> & { seed: number }): ElasticWorld {
  const phaseAt = (s: number) => phases.find((_, at) => s < secondsOf(phases.slice(0, at + 1)));
  const world = new ElasticWorld({
    seconds: secondsOf(phases),
    rateAt: (s) => phaseAt(s)?.rate ?? 0,
    taskAt: (s) => phaseAt(s)?.task ?? CALCULATION,
    serviceMs: 50,
    startMs: 2_000,
    autoscaler: { maximum: 20, shrinkAfterMs: 5_000 },
    check: elasticInvariants(),
    ...options,
  });
  world.run();
  return world;
}

/** Fraction of the requests that arrived between the two seconds and missed the threshold of 500 ms. */
function lateRatio(world: ElasticWorld, fromS: number, toS: number): number {
  const requests = [...world.responses, ...world.unanswered()].filter(({ arrivedAtMs }) => {
    const s = (arrivedAtMs - world.startMs) / 1_000;
    return s >= fromS && s < toS;
  });
  return requests.filter(({ ok, tookMs }) => !ok || tookMs > 500).length / requests.length;
}

const lateAtEnd = (world: ElasticWorld): number => lateRatio(world, world.options.seconds - 10, world.options.seconds);
const verdictsOf = ({ decisions }: ElasticWorld) => decisions.map(({ verdict }) => verdict);

describe('a step load of 50 ms tasks', () => {
  const calculations: Phase = { seconds: 30, rate: 200, task: CALCULATION };

  test('is served after many short tasks, without a report of contention', () => {
    const world = ran([calculations, ...stepLoad(sleep(50))], { seed: 1 });
    expect(verdictsOf(world)).not.toContain('contention');
    expect(lateRatio(world, 30, 90)).toBeLessThan(0.1);
  });

  test('is not sized for the rate of the earlier tasks', () => {
    const world = ran([calculations, { seconds: 35, rate: 20, task: sleep(50) }], { seed: 1 });
    expect(verdictsOf(world)).not.toContain('trend');
    expect(world.state.scaling.memory.desired).toBeLessThanOrEqual(3);
  });

  test('is served at once after tasks that were slower than the threshold', () => {
    const slow: Phase = { seconds: 30, rate: 1, task: sleep(900) };
    const world = ran([slow, { seconds: 22, rate: 60, task: sleep(50) }], { seed: 1 });
    expect(lateAtEnd(world)).toBeLessThan(0.05);
  });

  test.each([1, 2, 3])('is served when the machine gets busier with each step; seed %i', (seed) => {
    const world = ran(stepLoad(sleep(50)), { seed, delayMsAt: (s) => 1 + 40 * Math.floor(s / 20) });
    expect(lateAtEnd(world)).toBeLessThan(0.05);
  });
});

test('real contention is still found after another mix', { tags: ['slow'] }, () => {
  const phases = [
    { seconds: 20, rate: 200, task: CALCULATION },
    { seconds: 30, rate: 10, task: sleep(100) },
    { seconds: 60, rate: 45, task: sleep(100) },
  ];
  const world = ran(phases, { seed: 1, cores: 3, autoscaler: { maximum: 60, thresholdMs: 2_000 } });
  expect(verdictsOf(world)).toContain('contention');
  expect(world.state.scaling.memory.desired).toBeLessThan(60);
});

const SEEDS = Array.from({ length: 8 }, (_, at) => at + 1);

test.each(SEEDS)(
  'the pool grows after random mixes, on a machine of changing load; seed %i',
  { tags: ['slow'] },
  (seed) => {
    const random = createRandom(`mixes ${seed}`);
    const earlier = Array.from({ length: 1 + random.integer(3) }, (): Phase => {
      const serviceMs = 2 ** random.between(0, 10);
      const task = random.pick([CALCULATION, sleep(serviceMs), lookup(serviceMs)]) ?? CALCULATION;
      const busyWorkers = random.between(0.2, 1);
      return { seconds: 5 + random.integer(20), rate: Math.min(150, (busyWorkers * 1_000) / task.serviceMs), task };
    });
    const delaysMs = Array.from({ length: 30 }, () => random.between(0.1, 30));
    const world = ran([...earlier, ...stepLoad(random.chance(0.5) ? sleep(50) : lookup(50))], {
      seed,
      delayMsAt: (s) => delaysMs[Math.floor(s / 7)] ?? 1,
    });
    expect(lateAtEnd(world)).toBeLessThan(0.1);
  },
);
