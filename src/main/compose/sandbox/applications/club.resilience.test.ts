/** Sessions that a logout or a restart ends, and that serve one request at a time. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

test('finds each defect, and clears its fix', { tags: ['postgres'], timeout: RUN_LIMIT_MS }, async () => {
  const club = openMarket('club-smoke.mjs');
  const run = () => club.test('--faults', 'cut,twice,kill');
  const report = await run();
  expect(checksIn(report, 'weak')).toEqual([
    'POST /club/fees twice',
    'POST /club/members cut',
    'POST /club/members kill',
    'POST /club/cards cut',
    'POST /club/cards kill',
  ]);
  expect(checksIn(report, 'fine')).toContain('POST /club/teams twice');
  vi.stubEnv('FIXED', '1');
  const retest = await run();
  expect([checksIn(retest, 'weak'), checksIn(retest, 'unclear'), retest.fixed.length]).toEqual([[], [], 5]);
});

test.for([
  ['two sessions compete for the last item', 'ann', ['POST /club/checkout pair']],
  [
    'two users compete for the last seat, and a refund comes again',
    'bob,ann',
    ['POST /club/pupils pair', 'POST /club/refund twice'],
  ],
] as const)('%s', { tags: ['postgres'], timeout: RUN_LIMIT_MS }, async ([, users, checks]) => {
  const club = openMarket('club-shop-smoke.mjs');
  vi.stubEnv('USERS', users);
  const run = () =>
    club.test('--faults', 'twice,pair', ...checks.flatMap((one) => ['--write', one.replace(/ \w+$/, '')]));
  expect(checksIn(await run(), 'weak')).toEqual(checks);
  vi.stubEnv('FIXED', '1');
  const retest = await run();
  expect([checksIn(retest, 'weak'), checksIn(retest, 'unclear'), retest.fixed.length]).toEqual([[], [], checks.length]);
});
