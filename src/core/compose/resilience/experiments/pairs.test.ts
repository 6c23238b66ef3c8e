import { expect, test } from 'vitest';
import { at, call, deleted, inserted, Notes } from './experiments.testing.ts';
import { pairsOf, unpreparedPairsOf } from './pairs.ts';

const WRITES = ['POST /a', 'POST /b'].map((request) => ({ request, appended: [] }));

test.each([
  ['each looks at the table of the other', 'SELECT categories', 'SELECT products', [[0, 1]]],
  ['one would have removed the row of the other', 'SELECT categories', 'DELETE products', [[0, 1]]],
  ['only one looks, and so always comes first', 'SELECT categories', 'SELECT users', []],
])('writes to different tables, of which %s', (_, first, second, chosen) => {
  const { experiments } = new Notes(WRITES)
    .learn(0, { rows: [inserted('products', { id: 1 })], calls: [call(first), call('INSERT products')] })
    .learn(1, { rows: [deleted('categories', { id: 1 })], calls: [call(second), call('DELETE categories')] });
  expect(pairsOf(experiments, [0, 1]).chosen).toEqual(chosen);
});

test('a pair whose order cannot be prepared is named, unless it has run from the state of its other write', () => {
  const rows = [inserted('orders', { id: 1 })];
  const notes = new Notes(WRITES).learn(0, { rows }).learn(1, { rows });
  notes.run({ write: 0, sent: [0, 1] }, { rows });
  expect(unpreparedPairsOf(notes.experiments)).toEqual([]);
  notes.run({ write: 0, sent: [1, 0] }, { rows: [], isInForce: false });
  expect(unpreparedPairsOf(notes.experiments)).toEqual([{ request: 'POST /a', other: 'POST /b' }]);
  notes.run({ write: 1, sent: [1, 0], action: at('hold', call('INSERT orders')) }, { rows });
  expect(unpreparedPairsOf(notes.experiments)).toEqual([]);
});

test('a poll that falls into the experiments of both writes makes no pair', () => {
  const polls = [call('SELECT exports'), call('SELECT imports')];
  const notes = new Notes(WRITES);
  for (const [write, table] of ['exports', 'imports'].entries())
    notes.learn(write, { rows: [inserted(table, { id: 1 })], calls: [call(`INSERT ${table}`), ...polls] });
  expect(pairsOf(notes.experiments, [0, 1]).chosen).toHaveLength(1);
  notes.run({ write: 0, sent: [] }, { rows: [], calls: polls });
  expect(pairsOf(notes.experiments, [0, 1]).chosen).toEqual([]);
});

test('a join makes a pair, and one that only a view may connect comes last', () => {
  const notes = new Notes(['a', 'b', 'c', 'd'].map((request) => ({ request, appended: [] })));
  for (const [write, joins] of [['*'], ['t0'], ['t0'], []].entries()) {
    const calls = [
      call('SELECT people', { joins }),
      ...(write === 0 ? [call('SELECT t2')] : []),
      call(`INSERT t${write}`),
    ];
    notes.learn(write, { rows: [inserted(`t${write}`, { id: 1 })], calls });
  }
  expect(pairsOf(notes.experiments, [0, 1, 2, 3]).chosen).toEqual([
    [0, 2],
    [0, 1],
  ]);
});
