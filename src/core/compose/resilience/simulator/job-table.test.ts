/** Writes that are stored only as jobs, whose worker stores nothing. */
import { expect, test } from 'vitest';
import { checksOf } from '../result/report.ts';
import { englishText } from '../texts/texts.ts';
import type { ProjectModel } from './model.testing.ts';
import { simulate } from './simulate.testing.ts';

const STUCK = expect.stringMatching(/^\d+ jobs? \w+ still marked as in progress in db: exports, 60 s after/);

test.each([
  ['dies', 900_000, false, [STUCK]],
  ['dies', 900_000, true, [expect.stringMatching(/^\d+ of \d+ .* stay in db: exports as active, 60 s after/)]],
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
