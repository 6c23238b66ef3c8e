/** Outcomes that lie in random values and in numeric states. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

test('finds each defect, and clears its fix', { tags: ['slow', 'postgres'], timeout: RUN_LIMIT_MS }, async () => {
  const salon = openMarket('salon-smoke.mjs');
  const run = () => salon.test('--faults', 'cut,twice', '--arrival-timeout', '1s');
  const report = await run();
  expect(checksIn(report, 'weak')).toEqual(['clients', 'rotate', 'visits'].map((path) => `POST /salon/${path} cut`));
  expect(report.findings.map(({ fix }) => fix)).toContainEqual(expect.stringContaining('an amount stays moved'));
  expect(report.notes).toContainEqual(expect.stringMatching(/did not succeed.*salon\/close/));
  vi.stubEnv('FIXED', '1');
  const retest = await run();
  expect([checksIn(retest, 'weak'), checksIn(retest, 'unclear'), retest.fixed.length]).toEqual([[], [], 3]);
});
