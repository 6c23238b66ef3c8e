import { expect, test } from 'vitest';
import { at, call, inserted, Notes, updated } from '../experiments.testing.ts';

const WRITES = [{ request: 'POST /a', appended: [] }];
let serial = 0;
const key = () => `k${(serial += 1)}`;

test('a document with a map by its own id is the same in every run, and its values are still compared', () => {
  const user = (canWrite = true) =>
    inserted('users', { id: 1, 'acl.all.read': true, [`acl.${key()}.write`]: canWrite });
  const notes = new Notes(WRITES).learn(0, { rows: [user()] }, { rows: [user()] });
  notes.run({ write: 0, sent: [0, 0] }, { rows: [user()], statuses: [200, 400] });
  const race = { write: 0, sent: [0, 0], action: at('hold', call('insert users')) };
  const kindOf = (row: ReturnType<typeof user>) =>
    notes.experiments.judge(notes.run(race, { rows: [row], statuses: [400, 200] })).kind;
  expect([kindOf(user()), kindOf(user(false))]).toEqual([null, 'race']);
});

test('a race must not lose an entry of such a map', () => {
  const withEntries = (count: number) => ({
    rows: [
      updated(
        'boards',
        { id: 1 },
        Object.fromEntries(Array.from({ length: count }, () => [`cards.${key()}.title`, 'Plan'])),
      ),
    ],
  });
  const notes = new Notes(WRITES).learn(0, withEntries(1), withEntries(1));
  notes.run({ write: 0, sent: [0, 0] }, withEntries(2));
  const race = { write: 0, sent: [0, 0], action: at('hold', call('update boards')) };
  expect(notes.experiments.judge(notes.run(race, withEntries(2))).kind).toBeNull();
  expect(notes.experiments.judge(notes.run(race, withEntries(1))).differences).toMatchObject([
    { type: 'missing', column: 'cards.(new 2).title' },
  ]);
});

test.each([
  ['an owner', { owner: null }, (owner: string) => ({ owner })],
  ['a state', { state: 'free' }, () => ({ state: 'taken' })],
])('any free row may get %s, and two requests must not take the same one', (_, free, taken) => {
  const claims = (...owners: string[]) => ({
    rows: owners.map((owner) => updated('seats', { id: key(), ...free }, taken(owner))),
  });
  const notes = new Notes(WRITES).learn(0, claims('Ada'), claims('Ada'));
  notes.record({ type: 'write-derived', atMs: 0, write: 9, of: 0 });
  notes.run({ write: 0, sent: [0, 9] }, claims('Ada', 'Grace'));
  const race = { write: 0, sent: [0, 9], action: at('hold', call('UPDATE seats')) };
  const cut = { write: 0, sent: [0], action: at('cut-after', call('UPDATE seats')) };
  const kindOf = (plan: typeof race, ...owners: string[]) =>
    notes.experiments.judge(notes.run(plan, claims(...owners))).kind;
  expect([kindOf(race, 'Grace', 'Ada'), kindOf(race, 'Ada')]).toEqual([null, 'race']);
  expect([kindOf(cut, 'Ada'), kindOf(cut, 'Ada', 'Ada'), kindOf(cut)]).toEqual([
    null,
    'repeated-write',
    'false-success',
  ]);
});
