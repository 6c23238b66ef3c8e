import { expect, test } from 'vitest';
import type { Row, RowChange } from '#protocol/store-changes.ts';
import { at, call, deleted, inserted, Notes, updated } from '../experiments.testing.ts';

const TITLE = updated('posts', { id: 1, title: 'Old' }, { title: 'New' });
const TAG = { id: 'news' };
const RETAG = ['DELETE tags', 'INSERT tags'];
const TWICE = ['UPDATE items', 'UPDATE items'];
const item = (before: Row, after: Row) => updated('items', { id: 1, ...before }, after);
const keyless = (row: RowChange): RowChange => ({ ...row, key: [] });

function learned(steps: string[], first: RowChange[] = [], second = first) {
  const calls = [...steps, 'UPDATE posts'].map((command) => call(command));
  const notes = new Notes([{ request: 'PUT /', appended: [] }]);
  return { calls, notes: notes.learn(0, { calls, rows: [...first, TITLE] }, { calls, rows: [...second, TITLE] }) };
}

/** The request fails after its first call. */
function kindAfter(rows: RowChange[], ...normal: Parameters<typeof learned>) {
  const { notes, calls } = learned(...normal);
  const action = at('cut-after', calls[0] ?? expect.unreachable());
  const experiment = notes.run({ write: 0, sent: [0], action }, { rows, calls: calls.slice(0, 1), statuses: [500] });
  return notes.experiments.judge(experiment).kind;
}

test.each<[string, string[], RowChange, string | null]>([
  ['rows that it would have added again', RETAG, deleted('tags', TAG), 'partial-write'],
  ['a flag that it would have set again', TWICE, item({ is_default: true }, { is_default: false }), 'partial-write'],
  ['a stock that it would have lowered again', TWICE, item({ stock: 8 }, { stock: 10 }), 'partial-write'],
  ['an attempt that it has counted', TWICE, item({ attempts: 0 }, { attempts: 1 }), null],
  ['a lease', TWICE, item({ free: true, until: null }, { free: false, until: '2026-01-01 10:00:00' }), null],
  ['a lock that it would have deleted', [...RETAG, 'DELETE tags'], inserted('tags', TAG), null],
  ['rows that it normally keeps', ['DELETE tags'], deleted('tags', TAG), 'partial-write'],
])('a request that fails, and leaves changed %s', (_, steps, row, kind) => {
  expect(kindAfter([row], steps)).toBe(kind);
});

test('losing a tag that should have stayed is no repeated write', () => {
  const [old, added] = [deleted('tags', { id: 'old' }), inserted('tags', { id: 'new' })];
  expect(kindAfter([deleted('tags', TAG), old], RETAG, [old, added])).toBe('partial-write');
});

test('two requests that both add the replaced rows are a race', () => {
  const { notes, calls } = learned(RETAG);
  const plan = { write: 0, sent: [0, 0] };
  notes.run(plan, { rows: [TITLE] });
  const action = at('hold', calls[1] ?? expect.unreachable());
  const kindOf = (rows: RowChange[]) => notes.experiments.judge(notes.run({ ...plan, action }, { rows })).kind;
  expect([kindOf([TITLE]), kindOf([TITLE, keyless(inserted('tags', TAG))])]).toEqual([null, 'race']);
});

test.each([
  ['renewed time', ['UPDATE tags'], 2, null],
  ['deletion of a row that it replaces', RETAG, 1, 'partial-write'],
])('in a table without a key, a failed request’s %s', (_, steps, kept, kind) => {
  const row = (second: number) => ({ name: 'news', at: `2026-01-01 10:00:0${second}` });
  const renewed = (second: number) => [deleted('tags', row(0)), inserted('tags', row(second))].map(keyless);
  expect(kindAfter(renewed(3).slice(0, kept), steps, renewed(1), renewed(2))).toBe(kind);
});
