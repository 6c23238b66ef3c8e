/** Races behind qualified names, a join, a view, a foreign key and a BEGIN that shares its call. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

const CHECKS = ['POST /duties pair', 'POST /leaves pair', 'POST /surgeries twice'];

test('finds each, and clears its fix', { tags: ['slow', 'postgres'], timeout: RUN_LIMIT_MS }, async () => {
  const clinic = openMarket('clinic-smoke.mjs');
  expect(checksIn(await clinic.test('--faults', 'twice,pair'), 'weak')).toEqual(CHECKS);
  vi.stubEnv('FIXED', '1');
  const retest = await clinic.test('--faults', 'twice,pair');
  expect(checksIn(retest, 'weak')).toEqual([]);
  expect(checksIn(retest, 'fine')).toEqual(expect.arrayContaining(CHECKS));
});
