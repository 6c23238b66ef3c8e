/** Defects that need an error from the database, on a connection that stays open. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

const CHECKS = ['POST /ledger/post cut', 'POST /ledger/close cut', 'POST /ledger/open cut', 'POST /ledger/import cut'];

test('finds each, and clears its fix', { tags: ['postgres'], timeout: RUN_LIMIT_MS }, async () => {
  const ledger = openMarket('ledger-smoke.mjs', 'files');
  const run = () => ledger.test('--faults', 'cut', '--arrival-timeout', '2s');
  expect(checksIn(await run(), 'weak')).toEqual(CHECKS);
  vi.stubEnv('FIXED', '1');
  const retest = await run();
  // The first goes on without its trail, and the second may fail after its notice.
  expect([checksIn(retest, 'review'), checksIn(retest, 'fine')]).toEqual([CHECKS.slice(0, 2), CHECKS.slice(2)]);
  expect(retest.fixed).toHaveLength(CHECKS.length);
});
