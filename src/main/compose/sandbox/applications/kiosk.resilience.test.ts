/** Defects that need a state or a request which no smoke test has. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, fixedIn, openMarket } from './market.testing.ts';

const CHECKS = [
  'POST /discounts pair',
  'POST /stamps pair',
  'PATCH /stall pair',
  'DELETE /papers/* twice',
  'DELETE /poster twice',
  'DELETE /coats/* twice',
  'POST /umbrellas/*/return twice',
  'POST /purchase/callback pair',
  'POST /topups cut',
  'POST /daypasses cut',
  'POST /regulars cut',
  'GET /purchase/return twice',
  'GET /purchase/return pair',
];

test('finds each, and clears its fix', { tags: ['postgres'], timeout: RUN_LIMIT_MS }, async () => {
  const kiosk = openMarket('kiosk-smoke.mjs', 'files');
  const run = () => kiosk.test('--faults', 'cut,twice,pair', '--arrival-timeout', '2s');
  const report = await run();
  expect(checksIn(report, 'weak')).toEqual(CHECKS);
  expect([checksIn(report, 'unclear'), checksIn(report, 'review')]).toEqual([[], ['DELETE /bike twice']]);
  expect(JSON.stringify(report.notes)).toContain('create a small limit: POST api:8000/discounts"');
  vi.stubEnv('FIXED', '1');
  const retest = await run();
  expect(checksIn(retest, 'weak')).toEqual([]);
  // Their retries charge once, but a failure still leaves the charge.
  const charged = ['POST /topups cut', 'POST /daypasses cut'];
  const fine = [...CHECKS.filter((check) => !charged.includes(check)), 'POST /tips cut', 'DELETE /bike twice'];
  expect(checksIn(retest, 'review')).toEqual(charged);
  expect(checksIn(retest, 'fine')).toEqual(expect.arrayContaining(fine));
  expect(fixedIn(retest).size).toBe(CHECKS.length);
});

test('finds a callback that overtakes its row', { tags: ['postgres'], timeout: RUN_LIMIT_MS }, async () => {
  const kiosk = openMarket('parcel-smoke.mjs', 'files');
  const run = () => kiosk.test('--faults', 'twice', '--arrival-timeout', '2s');
  expect(checksIn(await run(), 'weak')).toEqual(['POST /parcels twice']);
  vi.stubEnv('FIXED', '1');
  expect(checksIn(await run(), 'fine')).toEqual(['POST /parcels twice']);
});
