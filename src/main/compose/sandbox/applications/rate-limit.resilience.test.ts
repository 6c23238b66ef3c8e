/** A rate limit in the application's memory, which no restore resets. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

test('is waited out, and named once', { tags: ['postgres'], timeout: RUN_LIMIT_MS }, async () => {
  const market = openMarket('short-smoke.mjs');
  vi.stubEnv('RATE_LIMIT', '6');
  const report = await market.test('--faults', 'cut', '--write', 'POST /members', '--write', 'POST /transfers');
  expect([checksIn(report, 'fine'), checksIn(report, 'weak')]).toEqual([
    ['POST /members cut'],
    ['POST /transfers cut'],
  ]);
  expect(JSON.stringify(report.notes).match(/api has responded with 429/g)).toHaveLength(1);
});
