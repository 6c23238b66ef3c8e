import { expect, test } from 'vitest';
import type { RowChange } from '#protocol/store-changes.ts';
import { at, call, inserted, Notes, updated } from '../experiments.testing.ts';
import { killsOf } from '../cases/kill-points.ts';
import { writeRowsOf } from '../report/write-results.ts';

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
  const experiment = notes.run(
    { write: 0, sent: [0, 0], action: { ...action, isRetried: true } },
    { rows, calls, statuses: [502, status] },
  );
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

test('the time in a key may end the lock only if something reads it', () => {
  const after = (...commands: string[]) =>
    verdict(learned(), [key(false, { taken: 1_767_261_900 })], 409, commands.map(redis));
  expect([after('SET', 'SET'), after('SET', 'GET'), after('EVAL')]).toEqual(['left-key', undefined, undefined]);
});

test('the row of a timer is neither a lock nor its deadline', () => {
  const [sample, timer] = [inserted('samples', { id: 1, at: 1_767_261_900 }), call('INSERT samples', { isJob: true })];
  expect(verdict(learned(), [sample, key(false)], 409, [timer])).toBe('left-key');
  expect(verdict(learned(), [inserted('samples', { id: 1 }), key(true)], 409, [timer])).toBeUndefined();
});

test('a key that keeps nothing out may be a note', () => {
  expect(verdict(learned(), [row, key(false)], 200)).toBeUndefined();
});

test('a lock may be a hash that a script has made', () => {
  const notes = learned([redis('EVAL'), store, redis('DEL')]);
  expect(killsOf(notes.experiments.normalOf(0), () => true)).toHaveLength(1);
  expect(verdict(notes, [row, key(false, { field: 'owner' })], 429)).toBe('left-key');
});

test('a write that cannot be repeated is rightly refused only once it has been stored', () => {
  expect(verdict(learned(LOCK, [200, 409]), [row, key(false)], 409)).toBeUndefined();
  expect(verdict(learned(LOCK, [200, 409]), [key(false)], 409)).toBe('left-key');
});

test('a counter is wrong if the next request does not set its expiry either', () => {
  expect(verdict(learned(LIMIT), [row, key(false)], 200, [redis('INCR'), store])).toBe('left-key');
  expect(verdict(learned(LIMIT), [row, key(false)], 200, LIMIT)).toBeUndefined();
});

const move = call('UPDATE invoices');
const invoice = (state: string, second = 0, more = {}) =>
  updated('invoices', { id: 1, state: 'open', at: '' }, { state, at: `2026-01-01 10:00:0${second}`, ...more });

function booking(first = invoice('booked', 1), second = invoice('booked', 2), hasIdentity = false): Notes {
  const calls = [call('INSERT locks'), move, store];
  const notes = new Notes([{ request: 'POST /book', appended: [], ...(hasIdentity && { hasIdentity }) }]);
  return notes.learn(0, { rows: [first, row], calls }, { rows: [second, row], calls });
}

test('a row or a state that keeps the retry out is a lock, whatever its time of change', () => {
  expect(verdict(booking(), [inserted('locks', { id: 1 })], 409)).toBe('left-row');
  expect(verdict(booking(), [invoice('booking')], 409)).toBe('left-row');
  expect(verdict(booking(), [invoice('booked'), row], 200)).toBeUndefined();
});

test.each(['2026-01-01 10:05:00+00', 1_767_261_900])(
  'a lock with the time %s is neither accused nor passed',
  (until) => {
    const notes = booking();
    expect(verdict(notes, [invoice('booking', 0, { until })], 409)).toBeUndefined();
    notes.record({ type: 'write-tested', atMs: 0, write: 0, fault: 'kill' });
    expect(writeRowsOf(notes.experiments, 0)[0]?.cells).toMatchObject([
      { state: 'unclear', said: [{ text: 'resilience.write.lease' }] },
    ]);
  },
);

const message = (push: string, id = 1) => inserted('messages', { id, push });
const [SAVE, ENQUEUE] = [call('INSERT messages'), redis('LPUSH')];
const SEND = call('UPDATE messages', { from: 'worker', isJob: true });

test.each([
  ['takes a second request for a duplicate, and queues no job for it', [], 'pending', 'lost-work'],
  ['takes it for a duplicate, and queues the job', [], 'sent', null],
  ['stores a second request too', [message('sent', 2)], 'pending', null],
])('a write leaves its row pending, and %s', (_, second, push, kind) => {
  const notes = new Notes([{ request: 'POST /messages', appended: [] }]);
  notes.learn(0, { rows: [message('sent')], calls: [SAVE, ENQUEUE, SEND] });
  notes.run({ write: 0, sent: [0, 0] }, { rows: [message('sent'), ...second] });
  const [action, calls] = [at('cut-before', ENQUEUE), [SAVE, { ...ENQUEUE, isUnserved: true as const }]];
  const cut = notes.run({ write: 0, sent: [0], action }, { rows: [message('pending')], calls, statuses: [500] });
  const retry = notes.run(
    { write: 0, sent: [0, 0], action: { ...action, isRetried: true } },
    { rows: [message(push), ...second], calls: [...calls, SAVE], statuses: [500, 200] },
  );
  const { experiments } = notes;
  expect([cut, retry].map((one) => experiments.judge(one).kind)).toEqual([null, kind]);
});
