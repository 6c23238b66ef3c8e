/** Defects that need another record of the seed data, or an error status. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

test('finds each, and clears its fix', { tags: ['postgres'], timeout: RUN_LIMIT_MS }, async () => {
  const diner = openMarket('diner-smoke.mjs', 'files');
  const run = () => diner.test('--faults', 'cut,twice,pair', '--arrival-timeout', '2s');
  const report = await run();
  expect(checksIn(report, 'weak')).toEqual([
    'POST /diner/price pair',
    'POST /diner/leave pair',
    'POST /diner/hours pair',
    'POST /diner/cheer twice',
    'POST /diner/close cut',
  ]);
  expect(JSON.stringify(report.writes)).toMatch(/\/diner\/photo copes with a lost connection/);
  expect(checksIn(report, 'review')).toContain('POST /diner/photo cut');
  vi.stubEnv('FIXED', '1');
  const retest = await run();
  expect(checksIn(retest, 'weak')).toEqual([]);
  expect(checksIn(retest, 'fine')).toContain('POST /diner/wish cut');
  expect(retest.fixed).toHaveLength(5);
  expect(JSON.stringify(retest.writes)).not.toContain('status 503');
});
