/**
 * The fault `twice` against simulated designs.
 * @module-tag slow
 */
import { describe, expect, test } from 'vitest';
import { baselineText, compareWithBaseline, readBaseline } from '../baseline/baseline.ts';
import { describeCell } from '../claims/cell.ts';
import { raceLines } from '../races/proof-lines.ts';
import { replay } from '../result/build-report.ts';
import { fixesOf, withFixes } from '../result/comparison.ts';
import { checksOf, weaknessesOf, type ResilienceReport } from '../result/report.ts';
import { englishText } from '../texts/texts.ts';
import type { ProjectModel } from './model.testing.ts';
import {
  debouncedJob,
  lock,
  recomputedTotal,
  serializable,
  sharedDocument,
  shopWith,
  unchecked,
  uniqueIndex,
  versionColumn,
  type Design,
} from './race-cases.testing.ts';
import { simulate, type SimulationOptions } from './simulate.testing.ts';

const run = (model: ProjectModel, options: SimulationOptions = {}) =>
  simulate(model, { faults: ['twice'], ...options });
const reportOf = (design: Design, isCorrect: boolean): ResilienceReport => run(shopWith(design, isCorrect)).report;
const statesOf = (report: ResilienceReport): string[] => checksOf(report).map(({ cell }) => cell.state);
const kindsOf = (report: ResilienceReport): string[] => weaknessesOf(report).map(({ kind }) => kind);
const textOf = (report: ResilienceReport): string =>
  checksOf(report)
    .flatMap(({ cell }) => describeCell(cell).map(englishText))
    .join('; ');

const BUSY = { slowdown: 12, coldMs: 0, warmsUpMs: 1, addressLagMs: 0 };

describe.each([
  ['a unique index', uniqueIndex, 'duplicate', 'db: orders'],
  ['a lock', lock, 'duplicate', 'db: orders'],
  ['a version column', versionColumn, 'lost-update', 'db: stock.units'],
  ['a serializable transaction with a retry', serializable, 'lost-update', 'db: stock.units'],
  ['a debounced job', debouncedJob, 'lost-update', 'db: stock.units'],
  ['a total that each write computes anew', recomputedTotal, 'lost-update', 'db: stock.units'],
])('%s', (_, design, effect, place) => {
  const reports = (isCorrect: boolean): ResilienceReport[] =>
    [1, 2, 3].map(
      (seed) => run({ ...shopWith(design, isCorrect), ...(seed > 1 && { overload: BUSY }) }, { seed }).report,
    );

  test('passes, also on a busy machine', () => {
    for (const report of reports(true)) expect(statesOf(report), textOf(report)).toEqual(['fine']);
  });

  test('has a twin with a race', () => {
    for (const report of reports(false))
      expect(weaknessesOf(report), textOf(report)).toMatchObject([{ kind: 'race', race: { effect, place } }]);
  });

  // The number of a debounced job is no destination, so a retest cannot count it again.
  test('fixes its twin, unless it stops counting each write', () => {
    expect(fixesOf(withFixes(reportOf(design, false), reportOf(design, true)))).toHaveLength(
      design === debouncedJob ? 0 : 1,
    );
  });

  test('is not accused under slow', () => {
    const kinds = kindsOf(run(shopWith(design, true), { faults: ['slow'] }).report);
    expect(kinds.filter((kind) => kind !== 'fails-when-slow' && kind !== 'misleading-status')).toEqual([]);
  });
});

test('a lost update under slow is the same race', () => {
  for (const faults of [['slow'], ['twice', 'slow']] as const)
    expect(kindsOf(run(shopWith(serializable, false), { faults }).report)).toEqual(['race']);
});

test('the proof has both reads before either write, and the advice names the table', () => {
  const [{ race, remedy } = expect.unreachable()] = weaknessesOf(reportOf(uniqueIndex, false));
  const calls = race?.sides.flatMap((side) => side.calls).toSorted((a, b) => a.endMs - b.endMs);
  expect(calls?.map(({ isWrite }) => isWrite)).toEqual([false, false, true, true]);
  expect(race && raceLines(race)[1]).toMatch(/SELECT orders +\|.*SELECT orders$/);
  expect(englishText(remedy)).toContain('unique constraint to orders');
});

test('a 500 in place of a 409 is mentioned', () => {
  expect(textOf(reportOf(uniqueIndex, true))).toContain('gets 500 at once, but 409 in turn');
});

test('without overlapping calls the check is inconclusive', () => {
  const { report } = run(shopWith(uniqueIndex, false, { workers: 1 }));
  expect([statesOf(report), textOf(report)]).toEqual([['unclear'], expect.stringContaining('did not overlap')]);
});

