import { expect, test } from 'vitest';
import type { Cell, Weakness } from '../claims/cell.ts';
import { message } from '../message.ts';
import type { FaultName } from '../recording/events.ts';
import { cellOf, reportOf } from '../result/example-report.testing.ts';
import type { ResilienceReport } from '../result/report.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import { baselineText, compareRuns, compareWithBaseline, describeComparison, readBaseline } from './baseline.ts';
import { outcomeOf } from './outcome.ts';

const baselineOf = (report: ResilienceReport) => readBaseline(Buffer.from(baselineText(report)), 'base.json');
const spot = (rule: string): Weakness => ({
  kind: rule.split('.')[0] as WeaknessKind,
  said: message(`resilience.weak.${rule}`),
});
const weak = (fault: FaultName, ...weaknesses: Weakness[]): Cell => cellOf(fault, { weaknesses });

test('a new weak spot fails a baseline of this revision, and is inconclusive for an earlier one', () => {
  const report = reportOf(weak('hung', spot('no-timeout')));
  const current = baselineOf(reportOf(cellOf('hung')));
  const results = [current, { ...current, revision: 2 }, { ...current, revision: undefined }].map((baseline) => {
    const comparison = compareWithBaseline(baseline, report);
    const advice = describeComparison(comparison, 'base.json').at(-1)?.text;
    return [outcomeOf(report, comparison), comparison.notCompared.length, advice];
  });
  expect(results).toEqual([
    ['failed', 0, 'resilience.comparison.worse'],
    ['inconclusive', 1, 'resilience.comparison.outdated'],
    ['inconclusive', 1, 'resilience.comparison.outdated'],
  ]);
});

test('a run is worse than an earlier one only in a check that both have', () => {
  const report = reportOf(weak('hung', spot('no-timeout')), weak('slow', spot('retry-storm')));
  const { worse, notCompared } = compareRuns(baselineOf(reportOf(cellOf('hung'))), report);
  expect([worse, notCompared]).toMatchObject([[{ fault: 'hung' }], [{ fault: 'slow' }]]);
});

test('what an earlier release found by counting writes neither fails a run nor is fixed', () => {
  const pinned = [{ request: 'POST /orders', name: 'db: receipts', amount: 1 }];
  const entry = (kind: string) => ({
    state: 'weak',
    weaknesses: [kind],
    requests: [],
    shownBy: { [kind]: { destinations: pinned, storedOnce: ['POST /orders db: orders'] } },
  });
  const report = reportOf(cellOf('cut', { held: ['wrong-response'] }), cellOf('refused', { held: ['wrong-response'] }));
  const [key = ''] = Object.keys(baselineOf(report).connections);
  const old = {
    resilience: 1,
    revision: 3,
    connections: {
      [key]: {
        cut: entry('lost-work'),
        refused: entry('wrong-response'),
        twice: { ...entry('race'), races: ['POST /orders: duplicate'] },
      },
    },
    services: { api: { kill: entry('lost-work') } },
    destinations: pinned,
  };
  const run = { ...report, faults: ['cut', 'refused'] as FaultName[] };
  const comparison = compareWithBaseline(readBaseline(Buffer.from(JSON.stringify(old)), 'base.json'), run);
  expect(comparison).toMatchObject({ compared: 2, excluded: 2, worse: [], notCompared: [], fixed: [] });
  expect(outcomeOf(run, comparison)).toBe('done');
});

test.each([
  [['reads-untested', 'data-untested'], 'inconclusive'],
  [['reads-untested'], 'done'],
  [['data-untested'], 'done'],
])('a run with the notes %j is %s', (names, outcome) => {
  const notes = names.map((name) => message(`resilience.note.${name}`));
  expect(outcomeOf({ ...reportOf(cellOf('cut')), notes }, null)).toBe(outcome);
});
