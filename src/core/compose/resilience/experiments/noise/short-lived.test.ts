import { expect, test } from 'vitest';
import type { Row } from '#protocol/store-changes.ts';
import { at, call, inserted, Notes, updated } from '../experiments.testing.ts';
import { isEntry, shortLivedAmong } from './short-lived.ts';

const [SECRET, TIME] = ['Qm9vay1zaG9wLXNlY3JldA', '2027-01-02 10:00:00'];
const NOW_MS = 1_900_000_000_000;
const session = updated('sessions', { id: SECRET, data: '{}', at: TIME }, { data: '{"flash":"Saved"}' });

test.each<[string, Row, Row, boolean]>([
  ['a session under its secret', { id: 'x'.repeat(40), data: 'YTo0Ons=', at: 1798884000 }, { data: 'YToxOns=' }, true],
  ['a numbered session', { id: 4, sid: SECRET, data: '{"a":1}', at: TIME }, { data: '{}' }, true],
  ['a rate limit', { key: 'limit:ada', value: 'i:4;', at: TIME }, { value: 'i:5;' }, true],
  ['a session under a digest', { id: 4, sid: `2::${'a'.repeat(64)}`, data: '{"a":1}', at: TIME }, { data: '{}' }, true],
  ['a count that expires', { key: 'limit:ada', points: 4, expire: NOW_MS + 60_000 }, { points: 5 }, true],
  ['a count of views', { key: 'home', views: 4, at: NOW_MS }, { views: 5 }, false],
  ['a cart whose time reads renew', { id: SECRET, items: '[4]', at: TIME }, { at: '2027-01-02 10:00:01' }, false],
  ['credits that reads use up', { key: 'ada', scopes: '[]', credits: 9, at: TIME }, { credits: 8 }, false],
  ['an order that a read completes', { id: 'ord_x', items: '[]', state: 'open', at: TIME }, { state: 'paid' }, false],
  ['a numbered record', { id: 4, settings: '{}', at: TIME }, { settings: '{"seen":1}' }, false],
  ['an option without a time', { key: 'cron', value: 'a:0:{}' }, { value: 'a:1:{}' }, false],
])('%s', (_, row, byRead, isShortLived) => {
  const change = updated('things', row, byRead);
  const entries = [change].filter((one) => isEntry(one, `sid=${SECRET}`));
  expect(shortLivedAmong(entries, [change], NOW_MS)).toEqual(isShortLived ? ['db: things'] : []);
});

test('a request may lose its message, but none of its rows', () => {
  const [order, line] = [inserted('orders', { id: 1 }), inserted('lines', { id: 2 })];
  const notes = new Notes([{ request: 'POST /orders', appended: [] }]).learn(0, { rows: [order, line, session] });
  notes.record({ type: 'background', atMs: 0, calls: [], shortLived: ['db: sessions'] });
  const plan = { write: 0, sent: [0], action: at('cut-after', call('COMMIT')) };
  const kinds = [line, session].map(
    (row) => notes.experiments.judge(notes.run(plan, { rows: [order, row], statuses: [500] })).kind,
  );
  expect(kinds).toEqual([null, 'partial-write']);
});

test('a table is compared if the write changes a column that no read does', () => {
  const cart = { id: SECRET, items: '[]', page: '/home', at: TIME };
  expect(
    shortLivedAmong([updated('carts', cart, { items: '[4]' })], [updated('carts', cart, { page: '/cart' })], 0),
  ).toEqual([]);
});

test('an earlier write that changes only its session keeps that outcome', () => {
  const notes = new Notes([{ request: 'POST /cart', appended: [] }]).learn(0, { rows: [session] });
  notes.record({ type: 'background', atMs: 0, calls: [], shortLived: ['db: sessions'] });
  expect(notes.experiments.normalOf(0).effect).toHaveLength(1);
});
