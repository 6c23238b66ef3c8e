import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

test(
  'finds races in tables that a worker cleans up, and clears their fixes',
  { tags: ['postgres'], timeout: RUN_LIMIT_MS },
  async () => {
    const cinema = openMarket('cinema-smoke.mjs', 'cinema');
    const writes = ['POST /seats/*/hold', 'POST /seats/*/offer'];
    const run = () => cinema.test('--faults', 'twice', ...writes.flatMap((write) => ['--write', write]));
    const checks = writes.map((write) => `${write} twice`);
    expect(checksIn(await run(), 'weak')).toEqual(checks);
    vi.stubEnv('FIXED', '1');
    const retest = await run();
    expect([checksIn(retest, 'fine'), retest.fixed.length], JSON.stringify(retest)).toEqual([checks, 2]);
  },
);
