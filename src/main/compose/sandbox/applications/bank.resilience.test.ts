/** Races that two equal requests cannot show, because the second is recognized. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

const CHECKS = ['hook', 'cash', 'goals', 'signed', 'boxes', 'clients'].map((name) => `POST /bank/${name} pair`);

test('finds each, and clears its fix', { tags: ['postgres'], timeout: RUN_LIMIT_MS }, async () => {
  const bank = openMarket('bank-smoke.mjs');
  const run = () => bank.test('--faults', 'twice,pair');
  expect(checksIn(await run(), 'weak')).toEqual(CHECKS);
  vi.stubEnv('FIXED', '1');
  const retest = await run();
  expect(checksIn(retest, 'weak')).toEqual([]);
  expect(checksIn(retest, 'fine')).toEqual(expect.arrayContaining(CHECKS));
  expect(retest.fixed).toHaveLength(CHECKS.length);
});
