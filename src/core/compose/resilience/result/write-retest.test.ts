import { expect, test } from 'vitest';
import { compareWrites, writeEntriesOf } from '../baseline/write-entries.ts';
import { at, call, Notes, updated } from '../experiments/experiments.testing.ts';
import { writeRowsOf } from '../experiments/report/write-results.ts';
import type { WriteRow, WriteWeakness } from '../experiments/model/write-row.ts';
import { message } from '../message.ts';
import type { Setup } from '../recording/experiment-events.ts';
import type { ResilienceReport } from './report.ts';
import { writeFindingsOf } from './write-findings.ts';
import { retestedWrites, stillOpen, withRetests } from './write-retest.ts';

const [price, stock, update] = [call('SELECT prices'), call('SELECT stock'), call('UPDATE stock')];
const taking = (count: number) => ({
  rows: [updated('stock', { id: 1, count: 9 }, { count: 9 - count })],
  calls: [price, stock, update],
});
const shop = () =>
  new Notes(['POST /buy', 'POST /reserve'].map((request) => ({ request, appended: [] })))
    .learn(0, taking(1))
    .learn(1, taking(1));

type Second = Setup | 'reserve';

/** Races `POST /buy` with each second request. Those in `losing` lose an update. */
function raced(seconds: Second[], { losing = [] as Second[], isNarrowed = false } = {}): WriteRow[] {
  const notes = shop();
  const reason = message('resilience.write.untested.excluded');
  if (isNarrowed) notes.record({ type: 'write-untested', atMs: 0, write: 1, reason });
  for (const [index, setup] of seconds.entries()) {
    const other = setup === 'reserve' ? 1 : 2 + index;
    if (setup !== 'reserve') notes.record({ type: 'write-derived', atMs: 0, write: other, of: 0, setup });
    const plan = { write: 0, sent: [0, other] };
    notes.run(plan, taking(2));
    for (const _ of [1, 2]) notes.run({ ...plan, action: at('hold', update) }, taking(losing.includes(setup) ? 1 : 2));
  }
  notes.learn(0, taking(1)).record({ type: 'write-tested', atMs: 0, write: 0, fault: 'pair' });
  return writeRowsOf(notes.experiments, 0).map((row, write) => (write === 0 ? row : { ...row, cells: [] }));
}

function cut(read: typeof price, taken: number): WriteRow[] {
  const notes = shop();
  const calls = [price, stock, update].map((one) => (one === read ? { ...one, isUnserved: true as const } : one));
  for (const _ of [1, 2])
    notes.run(
      { write: 0, sent: [0], action: { ...at('cut-before', read), isRead: true } },
      { ...taking(taken), calls },
    );
  notes.learn(0, taking(1)).record({ type: 'write-tested', atMs: 0, write: 0, fault: 'cut' });
  return writeRowsOf(notes.experiments, 0);
}

const losing = (...seconds: Second[]) => raced(seconds, { losing: seconds });
const alsoChanging = (place: string) => (row: WriteRow) => ({ ...row, changes: [...row.changes, place] });
const narrowed = raced(['users'], { isNarrowed: true });

test.each([
  ['the same setup', losing('users'), raced(['texts', 'users']), [1, 0, 0]],
  ['only another setup', losing('users'), raced(['texts']), [0, 1, 1]],
  ['the same pair', losing('reserve'), raced(['reserve']), [1, 0, 0]],
  ['a pair that is left out', losing('reserve'), raced(['users']), [0, 1, 1]],
  ['only one write of the pair', losing('reserve'), narrowed, [0, 0, 1]],
  ['one of two races of a write', losing('reserve', 'users'), narrowed, [1, 0, 1]],
  ['a cut of the same read', cut(price, 9), cut(price, 1), [1, 0, 0]],
  ['a write that lacks another of its tables', cut(price, 9).map(alsoChanging('db: funds')), cut(price, 1), [0, 1, 1]],
  ['a write that no longer sets a cache', cut(price, 9).map(alsoChanging('redis: price')), cut(price, 1), [1, 0, 0]],
  [
    'one write fewer on its route',
    [...cut(price, 9), { ...cut(price, 1)[0], request: 'POST /buy (2)' } as WriteRow],
    cut(price, 1),
    [0, 1, 1],
  ],
  ['only a cut of another read', cut(price, 9), cut(stock, 1), [0, 1, 1]],
])('fixed, unconfirmed and open weak spots after a retest with %s', (_, before, writes, counts) => {
  const rows = withRetests(before, writes);
  const { fixed, unconfirmed } = retestedWrites(rows);
  const open = stillOpen(before, rows).flatMap(({ cells }) => cells.flatMap(({ weaknesses }) => weaknesses));
  expect([fixed.length, unconfirmed.length, open.length]).toEqual(counts);
  expect(compareWrites(writeEntriesOf(before), { writes } as ResilienceReport)).toMatchObject({ fixed, unconfirmed });
});

test('a second retest does not confirm what the first could not', () => {
  const before = cut(price, 9).map(alsoChanging('db: funds'));
  const first = withRetests(before, cut(price, 1));
  const { fixed, unconfirmed } = retestedWrites(withRetests([...first, ...stillOpen(before, first)], cut(price, 1)));
  expect([fixed.length, unconfirmed.length]).toEqual([0, 1]);
});

