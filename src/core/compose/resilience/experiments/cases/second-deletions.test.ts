import { expect, test } from 'vitest';
import type { RowChange } from '#protocol/store-changes.ts';
import { at, call, deleted, Notes, updated } from '../experiments.testing.ts';
import { deletesAgain } from './second-deletions.ts';

const reply = deleted('replies', { id: 1 });
const hidden = updated('replies', { id: 1, is_hidden: 0 }, { is_hidden: 1 });
const stated = (state: string) => updated('boards', { id: 1, state: 'busy' }, { state });
const moved = (by: number) => updated('topics', { id: 1, n: 5 }, { n: 5 + by });

test.each<[string, RowChange[], RowChange[], boolean]>([
  ['lowers a count again', [reply, moved(-1)], [reply, moved(-2)], true],
  ['refunds a hidden record again', [hidden, moved(30)], [hidden, moved(60)], true],
  ['also sets another state', [reply, moved(-1), stated('quiet')], [reply, moved(-2), stated('empty')], true],
  ['changes nothing', [reply, moved(-1)], [reply, moved(-1)], false],
  ['raises a version', [reply, moved(1)], [reply, moved(2)], false],
  ['takes one more of a quantity', [moved(-1)], [moved(-2)], false],
  ['removes the next row', [reply, moved(-1)], [reply, deleted('replies', { id: 2 }), moved(-2)], false],
])('a second DELETE that %s', (_, rows, inTurn, isWrong) => {
  const notes = new Notes([{ request: 'DELETE /replies/*', appended: [] }]).learn(0, { rows });
  expect(deletesAgain(notes.experiments.normalOf(0), notes.run({ write: 0, sent: [0, 0] }, { rows: inTurn }))).toBe(
    isWrong,
  );
});

test.each([
  [
    'a seat that a booking has taken',
    { lowered: ['db: topics.n'], counting: ['db: topics.n'] },
    'repeated-write',
    false,
  ],
  ['a version', { lowered: ['db: topics.seats'], counting: ['db: topics.n'] }, null, false],
  ['a number that no other request moves', { lowered: [], counting: [] }, null, true],
])('a second DELETE that adds one to %s', (_, numbers, kind, isInDoubt) => {
  const notes = new Notes([{ request: 'DELETE /replies/*', appended: [] }], numbers);
  const normal = notes.learn(0, { rows: [reply, moved(1)] }).experiments.normalOf(0);
  const inTurn = notes.run({ write: 0, sent: [0, 0] }, { rows: [reply, moved(2)] });
  expect(deletesAgain(normal, inTurn)).toBe(kind !== null || isInDoubt);
  notes.record({ type: 'write-derived', atMs: 0, write: 1, of: 0, isLate: true });
  const judgement = notes.experiments.judge(notes.run({ write: 1, sent: [1] }, { rows: [moved(1)] }));
  expect([judgement.kind, judgement.state]).toEqual([kind, kind ? 'weak' : 'review']);
});

test.each([
  ['DELETE /replies/*', -1, null],
  ['DELETE /replies/*', -2, 'race'],
  ['POST /vouchers/take', -1, 'race'],
])('two users both succeed with %s, and move its count by %i', (request, by, kind) => {
  const rows = [reply, moved(-1)];
  const notes = new Notes([{ request, appended: [] }]).learn(0, { rows });
  notes.record({ type: 'write-derived', atMs: 0, write: 1, of: 0 });
  notes.run({ write: 0, sent: [1] }, { rows });
  notes.run({ write: 0, sent: [1, 0] }, { rows, statuses: [200, 404] });
  const race = notes.run(
    { write: 0, sent: [0, 1], action: at('hold', call('DELETE replies')) },
    { rows: [reply, moved(by)] },
  );
  expect(notes.experiments.judge(race).kind).toBe(kind);
});

test('deletions of two records must not both succeed if one record stays', () => {
  const rows = [deleted('replies', { id: 2 })];
  const notes = new Notes([{ request: 'DELETE /replies/*', appended: [] }]).learn(0, { rows: [reply] });
  notes.record({ type: 'write-derived', atMs: 0, write: 1, of: 0 });
  notes.run({ write: 0, sent: [1] }, { rows });
  notes.run({ write: 0, sent: [1, 0] }, { rows, statuses: [200, 409] });
  const race = notes.run({ write: 0, sent: [0, 1], action: at('hold', call('DELETE replies')) }, { rows });
  expect(notes.experiments.judge(race).kind).toBe('race');
});
