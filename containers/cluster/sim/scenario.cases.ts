/** Cases for every seeded scenario: unmodified runs pass, runs are deterministic, mutants are caught. */
import { describe, expect, test } from 'vitest';
import type { Fault } from './faults.ts';
import { replayOf, type SimRunOptions, type RunResult, type SimScenario } from './scenario.ts';

/** The nightly job runs thousands of seeds: `npm run soak -- simulation`. */
const SEEDS = 20;
const REPEATED_SEEDS = 5;

/** A broken variant and the fault schedule that exposes it; null uses the schedules drawn from the seeds. */
export type Mutant = { sabotage: string; faults: readonly Fault[] | null; seedsMax: number };

export function scenarioCases(
  scenario: SimScenario,
  expected: { mutants: readonly Mutant[]; /** Counts that show that a run did something. */ busy: readonly string[] },
): void {
  const options = (seed: number): SimRunOptions => ({ seed, seconds: 6, sabotage: null, faults: null, trace: null });

  describe(`${scenario.name} in the simulator`, () => {
    const honest = new Map<string, RunResult>();
    /** A memoized run of the unmodified cluster. */
    const honestRun = (seed: number, faults: readonly Fault[] | null = null): RunResult => {
      const key = JSON.stringify([seed, faults]);
      const result = honest.get(key) ?? scenario.run({ ...options(seed), faults });
      honest.set(key, result);
      return result;
    };

    test(`${SEEDS} seeds keep all invariants, the history and the liveness bound`, { tags: ['slow'] }, () => {
      const counts: Record<string, number> = {};
      for (let seed = 1; seed <= SEEDS; seed += 1) {
        const result = honestRun(seed);
        const { violation } = result;
        if (violation !== null)
          expect.fail(`seed ${seed}: ${violation.message}\nreplay: ${replayOf(scenario, options(seed), result)}`);
        for (const [name, count] of Object.entries(result.counts)) counts[name] = (counts[name] ?? 0) + count;
      }
      // A run in which nothing happens proves nothing.
      for (const name of expected.busy) expect([name, counts[name] ?? 0]).toEqual([name, expect.toSatisfy(isPositive)]);
    });

    test('equal seeds give equal hashes, different seeds different ones', () => {
      const hashes = new Set<string>();
      for (let seed = 1; seed <= REPEATED_SEEDS; seed += 1) {
        const { hash, events, violation } = honestRun(seed);
        expect(violation).toBeNull();
        expect(scenario.run(options(seed))).toMatchObject({ seed, hash, events });
        hashes.add(hash);
      }
      expect(hashes.size).toBe(REPEATED_SEEDS);
    });

    test('every sabotage is tested', () => {
      expect(expected.mutants.map(({ sabotage }) => sabotage).toSorted()).toEqual(
        Object.keys(scenario.sabotages).toSorted(),
      );
    });

    const expectCaught = ({ sabotage, faults, seedsMax }: Mutant): void => {
      for (let seed = 1; seed <= seedsMax; seed += 1) {
        const { violation } = scenario.run({ ...options(seed), sabotage, faults });
        if (violation === null) continue;
        // Without the sabotage, the same schedule must pass.
        expect(honestRun(seed, faults).violation).toBeNull();
        return;
      }
      expect.fail(`${scenario.sabotages[sabotage]?.breaks}: not detected in ${seedsMax} seeds`);
    };
    const needsLongSearch = ({ seedsMax }: Mutant): boolean => seedsMax > 10;
    test.each(expected.mutants.filter((mutant) => !needsLongSearch(mutant)))('caught: $sabotage', expectCaught);
    test.each(expected.mutants.filter(needsLongSearch))('caught: $sabotage', { tags: ['slow'] }, expectCaught);
  });
}

function isPositive(value: unknown): boolean {
  return typeof value === 'number' && value > 0;
}
