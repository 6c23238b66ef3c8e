/**
 * Four laws that every verdict on writes obeys, on generated shops.
 * @module-tag slow
 */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { RecordedEvent } from '../recording/events.ts';
import { replay } from '../result/build-report.ts';
import { fixesOf, withFixes } from '../result/comparison.ts';
import { checksOf, weaknessesOf, type ResilienceReport } from '../result/report.ts';
import { changes, DEFECTS, run, shopsWith, type Shop } from './generated-shops.testing.ts';
import type { Simulation } from './simulate.testing.ts';

/** For each defect. Raise it after a change of the rules. */
const SHOP_COUNT = Number(process.env['ORRERY_LAW_RUNS'] ?? 2);
const SHOPS = DEFECTS.flatMap((defect, seed) =>
  fc.sample(shopsWith(defect), { seed, numRuns: SHOP_COUNT, unbiased: true }),
);

const countedIn = (report: ResilienceReport) => weaknessesOf(report).filter(({ proof }) => proof);
const findingsIn = (report: ResilienceReport): string[] =>
  countedIn(report).map(({ kind, said: { values } }) => `${kind} ${values?.['count'] ?? values?.['amount']}`);
const kindsIn = (report: ResilienceReport): string[] => countedIn(report).map(({ kind }) => kind);

const simulations = new Map<Shop, Simulation>();

function law<Change>(
  name: string,
  arbitrary: fc.Arbitrary<Change>,
  check: (shop: Shop, before: Simulation, change: Change) => void,
  shops = SHOPS,
): void {
  describe(name, () => {
    test.each(shops)('$defect $change under $fault, seed $seed', (shop) => {
      const before = simulations.get(shop) ?? run(shop);
      simulations.set(shop, before);
      expect(findingsIn(before.report), 'the defect is found').not.toEqual([]);
      const property = fc.property(arbitrary, (change) => {
        check(shop, before, change);
      });
      fc.assert(property, { seed: shop.seed, numRuns: 1, endOnFailure: true, unbiased: true });
    });
  });
}

function expectStillWeak(before: ResilienceReport, after: ResilienceReport): void {
  expect(findingsIn(after)).not.toEqual([]);
  expect(fixesOf(withFixes(before, after))).toEqual([]);
}

law('worse is never better, with a second defect', changes, (shop, { report }, alsoLoses) => {
  expectStillWeak(report, run({ ...shop, alsoLoses }).report);
});

// A number that the writes move unevenly is no destination. A state that some end in is final, unless it forms a streak.
law(
  'worse is never better, if it also happens without a fault',
  fc.integer({ min: 2, max: 30 }),
  (shop, _, every) => expect(findingsIn(run({ ...shop, every }).report)).not.toEqual([]),
  SHOPS.map((shop) => ({ ...shop, change: 'marked row', ...(shop.defect === 'stuck' && { fault: 'refused' }) })),
);

// One run cannot tell these from the design of the application, but a retest can.
law(
  'worse is never fixed, if it happens without a fault',
  fc.oneof(
    fc.record({ spares: fc.integer({ min: 3, max: 30 }) }),
    fc.record({ every: fc.constant(1) }),
    fc.record({ every: fc.integer({ min: 2, max: 7 }) }),
  ),
  (shop, { report }, worse) => expect(fixesOf(withFixes(report, run({ ...shop, ...worse }).report))).toEqual([]),
);

law('worse is never better, if a restart also loses data', fc.constant(true), (shop, _, forgets) => {
  const check = checksOf(run({ ...shop, forgets }, 'restarted').report).find(({ cell }) => cell.fault !== 'restarted');
  expect(check?.cell.state).toBe('weak');
});

const names = fc.record({
  table: fc.constantFrom('print_jobs', 'time_logs', 'checkout_sessions', 'outbox', 'audit_log', 'AuditLog', 'cache'),
  store: fc.constantFrom('cache', 'queue', 'logs', 'metrics'),
  open: fc.constantFrom('done', 'paid', 'pending', 'failed'),
  closed: fc.constantFrom('active', 'new', 'review', 'error'),
});

law('a name never excuses', names, (shop, { report }, renamed) => {
  expect(findingsIn(run({ ...shop, names: renamed }).report)).toEqual(findingsIn(report));
});

law('seeing more never removes a finding, with a mark', fc.constant(false), (shop, { report }, isMarked) => {
  expectStillWeak(run({ ...shop, isMarked }).report, report);
});

law('seeing more never removes a finding, with a further table', changes, (shop, { report }, change) => {
  const after = run({ ...shop, others: [...shop.others, change] }).report;
  expect(kindsIn(after)).toEqual(expect.arrayContaining(kindsIn(report)));
});

/** The recording with one more count, at which these writes have left every table. */
function withDeleted(events: readonly RecordedEvent[], serials: readonly number[]): RecordedEvent[] {
  const last = events.findLast((event) => event.type === 'counted') ?? expect.unreachable();
  const changes = serials.map((serial): [number, number] => [serial, 0]);
  const marks = last.marks.map(({ store, name, kind }) => ({ store, name, kind, changes }));
  return events.toSpliced(-1, 0, { ...last, startMs: last.atMs + 1, atMs: last.atMs + 1, marks });
}

law('evidence is kept after a deletion', fc.nat(), (_, { report, events }, index) => {
  const serials = events.flatMap((event) => (event.type === 'write' ? event.serial : []));
  const at = index % serials.length;
  for (const deleted of [serials.slice(at, at + 1), serials.slice(0, at), serials.slice(at), serials])
    expect(findingsIn(replay(withDeleted(events, deleted)))).toEqual(findingsIn(report));
});

law(
  'evidence is kept after a repair or an interruption',
  fc.constantFrom('api', 'db'),
  (_, { report, events }, service) => {
    const at = events.findLastIndex(({ type }) => type === 'check-ended');
    const repaired = events.toSpliced(at + 1, 0, { type: 'repair', atMs: events[at]?.atMs ?? 0, service });
    for (const changed of [repaired, repaired.slice(0, -1)])
      expect(findingsIn(replay(changed))).toEqual(findingsIn(report));
  },
);
