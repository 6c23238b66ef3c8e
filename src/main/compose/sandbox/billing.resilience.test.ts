/** Requests that would not be valid for a whole run. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

const OPTIONS = { tags: ['slow', 'postgres'], timeout: RUN_LIMIT_MS };

test('signs a webhook again, finds its race with another event, and clears the fix', OPTIONS, async () => {
  const billing = openMarket('billing-smoke.mjs');
  const run = () => billing.test('--faults', 'twice,pair', '--write', 'POST /billing/events');
  expect(checksIn(await run(), 'weak')).toEqual(['POST /billing/events pair']);
  vi.stubEnv('FIXED', '1');
  expect(checksIn(await run(), 'fine')).toEqual(['POST /billing/events twice', 'POST /billing/events pair']);
});

test('does not pass a write whose code expires before its races', OPTIONS, async () => {
  const { writes } = await openMarket('billing-smoke.mjs', '', 3).test('--faults', 'pair');
  expect(writes?.[1]).toMatchObject({
    request: 'POST api:8000/billing/confirm',
    reason: expect.stringContaining('now gets status 410'),
  });
});
