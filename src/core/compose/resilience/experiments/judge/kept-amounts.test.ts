import { describe, expect, test } from 'vitest';
import { at, call, inserted, Notes, updated } from '../experiments.testing.ts';

const wallet = (id: number, by: number) => updated('wallets', { id, balance: 100 }, { balance: 100 + by });
const [BEGIN, MOVE, END] = [call('INSERT orders'), call('UPDATE wallets'), call('UPDATE orders')];
const [DEBIT, CREDIT] = [wallet(1, -7), wallet(2, 7)];

describe.each([
  ['open', 'done', 'failed'],
  [0, 1, 2],
])('with the states %s, %s and %s', (open, done, failed) => {
  test.each([
    ['keeps its first state and its reservation', [DEBIT], open, [DEBIT], null],
    ['gives up, and gives the amount back', [DEBIT], failed, [], null],
    ['gives up, and keeps the amount', [DEBIT], failed, [DEBIT], 'partial-write'],
    ['has made half of a transfer', [DEBIT, CREDIT], open, [DEBIT], 'partial-write'],
    ['has made half of a transfer with a fee', [DEBIT, wallet(2, 6)], open, [DEBIT], 'partial-write'],
    ['gives up, and keeps a credit', [CREDIT], failed, [CREDIT], 'partial-write'],
    ['gives up, and has counted its attempt', [wallet(2, 1)], failed, [wallet(2, 1)], null],
    ['has made all of a transfer', [DEBIT, CREDIT], open, [DEBIT, CREDIT], null],
  ])('a failed request that %s', (_, usual, status, kept, kind) => {
    const notes = new Notes([{ request: 'POST /', appended: [] }]);
    notes.learn(0, { rows: [...usual, inserted('orders', { id: 1, status: done })], calls: [BEGIN, MOVE, END] });
    const calls = [BEGIN, MOVE, { ...END, isUnserved: true as const }, ...(status === failed ? [END] : [])];
    const seen = { rows: [...kept, inserted('orders', { id: 1, status })], calls, statuses: [500] };
    expect(notes.experiments.judge(notes.run({ write: 0, sent: [0], action: at('cut-before', END) }, seen)).kind).toBe(
      kind,
    );
  });
});

test('a failed request may give two reservations back, and so raise each version twice', () => {
  const products = (changed: object) =>
    [1, 2].map((id) => updated('products', { id, stock: 5, version: 1 }, { version: 3, ...changed }));
  const updates = Array.from({ length: 4 }, () => call('UPDATE products'));
  const notes = new Notes([{ request: 'POST /', appended: [] }]).learn(0, {
    rows: [...products({ stock: 4 }), inserted('orders', { id: 1, status: 'done' })],
    calls: [BEGIN, ...updates, END],
  });
  const rows = [...products({}), inserted('orders', { id: 1, status: 'failed' })];
  const calls = [BEGIN, { ...END, isUnserved: true as const }, ...updates, END];
  const cut = notes.run({ write: 0, sent: [0], action: at('cut-before', END) }, { rows, calls, statuses: [500] });
  expect(notes.experiments.judge(cut).kind).toBeNull();
});

test.each([
  ['has taken an amount, and not queued its job', [DEBIT], call('LPUSH', { to: 'redis' }), 'weak'],
  ['has taken nothing', [], call('LPUSH', { to: 'redis' }), 'review'],
  ['has not reached the provider that calls back', [DEBIT], call('POST /pay', { to: 'bank', isHttp: true }), 'review'],
])('only a job ends the first state of a failed request that %s', (_, moved, handover, state) => {
  const rowsIn = (status: string) => [...moved, inserted('orders', { id: 1, status })];
  const notes = new Notes([{ request: 'POST /', appended: [] }]);
  notes.learn(0, { rows: rowsIn('done'), calls: [BEGIN, handover, { ...END, from: 'worker', isJob: true }] });
  const seen = { rows: rowsIn('open'), calls: [BEGIN, { ...handover, isUnserved: true as const }], statuses: [500] };
  const cut = notes.run({ write: 0, sent: [0], action: at('cut-before', handover) }, seen);
  expect(notes.experiments.judge(cut).state).toBe(state);
});
