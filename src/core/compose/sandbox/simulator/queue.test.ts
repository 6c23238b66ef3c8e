/** The order of a run, and what it leaves when it is stopped. */
import { describe, expect, test } from 'vitest';
import { baselineOf, compareWithBaseline, type Baseline } from '../../resilience/baseline/baseline.ts';
import { outcomeOf } from '../../resilience/baseline/outcome.ts';
import { coveredBy, rotated } from '../../resilience/baseline/rotation.ts';
import { reportText } from '../../resilience/formats/report-text.ts';
import { idOf } from '../../resilience/result/finding.ts';
import { findingsOf } from '../../resilience/result/findings.ts';
import { applicationOf, ROUTE } from './designs.testing.ts';
import { simulate, statesOf, type Options, type Simulation } from './simulate.testing.ts';
import type { Application, Handler } from './world.testing.ts';

const NAMES = ['apples', 'beans', 'cakes', 'dates', 'eggs', 'figs'];
const adding =
  (tables: string[], pauseMs = 100): Handler =>
  (process) =>
    process.transaction(async (sql) => {
      await process.sleep(pauseMs);
      for (const table of tables) await sql.insert(table, { cents: 900 });
    });
const halfway: Handler = async ({ sql }) => {
  for (const table of ['apples', 'beans']) await sql.insert(table, { cents: 900 });
};
const shopWith = (routes: Application['routes']): Application => ({
  tables: Object.fromEntries(NAMES.map((name) => [name, []])),
  routes,
});
const SHOP = shopWith(Object.fromEntries(NAMES.map((name) => [`POST /${name}`, adding([name])])));

/** Each check that has had a turn, in the order of the first. */
async function turnsOf(application: Application, options: Options = {}): Promise<string[]> {
  const turns = new Set<string>();
  await simulate(application, {
    ...options,
    onCheck: (request, fault) => turns.add(`${request.replace(/.*\//, '')} ${fault}`),
  });
  return [...turns];
}

const longWaitsIn = ({ events }: Simulation): number[] =>
  events.flatMap((event) =>
    event.type === 'experiment' && event.waitedMs > 30_000 ? Math.round(event.waitedMs / 1_000) : [],
  );

test('writes with several tables go first, and each is cut before the next is sent twice', async () => {
  const shop = shopWith({ 'POST /apples': adding(['apples']), 'POST /cakes': adding(['beans', 'cakes']) });
  expect(await turnsOf(shop, { faults: ['cut', 'twice'] })).toEqual([
    'cakes twice',
    'cakes cut',
    'apples twice',
    'apples cut',
  ]);
});

test('a write that takes far longer than the others holds none of them up, and is named', async () => {
  const shop = shopWith({ 'POST /bulk': adding(['figs', 'eggs'], 10_000), ...SHOP.routes });
  const { report } = await simulate(shop, { faults: ['cut', 'twice'], limitMs: 110_000 });
  const { 'POST /bulk': bulk, ...others } = statesOf(report);
  expect([bulk?.['cut'], Object.values(others)]).toEqual([
    undefined,
    NAMES.map(() => ({ cut: 'fine', twice: 'fine' })),
  ]);
  expect(reportText(report, { width: 200 })).toContain('--skip leaves a write out: POST web:80/bulk');
});

test('a stopped run counts what it has not reached, in one line', async () => {
  const text = reportText((await simulate(SHOP, { faults: ['cut', 'twice'], limitMs: 11_000 })).report, { width: 200 });
  expect(text).toMatch(/^Stopped early\..* \d of 12 checks ran/);
  expect(text).toMatch(/\d writes were not reached: /);
  expect(text).not.toMatch(/^POST web:80\/figs/m);
});

test('a finding has the same id in a run of one write, and of one fault', async () => {
  const idsOf = async (routes: Application['routes'], options: Options) =>
    findingsOf((await simulate(shopWith(routes), options)).report).map(idOf);
  const whole = await idsOf({ ...SHOP.routes, 'POST /mixed': halfway }, {});
  expect(whole).toHaveLength(1);
  expect(await idsOf({ 'POST /mixed': halfway }, { faults: ['kill'] })).toEqual(whole);
});

