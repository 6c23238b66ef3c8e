/** Defects that a queue can hide: a job that is never queued, a claim that outlives its worker, and a key beside the queue's own. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

test('finds each, and clears its fix', { tags: ['postgres', 'redis'], timeout: RUN_LIMIT_MS }, async () => {
  const shop = openMarket('printshop-smoke.mjs', 'printshop');
  const report = await shop.test('--faults', 'twice,kill', '--arrival-timeout', '10s');
  expect(checksIn(report, 'weak')).toEqual(['POST /tray twice', 'POST /queue/log twice', 'POST /prints kill']);
  expect(report.findings.map(({ kind }) => kind).toSorted()).toEqual(['lost-work', 'partial-write', 'race', 'race']);
  expect(report.findings.map(({ fix }) => fix).join()).toMatch(/atomic.*marked its row as begun.*outbox/);
  vi.stubEnv('FIXED', '1');
  const retest = await shop.test('--faults', 'twice,kill');
  expect([checksIn(retest, 'weak'), checksIn(retest, 'unclear'), retest.fixed.length]).toEqual([[], [], 4]);
});
