import { expect, test } from 'vitest';
import type { RowChange } from '#protocol/store-changes.ts';
import { deleted, inserted, Notes, updated } from '../experiments.testing.ts';
import { countsAgain } from './second-counts.ts';

const moved = (column: string, by: number) => updated('posts', { id: 1, [column]: 5 }, { [column]: 5 + by });
const [like, unlike] = [inserted('post_likes', { id: 70 }), deleted('post_likes', { id: 70 })];
const tip = inserted('tips', { id: 70, cents: 30 });
const learned = (rows: RowChange[]) => new Notes([{ request: 'POST /', appended: [] }]).learn(0, { rows });

test.each<[string, RowChange[], string, number, RowChange[], boolean]>([
  ['counts its one like again', [like], 'likeCount', 1, [], true],
  ['takes its one like off again', [unlike], 'likes', -1, [], true],
  ['counts its one follower again', [inserted('follows', { id: 70 })], 'followers_count', 1, [], true],
  ['credits its one tip again', [tip], 'balance', 30, [], true],
  ['adds and counts another like', [like], 'likes', 1, [inserted('post_likes', { id: 71 })], false],
  ['counts another view of one viewer', [inserted('viewers', { id: 70 })], 'views', 1, [], false],
  ['raises a version', [like], 'version', 1, [], false],
  ['moves an amount that its row does not hold', [tip], 'balance', 40, [], false],
  ['records the amount elsewhere', [tip], 'balance', 30, [inserted('entries', { id: 71 })], false],
  ['has another count for its rows', [like, { ...moved('unique_likes', 1), table: 'stats' }], 'likes', 1, [], false],
])('a repeat that %s', (_, once, column, by, more, isWrong) => {
  const rows = [...once, moved(column, by)];
  const notes = learned(rows);
  const inTurn = notes.run({ write: 0, sent: [0, 0] }, { rows: [...once, moved(column, 2 * by), ...more] });
  expect(countsAgain(notes.experiments.normalOf(0), inTurn, rows)).toBe(isWrong);
});

test('a repeat that raises the count, and leaves its row alone, is a repeated write', () => {
  const notes = learned([like, moved('likes', 1)]);
  notes.record({ type: 'write-derived', atMs: 0, write: 1, of: 0, isLate: true, isCounted: true });
  const again = notes.run({ write: 1, sent: [1] }, { rows: [moved('likes', 1)] });
  expect(notes.experiments.judge(again).kind).toBe('repeated-write');
});

test.each([
  ['an audit trail', { action: 'tip' }, true],
  ['a ledger', { cents: 30 }, false],
])('a repeat credits its one tip again, and appends to %s that three writes share', (_, cells, isWrong) => {
  const entry = (id: number) => inserted('entries', { id, ...cells });
  const rows = [tip, moved('balance', 30), entry(80)];
  const writes = ['a', 'b', 'c'].map((path) => ({ request: `POST /${path}`, appended: ['db: entries'] }));
  const notes = new Notes(writes).learn(0, { rows });
  const inTurn = notes.run({ write: 0, sent: [0, 0] }, { rows: [tip, moved('balance', 60), entry(80), entry(81)] });
  const normal = notes.experiments.normalOf(0);
  expect([countsAgain(normal, inTurn), countsAgain(normal, inTurn, rows)]).toEqual([true, isWrong]);
});
