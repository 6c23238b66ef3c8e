/** Signatures and codes that expire during a run, and a provider that is called twice. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

const OPTIONS = { tags: ['postgres'], timeout: RUN_LIMIT_MS };

test('signs a webhook again, counts a second refund, and clears both fixes', OPTIONS, async () => {
  const billing = openMarket('billing-smoke.mjs', 'files');
  const writes = ['events', 'refunds'].flatMap((name) => ['--write', `POST /billing/${name}`]);
  const run = () => billing.test('--faults', 'cut,twice,pair', ...writes);
  const checks = ['POST /billing/events pair', 'POST /billing/refunds cut'];
  expect(checksIn(await run(), 'weak')).toEqual(checks);
  vi.stubEnv('FIXED', '1');
  const retest = await run();
  expect(checksIn(retest, 'weak')).toEqual([]);
  expect(checksIn(retest, 'fine')).toContain('POST /billing/events pair');
  // The fix does not check the provider's status.
  expect([checksIn(retest, 'review'), retest.fixed.length]).toEqual([['POST /billing/refunds cut'], 2]);
});

test('does not pass a write whose code expires before its races', OPTIONS, async () => {
  const { writes, code } = await openMarket('billing-smoke.mjs', 'files', { hasFailedWrite: true }).test(
    '--faults',
    'pair',
  );
  expect(code).not.toBe(0);
  expect(writes?.[1]).toMatchObject({
    request: 'POST api:8000/billing/confirm',
    reason: expect.stringContaining('now gets status 410'),
  });
});
