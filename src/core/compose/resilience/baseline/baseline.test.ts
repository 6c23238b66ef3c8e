import { expect, test } from 'vitest';
import type { AuditSummary } from '../audit/summary.ts';
import type { Cell, Weakness } from '../claims/cell.ts';
import { message } from '../message.ts';
import type { RaceProof } from '../races/proof.ts';
import type { FaultName } from '../recording/events.ts';
import { cellOf, reportOf } from '../result/example-report.testing.ts';
import type { ResilienceReport } from '../result/report.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import { baselineText, compareWithBaseline, describeComparison, readBaseline } from './baseline.ts';
import { outcomeOf } from './outcome.ts';

const baselineOf = (report: ResilienceReport) => readBaseline(Buffer.from(baselineText(report)), 'base.json');
const spot = (rule: string): Weakness => ({
  kind: rule.split('.')[0] as WeaknessKind,
  said: message(`resilience.weak.${rule}`),
});
const weak = (fault: FaultName, ...weaknesses: Weakness[]): Cell => cellOf(fault, { weaknesses });

test('a new weak spot fails a baseline of this revision, and is only listed for an earlier one', () => {
  const report = reportOf(weak('hung', spot('no-timeout')));
  const current = baselineOf(reportOf(cellOf('hung')));
  const results = [current, { ...current, revision: 2 }, { ...current, revision: undefined }].map((baseline) => {
    const comparison = compareWithBaseline(baseline, report);
    const advice = describeComparison(comparison, 'base.json').at(-1)?.text;
    return [outcomeOf(report, comparison), comparison.added.length, advice];
  });
  expect(results).toEqual([
    ['failed', 0, 'resilience.comparison.worse'],
    ['done', 1, 'resilience.comparison.outdated'],
    ['done', 1, 'resilience.comparison.outdated'],
  ]);
});

test('the race of one write does not excuse that of another', () => {
  const races = (...requests: string[]) =>
    reportOf(
      weak(
        'twice',
        ...requests.map((request) => ({ ...spot('race'), race: { request, effect: 'duplicate' } as RaceProof })),
      ),
    );
  const baseline = baselineOf(races('POST /teams'));
  expect(compareWithBaseline(baseline, races('POST /teams')).worse).toEqual([]);
  expect(compareWithBaseline(baseline, races('POST /teams', 'POST /tokens')).worse).toHaveLength(1);
});

function audited(
  amounts: Record<string, number>,
  ignored: string[] = [],
  unread: AuditSummary['unread'] = [],
): ResilienceReport {
  const destinations = Object.entries(amounts).map(([name, amount]) => ({
    name: `db: ${name}`,
    amount,
    lagMs: 0,
    isCounter: false,
  }));
  const rejected = ignored.map((key) => ({ key, reason: 'ignored' as const }));
  const requests = [{ request: 'POST /orders', isMarked: true, destinations, rejected }];
  return { ...reportOf(cellOf('cut')), audit: { prefix: 'zq', writes: 9, requests, unread } };
}

test.each([
  ['is new', audited({ orders: 1, receipts: 1, invoices: 1 }), 'done'],
  ['is ignored now', audited({ orders: 1 }, ['db: receipts']), 'done'],
  ['has gone', audited({ orders: 1 }), 'failed'],
  ['gets every write twice', audited({ orders: 1, receipts: 2 }), 'failed'],
  [
    'could not be read',
    audited({ orders: 1 }, [], [{ store: 'db', name: 'receipts', cause: 'timeout' }]),
    'inconclusive',
  ],
])('a destination that %s', (_, report, outcome) => {
  const baseline = baselineOf(audited({ orders: 1, receipts: 1 }));
  expect(outcomeOf(report, compareWithBaseline(baseline, report))).toBe(outcome);
});

const shownIn = (...names: string[]) => ({
  destinations: names.map((name) => ({ request: 'POST /orders', name, amount: 1, isUneven: true as const })),
});

test('a defect without a fault is known under any check, but only of its kind and in its places', () => {
  const unfaulted = (fault: FaultName, kind: WeaknessKind, ...names: string[]) =>
    reportOf(weak(fault, { ...spot('unfaulted.missing'), kind, shownBy: shownIn(...names) }));
  const baseline = baselineOf(unfaulted('cut', 'lost-work', 'receipts'));
  const later = [
    unfaulted('slow', 'lost-work', 'receipts'),
    unfaulted('cut', 'repeated-write', 'receipts'),
    unfaulted('cut', 'lost-work', 'receipts', 'jobs'),
  ];
  expect(later.map((report) => compareWithBaseline(baseline, report).worse.length)).toEqual([0, 1, 1]);
});

test('such a defect is also known where only the destinations of the baseline list it', () => {
  const unfaulted = (name: string): Weakness => ({
    ...spot('unfaulted.missing'),
    kind: 'lost-work',
    shownBy: shownIn(name),
  });
  const baseline = { ...baselineOf(reportOf(weak('cut', unfaulted('receipts')))), ...shownIn('receipts', 'tags') };
  const report = reportOf(weak('cut', unfaulted('receipts'), unfaulted('tags')));
  expect(compareWithBaseline(baseline, report).worse).toEqual([]);
});

test('an entry keeps the destinations of all its races', () => {
  const races = ['teams', 'tokens'].map((name) => ({ ...spot('race'), shownBy: shownIn(name) }));
  const [entry] = Object.values(baselineOf(reportOf(weak('twice', ...races))).connections);
  expect(entry?.twice?.shownBy).toEqual({ race: shownIn('teams', 'tokens') });
});
