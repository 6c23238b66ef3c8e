import { expect, test } from 'vitest';
import type { WriteRow } from '../experiments/model/write-row.ts';
import type { ReportedWeakness } from './report.ts';
import { isShownByExperiments } from './shown-by-experiments.ts';

const DB = { from: 'api', to: 'db', port: 5432 };
const REDIS = { from: 'api', to: 'redis', port: 6379 };
const API = { from: 'api', to: 'api', port: 0 };

const row = (request: string, ...kinds: string[]) =>
  ({ request, cells: [{ weaknesses: kinds.map((kind) => ({ kind, edge: DB })) }] }) as unknown as WriteRow;
const sighting = (more: object, request = 'POST /orders') =>
  ({ kind: 'lost-work', edge: DB, fault: 'refused', proof: { request }, ...more }) as ReportedWeakness;

test.each([
  ['the same loss', 'lost-work', {}, true],
  ['only a failure that keeps half', 'partial-write', {}, false],
  ['a loss on another connection', 'lost-work', { edge: REDIS }, false],
  ['a loss at another call of that worker', 'lost-work', { edge: REDIS, circumstances: { worker: true } }, true],
  ['a loss in the service that was stopped', 'false-success', { edge: API, fault: 'stop' }, true],
  ['a loss, but not one after a restart of the store', 'lost-work', { fault: 'restarted' }, false],
  ['a loss, which is worse than the half', 'lost-work', { kind: 'partial-write' }, true],
  ['a repeat, which is no loss', 'repeated-write', {}, false],
])('an outage’s weak spot, if an experiment has shown %s', (_, kind, more, isShown) => {
  expect(isShownByExperiments([row('POST api:8000/orders', kind)], [sighting(more)])).toBe(isShown);
});

test('a row with a masked name stands for a request, unless that has a row of its own', () => {
  const [masked, seen] = [row('POST api:8000/posts/*', 'lost-work'), [sighting({}, 'POST /posts/import')]];
  expect(isShownByExperiments([masked], seen)).toBe(true);
  expect(isShownByExperiments([masked, row('POST api:8000/posts/import')], seen)).toBe(false);
});
