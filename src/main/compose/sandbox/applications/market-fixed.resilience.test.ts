/** The negative control of the sandbox: each defect's correct twin. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

test('accuses no correct design', { tags: ['postgres'], timeout: RUN_LIMIT_MS }, async () => {
  const market = openMarket('smoke.mjs', 'market');
  vi.stubEnv('FIXED', '1');
  const report = await market.test('--faults', 'cut,twice,pair,kill');
  expect([report.findings, checksIn(report, 'unclear')]).toEqual([[], []]);
  // One leaves a file to which no row refers, and the other a new session.
  const reviewed = ['uploads', 'basket'].flatMap((path) => [`POST /${path} cut`, `POST /${path} kill`]);
  expect(checksIn(report, 'review')).toEqual(reviewed);
  const passed = checksIn(report, 'fine');
  expect(passed.filter((check) => / (?:cut|twice)$/.test(check))).toHaveLength(2 * 29 - 2);
  expect(passed).toEqual(
    expect.arrayContaining([
      'POST /orders/*/cancel pair',
      'PATCH /product/price pair',
      'POST /carts/*/checkout pair',
      'POST /shows/*/bookings pair',
      'POST /shows/*/passes pair',
      'DELETE /lists/* pair',
      'POST /settings pair',
      'POST /purses/up pair',
      'POST /invoices kill',
    ]),
  );
});
