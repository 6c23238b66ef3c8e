/** The part of a sandbox's run that has continuous traffic. */
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

const WRITE = 'POST api:8000/folders/*/notes';

test('an outage meets a write whose row masks a name', { tags: ['postgres'], timeout: RUN_LIMIT_MS }, async () => {
  const market = openMarket('outage-smoke.mjs');
  const run = () => market.test('--write', WRITE, '--faults', 'twice,refused', '--arrival-timeout', '2s');
  const report = await run();
  expect(report.writes).toContainEqual(
    expect.objectContaining({ request: WRITE, states: { twice: 'fine', refused: 'weak' } }),
  );
  expect(report.findings.map(({ kind }) => kind)).toEqual(['false-success']);
  vi.stubEnv('FIXED', '1');
  const retest = await run();
  expect(retest.findings).toEqual([]);
  expect(checksIn(retest, 'fine')).toContain('POST /folders/*/notes refused');
  // Only the write calls the database, so it has been part of the traffic.
  expect(retest.rows).toMatchObject([{ cells: [{ state: 'broken' }] }]);
});
