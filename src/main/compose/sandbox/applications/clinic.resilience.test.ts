/** Defects that depend on how a driver writes its SQL, on a worker that always wins, or on a read that fails. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

const CHECKS = ['POST /duties pair', 'POST /leaves pair', 'POST /bills twice', 'POST /surgeries twice'];

test('finds each, and clears its fix', { tags: ['postgres'], timeout: RUN_LIMIT_MS }, async () => {
  const clinic = openMarket('clinic-smoke.mjs', 'invoices');
  const run = () => clinic.test('--faults', 'twice,pair', '--arrival-timeout', '2s');
  expect(checksIn(await run(), 'weak')).toEqual(CHECKS);
  vi.stubEnv('FIXED', '1');
  const retest = await run();
  expect(checksIn(retest, 'weak')).toEqual([]);
  expect(checksIn(retest, 'fine')).toEqual(expect.arrayContaining(CHECKS));
});

test('finds a failed read that is taken for an empty one', { tags: ['postgres'], timeout: RUN_LIMIT_MS }, async () => {
  const clinic = openMarket('patient-smoke.mjs', 'files');
  const run = () => clinic.test('--faults', 'cut', '--arrival-timeout', '2s');
  const report = await run();
  expect(checksIn(report, 'weak')).toEqual(['POST /allergies cut']);
  expect(checksIn(report, 'review')).toEqual(['POST /checkups cut']);
  vi.stubEnv('FIXED', '1');
  expect(checksIn(await run(), 'fine')).toEqual(['POST /allergies cut']);
});