describe('long waits', () => {
  const resumed = applicationOf({ steps: ['line'], job: 'resumed', retries: true });
  const forgetful = { ...resumed, loops: {} };
  const beside = (application: Application): Application => ({
    ...application,
    tables: { ...application.tables, ...SHOP.tables },
    routes: { ...application.routes, ...SHOP.routes },
  });

  test('come after everything else, and once where nothing polls', async () => {
    const run = await simulate(beside(forgetful));
    const first = run.events.findIndex((event) => event.type === 'experiment' && event.waitedMs > 30_000);
    expect(run.events.slice(first).filter((event) => event.type === 'experiment' && event.write > 0)).toEqual([]);
    expect([statesOf(run.report)[ROUTE]?.['kill'], longWaitsIn(run)]).toEqual(['weak', [65]]);
  });

  test('leave a suspicion, and no verdict, in a run that is stopped before them', async () => {
    const { report } = await simulate(beside(forgetful), { limitMs: 90_000, stopsAtMs: undefined });
    expect([statesOf(report)[ROUTE]?.['kill'], findingsOf(report)]).toEqual(['unclear', []]);
    expect(reportText(report, { width: 300 })).toMatch(/\? POST web:80\/checkout, kill: .* is missing .*not confirmed/);
  });

  test('begin in time to end within a limit', async () => {
    const slow = Object.fromEntries(NAMES.map((name) => [`POST /${name}`, adding([name], 2_000)]));
    const careless = { ...applicationOf({ steps: ['line'], job: 'resumed' }), loops: {} };
    const application = { ...beside(careless), routes: { ...careless.routes, ...slow } };
    const hasFindings = async (options: Options) =>
      findingsOf((await simulate(application, { limitMs: 240_000, ...options })).report).length > 0;
    expect([await hasFindings({ stopsAtMs: undefined }), await hasFindings({})]).toEqual([false, true]);
  });

  test.each([
    ['a sweep that runs every minute', applicationOf({ steps: ['line'], job: 'swept', retries: true })],
    [
      'a retry from memory after 20 s',
      applicationOf({ steps: ['line'], job: 'resumed', retries: true, backoffMs: 20_000 }),
    ],
  ])('let %s repair an outcome that was provisional', async (_, application) => {
    const { report, events } = await simulate(beside(application));
    expect(events.map(({ type }) => type)).toContain('provisional');
    expect([...new Set(Object.values(statesOf(report)).flatMap(Object.values))].toSorted()).toEqual(['fine', 'none']);
  });
});

describe('runs with a time limit and a baseline', () => {
  const OPTIONS: Options = { faults: ['cut', 'twice'], limitMs: 13_000 };
  async function runNight(application: Application, baseline: Baseline) {
    const { report } = await simulate(application, { ...OPTIONS, covered: coveredBy(baseline) });
    const comparison = compareWithBaseline(baseline, report);
    return {
      next: rotated(baseline, report, comparison),
      outcomes: [true, false].map((hasMetLimit) => outcomeOf(report, comparison, hasMetLimit)),
    };
  }
  const checksIn = ({ writes = {} }: Baseline): number =>
    Object.values(writes).flatMap(({ faults }) => Object.keys(faults)).length;

  test('cover everything in turn, and pass unless they are interrupted', async () => {
    let baseline = baselineOf((await simulate(SHOP, OPTIONS)).report);
    expect(checksIn(baseline)).toBeLessThan(6);
    for (let night = 0; night < 8; night += 1) {
      const { next, outcomes } = await runNight(SHOP, baseline);
      expect(outcomes).toEqual(['done', 'inconclusive']);
      baseline = next;
    }
    expect(checksIn(baseline)).toBe(12);
  });

  test('begin with a new write, accept none of its weak spots, and keep failing', async () => {
    let baseline = baselineOf((await simulate(SHOP, { faults: ['cut', 'twice'] })).report);
    const grown = shopWith({ ...SHOP.routes, 'POST /mixed': halfway });
    for (let night = 0; night < 3; night += 1) {
      const { report } = await simulate(grown, { ...OPTIONS, limitMs: 25_000, covered: coveredBy(baseline) });
      const comparison = compareWithBaseline(baseline, report);
      expect(outcomeOf(report, comparison, true)).toBe('failed');
      baseline = rotated(baseline, report, comparison);
    }
    expect(baseline.writes?.['POST web:80/mixed']?.faults).toEqual({ twice: [] });
  });
});
