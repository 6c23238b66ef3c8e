import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

test(
  'a service that exits at each cut hides no defect, and loses no job that is still queued',
  { tags: ['postgres'], timeout: RUN_LIMIT_MS },
  async () => {
    const market = openMarket('short-smoke.mjs', 'invoices');
    const cut = (write: string) => market.test('--faults', 'cut', '--write', write);
    vi.stubEnv('ON_LOSS', 'exit');
    expect(checksIn(await cut('POST /webhook'), 'weak')).toEqual(['POST /webhook cut']);
    vi.stubEnv('FIXED', '1');
    const report = await cut('POST /invoices');
    expect(checksIn(report, 'fine')).toEqual(['POST /invoices cut']);
    expect(JSON.stringify(report.notes)).toContain('worker exited by itself');
  },
);

test(
  'a worker that exits under a file watcher loses no job that is still queued',
  { tags: ['postgres'], timeout: RUN_LIMIT_MS },
  async () => {
    const market = openMarket('short-smoke.mjs', 'invoices');
    for (const [name, value] of Object.entries({ ON_LOSS: 'exit', FIXED: '1', WORKER_FLAG: '--watch' }))
      vi.stubEnv(name, value);
    const report = await market.test('--faults', 'cut', '--write', 'POST /invoices', '--arrival-timeout', '30s');
    expect(checksIn(report, 'fine')).toEqual(['POST /invoices cut']);
    expect(JSON.stringify(report.notes)).toContain('worker exited by itself');
  },
);

test(
  'a service that is unavailable after each cut has all of its writes tested',
  { tags: ['postgres'], timeout: RUN_LIMIT_MS },
  async () => {
    const market = openMarket('short-smoke.mjs', 'invoices');
    vi.stubEnv('ON_LOSS', 'pause');
    const writes = ['members', 'transfers', 'webhook'].flatMap((path) => ['--write', `POST /${path}`]);
    const report = await market.test('--faults', 'cut', ...writes);
    expect(checksIn(report, 'weak')).toEqual(['POST /transfers cut', 'POST /webhook cut']);
    expect(checksIn(report, 'fine')).toEqual(['POST /members cut']);
  },
);
