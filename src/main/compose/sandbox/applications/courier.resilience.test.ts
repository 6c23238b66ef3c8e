/** Defects that only an outage of a write shows. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

test('finds each, and clears its fix', { tags: ['postgres', 'redis'], timeout: RUN_LIMIT_MS }, async () => {
  // The same faults under traffic take minutes, and have their own tests.
  const courier = openMarket('courier-smoke.mjs', 'courier', { hasTraffic: false });
  const run = () => courier.test('--faults', 'refused,hung,stop,restarted', '--arrival-timeout', '5s');
  const checks = ['POST /fares hung', 'POST /pickups refused', 'POST /pickups stop', 'POST /pickups restarted'];
  expect(checksIn(await run(), 'weak')).toEqual(checks);
  vi.stubEnv('FIXED', '1');
  const retest = await run();
  // Its calls have no timeout, so `hung` cannot show what would follow one.
  expect([checksIn(retest, 'weak'), checksIn(retest, 'unclear')]).toEqual([[], ['POST /pickups hung']]);
  expect(checksIn(retest, 'fine')).toEqual(expect.arrayContaining(checks));
});
