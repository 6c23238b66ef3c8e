/** Races between clients that differ in one record or in their user, each beside its correct twin. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

const WRITES = [
  'PUT /addresses/*/default',
  'POST /pages/*/likes',
  'POST /payments/*/refunds',
  'POST /tasks/*/done',
  'DELETE /admins/*',
  'POST /tickets/*/claim',
  'POST /shifts/*/take',
  'POST /me/collect',
  'POST /me/lunch',
  'POST /meetups/*/attend',
  'POST /invitations/*/accept',
  'POST /friends',
  'POST /desks/*/take',
];
const CHECKS = WRITES.toSpliced(4, 0, 'POST /tasks/*/done (2)').map((write) => `${write} pair`);

test.each([
  ['weak', ''],
  ['fine', '1'],
])('each check is %s with FIXED=%s', { tags: ['postgres'], timeout: RUN_LIMIT_MS }, async (state, fixed) => {
  const office = openMarket('office-smoke.mjs');
  vi.stubEnv('FIXED', fixed);
  const report = await office.test('--faults', 'pair', ...WRITES.flatMap((write) => ['--write', write]));
  expect(checksIn(report, state)).toEqual(CHECKS);
});
