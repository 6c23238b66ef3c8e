/** What one recorded run says about the weak spots of another. */
import { describe, expect, test } from 'vitest';
import {
  baselineText,
  compareWithBaseline,
  describeComparison,
  readBaseline,
} from '#core/compose/resilience/baseline/baseline.ts';
import { replay } from '#core/compose/resilience/result/build-report.ts';
import { fixesOf, mergeReports, withFixes } from '#core/compose/resilience/result/comparison.ts';
import { coverageOf } from '#core/compose/resilience/result/coverage.ts';
import { outcomeOf } from '#core/compose/resilience/baseline/outcome.ts';
import { reportHtml } from '#core/compose/resilience/formats/report-html.ts';
import { reportJson } from '#core/compose/resilience/formats/report-json.ts';
import { findingsOf } from '#core/compose/resilience/result/findings.ts';
import { checkOptions } from '#core/compose/resilience/formats/finding-rows.ts';
import { fixLine, retestLines } from '#core/compose/resilience/formats/heading.ts';
import { reportText } from '#core/compose/resilience/formats/report-text.ts';
import { checksOf, weaknessesOf, type ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { joinMessages } from '#core/compose/resilience/texts/texts.ts';
import { eventsOf, reportOf } from './recordings.testing.ts';

const baselineOf = (report: ResilienceReport) => readBaseline(Buffer.from(baselineText(report)), 'base.json');

/** The lines that `next` prints about `previous`, the weak spots that remain, and the number of fixes against a baseline. */
function retest(previous: ResilienceReport, next: ResilienceReport) {
  const before = { ...previous, project: next.project };
  const marked = withFixes(before, next);
  return {
    lines: retestLines(marked),
    remaining: weaknessesOf(mergeReports(before, { ...marked, only: ['any'] })).map(({ kind }) => kind),
    fixed: compareWithBaseline(baselineOf(before), next).fixed.length,
  };
}

test.each(['crash', 'drops-on-stop', 'ignores-stop', 'needs-db-at-start', 'no-timeout', 'pool-leak'])(
  'the service without the defect %s is a fix',
  (defect) => {
    const fix = { lines: [expect.stringMatching(/^Fixed: /)], remaining: [], fixed: 1 };
    expect(retest(reportOf(`orders-${defect}`), reportOf('orders-none'))).toEqual(fix);
  },
);

describe('a leak that showed only after an earlier fault had grown the pool', () => {
  const [leak, unmet] = [reportOf('drizzle-leak'), reportOf('drizzle-leak-unmet')];
  const afterHang = (connections: number): ResilienceReport => {
    const [hung, refused] = [leak, unmet].map(({ rows }) => rows[0]?.cells[0] ?? expect.unreachable());
    if (hung === undefined || refused === undefined) return expect.unreachable();
    const cells = [hung, { ...refused, held: ['pool-leak' as const], exposure: { connections, outageMs: 5_000 } }];
    return { ...unmet, rows: unmet.rows.map((row) => ({ ...row, cells })) };
  };

  test('is checked with both faults', () => {
    expect(checkOptions(leak, findingsOf(leak))).toBe('--only "api -> db" --faults hung,refused');
  });

  test('is not fixed by a run without that fault, which every form of the report says', () => {
    const line =
      'Fix not confirmed: api → db, refused: it showed after hung, which this run left out (was: leaks its pool).';
    expect(retest(leak, unmet)).toEqual({ lines: [line], remaining: ['pool-leak'], fixed: 0 });
    const marked = withFixes(leak, unmet);
    expect(reportText(marked, { width: 100 })).toContain(line);
    expect(reportHtml(marked, 'orrery')).toContain(line);
    expect(reportJson(marked)).toMatchObject({ fixed: [], unconfirmed: [line] });
    expect(joinMessages(describeComparison(compareWithBaseline(baselineOf(leak), unmet), 'base.json'))).toContain(
      'fix not confirmed: api → db, refused; it showed after hung',
    );
  });

  test('is fixed only if the fault meets about as many connections', () => {
    expect(retest(leak, afterHang(3))).toMatchObject({
      lines: [expect.stringContaining('on 9 connections, and this fault met 3')],
      fixed: 0,
    });
    expect(retest(leak, afterHang(8))).toMatchObject({ remaining: [], fixed: 1 });
  });

  test('still needs the same conditions after a retest that did not meet them', () => {
    expect(retest(mergeReports(leak, withFixes(leak, unmet)), afterHang(3)).remaining).toEqual(['pool-leak']);
  });
});

test('a weak spot that showed by chance is not fixed by a run that misses it', () => {
  const before = structuredClone(reportOf('orders-no-timeout'));
  for (const weakness of checksOf(before).flatMap(({ cell }) => cell.weaknesses))
    weakness.shownBy = { isByChance: true };
  expect(retest(before, reportOf('orders-none'))).toEqual({
    lines: [expect.stringMatching(/^Fix not confirmed: .* which no retest can repeat/)],
    remaining: ['no-timeout'],
    fixed: 0,
  });
});

test('a client that gave up during a long restart is not fixed by a short one', () => {
  expect(retest(reportOf('nats-long-restart'), reportOf('nats-short-restart'))).toEqual({
    lines: [expect.stringMatching(/^Fix not confirmed: worker → nats, restarted: it showed after an outage of/)],
    remaining: ['no-recovery'],
    fixed: 0,
  });
});

test('a weak spot is not fixed by a crash that hides it', () => {
  const before = reportOf('orders-pool-leak');
  expect(retest(before, reportOf('orders-crash'))).toMatchObject({ remaining: ['pool-leak', 'crashes'], fixed: 0 });
});

test('a retest keeps the warnings about requests that it did not send again', () => {
  const values = { request: 'GET redmine:3000/my/page', status: '302 → /projects' };
  const before: ResilienceReport = {
    ...reportOf('redmine-slow-start'),
    notes: [{ text: 'resilience.preflight.redirect', values }],
  };
  const warningsAfter = (requests: NonNullable<ResilienceReport['requests']>): string[] =>
    mergeReports(before, { ...before, only: ['redmine'], notes: [], requests }).notes.map(({ text }) => text);
  expect([warningsAfter([]), warningsAfter(before.requests ?? [])]).toEqual([['resilience.preflight.redirect'], []]);
});

test.each([
  ['no-timeout', 'Fixed: api → db, hung: times out after 2.0 s (was: no timeout).'],
  ['drops-on-stop', 'Fixed: api, stop: finishes 24 requests (was: drops requests).'],
])('the fix of %s is described by the observation that rules it out', (defect, line) => {
  const fixed = reportOf('orders-none');
  const broken = { ...reportOf(`orders-${defect}`), project: fixed.project };
  expect(fixesOf(withFixes(broken, fixed)).map(fixLine)).toEqual([line]);
});

test('a weak spot is not fixed while another fault still shows it', () => {
  const [crash, control] = [reportOf('orders-crash'), reportOf('orders-none')];
  const previous = { ...crash, project: control.project };
  expect(fixesOf(withFixes(previous, control))).toHaveLength(1);
  const crashes = checksOf(crash).map(({ cell }) => ({ ...cell, fault: 'cut' as const }));
  const rows = control.rows.map((row) => ({
    ...row,
    cells: row.cells.flatMap((cell) => (cell.fault === 'cut' ? crashes : cell)),
  }));
  expect(fixesOf(withFixes(previous, { ...control, rows }))).toEqual([]);
});

test('a weak spot stays if the next run did not send the request that showed it', () => {
  const renamed = JSON.stringify(eventsOf('orders-none')).replaceAll('POST /', 'GET /other');
  const next = replay(JSON.parse(renamed));
  const previous = { ...reportOf('orders-no-timeout'), project: next.project };
  expect(fixesOf(withFixes(previous, next))).toEqual([]);
  const merged = mergeReports(previous, { ...next, only: ['api -> db'] });
  expect(weaknessesOf(merged).map(({ kind }) => kind)).toEqual(['no-timeout']);
  const baseline = readBaseline(Buffer.from(baselineText(previous)), 'base.json');
  expect(compareWithBaseline(baseline, next).fixed).toEqual([]);
  expect(compareWithBaseline(baseline, reportOf('orders-none')).fixed).toHaveLength(1);
});

test('checks that neither of two merged runs selected are skipped, not inconclusive', () => {
  const merged = mergeReports(reportOf('cinema-hung'), reportOf('cinema-refused'));
  expect(coverageOf(merged)).toMatchObject({ judged: 6, inconclusive: 0 });
});

test.each(['orders-crash', 'orders-no-timeout'])('a baseline fails on the new weak spot of %s', (name) => {
  const baseline = baselineOf(reportOf('orders-none'));
  expect(outcomeOf(reportOf(name), compareWithBaseline(baseline, reportOf(name)))).toBe('failed');
});
