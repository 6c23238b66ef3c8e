/** The cases that a smoke test does not contain, such as swapped records and a read during a write, each beside its twin. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

/** The check that finds each defect, and a part of its advice. */
const DEFECTS = {
  'POST /offers pair': 'Each request changes another row',
  'PUT /dancers/*/teacher pair': 'Each request changes another row',
  'POST /dancers/*/leave cut': 'Make all of these changes in one transaction',
  'POST /auth/refresh twice': 'Lock the row while reading it',
  'POST /recover twice': 'Both requests read before either writes',
  'POST /notices twice': 'Ids can be committed out of order',
  'POST /rosters cut': 'A lock or a limit that never expires',
  'POST /lessons cut': 'The other service has acted',
  'POST /applause twice': 'Both requests read the key',
  'POST /payouts twice': 'Both requests read the key',
  'POST /clips cut': 'The service does this after its response',
  'POST /clips pair': 'The job acts on a record that has changed',
  'PATCH /clips/* pair': 'The job acts on a record that has changed',
  'POST /genres twice': 'A single statement does not see',
  'POST /tickets/reserve twice': 'Both requests read the key',
  'POST /plan/events twice': 'Store the request’s id',
  'POST /books pair': 'A read has put the old value back',
  'PUT /books/* pair': 'A read has put the old value back',
  'POST /books/*/bids cut': 'outbox',
  'POST /books/*/bids pair': 'in another order than the database',
  'POST /books/*/lend cut': 'outlives its request',
};
const requestOf = (check: string): string => check.replace(/ \w+$/, '');
const WRITES = [...new Set(Object.keys(DEFECTS).map(requestOf)), 'POST /quotes', 'PUT /books/*/title'];
const OPTIONS = ['--faults', 'cut,twice,pair', '--arrival-timeout', '1s', ...WRITES.flatMap((one) => ['--write', one])];

test(
  'finds each defect, and confirms each fix',
  { tags: ['slow', 'postgres', 'redis'], timeout: 2 * RUN_LIMIT_MS },
  async () => {
    const studio = openMarket('studio-smoke.mjs');
    vi.stubEnv('COMPOSE_PROFILES', 'studio');
    const report = await studio.test(...OPTIONS);
    expect(checksIn(report, 'weak')).toEqual(Object.keys(DEFECTS));
    for (const [check, advice] of Object.entries(DEFECTS))
      expect(report.findings, check).toContainEqual(
        expect.objectContaining({
          writes: expect.arrayContaining([requestOf(check).replace(' ', ' api:8000')]),
          fix: expect.stringContaining(advice),
        }),
      );
    expect(report.findings.map(({ fix }) => fix)).toContainEqual(expect.stringContaining('The request saves values'));

    vi.stubEnv('FIXED', '1');
    const retest = await studio.test(...OPTIONS);
    // The twins start a job or clear their cache after the commit, and that can be lost.
    expect(checksIn(retest, 'weak')).toEqual([
      'POST /clips cut',
      'POST /books cut',
      'PUT /books/* cut',
      'POST /books/*/bids cut',
    ]);
    expect([checksIn(retest, 'unclear'), retest.fixed.length]).toEqual([[], Object.keys(DEFECTS).length - 2]);
  },
);
