/**
 * Verdicts that depend on the bodies of responses, and runs against a rate limit.
 * @module-tag slow
 */
import { describe, expect, test } from 'vitest';
import { reportText } from '../formats/report-text.ts';
import type { FaultName } from '../recording/events.ts';
import { replay } from '../result/build-report.ts';
import { coverageOf } from '../result/coverage.ts';
import { checksOf } from '../result/report.ts';
import { kindsIn } from './cases.testing.ts';
import type { ProjectModel, ServiceModel, Step } from './model.testing.ts';
import type { ResponseModel } from './responder.testing.ts';
import { needlessRepairs, simulate } from './simulate.testing.ts';

const timeoutMs = 1_000;
const SELECT: Step = { to: 'db', command: 'SELECT pages', timeoutMs };
const EDIT: Step = { to: 'db', command: 'UPDATE pages', write: 'idempotent', timeoutMs };
const VERSION: Step = { ...EDIT, write: 'once' };
const GET: Step = { to: 'cache', command: 'GET', timeoutMs };
const DEL: Step = { to: 'cache', command: 'DEL', write: 'idempotent', timeoutMs };
const ignored = (step: Step): Step => ({ ...step, onError: 'ignore' });

const project = (routes: Record<string, Step[]>, responses: ResponseModel, api: ServiceModel = {}): ProjectModel => ({
  services: { api: { routes, isTraced: true, ...api }, db: { protocol: 'postgres' }, cache: { protocol: 'redis' } },
  requests: Object.keys(routes).map((command) => ({ to: 'api', command, everyMs: 400 })),
  sendsWrites: true,
  responses,
});
const plain = (write: Step, responses: ResponseModel, api?: ServiceModel) =>
  project({ 'GET /page': [SELECT], 'POST /page': [write] }, responses, api);
const cached = (write: Step[], get = ignored(GET)) => project({ 'GET /page': [get, SELECT], 'POST /page': write }, {});
const profiles = (bodies: 'own' | 'crossed') => project({ 'GET /ann': [SELECT], 'GET /bob': [SELECT] }, { bodies });
const run = (model: ProjectModel, fault: FaultName, to = 'db') =>
  simulate(model, { faults: [fault], only: [fault === 'start' ? 'api' : `api -> ${to}`] });

const IN_BODY = { hasErrorsInBody: true };
const FORGETFUL = [VERSION, ignored(DEL)];

test.each<[string, string, ProjectModel, FaultName, string?]>([
  ['reports errors in the body', '', plain(VERSION, IN_BODY), 'refused'],
  ['reports errors in the body for good', 'no-recovery', plain(VERSION, IN_BODY, { givesUpAfter: 5 }), 'refused'],
  ['gives a late reply to the next request', 'wrong-response', profiles('crossed'), 'hung'],
  ['gives each request its own reply', '', profiles('own'), 'hung'],
  ['rejects an edit that it cannot invalidate', '', cached([DEL, ...FORGETFUL]), 'refused', 'cache'],
  ['also rejects reads without its cache', 'cache-needed', cached([DEL, ...FORGETFUL], GET), 'refused', 'cache'],
  ['listens before it has routes', 'misleading-status', plain(EDIT, { lacksRoutesMs: 9_000 }), 'start'],
  ['listens once it has routes', '', plain(EDIT, {}), 'start'],
])('a service that %s', (_, kinds, model, fault, to) => {
  const { report, events } = run(model, fault, to);
  expect(kindsIn(report).join()).toBe(kinds);
  expect(coverageOf(report)).toMatchObject({ judged: 1, inconclusive: 0 });
  expect(kinds === 'no-recovery' ? [] : needlessRepairs(events)).toEqual([]);
  expect(reportText(report, { width: 100, isVerbose: true })).toContain('api');
});

test('a read whose body reports an error is not said to work', () => {
  const [check] = checksOf(run(plain(VERSION, IN_BODY), 'refused').report);
  expect(check?.cell.operations.find(({ name }) => name === 'GET /page')).toMatchObject({
    state: 'fails',
    failsByBody: true,
  });
});

describe.each([
  { count: 120, windowMs: 60_000 },
  { count: 120, windowMs: 60_000, isSilent: true },
  { count: 30, windowMs: 60_000 },
  { count: 2, windowMs: 1_000 },
])('behind a rate limit of %j', (limit) => {
  test('a correct service passes, and is not restarted', () => {
    const { report, events } = run(plain(VERSION, { limit }), 'refused');
    expect([kindsIn(report), needlessRepairs(events), report.end]).toEqual([[], [], 'complete']);
    expect(coverageOf(report)).toMatchObject({ judged: 1, inconclusive: 0 });
    expect(replay(events)).toEqual(report);
  });

  test('a defect is still found', () => {
    expect(kindsIn(run(plain(VERSION, { limit }, { givesUpAfter: 3 }), 'refused').report)).toEqual(['no-recovery']);
  });
});

test('a quota that is used up ends the run with that reason', () => {
  const withQuota = (count: number) => run(plain(VERSION, { limit: { count, windowMs: 3_600_000 } }), 'refused');
  const { report, events } = withQuota(120);
  expect([kindsIn(report), needlessRepairs(events), report.end, coverageOf(report).judged]).toEqual([
    [],
    [],
    'stopped',
    0,
  ]);
  expect(report.notes.map(({ text }) => text)).toContain('resilience.note.quota');
  expect(() => withQuota(10)).toThrow(/the quota of .* is used up/);
});
