/** The cases that a smoke test does not contain, such as swapped records and a read during a write, each beside its twin. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, fixedIn, openMarket } from './market.testing.ts';

/** The check that finds each defect, and a part of its advice. */
const DEFECTS = {
  'POST /offers pair': 'Each request changes another row',
  'PUT /dancers/*/teacher pair': 'Each request changes another row',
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
/** The twins start a job or clear their cache after the commit, and that can be lost. */
const LEFT = ['POST /clips cut', 'POST /books cut', 'PUT /books/* cut', 'POST /books/*/bids cut'];
/** Its retry completes it. */
const TO_REVIEW = 'POST /dancers/*/leave';
const OTHER_WRITES = [TO_REVIEW, 'POST /quotes', 'PUT /books/*/title'];
const partOf = (name: string): string => (/clips|books|quotes/.test(name) ? 'jobs and caches' : 'requests');

test.each(['requests', 'jobs and caches'])(
  'finds each defect of its %s, and confirms each fix',
  { tags: ['postgres', 'redis'], timeout: RUN_LIMIT_MS },
  async (part) => {
    const own = (names: string[]) => names.filter((name) => partOf(name) === part);
    const checks = own(Object.keys(DEFECTS));
    const writes = [...new Set(checks.map(requestOf)), ...own(OTHER_WRITES)].flatMap((one) => ['--write', one]);
    const options = ['--faults', 'cut,twice,pair', '--arrival-timeout', '1s', ...writes];
    const studio = openMarket('studio-smoke.mjs', 'studio');
    const report = await studio.test(...options);
    expect(checksIn(report, 'weak')).toEqual(checks);
    expect(checksIn(report, 'review')).toEqual(expect.arrayContaining(own([`${TO_REVIEW} cut`])));
    const expected: [string, string][] = [
      ...Object.entries(DEFECTS),
      ['PATCH /clips/* pair', 'The request saves values'],
    ];
    for (const [check, advice] of expected.filter(([name]) => checks.includes(name)))
      expect(report.findings, check).toContainEqual(
        expect.objectContaining({
          writes: expect.arrayContaining([requestOf(check).replace(' ', ' api:8000')]),
          fix: expect.stringContaining(advice),
        }),
      );

    vi.stubEnv('FIXED', '1');
    const retest = await studio.test(...options);
    expect([checksIn(retest, 'weak'), checksIn(retest, 'unclear')], JSON.stringify(retest.writes)).toEqual([
      own(LEFT),
      [],
    ]);
    expect(checksIn(retest, 'fine')).toEqual(expect.arrayContaining(own([`${TO_REVIEW} cut`])));
    expect(fixedIn(retest).size).toBe(checks.filter((check) => !LEFT.includes(check)).length);
  },
);