test.each([
  ['still changes its tables', [], [1, 0]],
  ['has lost one', ['db: funds'], [0, 1]],
])('a race that showed only in its responses, if the write %s', (_, further, counts) => {
  const before = varied(losing('users'), { places: [] }).map((row) => ({
    ...row,
    changes: [...row.changes, ...further],
  }));
  const { fixed, unconfirmed } = retestedWrites(withRetests(before, raced(['users'])));
  expect([fixed.length, unconfirmed.length]).toEqual(counts);
});

test('a finding says how its two requests differ', () => {
  expect(writeFindingsOf(losing('fields'))[0]?.seen).toContainEqual(message('resilience.write.setup.fields'));
});

/** Replaces each weak spot with these variants of it. */
const varied = (rows: WriteRow[], ...variants: Partial<WriteWeakness>[]): WriteRow[] =>
  rows.map((row) => ({
    ...row,
    cells: row.cells.map((cell) => ({
      ...cell,
      weaknesses: cell.weaknesses.flatMap((one) => variants.map((variant) => ({ ...one, ...variant }))),
    })),
  }));
const second = (rows: WriteRow[]): WriteRow[] =>
  varied(rows, { requests: ['POST /buy (2)'] }).map((row) => ({ ...row, request: `${row.request} (2)` }));
const [weak, fine] = [losing('users'), raced(['users'])];
const [half, hidden] = [varied(cut(price, 9), { kind: 'partial-write' }), cut(price, 9)];
/** The rows of `underCut`, with the result of `underKill` for that fault. */
const killed = (underCut: WriteRow[], underKill: WriteRow[]): WriteRow[] =>
  underCut.map((row, index) => ({
    ...row,
    cells: [row, underKill[index]].flatMap((one, nth) =>
      (one?.cells ?? []).flatMap((cell) =>
        cell.fault === 'cut' ? { ...cell, fault: nth ? ('kill' as const) : cell.fault } : [],
      ),
    ),
  }));

test.each([
  ['no change', weak, weak, [0, 0, 0]],
  ['another race of the same finding', weak, losing('users', 'reserve'), [0, 0, 0]],
  [
    'a race with a cause of its own',
    weak,
    varied(weak, {}, { requests: ['POST /reserve', 'POST /buy'], differences: [] }),
    [1, 0, 0],
  ],
  ['a failure that is now hidden', half, hidden, [1, 0, 0]],
  ['a failure that only another fault hid before', killed(half, hidden), killed(hidden, hidden), [1, 0, 0]],
  ['a known bug under another fault', killed(half, varied(half)), killed(half, hidden), [0, 0, 0]],
  ['a failure that is now admitted', hidden, half, [0, 0, 0]],
  ['a table that has become shared', weak, varied(weak, { isShared: true }), [0, 0, 0]],
  ['a race that is no longer run', fine, raced([]), [0, 1, 0]],
  ['a weak spot whose row has got another number', weak, [...fine, ...second(weak)], [1, 0, 0]],
  ['a fix in one of two rows of a label', [...weak, ...second(weak)], [...fine, ...second(weak)], [0, 0, 1]],
])('worse, uncompared and fixed checks of a baseline after %s', (_, before, writes, counts) => {
  const { worse, notCompared, fixed } = compareWrites(writeEntriesOf(before), { writes } as ResilienceReport);
  expect([worse.length, notCompared.length, fixed.length]).toEqual(counts);
});

/** Cuts the invalidation of a write that `reads` may show. */
function invalidated(reads: string[], cachedLikes?: number): WriteRow[] {
  const clear = call('DEL', { to: 'redis', connection: 1 });
  const rows = [updated('posts', { id: 1, likes: 0 }, { likes: 1 })];
  const showing = (likes: number) => ({ rows, shown: [updated('GET /post', { id: 1, likes: 0 }, { likes })] });
  const usual = { rows, calls: [call('UPDATE posts'), clear] };
  const notes = new Notes([{ request: 'POST /likes', appended: [], reads }]).learn(0, usual);
  const plan = { write: 0, sent: [0] };
  notes.run({ ...plan, action: at('cut-before', clear) }, usual);
  if (cachedLikes !== undefined) {
    notes.run({ ...plan, action: at('read-around', clear) }, showing(1));
    const action = { ...at('cut-before', clear), hasReads: true as const, expiresMs: 100_000 };
    for (const _ of [1, 2]) notes.run({ ...plan, action }, showing(cachedLikes));
  }
  notes.learn(0, usual).record({ type: 'write-tested', atMs: 0, write: 0, fault: 'cut' });
  return writeRowsOf(notes.experiments, 0);
}

test.each([
  ['shows the new value', invalidated(['db: GET /post'], 1), [1, 0]],
  ['needs no cache any more', invalidated(['db: GET /post']), [1, 0]],
  ['is no longer in the smoke test', invalidated(['db: GET /users']), [0, 1]],
])('fixed and unconfirmed stale entries, if the read %s', (_, writes, counts) => {
  const before = invalidated(['db: GET /post'], 0);
  const { fixed, unconfirmed } = retestedWrites(withRetests(before, writes));
  expect([fixed.length, unconfirmed.length]).toEqual(counts);
  expect(compareWrites(writeEntriesOf(before), { writes } as ResilienceReport)).toMatchObject({ fixed, unconfirmed });
});
