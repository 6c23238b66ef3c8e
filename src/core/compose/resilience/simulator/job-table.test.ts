/** Writes that are stored only as jobs, whose worker stores nothing. */
import { describe, expect, test } from 'vitest';
import type { FaultName } from '../recording/events.ts';
import { fixesOf, withFixes } from '../result/comparison.ts';
import { checksOf, type ResilienceReport } from '../result/report.ts';
import { englishText } from '../texts/texts.ts';
import type { ProjectModel, QueueConsumer, Step } from './model.testing.ts';
import { simulate } from './simulate.testing.ts';

const STUCK = expect.stringMatching(/^\d+ jobs? \w+ still marked as in progress in db: exports, 60 s after/);

test.each([
  ['dies', 900_000, false, [STUCK]],
  ['dies', 900_000, true, [expect.stringMatching(/^\d+ of \d+ .* stay in db: exports as active \(waited 60 s\)/)]],
  ['dies', 30_000, false, []],
  ['drains', 900_000, false, []],
] as const)(
  'a worker that %s at a stop, whose jobs expire after %i ms (marked: %s)',
  (onStop, expiresMs, isMarked, expected) => {
    const call = { to: 'db', timeoutMs: 2_000 };
    const model: ProjectModel = {
      services: {
        api: { routes: { 'POST /reports': [{ ...call, command: 'INSERT exports', stores: { table: 'exports' } }] } },
        worker: {
          onStop,
          consumer: { to: 'db', queue: 'exports', expiresMs, steps: [{ ...call, command: 'UPDATE exports' }] },
        },
        db: { protocol: 'postgres' },
      },
      requests: [{ to: 'api', command: 'POST /reports', everyMs: 200 }],
      audit: { isMarked },
    };
    const checks = checksOf(simulate(model, { faults: ['stop'] }).report);
    expect(
      checks.map(({ edge, cell }) => [edge.from, cell.state, cell.weaknesses.map(({ said }) => englishText(said))]),
    ).toEqual([
      ['api', 'fine', []],
      ['worker', expected.length > 0 ? 'weak' : 'fine', expected],
    ]);
  },
);

const ENGLISH = { taken: 'active', done: 'done', failed: 'failed' };
const DUTCH = { taken: 'bezig', done: 'klaar', failed: 'mislukt' };
const DB = { to: 'db', timeoutMs: 2_000 };

/** The report on a worker whose jobs have no mark, beside orders that have one. */
function reportOn(consumer: Partial<QueueConsumer>, fault: FaultName, only: string): ResilienceReport {
  const insert = (table: string): Step => ({
    ...DB,
    command: `INSERT ${table}`,
    stores: { table, isAnonymous: table === 'exports' },
  });
  const steps = [{ ...DB, to: 'files', command: 'SELECT pages' }];
  const model: ProjectModel = {
    services: {
      api: { routes: { 'POST /orders': [insert('orders'), insert('exports')] } },
      worker: { consumer: { to: 'db', queue: 'exports', expiresMs: 5_000, steps, ...consumer } },
      db: { protocol: 'postgres' },
      files: { protocol: 'postgres' },
    },
    requests: [{ to: 'api', command: 'POST /orders', everyMs: 200 }],
    audit: { isMarked: true },
  };
  return simulate(model, { faults: [fault], only: [only] }).report;
}

function verdictsOn(...check: Parameters<typeof reportOn>): string[] {
  return checksOf(reportOn(...check)).flatMap(({ cell }) =>
    cell.state === 'unclear' ? 'inconclusive' : cell.weaknesses.map(({ said }) => englishText(said)),
  );
}

describe.each([ENGLISH, DUTCH])('jobs without a mark, which end as $done', { tags: ['slow'] }, (states) => {
  test('are stuck after a kill, unless they are handed out again', () => {
    expect(verdictsOn({ states, expiresMs: 900_000 }, 'kill', 'worker')).toEqual([
      expect.stringMatching(/^\d+ (?:jobs?|rows?) .* in db: exports(?: as bezig)?, 60 s after/),
    ]);
    expect(verdictsOn({ states }, 'kill', 'worker')).toEqual([]);
  });

  test('are lost in an outage, unless they are retried', () => {
    expect(verdictsOn({ states, retryMs: Infinity }, 'refused', 'worker -> files')).toEqual([
      expect.stringMatching(new RegExp(`^\\d+ rows stay in db: exports as ${states.failed}, 60 s after`)),
    ]);
    expect(verdictsOn({ states, retryMs: 8_000 }, 'refused', 'worker -> files')).toEqual([]);
  });
});

test('records of failed attempts are no stuck jobs', { tags: ['slow'] }, () => {
  const record = (state: string): Step => ({
    ...DB,
    command: 'INSERT attempts',
    stores: { table: 'attempts', state, isAnonymous: true },
  });
  const deliver = { ...DB, to: 'files', command: 'SELECT pages' };
  const close = { ...DB, command: 'UPDATE attempts', updates: { table: 'attempts', state: 'delivered' } };
  expect(verdictsOn({ steps: [record('tried'), deliver, close] }, 'refused', 'worker -> files')).toEqual([]);
});

test('jobs that now always fail are not fixed, unlike jobs that are retried', { tags: ['slow'] }, () => {
  const before = reportOn({ states: DUTCH, retryMs: Infinity }, 'refused', 'worker -> files');
  const fixesWith = (consumer: Partial<QueueConsumer>) =>
    fixesOf(withFixes(before, reportOn(consumer, 'refused', 'worker -> files'))).length;
  const alwaysFails = { states: { ...DUTCH, done: DUTCH.failed }, retryMs: Infinity };
  expect([fixesWith(alwaysFails), fixesWith({ states: DUTCH, retryMs: 8_000 })]).toEqual([0, 1]);
});
