/** Three laws that every verdict on writes obeys, on generated shops. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { FaultName, RecordedEvent } from '../recording/events.ts';
import { replay } from '../result/build-report.ts';
import { fixesOf, withFixes } from '../result/comparison.ts';
import { checksOf, weaknessesOf, type ResilienceReport } from '../result/report.ts';
import type { ProjectModel, Step } from './model.testing.ts';
import { simulate, type Simulation } from './simulate.testing.ts';

/** For each law and defect. Raise it after a change of the rules. */
const RUNS = Number(process.env['ORRERY_LAW_RUNS'] ?? 1);

/** What happens to the second row of an order, and the fault that shows it. */
const DEFECTS = { lost: 'refused', halved: 'refused', doubled: 'cut', stuck: 'refused' } satisfies Record<
  string,
  FaultName
>;
type Defect = keyof typeof DEFECTS;

/**
 * `every`: so often, the defect needs no fault. `spares`: only so often, it needs one. `forgets`: a restart also empties
 * the second store.
 */
type Shop = { defect: Defect; seed: number; table?: string; store?: string; forgets?: boolean } & Partial<
  Record<'every' | 'spares', number>
>;

function stepsOf({ defect, table = 'receipts', store = 'archive', every, spares }: Shop): Step[] {
  const call = { to: store, command: `INSERT ${table}`, timeoutMs: 1_000 };
  const insert = { ...call, stores: { table } };
  const often = (step: Step, change: Partial<Step>): Step => {
    const undone = Object.fromEntries(Object.keys(change).map((key) => [key, step[key as keyof Step]]));
    if (spares !== undefined) return { ...step, ...change, rarely: { every: spares, ...undone } };
    return every === undefined ? step : { ...step, rarely: { every, ...change } };
  };
  if (defect === 'doubled')
    return [
      { ...insert, attempts: 3, backoffMs: 100, retriesResets: true },
      often({ ...call, command: 'SELECT prices' }, insert),
    ];
  if (defect === 'stuck')
    return [
      { ...insert, to: 'db', stores: { table, state: 'open' } },
      often({ to: store, command: 'POST /close', timeoutMs: 1_000, onError: 'ignore' }, { command: 'POST /skip' }),
    ];
  return [often({ ...insert, onError: defect === 'lost' ? 'ignore' : 'fail' }, { updates: { table, state: null } })];
}

function run(shop: Shop, ...laterFaults: FaultName[]): Simulation {
  const { defect, seed, table = 'receipts', store = 'archive', forgets = false } = shop;
  const order: Step = { to: 'db', command: 'INSERT orders', timeoutMs: 1_000, stores: { table: 'orders' } };
  const close: Step = { to: 'db', command: `UPDATE ${table}`, timeoutMs: 1_000, updates: { table, state: 'closed' } };
  const model: ProjectModel = {
    services: {
      api: { routes: { 'POST /orders': [order, ...stepsOf(shop)] } },
      db: { protocol: 'postgres' },
      [store]: defect === 'stuck' ? { routes: { 'POST /close': [close] } } : { protocol: 'postgres', forgets },
    },
    requests: [{ to: 'api', command: 'POST /orders', everyMs: 200 }],
    audit: { isMarked: true },
  };
  return simulate(model, { seed, faults: [DEFECTS[defect], ...laterFaults], only: [`api -> ${store}`] });
}

const findingsIn = (report: ResilienceReport): string[] =>
  weaknessesOf(report).flatMap(({ kind, proof, said }) => (proof ? `${kind} ${said.values?.['count']}` : []));

function law<Change>(
  name: string,
  changes: fc.Arbitrary<Change>,
  check: (shop: Shop, before: Simulation, change: Change) => void,
): void {
  test.each(Object.keys(DEFECTS) as Defect[])(`${name}: %s rows`, (defect) => {
    const property = fc.property(fc.nat(1_000), changes, (seed, change) => {
      const before = run({ defect, seed });
      expect(findingsIn(before.report), 'the defect is found').not.toEqual([]);
      check({ defect, seed }, before, change);
    });
    fc.assert(property, { seed: name.length + defect.length, numRuns: RUNS, endOnFailure: true });
  });
}

law('worse is never better, if it also happens without a fault', fc.integer({ min: 2, max: 30 }), (shop, _, every) => {
  expect(findingsIn(run({ ...shop, every }).report)).not.toEqual([]);
});

// One run cannot tell these from the design of the application, but a retest can.
law('worse is never fixed, if it mostly happens', fc.integer({ min: 3, max: 30 }), (shop, { report }, spares) => {
  expect(fixesOf(withFixes(report, run({ ...shop, spares }).report))).toEqual([]);
});

law('worse is never fixed, if it happens always', fc.constant(1), (shop, { report }, every) => {
  expect(fixesOf(withFixes(report, run({ ...shop, every }).report))).toEqual([]);
});

law('worse is never better, if a restart also loses data', fc.constant(true), (shop, _, forgets) => {
  const check = checksOf(run({ ...shop, forgets }, 'restarted').report).find(({ cell }) => cell.fault !== 'restarted');
  expect(check?.cell.state).toBe('weak');
});

const names = fc.record({
  table: fc.constantFrom('print_jobs', 'time_logs', 'checkout_sessions', 'outbox', 'audit_log', 'AuditLog', 'cache'),
  store: fc.constantFrom('cache', 'queue', 'logs', 'metrics'),
});

law('a name never excuses', names, (shop, { report }, renamed) => {
  expect(findingsIn(run({ ...shop, ...renamed }).report)).toEqual(findingsIn(report));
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
