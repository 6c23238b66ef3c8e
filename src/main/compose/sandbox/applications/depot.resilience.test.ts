/** Numbers that may have gaps beside counts that may not, a failed invalidation, a webhook that no repeat brings back, and one that loses its job. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

const CHECKS = [
  'POST /depot/invoices twice',
  'POST /depot/reviews cut',
  'POST /depot/bays cut',
  'POST /depot/hooks/* cut',
  'PUT /depot/rate cut',
  'PUT /depot/toll cut',
  'POST /depot/hooks cut',
  'POST /depot/hooks twice',
];

test('finds each defect, and clears its fix', { tags: ['postgres', 'redis'], timeout: RUN_LIMIT_MS }, async () => {
  const depot = openMarket('depot-smoke.mjs', 'depot');
  const run = () => depot.test('--faults', 'cut,twice');
  const report = await run();
  expect(checksIn(report, 'weak')).toEqual(CHECKS);
  expect(report.findings.map(({ fix }) => fix)).toContainEqual(expect.stringContaining('could not clear the cache'));
  const gaps = ['tickets', 'orders', 'invoices'].map((name) => `POST /depot/${name} cut`);
  expect(checksIn(report, 'review')).toEqual(expect.arrayContaining(gaps));
  vi.stubEnv('FIXED', '1');
  const retest = await run();
  expect([checksIn(retest, 'weak'), checksIn(retest, 'unclear')]).toEqual([[], []]);
  expect(retest.fixed).toHaveLength(CHECKS.length);
});
