/** Races behind qualified names, a join, a view, a foreign key, a BEGIN that shares its call, and a worker that always wins. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

const CHECKS = ['POST /duties pair', 'POST /leaves pair', 'POST /bills twice', 'POST /surgeries twice'];

test('finds each, and clears its fix', { tags: ['slow', 'postgres'], timeout: RUN_LIMIT_MS }, async () => {
  const clinic = openMarket('clinic-smoke.mjs');
  const run = () => clinic.test('--faults', 'twice,pair', '--arrival-timeout', '2s');
  expect(checksIn(await run(), 'weak')).toEqual(CHECKS);
  vi.stubEnv('FIXED', '1');
  const retest = await run();
  expect(checksIn(retest, 'weak')).toEqual([]);
  expect(checksIn(retest, 'fine')).toEqual(expect.arrayContaining(CHECKS));
});
