/** Outcomes that lie in random values, numeric states and unusual responses. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

const CHECKS = ['clients cut', 'rotate cut', 'visits cut', 'stamps twice', 'chair pair', 'styles pair', 'chat cut'];

test('finds each defect, and clears its fix', { tags: ['postgres'], timeout: RUN_LIMIT_MS }, async () => {
  const salon = openMarket('salon-smoke.mjs');
  const run = () => salon.test('--faults', 'cut,twice,pair', '--arrival-timeout', '1s');
  const report = await run();
  expect(checksIn(report, 'weak')).toEqual(CHECKS.map((check) => `POST /salon/${check}`));
  expect(report.findings.map(({ fix }) => fix)).toContainEqual(expect.stringContaining('an amount stays moved'));
  expect(report.notes).toContainEqual(expect.stringMatching(/did not succeed.*salon\/close/));
  vi.stubEnv('FIXED', '1');
  const retest = await run();
  expect([checksIn(retest, 'weak'), checksIn(retest, 'unclear'), retest.fixed.length]).toEqual([[], [], CHECKS.length]);
});
