/** Tests summaries, baselines and outcomes. Anything that was not tested must not pass. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { baselineText, checkBaselineSize, compareWithBaseline, readBaseline } from './baseline.ts';
import type { Cell, CellState } from '../claims/cell.ts';
import { coverageOf, summaryOf, untestedLines } from '../result/coverage.ts';
import { outcomeOf } from './outcome.ts';
import { reportJson } from '../formats/report-json.ts';
import { reportText } from '../formats/report-text.ts';
import type { ResilienceReport, ConnectionRow } from '../result/report.ts';
import { englishText } from '../texts/texts.ts';
import type { RequestCheck } from '../facts/preflight.ts';
import { message } from '../message.ts';
import { reasonUntested } from '../planning/plan.ts';
import type { FaultName, KnownConnection } from '../recording/events.ts';
import type { Usage } from '../facts/usage.ts';

const cell = (state: CellState, fault: FaultName = 'refused'): Cell => ({
  fault,
  said: [message('resilience.said.few')],
  operations: [],
  patience: null,
  recoveredMs: null,
  state,
  weaknesses: state === 'weak' ? [{ kind: 'caller-ends', said: message('resilience.weak.caller-ends') }] : [],
});
const row = (to: string, ...cells: Cell[]): ConnectionRow => ({
  from: 'web',
  to,
  port: 8000,
  protocol: 'http',
  origins: [],
  cells,
});
const report = (rows: ConnectionRow[], change: Partial<ResilienceReport> = {}): ResilienceReport => ({
  version: 1,
  project: 'shop',
  startedAtMs: 0,
  tookMs: 0,
  faults: ['refused'],
  rows,
  notes: [],
  ...change,
});
const read = (text: string) => readBaseline(Buffer.from(text), 'base.json');

describe('the summary', () => {
  const partial = report([row('store', cell('fine'), cell('unclear', 'hung'))], {
    faults: ['hung', 'refused', 'restarted'],
    untested: [{ from: 'worker', to: 'rabbitmq', port: 5672, reason: 'broker' }],
  });

  test('states the coverage in the terminal and in JSON', () => {
    const summary =
      'No weak spots in 1 of 8 checks; 2 inconclusive; not tested: worker → rabbitmq (broker messages cannot be judged), faults slow (not selected)';
    expect(reportJson(partial)).toMatchObject({ summary, untested: [{ to: 'rabbitmq', reason: 'broker' }] });
    expect(reportText(partial, { width: 100 }).split('\n')).toEqual(
      expect.arrayContaining([
        'No weak spots; 2 of 3 checks ran, 1 of them inconclusive; 5 left out.',
        'Not tested: worker → rabbitmq (broker messages cannot be judged).',
        'Not tested: faults slow (not selected).',
      ]),
    );
    expect(coverageOf(partial)).toEqual({ checks: 8, judged: 1, inconclusive: 2, skipped: 5, skippedFaults: ['slow'] });
  });

  test.each([[[row('store', cell('unclear'))]], [[row('store')]], [[]]])(
    'is inconclusive if no check has a verdict: %#',
    (rows) => {
      expect(summaryOf(report(rows))).toMatch(/^Inconclusive/);
      expect(outcomeOf(report(rows), null)).toBe('inconclusive');
    },
  );

  test('names the services that had no connection', () => {
    expect(summaryOf(report([row('store', cell('fine'))], { silent: ['db', 'exporter'] }))).toBe(
      'No weak spots in 1 of 4 checks; not tested: db, exporter (no connection seen), faults slow, hung, restarted (not selected)',
    );
  });

  test('tells two ports apart', () => {
    const rows = [row('store', cell('fine')), { ...row('store', cell('fine')), port: 8001 }];
    expect(reportText(report(rows), { width: 100, isVerbose: true })).toMatch(
      /^web → store:8000 .*\nweb → store:8001 /m,
    );
  });

  test('names the links within a store without counting them as skipped checks', () => {
    const untested = ['a', 'b', 'c', 'd'].map((to) => ({
      from: 'sentinel',
      to,
      port: 6379,
      reason: 'monitoring' as const,
    }));
    expect(summaryOf(report([row('store', cell('fine'))], { untested }))).toMatch(
      /^No weak spots in 1 of 4 checks; not tested: 4 links among a, b, c, d, sentinel \(monitoring/,
    );
  });

  test('gives a reason for every known connection that was not tested', () => {
    const known = (to: string, change: Partial<KnownConnection> = {}): KnownConnection => ({
      from: 'web',
      to,
      port: 8000,
      protocol: 'http',
      isOpen: true,
      hasServed: true,
      hasFailed: false,
      hasPushed: false,
      ...change,
    });
    const connections = [
      known('standby', { storeLink: 'replication' }),
      known('primary', { storeLink: 'monitoring' }),
      known('mail'),
      known('search', { hasServed: false, hasFailed: true }),
      known('web'),
      known('(outside)'),
      known('db', { from: '(outside)', protocol: 'postgres' }),
      known('web', { from: '(outside)' }),
    ];
    const reasons = (only: string[]) =>
      connections.map((one) => reasonUntested(one, { failureRatio: 0 } as Usage, only));
    expect(reasons([])).toEqual(['replication', 'monitoring', 'rare', 'failing', 'replicas', 'external', 'host', null]);
    expect(reasons(['web -> standby']).slice(0, 2)).toEqual(['replication', 'excluded']);
  });
});

test.each([
  [{}, 'done'],
  [{ leftWorking: null }, 'done'],
  [{ end: 'stopped' }, 'inconclusive'],
  [{ end: 'aborted' }, 'inconclusive'],
  [{ end: 'aborted', leftWorking: false }, 'failed'],
  [{ end: 'stopped', leftWorking: false }, 'failed'],
  [{ leftWorking: false }, 'failed'],
] as const)('a run with passing cells and %j is %s', (change, outcome) => {
  expect(outcomeOf(report([row('store', cell('fine'))], change), null)).toBe(outcome);
});

describe('against a baseline', () => {
  const [store, cache] = [row('store', cell('fine')), row('cache', cell('fine'))];
  const text = baselineText(report([store, cache]));
  const outcome = (now: ResilienceReport, baseline = text) => outcomeOf(now, compareWithBaseline(read(baseline), now));

  test.each([
    ['the same result', report([store, cache]), 'done'],
    ['a new connection without a weak spot', report([store, cache, row('mail', cell('fine'))]), 'done'],
    ['entries that were not selected', report([store], { only: ['web->store'] }), 'done'],
    [
      'an entry that is a link within a store',
      report([store], { untested: [{ from: 'web', to: 'cache', port: 8000, reason: 'monitoring' }] }),
      'done',
    ],
    ['a new weak spot', report([store, row('cache', cell('weak'))]), 'failed'],
    ['a request that fails now', report([store, row('cache', cell('broken'))]), 'failed'],
    ['a weak spot on a new connection', report([store, cache, row('mail', cell('weak'))]), 'failed'],
    ['a weak spot on a new port', report([store, { ...row('cache', cell('weak')), port: 8001 }]), 'failed'],
    ['a weak spot under a new fault', report([row('store', cell('weak', 'hung'))], { faults: ['hung'] }), 'failed'],
    ['an entry that is inconclusive now', report([store, row('cache', cell('unclear'))]), 'inconclusive'],
    ['an entry whose connection is gone', report([store]), 'inconclusive'],
    ['no check in common', report([row('store', cell('fine', 'hung'))], { faults: ['hung'] }), 'inconclusive'],
  ])('%s', (_, now, expected) => {
    expect(outcome(now)).toBe(expected);
  });

  test.each([
    ['same', 'fails'],
    ['slower', 'fails'],
    ['same', 'fails-partly'],
    ['same', 'stalls'],
  ] as const)('an operation that goes from %s to %s is worse, even if another one already failed', (before, after) => {
    const withCatalog = (state: typeof before | typeof after) => {
      const operation = { from: '(outside)', to: 'web', calls: 1, beforeMs: 5, duringMs: 5, failed: 0 };
      const operations: Cell['operations'] = [
        { ...operation, name: 'POST /checkout', state: 'fails' },
        { ...operation, name: 'GET /catalog', state },
      ];
      return report([row('store', { ...cell('broken'), operations })]);
    };
    const baseline = baselineText(withCatalog(before));
    expect([outcome(withCatalog(before), baseline), outcome(withCatalog(after), baseline)]).toEqual(['done', 'failed']);
  });

  test('a known weak spot passes, even if the baseline spells the arrow as ->', () => {
    const weak = report([row('store', cell('weak'))]);
    expect(outcome(weak, baselineText(weak).replace(' → ', '->'))).toBe('done');
  });

  test('an entry that was not compared has its reason', () => {
    const now = report([store], { untested: [{ from: 'web', to: 'cache', port: 8000, reason: 'failing' }] });
    const { notCompared } = compareWithBaseline(read(text), now);
    expect(notCompared.map(({ edge, said }) => [edge, englishText(said)])).toEqual([
      ['web → cache:8000', 'fails without a fault'],
    ]);
  });

  test('inconclusive checks are not written', () => {
    expect(baselineText(report([store, row('cache', cell('unclear'))]))).toBe(baselineText(report([store])));
  });

  test('a file above 1 MiB is rejected', () => {
    checkBaselineSize(2 ** 20, 'base.json');
    expect(() => checkBaselineSize(2 ** 20 + 1, 'base.json')).toThrow('base.json is larger than 1 MiB');
  });

  test('a file written by commit a295cf7c is read in full, and lists what is worse', () => {
    const released = readFileSync(new URL('./fixtures/baseline-a295cf7c.json', import.meta.url), 'utf8');
    expect(read(released)).toEqual(JSON.parse(released));
    const now = (state: CellState) =>
      report([{ ...row('store', cell(state)), from: 'api' }], { only: ['api -> store'] });
    const listed = (state: CellState) => compareWithBaseline(read(released), now(state)).notCompared.length;
    expect([listed('broken'), listed('weak'), outcome(now('weak'), released)]).toEqual([0, 1, 'inconclusive']);
  });
});

test('a check that was fine and now adds seconds of latency is worse', () => {
  const baseline = read(baselineText(report([row('store', cell('fine'))])));
  const slowedBy = (addedMs: number) => {
    const operations = [{ beforeMs: 10, duringMs: 10 + addedMs }] as Cell['operations'];
    return compareWithBaseline(baseline, report([row('store', { ...cell('slower'), operations })])).worse.length;
  };
  expect([slowedBy(30), slowedBy(6_000)]).toEqual([0, 1]);
});

test('added latency is compared with the range that it had within the run of the baseline', () => {
  const slowed = (change: Partial<Cell['operations'][number]>) =>
    report([
      row('store', { ...cell('slower'), operations: [{ beforeMs: 10, calls: 2, ...change }] as Cell['operations'] }),
    ]);
  const isWorse = (before: Parameters<typeof slowed>[0], duringMs: number): boolean =>
    compareWithBaseline(read(baselineText(slowed({ duringMs: 410, ...before }))), slowed({ duringMs })).worse.length >
    0;
  expect([{}, { highMs: 1_000 }, { mostCalls: 5 }].map((before) => isWorse(before, 1_010))).toEqual([
    true,
    false,
    false,
  ]);
  expect(isWorse({ highMs: 1_000, mostCalls: 5 }, 2_000)).toBe(true);
});

test('a named request that never got a response makes the run inconclusive', () => {
  const rows = [row('store', cell('fine'))];
  const requests = [{ problem: 'no-response' }] as RequestCheck[];
  expect([outcomeOf(report(rows), null), outcomeOf(report(rows, { requests }), null)]).toEqual([
    'done',
    'inconclusive',
  ]);
});

test('a container that could not be observed makes the run inconclusive', () => {
  const unobserved = ['db (no permission)'];
  expect(outcomeOf(report([row('store', cell('fine'))], { unobserved }), null)).toBe('inconclusive');
});

test('a short outage does not vouch for a long one', () => {
  const refused = (outageMs: number): Cell => ({
    ...cell('fine'),
    held: ['no-recovery'],
    exposure: { connections: 1, outageMs },
  });
  const limitsOf = (...rows: ConnectionRow[]) => untestedLines(report(rows)).filter((line) => /outage|hang/.test(line));
  expect(limitsOf(row('store', refused(30_400), cell('fine', 'hung')), row('cache', refused(5_200)))).toEqual([
    'Not tested: longer outages of web → cache (5.2 s)',
  ]);
  expect(limitsOf(row('store', cell('fine', 'slow')))).toEqual([]);
});
