import { expect, test } from 'vitest';
import type { RowChange } from '#protocol/store-changes.ts';
import { at, call, inserted, Notes, updated } from '../experiments.testing.ts';
import { addsCause } from '../judge/confirmation.ts';

const wallet = (id: number, by: number) => updated('wallets', { id, balance: 100 }, { balance: 100 + by });
const entry = (result: string | number, id = 900) => inserted('entries', { id, status: result });
const [MOVE, LOG] = [call('UPDATE wallets'), call('INSERT entries')];
const MOVED = [wallet(1, -7), wallet(2, 7)];

test.each<[string, RowChange[], boolean, string | null]>([
  ['leaves nothing else', [], false, null],
  ['has debited without a credit', [wallet(1, -7)], false, 'partial-write'],
  ['has moved the amount, where that row is the state of the transfer', MOVED, true, null],
])('a request notes its failure in a shared table, and %s', (_, rows, isUpdated, kind) => {
  const notes = new Notes(['a', 'b', 'c'].map((path) => ({ request: `POST /${path}`, appended: ['db: entries'] })));
  const calls = isUpdated ? [LOG, MOVE, MOVE, call('UPDATE entries')] : [MOVE, MOVE, LOG];
  notes.learn(0, { rows: [...MOVED, entry('done')], calls });
  const plan = { write: 0, sent: [0], action: at('cut-before', MOVE) };
  expect(notes.experiments.judge(notes.run(plan, { rows: [...rows, entry('failed')], statuses: [500] })).kind).toBe(
    kind,
  );
});

test.each([
  ['api', null],
  ['worker', 'repeated-write'],
])('after a second delivery, %s adds another row with status 200', (from, kind) => {
  const calls = [MOVE, { ...LOG, from, isJob: true as const }];
  const notes = new Notes([{ request: 'POST /', appended: [], hasIdentity: true }]);
  notes.learn(0, { rows: [...MOVED, entry(200)], calls });
  const again = notes.run({ write: 0, sent: [0, 0] }, { rows: [...MOVED, entry(200), entry(200, 901)], calls });
  expect(notes.experiments.judge(again).kind).toBe(kind);
});

const count = (from: number, by = 1) => updated('redis.stats', { key: 'stats', value: from }, { value: from + by });
const order = inserted('orders', { id: 900 });
const [RAISE, ORDER] = [call('HINCRBY', { to: 'redis' }), call('INSERT orders')];
const counting = (writers: number, counted: RowChange) =>
  new Notes(
    ['a', 'b', 'c'].map((path, index) => ({
      request: `POST /${path}`,
      appended: index < writers ? ['redis: stats'] : [],
    })),
  ).learn(0, { rows: [order, counted], calls: [ORDER, RAISE] });
const uncounted = { write: 0, sent: [0], action: at('cut-before', RAISE) };

test.each([
  ['three writes raise by one', 3, count(4), true],
  ['two writes raise by one', 2, count(4), undefined],
  ['this write raises by an amount', 3, count(4, 25), undefined],
])('whether a lost count is shared, if %s', (_, writers, counted, isShared) => {
  const notes = counting(writers, counted);
  const cut = notes.run(uncounted, { rows: [order], calls: [ORDER, { ...RAISE, isUnserved: true }] });
  expect(notes.experiments.causesOf(cut)).toEqual([{ kind: 'lost-work', places: ['redis: stats'], isShared }]);
});

test.each([
  ['the same count', [order], false],
  ['its order too', [], true],
])('whether a repeat needs a full wait, if it lacks %s', (_, rows, needsWait) => {
  const notes = counting(3, count(4));
  const first = notes.run(uncounted, { rows: [order] });
  const repeat = { ...first, changes: notes.values.encode(rows) };
  expect(addsCause(notes.experiments, repeat)).toBe(needsWait);
});
