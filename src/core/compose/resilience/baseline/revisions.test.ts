/** What a baseline's release could not find is listed, and what it could have found fails. */
import { expect, test } from 'vitest';
import type { AuditSummary } from '../audit/summary.ts';
import type { Cell, Weakness } from '../claims/cell.ts';
import { message } from '../message.ts';
import type { RaceProof } from '../races/proof.ts';
import type { FaultName } from '../recording/events.ts';
import { cellOf, operation, reportOf } from '../result/example-report.testing.ts';
import type { ResilienceReport } from '../result/report.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import { baselineText, compareWithBaseline, readBaseline } from './baseline.ts';
import { outcomeOf } from './outcome.ts';

const baselineOf = (report: ResilienceReport) => readBaseline(Buffer.from(baselineText(report)), 'base.json');
const spot = (rule: string): Weakness => ({
  kind: rule.split('.')[0] as WeaknessKind,
  said: message(`resilience.weak.${rule}`),
});
const weak = (fault: FaultName, ...weaknesses: Weakness[]): Cell => cellOf(fault, { weaknesses });

/** One acknowledged write, with its copies by table. */
function counted(rule: string, copies: Record<string, number>): Cell {
  const destinations = Object.keys(copies).map((name) => ({ store: 'db', name, copies: 1 }));
  const writes = [{ mark: 'zq1', atMs: 0, endMs: 1, status: 201, isAcknowledged: true, stored: Object.values(copies) }];
  const proof = { request: 'POST /orders', faultMs: 1, destinations, writes, totals: [] };
  return weak('cut', { ...spot(rule), isCountedOnly: true, proof });
}

test.each([
  ['a repeat in the packets', weak('cut', spot('repeated-write')), 0],
  ['requests that keep failing after a check that had passed', weak('cut', spot('no-recovery.failing')), 0],
  ['an old weak spot beside a new one', weak('hung', spot('wrong-response'), spot('no-timeout')), 0],
  ['a repeat in the counts', counted('repeated-write', { orders: 2, print_jobs: 1 }), 1],
  ['a repeat in the only table', counted('repeated-write', { print_jobs: 2 }), 1],
  ['a loss beside a log table', counted('lost-work', { orders: 1, receipts: 0, audit_log: 0 }), 1],
  ['a loss in a queue', counted('lost-work', { orders: 1, print_jobs: 0 }), 1],
  ['stuck jobs', counted('lost-work.stuck', { jobs: 1 }), 1],
  ['stuck rows', counted('lost-work.stuck', { exports: 1 }), 2],
  ['a repeat in a table named like a queue', counted('repeated-write', { orders: 1, print_jobs: 2 }), 2],
  ['a loss in a log table', counted('lost-work', { orders: 1, audit_log: 0 }), 2],
  ['a race', weak('slow', spot('race.total')), 2],
  ['a worker that stalls', weak('cut', spot('no-recovery.stalled.partly')), 2],
  ['404 at a start', weak('start', spot('misleading-status.start')), 2],
])('the first revision whose baseline fails on %s', (_, cell, first) => {
  for (const revision of [0, 1, 2]) {
    const { worse, added } = compareWithBaseline(
      { ...baselineOf(reportOf(cellOf(cell.fault))), revision },
      reportOf(cell),
    );
    expect([worse.length, added.length], `revision ${revision}`).toEqual(revision < first ? [0, 1] : [1, 0]);
  }
});

test('a failure that only its body shows is worse only if the baseline read bodies', () => {
  const baseline = baselineOf(reportOf(cellOf('refused', { state: 'fine' })));
  const report = reportOf(cellOf('refused', { operations: [operation({ failsByBody: true })] }));
  expect([1, 2].map((revision) => compareWithBaseline({ ...baseline, revision }, report).worse.length)).toEqual([0, 1]);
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

test('revision 1 dropped a table from which a row was removed', () => {
  const worseWith = (removals: object) => {
    const { audit = expect.unreachable() } = audited({ orders: 1, receipts: 1 });
    Object.assign(audit.requests[0]?.destinations[1] ?? {}, removals);
    const report = { ...reportOf(counted('lost-work', { orders: 1, receipts: 0 })), audit };
    const baseline = baselineOf(reportOf(cellOf('cut')));
    return [1, 2].map((revision) => compareWithBaseline({ ...baseline, revision }, report).worse.length);
  };
  expect([worseWith({ hasRemovals: true }), worseWith({})]).toEqual([
    [0, 1],
    [1, 1],
  ]);
});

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

test('a slower recovery is worse also where the baseline missed the failures', () => {
  const recovers = (recoveredMs: number) =>
    reportOf(cellOf('refused', { recoveredMs, operations: [operation({ failsByBody: true })] }));
  const { worse } = compareWithBaseline({ ...baselineOf(recovers(100)), revision: 1 }, recovers(9_000));
  expect(worse).toMatchObject([{ said: { text: 'resilience.worse.recoveredMs' } }]);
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
  expect(compareWithBaseline({ ...baseline, revision: 2 }, report).worse).toEqual([]);
});

test('an entry keeps the destinations of all its races', () => {
  const races = ['teams', 'tokens'].map((name) => ({ ...spot('race'), shownBy: shownIn(name) }));
  const [entry] = Object.values(baselineOf(reportOf(weak('twice', ...races))).connections);
  expect(entry?.twice?.shownBy).toEqual({ race: shownIn('teams', 'tokens') });
});
