import { expect, test } from 'vitest';
import type { RowChange } from '#protocol/store-changes.ts';
import { at, call, inserted, Notes } from './experiments.testing.ts';
import { killsOf } from './points.ts';

const redis = (command: string) => call(command, { to: 'redis', connection: 1 });
const [store, row] = [call('INSERT exports'), inserted('exports', { id: 1 })];
const key = (expires: boolean, more = {}) => inserted('redis.lock', { key: 'lock', ...more, value: 1, expires });
const [LOCK, LIMIT] = [
  [redis('SET'), store, redis('DEL')],
  [redis('INCR'), redis('EXPIRE'), store],
];

function learned(calls = LOCK, inTurn = [200, 200]): Notes {
  const notes = new Notes([{ request: 'POST /exports', appended: [] }]).learn(0, { rows: [row], calls });
  notes.run({ write: 0, sent: [0, 0] }, { rows: [row], statuses: inTurn });
  return notes;
}

/** The verdict after a kill before the key's end, and a second request that gets `status` and makes `calls`. */
function verdict(notes: Notes, rows: RowChange[], status: number, calls = [store]): string | undefined {
  const [action = at('kill', store)] = killsOf(notes.experiments.normalOf(0), () => true);
  const experiment = notes.run({ write: 0, sent: [0, 0], action }, { rows, calls, statuses: [502, status] });
  return notes.experiments.causesOf(experiment)[0]?.trigger;
}

test('a service is killed before it ends a key that it has created, but not before it clears a cache', () => {
  const killsIn = (calls: typeof LOCK) =>
    killsOf(learned(calls).experiments.normalOf(0), () => true).map(({ point }) => point.command);
  expect([LOCK, LIMIT, [store, redis('DEL')]].map(killsIn)).toEqual([['DEL'], ['EXPIRE'], []]);
});

test('a lock that keeps the next request out is wrong, unless it expires', () => {
  expect(verdict(learned(), [row, key(false)], 409)).toBe('left-key');
  expect(verdict(learned(), [row, key(true)], 409)).toBeUndefined();
});

test('a key that keeps nothing out may be a note, and a hash may be a job', () => {
  expect(verdict(learned(), [row, key(false)], 200)).toBeUndefined();
  expect(verdict(learned(), [row, key(false, { field: 'state' })], 409)).toBeUndefined();
});

test('a write that cannot be repeated is rightly refused only once it has been stored', () => {
  expect(verdict(learned(LOCK, [200, 409]), [row, key(false)], 409)).toBeUndefined();
  expect(verdict(learned(LOCK, [200, 409]), [key(false)], 409)).toBe('left-key');
});

test('a counter is wrong if the next request does not set its expiry either', () => {
  expect(verdict(learned(LIMIT), [row, key(false)], 200, [redis('INCR'), store])).toBe('left-key');
  expect(verdict(learned(LIMIT), [row, key(false)], 200, LIMIT)).toBeUndefined();
});
