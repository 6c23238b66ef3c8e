import { expect, test } from 'vitest';
import { at, call, inserted, Notes, updated } from '../experiments.testing.ts';

let seconds = 10;
const now = () => `2027-01-02T10:00:00.${(seconds += 1)}Z`;
const newNotes = () => new Notes(['POST /a', 'PATCH /b'].map((request) => ({ request, appended: [] })));
const edit = (from: unknown, to: unknown) => ({
  rows: [updated('orders', { id: 1, data: JSON.stringify(from) }, { data: JSON.stringify(to) })],
});

test.each([
  [2, null],
  [1, 'race'],
])('two requests leave %i entries in a history with times', (count, kind) => {
  const history = (length: number) =>
    edit(
      [],
      Array.from({ length }, () => ({ text: 'paid', at: now() })),
    );
  const notes = newNotes().learn(0, history(1), history(1));
  notes.run({ write: 0, sent: [0, 0] }, history(2));
  const race = notes.run({ write: 0, sent: [0, 0], action: at('hold', call('UPDATE orders')) }, history(count));
  expect(notes.experiments.judge(race).kind).toBe(kind);
});

test.each([
  ['only renews a time', () => edit({ at: '2026-01-01T10:00:00Z' }, { at: now() }), []],
  ['gets a time and a random word', () => edit({}, { at: now(), code: `x${seconds}` }), ['at']],
])('the compared paths of JSON that %s', (_, repeat, paths) => {
  const { effect } = newNotes().learn(0, repeat(), repeat()).experiments.normalOf(0);
  expect(effect.flatMap(({ cells }) => Object.keys(cells).map((name) => name.split('.')[1]))).toEqual(paths);
});

test('a time that does not vary is compared', () => {
  const notes = newNotes().learn(0, edit({}, { due: now() }));
  expect(
    notes.experiments.judge(
      notes.run({ write: 0, sent: [0], action: at('cut-before', call('UPDATE orders')) }, edit({}, { due: now() })),
    ).kind,
  ).toBe('lost-work');
});

test.each([
  [{ city: 'Oslo' }, null],
  [{}, 'race'],
])('a job adds its key to a column, and keeps %o of an edit', (kept, kind) => {
  const order = (data: object) => [inserted('orders', { id: 1, data: JSON.stringify(data) })];
  const synced = (data = {}) => ({ rows: order({ ...data, at: now() }) });
  const notes = newNotes()
    .learn(0, synced(), synced())
    .learn(1, edit({}, { city: 'Oslo' }));
  notes.run({ write: 0, sent: [0, 1] }, synced({ city: 'Oslo' }));
  const plan = { write: 0, sent: [0, 1], action: at('follow-up', call('UPDATE orders')) };
  expect(notes.experiments.judge(notes.run(plan, { ...synced(kept), interim: order({ city: 'Oslo' }) })).kind).toBe(
    kind,
  );
});

test('a second delivery may renew the time in its JSON', () => {
  const paid = () => ({ state: 'paid', at: now() });
  const normal = newNotes().learn(0, edit({}, paid()), edit({}, paid()));
  const { changes } = normal.run({ write: 1, sent: [0] }, edit(paid(), paid()));
  expect(normal.experiments.normalOf(0).compared(changes)).toEqual([]);
});

test('a number in it may equal a new id by chance', () => {
  const after = (id: number) => ({ rows: [inserted('lines', { id }), ...edit({}, { quantity: 2, at: now() }).rows] });
  const notes = newNotes().learn(0, after(2), after(2));
  const retried = notes.run({ write: 0, sent: [0], action: at('cut-before', call('COMMIT')) }, after(3));
  expect(notes.experiments.judge(retried).kind).toBeNull();
});

test.each([
  [50, 'fine'],
  [100, 'weak'],
])('a JSON value with a random part and a total of %i in place of 50', (total, state) => {
  const rows = (nonce: string, sum = 50) => ({
    rows: [inserted('orders', { id: 1, data: JSON.stringify({ nonce, sum }) })],
  });
  const notes = new Notes([{ request: 'POST /', appended: [] }]).learn(0, rows('kq'), rows('zw'));
  const cut = notes.run({ write: 0, sent: [0], action: at('cut-before', call('COMMIT')) }, rows('pv', total));
  expect(notes.experiments.judge(cut).state).toBe(state);
});
