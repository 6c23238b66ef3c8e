/** Forms whose failure shows only in their message. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

const CHECKS = [
  'POST /guestbook/sign cut',
  'POST /guestbook/like twice',
  'POST /guestbook/pin pair',
  'POST /guestbook/greet cut',
  'POST /guestbook/wish cut',
  'POST /guestbook/visit twice',
];

test('only the usual message acknowledges', { tags: ['postgres'], timeout: RUN_LIMIT_MS }, async () => {
  const guestbook = openMarket('guestbook-smoke.mjs');
  const run = () => guestbook.test('--faults', 'cut,twice,pair', '--arrival-timeout', '2s');
  expect(checksIn(await run(), 'weak')).toEqual(CHECKS);
  vi.stubEnv('FIXED', '1');
  const retest = await run();
  expect(checksIn(retest, 'weak')).toEqual([]);
  expect(checksIn(retest, 'fine')).toEqual(expect.arrayContaining(CHECKS));
});
