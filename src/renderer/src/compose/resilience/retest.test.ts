import { expect, test } from 'vitest';
import type { Weakness } from '#core/compose/resilience/claims/cell.ts';
import { message } from '#core/compose/resilience/message.ts';
import { mergeReports, withFixes } from '#core/compose/resilience/result/comparison.ts';
import { cellOf, EDGE, missingTimeout, reportOf } from '#core/compose/resilience/result/example-report.testing.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { describeRetest, fixedIn, retestOf, writeRetestOf } from './retest.ts';

const WEAK_SPOT = { edge: EDGE, kind: 'no-timeout' } as const;
const weak = { weaknesses: [missingTimeout()] };
const BEFORE = reportOf(cellOf('slow'), cellOf('hung', weak), cellOf('refused', weak));
const timesOut = cellOf('hung', {
  held: ['no-timeout'],
  ruledOut: { 'no-timeout': message('resilience.said.gives-up', { time: '1.5 s' }) },
});

function afterRetest(result: ResilienceReport): { fixed: string[]; outcome: string } {
  const run = { report: withFixes(BEFORE, result), recording: null, outputs: {} };
  const report = mergeReports(BEFORE, run.report);
  return { fixed: fixedIn(report).map(({ sentence }) => sentence), outcome: describeRetest(report, run, [WEAK_SPOT]) };
}

test('a retest repeats the checks that showed the weak spot, and no other', () => {
  expect(retestOf(BEFORE, [WEAK_SPOT])).toEqual({ faults: ['hung', 'refused'], only: ['api → store:9000'] });
});

test('a retest of lasting damage also repeats the faults that led up to it', () => {
  const leak = { ...missingTimeout(), kind: 'pool-leak' as const, shownBy: { earlierFaults: ['hung' as const] } };
  const report = reportOf(cellOf('slow'), cellOf('hung'), cellOf('refused', { weaknesses: [leak] }));
  expect(retestOf(report, [{ edge: EDGE, kind: 'pool-leak' }]).faults).toEqual(['hung', 'refused']);
});

test('a weak spot that no check shows any more is fixed, once', () => {
  expect(afterRetest(reportOf(timesOut, cellOf('refused', { held: ['no-timeout'] }))).fixed).toEqual([
    'Fixed: api times out after 1.5 s (was: no timeout)',
  ]);
});

test.each([
  [[cellOf('refused', weak)], 'Still fails.'],
  [
    [cellOf('refused', { state: 'unclear', said: [message('resilience.said.few')] })],
    'The retest was inconclusive: too few requests.',
  ],
  [[cellOf('refused')], 'The retest was inconclusive: the check saw nothing that could have shown it.'],
  [[], 'The retest ended without running this check.'],
])('it is not fixed until each of its checks has passed (%#)', (others, outcome) => {
  expect(afterRetest(reportOf(timesOut, ...others))).toEqual({ fixed: [], outcome });
});

test('one race is fixed although its check still shows another', () => {
  const side = { mark: null, status: 201, atMs: 0, endMs: 1, calls: [] };
  const raceOf = (request: string): Weakness => ({
    kind: 'race',
    said: message('resilience.kind.race', { request }),
    race: { request, place: 'db: teams', effect: 'duplicate', stored: { inTurn: 1, atOnce: 2 }, sides: [side, side] },
  });
  const fixedWhile = (shown: string) =>
    fixedIn(reportOf(cellOf('twice', { weaknesses: [raceOf(shown)], fixed: [raceOf('POST /teams')] })));
  expect(fixedWhile('POST /tokens')).toHaveLength(1);
  expect(fixedWhile('POST /teams')).toEqual([]);
});

test.each([
  ['names its own write', ['POST web/pay'], ['POST web/pay']],
  ['names both writes of a pair', ['POST web/pay', 'POST web/cancel'], ['POST web/pay', 'POST web/cancel']],
  ['names equal labels once', ['POST web/pay', 'POST web/pay (2)'], ['POST web/pay']],
  ['tests every write if one of a pair has another label here', ['POST web/pay', 'POST web/refund'], []],
  ['tests every write if a label is no pattern', ['POST web/a b c'], []],
])('the retest of a write %s', (_, requests, writes) => {
  const known = ['POST web/order', 'POST web/pay', 'POST web/pay (2)', 'POST web/cancel', 'POST web/a b c'];
  expect(writeRetestOf({ requests, faults: ['pair'] }, known).sandbox).toEqual({ faults: ['pair'], writes });
});
