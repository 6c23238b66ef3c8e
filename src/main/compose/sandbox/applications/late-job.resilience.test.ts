import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

test(
  'finds the defect of a job that writes after 3 s, and confirms its fix',
  { tags: ['postgres'], timeout: RUN_LIMIT_MS },
  async () => {
    const market = openMarket('scan-smoke.mjs');
    const run = () => market.test('--faults', 'cut', '--arrival-timeout', '8s');
    expect(checksIn(await run(), 'weak')).toEqual(['POST /scans cut']);
    vi.stubEnv('FIXED', '1');
    const retest = await run();
    // A lost response to its INSERT still leaves a scan without a job.
    expect([checksIn(retest, 'review'), retest.fixed.length]).toEqual([['POST /scans cut'], 1]);
  },
);

test(
  'starts a worker that polls every 15 s only to repair an outcome',
  { tags: ['postgres'], timeout: RUN_LIMIT_MS },
  async () => {
    const market = openMarket('wiki-smoke.mjs', 'wiki');
    const checks = ['POST /wiki/locks cut', 'POST /wiki/pages cut', 'POST /wiki/visits cut'];
    const report = await market.test('--faults', 'cut');
    expect(checksIn(report, 'weak')).toEqual(checks);
    expect(report.notes.join()).toContain('jobs of janitor were not tested');
    vi.stubEnv('FIXED', '1');
    const retest = await market.test('--faults', 'cut');
    expect([checksIn(retest, 'fine'), checksIn(retest, 'review'), retest.fixed.length], JSON.stringify(retest)).toEqual(
      [['POST /wiki/locks cut', 'POST /wiki/visits cut'], ['POST /wiki/pages cut'], 3],
    );
  },
);
