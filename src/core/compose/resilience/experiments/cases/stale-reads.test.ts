/** A cache that two writes reach in another order than the database, or that a failed write has set. */
import { expect, test } from 'vitest';
import type { Row } from '#protocol/store-changes.ts';
import { at, call, Notes, updated } from '../experiments.testing.ts';
import { cacheCutsOf, cacheHoldsOf, invalidationCutsOf } from './cache-points.ts';

const cache = (command: string) => call(command, { to: 'redis', connection: 1 });
const [update, set] = [call('UPDATE posts'), cache('SETEX')];
const outcome = (stored: number, cached: number, clock = 0) => ({
  rows: [updated('posts', { id: 1, likes: 0 }, { likes: stored })],
  shown: [updated('GET /post', { id: 1, likes: 0, clock: 0 }, { likes: cached, clock })],
});
const showing = (before: Row, after: Row) => ({ rows: [], shown: [updated('GET /post', { id: 1, ...before }, after)] });
const learned = (calls = [update, set]) =>
  new Notes([{ request: 'POST /likes', appended: [] }]).learn(0, { rows: outcome(1, 1).rows, calls });

test.each([
  ['after the commit', [update, set], ['UPDATE posts', 'SETEX']],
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

test.each([
  ['inside the transaction', [call('BEGIN'), update, set, call('COMMIT')], ['COMMIT']],
  ['before a single statement', [set, update], ['UPDATE posts']],
  ['after the commit', [update, set], []],
  ['that only clears', [cache('DEL'), update], []],
])('the commit that is cut for a call to a cache %s', (_, calls, cut) => {
  expect(cacheCutsOf(learned(calls).experiments.normalOf(0)).map(({ point }) => point.command)).toEqual(cut);
});

test.each([
  ['shows the value that was rolled back', { ...outcome(0, 1), rows: [] }, 'partial-write'],
  ['shows the old value, beside a clock', { ...outcome(0, 0, 3), rows: [] }, null],
  ['shows that value in a text', showing({ text: '0 likes' }, { text: '1 likes' }), 'partial-write'],
  ['shows another counter in a text', showing({ text: '20 views' }, { text: '21 views' }), null],
  ['shows what a retry has stored', outcome(1, 1), null],
])('the verdict on a failed write whose read %s', (_, seen, kind) => {
  const notes = learned([set, update]);
  const cut = notes.run(
    { write: 0, sent: [0], action: { ...at('cut-before', update), hasReads: true } },
    { ...seen, statuses: [500] },
  );
  expect([notes.experiments.faultOf(cut), notes.experiments.judge(cut).kind]).toEqual(['cut', kind]);
});

test.each([
  ['a failed commit', { ...at('cut-before', update), hasReads: true as const }, [500]],
  ['a simultaneous read', at('read-during', update), [200]],
  ['a second write', at('write-during', set), [200, 200]],
])('a read that fails after %s is no pass', (_, action, statuses) => {
  const notes = learned([set, update]);
  const plan = { write: 0, sent: statuses.map(() => 0) };
  notes.run({ ...plan, action: at('read-around', set) }, outcome(1, 1));
  const doubtAfter = (status: string) => {
    const seen = { ...showing({ '(status)': '200' }, { '(status)': status }), statuses };
    return notes.experiments.judge(notes.run({ ...plan, action }, seen)).doubt?.values;
  };
  expect([doubtAfter('500'), doubtAfter('200')]).toEqual([{ names: 'db: GET /post' }, undefined]);
});

test.each([
  ['ignores', 200, [], ['cut-before DEL', 'cut-before UNLINK']],
  ['reports', 500, [], []],
  ['retries', 200, [cache('DEL')], ['cut-always DEL', 'cut-always UNLINK']],
])('the invalidations that are cut again with reads, if the request %s a failure', (_, status, retries, again) => {
  const notes = learned([update, cache('DEL'), cache('PUBLISH'), cache('UNLINK')]);
  const cut = notes.run(
    { write: 0, sent: [0], action: at('cut-before', cache('DEL')) },
    {
      rows: outcome(1, 1).rows,
      statuses: [status],
      calls: [update, { ...cache('DEL'), isUnserved: true }, ...retries],
    },
  );
  const cuts = invalidationCutsOf(notes.experiments.normalOf(0), [cut], 1);
  expect(cuts.map(({ type, point }) => `${type} ${point.command}`)).toEqual(again);
});

test.each([
  ['shows the old value', outcome(1, 0, 2), 200, 1, 'left-entry'],
  ['shows the new value', outcome(1, 1, 2), 200, 1, undefined],
  ['shows the old value after a failure', outcome(1, 0, 2), 500, 1, undefined],
  ['never shows the new value', outcome(1, 0, 2), 200, 0, undefined],
])('the cause after a failed invalidation, if the read %s', (_, seen, status, usually, trigger) => {
  const notes = learned([update, cache('DEL')]);
  notes.run({ write: 0, sent: [0], action: at('read-around', cache('DEL')) }, outcome(1, usually, 1));
  const action = { ...at('cut-before', cache('DEL')), hasReads: true as const, expiresMs: 100_000 };
  const cut = notes.run({ write: 0, sent: [0], action }, { ...seen, statuses: [status] });
  expect(notes.experiments.causesOf(cut)[0]?.trigger).toBe(trigger);
});

test.each([
  ['has both in another order', { top: 'Benches', next: 'Pond' }, []],
  ['lacks the second', { top: 'Benches', next: null }, ['top']],
])('the stale fields of a list that %s', (_, seen, stale) => {
  const [notes, empty] = [learned(), { top: null, next: null }];
  const plan = { write: 0, sent: [0, 0] };
  notes.run({ write: 0, sent: [0], action: at('read-around', set) }, showing(empty, { top: 'Benches' }));
  notes.run({ ...plan, action: at('read-around', set) }, showing(empty, { top: 'Pond', next: 'Benches' }));
  const race = notes.run({ ...plan, action: at('write-during', set) }, showing(empty, seen));
  expect(notes.experiments.judge(race).differences.map(({ column }) => column)).toEqual(stale);
});
