/** Two writes that reach a cache in another order than the database. */
import { expect, test } from 'vitest';
import { at, call, Notes, updated } from './experiments.testing.ts';
import { cacheHoldsOf } from './points.ts';

const cache = (command: string) => call(command, { to: 'redis', connection: 1 });
const [update, set] = [call('UPDATE posts'), cache('SETEX')];
const outcome = (stored: number, cached: number, clock = 0) => ({
  rows: [updated('posts', { id: 1, likes: 0 }, { likes: stored })],
  shown: [updated('GET /post', { id: 1, likes: 0, clock: 0 }, { likes: cached, clock })],
});
const learned = (calls = [update, set]) =>
  new Notes([{ request: 'POST /likes', appended: [] }]).learn(0, { rows: outcome(1, 1).rows, calls });

test.each([
  ['after the commit', [update, set], ['SETEX']],
  ['under the lock of its row', [call('BEGIN'), update, set, call('COMMIT')], []],
  ['that only clears', [update, cache('DEL')], []],
])('whether a call to a cache %s is held', (_, calls, held) => {
  expect(cacheHoldsOf(learned(calls).experiments.normalOf(0)).map(({ point }) => point.command)).toEqual(held);
});

test.each([
  ['shows the first', outcome(2, 1, 3), 2, ['likes']],
  ['shows the second, beside a clock', outcome(2, 2, 3), 2, []],
  ['agrees with rows in which the first has won', outcome(1, 1, 3), 2, []],
  ['shows the first in turn too', outcome(2, 1, 3), 1, []],
])('the stale fields of a read that %s', (_, seen, cachedInTurn, stale) => {
  const notes = learned();
  notes.run({ write: 0, sent: [0], action: at('read-around', set) }, outcome(1, 1, 1));
  notes.run({ write: 0, sent: [0, 0], action: at('read-around', set) }, outcome(2, cachedInTurn, 2));
  const race = notes.run({ write: 0, sent: [0, 0], action: at('write-during', set) }, seen);
  expect(notes.experiments.judge(race).differences.map(({ column }) => column)).toEqual(stale);
});
