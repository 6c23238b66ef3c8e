import { expect, test } from 'vitest';
import { call, inserted, Notes } from '../experiments.testing.ts';
import { callKey } from '../model/calls.ts';
import { varyingCallsOf, VaryingStatements } from './varying-statements.ts';

const insert = (name: string) => call('INSERT cards', { name, write: 'once' });
const varyingIn = (...repeats: string[][]) => {
  const [first = { rows: [] }, second] = repeats.map((names) => ({
    rows: [inserted('cards', { id: 1 })],
    calls: names.map(insert),
  }));
  const { experiments } = new Notes([{ request: 'POST /cards', appended: [] }]).learn(0, first, second);
  return varyingCallsOf(experiments.normalOf(0)).map(({ name }) => name);
};

test('finds a varying statement beside a steady one, but not one that only one repeat makes', () => {
  expect(varyingIn(['steady', 'a'], ['steady', 'b'])).toEqual(['b']);
  expect(varyingIn(['steady'], ['steady', 'b'])).toEqual([]);
});

test('gives each text of it one name, and so its commit', () => {
  const statements = new VaryingStatements();
  const add = () => statements.add([insert('a')], new Set([callKey(insert('steady'))]));
  const namesOf = (name: string) =>
    [insert(name), call('SELECT cards'), call('COMMIT', { name: `COMMIT ${name}` })].map((one) =>
      statements.nameOf(one),
    );
  expect([add(), add()]).toEqual([true, false]);
  expect(namesOf('b')).toEqual(namesOf('c'));
  expect(namesOf('steady')).toEqual(['steady', 'SELECT cards', 'COMMIT steady']);
});
