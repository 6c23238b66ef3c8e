import { expect, test } from 'vitest';
import type { RowChange } from '#protocol/store-changes.ts';
import { at, call, deleted, inserted, Notes } from '../experiments.testing.ts';
import { pairsOf, takesEffect, unpreparedPairsOf } from './pairs.ts';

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

/** Each write inserts into a table of its own, unless `rows` says otherwise. */
function firstPairOf(reads: string[][], rows: Record<number, RowChange[]> = {}) {
  const notes = new Notes(reads.map((_, write) => ({ request: `POST /${write}`, appended: [] })));
  for (const [write, own] of reads.entries()) {
    const calls = [call('SELECT t0', { joins: ['t1', 't2', 't3'] }), ...own.map((command) => call(command))];
    notes.learn(write, { rows: rows[write] ?? [inserted(`t${write}`, { id: 50 })], calls });
  }
  return pairsOf(notes.experiments, [...reads.keys()]).chosen[0];
}

test('a query that every write makes counts for less than one that few make', () => {
  expect(firstPairOf([[], [], [], []])).toEqual([0, 1]);
  expect(firstPairOf([[], ['SELECT t3'], [], ['DELETE t1']])).toEqual([1, 3]);
});

test('a write that refers to a row comes first beside the one that deletes it', () => {
  const pairWith = (owner_id: number) =>
    firstPairOf([[], [], [], []], { 0: [inserted('t0', { id: 9, owner_id })], 3: [deleted('t3', { id: 9 })] });
  expect(pairWith(8)).toEqual([0, 1]);
  expect(pairWith(9)).toEqual([0, 3]);
});

test('the writes of one record do not use up the pairs of the others', () => {
  const writes = [...Array(9).keys()];
  const notes = new Notes(writes.map((write) => ({ request: `POST /${write}`, appended: [] })));
  for (const id of writes)
    notes.learn(id, { rows: [id < 7 ? deleted('orders', { id: 1 }) : inserted('notes', { id })] });
  const { chosen, leftOut } = pairsOf(notes.experiments, writes);
  expect([chosen.length, chosen.at(-1), leftOut]).toEqual([21, [7, 8], 1]);
});

test('a write takes no effect if only the keys of its queue change, unless it never changes more', () => {
  const [order, job] = [inserted('orders', { id: 1 }), inserted('redis.jobs', { key: 'jobs' })];
  const calls = [call('LPUSH', { to: 'redis' }), call('BRPOP', { from: 'worker', to: 'redis', isJob: true })];
  const { experiments, values } = new Notes(WRITES)
    .learn(0, { rows: [order, job], calls })
    .learn(1, { rows: [job], calls });
  const effectsOf = (write: number) =>
    [[order], [job], []].map((rows) => takesEffect(experiments.normalOf(write), values.encode(rows)));
  expect([effectsOf(0), effectsOf(1)]).toEqual([
    [true, false, false],
    [true, true, false],
  ]);
});