test('equal writes may both be stored, unless they have the same Idempotency-Key', () => {
  const intercept: SimulationOptions['intercept'] = (inputs) =>
    inputs.map((input) => (input.type === 'round' ? { ...input, hasKey: true } : input));
  expect(statesOf(reportOf(unchecked, true))).toEqual(['fine']);
  expect(kindsOf(run(shopWith(unchecked, true), { intercept }).report)).toEqual(['repeated-write']);
  expect(statesOf(run(shopWith(lock, true), { intercept }).report)).toEqual(['fine']);
});

test('a proven lost update is not also a false success', () => {
  const reportUnder = (isCorrect: boolean, ...faults: ('slow' | 'twice')[]): ResilienceReport => {
    const requests = [{ to: 'api', command: 'POST /orders', everyMs: 100 }];
    return run({ ...shopWith(sharedDocument, isCorrect), requests }, { faults }).report;
  };
  const [unproven, proven] = [reportUnder(false, 'slow'), reportUnder(false, 'slow', 'twice')];
  expect([unproven, proven, reportUnder(true, 'slow', 'twice')].map(kindsOf)).toEqual([
    ['false-success'],
    ['race'],
    [],
  ]);

  const earlier = readBaseline(Buffer.from(baselineText(proven)), 'base.json');
  for (const { slow } of Object.values(earlier.connections))
    Object.assign(slow ?? {}, { weaknesses: ['false-success'] });
  expect(compareWithBaseline({ ...earlier, revision: 2 }, proven)).toMatchObject({ worse: [], fixed: [] });
});

test('removing the check does not fix its race', () => {
  expect(fixesOf(withFixes(reportOf(uniqueIndex, false), reportOf(unchecked, true)))).toEqual([]);
});

test('a baseline accepts the race that it has, and no other', () => {
  const broken = reportOf(uniqueIndex, false);
  const against = (before: ResilienceReport, now: ResilienceReport) =>
    compareWithBaseline(readBaseline(new TextEncoder().encode(baselineText(before)), 'baseline.json'), now);
  expect(against(broken, broken).worse).toEqual([]);
  expect(against(reportOf(uniqueIndex, true), broken).worse).toHaveLength(1);
  expect(against(broken, reportOf(serializable, false)).worse).toHaveLength(1);
  expect(against(broken, reportOf(uniqueIndex, true)).fixed).toHaveLength(1);
  expect(against(broken, reportOf(unchecked, true)).fixed).toEqual([]);
});

test.each([{}, { workers: 1 }])('by itself it sends at most 40 copies, restarts nothing, and replays (%o)', (api) => {
  const { events, report } = run(shopWith(serializable, false, api));
  const writes = events.filter(({ type }) => type === 'write');
  expect(writes.length).toBeLessThanOrEqual(40);
  expect(report.audit?.writes).toBe(writes.length);
  expect(events.filter(({ type }) => type === 'exited')).toEqual([]);
  expect(replay(events)).toEqual(report);
});

test('by itself it leaves a service that has crashed down, and says so', () => {
  const { events, report } = run(shopWith(uniqueIndex, true), {
    onEffect(action, world) {
      if (action.type === 'send-round' && action.kind === 'same') world.exit('api', 1, false);
    },
  });
  expect([statesOf(report), textOf(report), report.leftWorking]).toEqual([
    ['unclear'],
    'api exited while writes were sent twice',
    false,
  ]);
  expect(events.filter(({ type }) => type === 'repair')).toEqual([]);
});

test('one race is fixed while that of another write remains', () => {
  const both = (isCorrect: boolean): ResilienceReport => {
    const model = shopWith(uniqueIndex, isCorrect);
    const { services } = shopWith(serializable, false);
    const requests = [...model.requests, { to: 'till', command: 'POST /sales', everyMs: 200 }];
    return run({
      ...model,
      requests,
      services: { ...services, till: { ...services['api'] }, api: { ...model.services['api'] } },
    }).report;
  };
  const retest = withFixes(both(false), both(true));
  expect(fixesOf(retest).map(({ was }) => englishText(was))).toEqual(['stores POST /orders twice']);
  expect(weaknessesOf(retest).map(({ race }) => race?.request)).toEqual(['POST /sales']);
});

test('it comes first, and its duplicates are not held against the next fault', () => {
  const { events, report } = run(shopWith(uniqueIndex, false), { faults: ['slow', 'twice'] });
  expect(events.find((event) => event.type === 'trial')?.fault).toBe('twice');
  expect(kindsOf(report)).toEqual(['race']);
});
