/**
 * The verdicts against simulated callers, whose parameters are the truth.
 * @module-tag slow
 */
import { crc32 } from 'node:zlib';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Input } from '../runner/runner.ts';
import { replay } from '../result/build-report.ts';
import { coverageOf } from '../result/coverage.ts';
import { reportText } from '../formats/report-text.ts';
import { checksOf, type ResilienceReport } from '../result/report.ts';
import { CONTROLS, DEFECTS } from './all-cases.testing.ts';
import { CALM, kindsIn, type Case } from './cases.testing.ts';
import { seededRandom } from './clock.testing.ts';
import { needlessRepairs, simulate } from './simulate.testing.ts';

const paces = fc.record({
  everyMs: fc.constantFrom(120, 200, 350),
  workMs: fc.constantFrom(2, 40, 250),
  timeoutMs: fc.constantFrom(800, 2_000, 5_000),
});
const seeds = fc.nat(1_000);
/** From the name, so that a new case does not change the runs of the others. */
const seedOf = (name: string): number => crc32(name) % 1_000;
const hasNoVerdict = (report: ResilienceReport): boolean => coverageOf(report).inconclusive > 0;
const casesOf = (cases: Case[]) => cases.map((one) => [one.name, one] as const);

test.each(casesOf([...DEFECTS, ...CONTROLS]))('a caller that %s', (_, { model, faults, kinds }) => {
  const { report, events } = simulate(model(CALM), { faults });
  expect(kindsIn(report)).toEqual(kinds);
  expect(kinds.length === 0 ? needlessRepairs(events) : []).toEqual([]);
  expect(coverageOf(report)).toMatchObject({ inconclusive: 0 });
  expect(report).toMatchObject({ end: 'complete', leftWorking: true });
  // Rendering throws for a message without a text, or without one of its values.
  expect(reportText(report, { width: 100, isVerbose: true })).toContain('api');
});

describe('at any rate, latency and timeout', { tags: ['slow'] }, () => {
  test('a defective caller never passes, and a correct one has no weak spot', () => {
    const runs = [...DEFECTS, ...CONTROLS].flatMap((one) =>
      fc.sample(fc.tuple(fc.constant(one), paces, seeds), { numRuns: 1, seed: seedOf(one.name) }),
    );
    const results = runs.map(([one, pace, seed]) => ({
      ...one,
      pace,
      seed,
      report: simulate(one.model(pace), { seed, faults: one.faults }).report,
    }));
    const wrong = results.filter(
      ({ report, kinds }) =>
        kindsIn(report).join() !== kinds.join() && (kindsIn(report).length > 0 || !hasNoVerdict(report)),
    );
    expect(wrong.map(({ name, pace, seed }) => ({ name, pace, seed }))).toEqual([]);
    const checks = results.flatMap(({ report }) => checksOf(report));
    expect(checks.filter(({ cell }) => cell.state === 'unclear').length).toBeLessThanOrEqual(checks.length / 20);
  });

  test.each(casesOf(DEFECTS))(
    'a gap in the capture does not pass a caller that %s',
    (name, { model, faults, kinds }) => {
      const random = seededRandom(name.length);
      const intercept = (
        inputs: Input[],
        _: unknown,
        { assessment }: { assessment: { trialCount: number } },
      ): Input[] =>
        inputs.map((input) =>
          input.type === 'calls' && assessment.trialCount > 0 && random() < 0.5
            ? { type: 'gap', atMs: input.atMs, service: 'api' }
            : input,
        );
      const { report } = simulate(model(CALM), { faults, intercept });
      expect(kindsIn(report).filter((kind) => !kinds.includes(kind))).toEqual([]);
      expect(kindsIn(report).length > 0 || hasNoVerdict(report)).toBe(true);
    },
  );
});

test('a replay gives the report of the run, and a recording that ends early gives no verdict', () => {
  const { model, faults } = DEFECTS[0] ?? expect.unreachable();
  const { report, events } = simulate(model(CALM), { faults });
  expect(replay(events)).toEqual(report);
  const cut = replay(
    events.slice(
      0,
      events.findIndex(({ type }) => type === 'check-ended'),
    ),
  );
  expect([cut.end, coverageOf(cut).judged]).toEqual(['stopped', 0]);
});
