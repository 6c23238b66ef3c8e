import { expect, test } from 'vitest';
import { baselineText, compareWithBaseline, readBaseline } from '#core/compose/resilience/baseline/baseline.ts';
import { message } from '#core/compose/resilience/message.ts';
import { mergeReports, withFixes } from '#core/compose/resilience/result/comparison.ts';
import { headlineOf } from '#core/compose/resilience/result/coverage.ts';
import { cellOf, missingTimeout, reportOf } from '#core/compose/resilience/result/example-report.testing.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { countEarlier, latestOf, splitFindings } from './results-view.ts';

const BEFORE = reportOf(cellOf('slow'), cellOf('hung', { weaknesses: [missingTimeout()] }), cellOf('refused'));
const NEXT = withFixes(BEFORE, { ...reportOf(cellOf('slow', { atMs: 2_000 })), startedAtMs: 1_000 });
const MERGED = mergeReports(BEFORE, NEXT);
const runOf = (report: ResilienceReport | null) => ({ report, recording: null, outputs: {} });

test.each([
  ['after the run', { run: runOf(NEXT) }],
  ['after a restart', {}],
])('%s, earlier checks count in no headline or comparison', (_, last) => {
  const state = { report: MERGED, progress: null, ...last };
  const latest = latestOf(state) ?? MERGED;
  expect(headlineOf(latest)).toMatch(/^No weak spots; 1 check ran/);
  expect(compareWithBaseline(readBaseline(new TextEncoder().encode(baselineText(BEFORE)), ''), latest).compared).toBe(
    1,
  );
  expect(countEarlier(MERGED)).toBe(2);
  expect(splitFindings(state)).toMatchObject({ current: [], earlier: [{ kind: 'no-timeout' }] });
});

test('the findings of the last run are current', () => {
  expect(splitFindings({ report: BEFORE, progress: null, run: runOf(BEFORE) })).toMatchObject({
    current: [{ kind: 'no-timeout' }],
    earlier: [],
  });
});

test('after a run without a result, which may have applied edits, every result is an earlier one', () => {
  const state = { report: BEFORE, progress: null, run: runOf(null) };
  expect(latestOf(state)).toBeNull();
  expect(splitFindings(state)).toMatchObject({ current: [], earlier: [{ kind: 'no-timeout' }] });
});

test('the writes that an earlier run left in the data are still named', () => {
  const notes = [message('resilience.audit.marks', { writes: 381, prefix: 'zqab' })];
  expect(mergeReports({ ...BEFORE, notes }, NEXT).notes).toEqual(notes);
});
