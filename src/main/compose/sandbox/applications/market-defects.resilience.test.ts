/** The sandbox on a real database, with a defect in nearly every write. */
import path from 'node:path';
import { expect, test, vi } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

test(
  'finds each planted defect from a smoke test alone, replays that, and confirms a fix',
  { tags: ['postgres'], timeout: RUN_LIMIT_MS },
  async () => {
    const market = openMarket('smoke.mjs', 'market');
    const recording = path.join(market.home, 'run.jsonl.gz');
    const report = await market.test('--faults', 'cut,twice,pair,kill', '--arrival-timeout', '2s', '--save', recording);
    expect(checksIn(report, 'weak')).toEqual([
      'POST /members twice',
      'POST /orders cut',
      'POST /orders kill',
      'POST /orders/*/pay twice',
      'POST /orders/*/pay pair',
      'POST /orders (2) cut',
      'POST /orders (2) kill',
      'POST /orders/*/cancel twice',
      'POST /orders/*/cancel pair',
      'POST /transfers cut',
      'PATCH /product/title pair',
      'PATCH /product/price pair',
      'POST /carts/*/checkout pair',
      'POST /webhook cut',
      'POST /webhook twice',
      'POST /uploads cut',
      'POST /uploads kill',
      'POST /keys pair',
      'POST /shows/*/bookings pair',
      'POST /shows/*/passes pair',
      'POST /lists/*/entries pair',
      'DELETE /lists/* pair',
      'POST /settings pair',
      'POST /comments twice',
      'POST /alarms twice',
      'POST /invoices cut',
      'POST /invoices twice',
      'POST /invoices kill',
      'POST /basket/order cut',
      'POST /basket/order kill',
    ]);
    expect(checksIn(report, 'unclear')).toEqual([]);
    expect(report.findings).toContainEqual(
      expect.objectContaining({
        kind: 'repeated-write',
        when: 'api → db loses the response to COMMIT, after UPDATE wallets',
        rows: expect.arrayContaining([{ subject: 'db: wallets.balance', expected: '−7', seen: '−14' }]),
      }),
    );
    expect(report.findings).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ kind: 'race', when: expect.stringMatching(/^replication is delayed/) }),
        expect.objectContaining({
          when: 'the first waits before INSERT bookings, after SELECT bookings',
          fix: expect.stringMatching(/^Both requests count before either adds its row/),
        }),
        expect.objectContaining({
          kind: 'repeated-write',
          rows: [{ subject: 'db: rings', expected: '1 new row', seen: '2 new rows' }],
        }),
      ]),
    );
    expect((await market.run('--replay', recording)).writes).toEqual(report.writes);

    vi.stubEnv('FIXED', '1');
    const retest = await market.test('--update', '--write', 'POST /transfers', '--faults', 'cut');
    expect(retest.fixed).toEqual([expect.stringMatching(/^Fixed: POST api:8000\/transfers, cut: /)]);
  },
);
