import { expect, test } from 'vitest';
import type { WeaknessKind } from '../weakness-kind.ts';
import { baselineText, readBaseline, type Baseline } from './baseline.ts';
import type { Cell } from '../claims/cell.ts';
import { discoveryNotes } from '../result/discovery-notes.ts';
import { cellOf, missingTimeout, operation, reportOf } from '../result/example-report.testing.ts';
import { compareLikeForLike, healthPathsOf } from './legacy-baseline.ts';
import type { ResilienceReport } from '../result/report.ts';

const entry = (state: string, more: object = {}) => ({ state, weaknesses: [], recoveredMs: 50, ...more });
/** As the release that followed links wrote it: `/products` reaches the store, and only a link reaches the index. */
function legacy(store: object = entry('broken')): Baseline {
  const connections = { 'api → index:9200': { hung: entry('fine') }, 'api → store:9000': { hung: store } };
  return readBaseline(Buffer.from(JSON.stringify({ resilience: 1, connections, services: {} })), 'base.json');
}
const plain = (report: ResilienceReport): ResilienceReport => ({ ...report, notes: discoveryNotes([], 2) });
const hung = (change: Partial<Cell> = {}) => reportOf(cellOf('hung', change));
const weak = (kind: WeaknessKind) => hung({ weaknesses: [{ ...missingTimeout(), kind }] });

function compare(baseline: Baseline, report: ResilienceReport): string[] {
  const { outcome, needsRequests } = compareLikeForLike(baseline, report);
  return [outcome, ...needsRequests.map(({ edge }) => edge.replace(/.* |:.*/g, '')).toSorted()];
}

test('an entry that only a link reached is listed, and does not fail the run', () => {
  expect(compare(legacy(), plain(hung()))).toEqual(['done', 'index']);
});

test('the comparison is strict if no link was left out, or if the baseline records its requests', () => {
  expect(compare(legacy(), hung())).toEqual(['inconclusive']);
  expect(compare({ ...legacy(), requests: [] }, plain(hung()))).toEqual(['inconclusive']);
});

test('a regression in the rest still fails', () => {
  expect(compare(legacy(), plain(weak('no-timeout')))).toEqual(['failed', 'index']);
  expect(compare(legacy(entry('fine')), plain(hung()))).toEqual(['failed', 'index']);
  const slower = hung({ state: 'slower', operations: [operation({ state: 'slower', duringMs: 2_000 })] });
  expect(compare(legacy(entry('slower', { addedMs: 200 })), plain(slower))).toEqual(['failed', 'index']);
});

test.each([
  ['a health check that passes while most requests fail', weak('health-check-lies')],
  ['a longer recovery', hung({ recoveredMs: 2_000 })],
])('%s depends on the mix of requests', (_, report) => {
  expect(compare(legacy(), plain(report))).toEqual(['done', 'index', 'store']);
  expect(compare(legacy(), report)).toEqual(['failed']);
});

test('a link’s weak spot may have hidden another, unlike one of the same requests', () => {
  const crash = (requests: string[]) => legacy(entry('weak', { weaknesses: ['crashes'], requests }));
  const report = plain(weak('no-timeout'));
  expect(compare(crash(['api GET /news', 'api GET /products']), report)).toEqual(['done', 'index', 'store']);
  expect(compare(crash(['api GET /products']), report)).toEqual(['failed', 'index']);
});

test('a run without traffic passes only if it saw the whole project, and nothing fails', () => {
  const empty = plain({ ...hung(), rows: [] });
  expect(compare(legacy(), empty)).toEqual(['done', 'index', 'store']);
  const failing = [{ from: 'api', to: 'store', port: 9_000, reason: 'failing' as const }];
  const others = [
    { end: 'stopped' as const },
    { unobserved: ['api'] },
    { notes: discoveryNotes([{ port: 'api:80', path: '/', outcome: 'unobserved' }], 2) },
    { untested: failing },
    { rows: hung({ state: 'unclear' }).rows },
  ];
  expect(others.map((change) => compare(legacy(), { ...empty, ...change })[0])).toEqual(
    others.map(() => 'inconclusive'),
  );
});

test('a new baseline records its requests', () => {
  const check = { status: 200, location: null, services: null, isRedacted: true, problem: null };
  const report = { ...hung(), requests: [{ ...check, request: 'GET api:80/reset/*?token=…' }] };
  expect(readBaseline(Buffer.from(baselineText(report)), 'base.json').requests).toEqual(['GET api:80/reset/*?token=…']);
});

test('a health path was sent if the baseline mentions it', () => {
  expect(healthPathsOf(legacy())).toEqual([]);
  expect(healthPathsOf(legacy(entry('broken', { unaffected: ['(outside) → api GET /api/health'] })))).toEqual([
    '/api/health',
  ]);
});
