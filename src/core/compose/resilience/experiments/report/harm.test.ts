import { expect, test } from 'vitest';
import { writeFindingsOf } from '../../result/write-findings.ts';
import { englishText } from '../../texts/texts.ts';
import { at, call, inserted, Notes, updated, type Seen } from '../experiments.testing.ts';
import { statementOrderOf } from './statement-order.ts';
import { writeRowsOf } from './write-results.ts';

const [order, hold] = [inserted('orders', { id: 1 }), inserted('holds', { id: 1 })];
const stock = (left: number) => updated('stock', { id: 1, left: 10 }, { left });
const calls = ['INSERT orders', 'COMMIT', 'INSERT holds', 'UPDATE stock'].map((command) => call(command));

/** The findings of a write whose cuts before these calls have these outcomes. */
function findingsAfter(...cuts: [command: string, Seen][]) {
  const [notes, whole] = [
    new Notes([{ request: 'POST /orders', appended: [] }]),
    { rows: [order, hold, stock(7)], calls },
  ];
  notes.learn(0, whole);
  for (const [command, seen] of [...cuts, ...cuts])
    notes.run({ write: 0, sent: [0], action: at('cut-before', call(command)) }, { calls, ...seen });
  notes.run({ write: 0, sent: [0] }, whole);
  notes.record({ type: 'write-tested', atMs: 0, write: 0, fault: 'cut' });
  return writeFindingsOf(writeRowsOf(notes.experiments, 0));
}

test.each<[string, Seen]>([
  ['The user is told that it worked, but db: holds is missing an entry', { rows: [order, stock(7)] }],
  ['The user is told that it worked, but db: stock.left is 3 too high', { rows: [order] }],
  ['Afterwards, db: stock.left is 3 too low', { rows: [order, hold, stock(4)] }],
])('%s', (harm, seen) => {
  expect(findingsAfter(['INSERT holds', seen]).flatMap(({ writes }) => writes?.harm.map(englishText))).toEqual([harm]);
});

test('of the cuts with one cause, the finding describes that with a wrong amount', () => {
  const [finding, ...others] = findingsAfter(
    ['INSERT holds', { rows: [order, stock(7)] }],
    ['UPDATE stock', { rows: [order] }],
  );
  expect(others).toEqual([]);
  expect([...(finding?.writes?.harm ?? []), ...(finding?.writes?.order ?? [])].map(englishText)).toEqual([
    'The user is told that it worked, but db: stock.left is 3 too high',
    'before: INSERT orders, COMMIT, INSERT holds',
    'the fault meets UPDATE stock',
  ]);
});

test('a race lists the statements of each request in their order', () => {
  const steps = [
    [1, 'SELECT stock'],
    [2, 'SELECT stock'],
    [2, 'INSERT holds'],
    [2, 'INSERT holds'],
    [1, 'INSERT holds'],
  ] as const;
  const race = new Notes([]).run({ write: 0, sent: [0, 0], action: at('hold', call('INSERT holds')) }, { rows: [] });
  expect(
    statementOrderOf({ ...race, order: steps.map(([side, command]) => ({ to: 'db', side, command })) }).map(
      englishText,
    ),
  ).toEqual([
    'first request: SELECT stock',
    'second request: SELECT stock, INSERT holds ×2',
    'first request: INSERT holds',
  ]);
});
