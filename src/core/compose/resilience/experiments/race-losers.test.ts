import { expect, test } from 'vitest';
import { at, call, deleted, inserted, Notes } from './experiments.testing.ts';

const removal = deleted('providers', { id: 1 });
const rowsIn = (...tables: string[]) => tables.map((table) => inserted(table, { id: 7 }));

test.each([
  [['users'], null],
  [['users', 'allocations'], 'race'],
  [['users', 'users', 'consumers'], 'race'],
])('a request that leaves a user and a consumer when it is refused in turn, and %j in a race', (left, kind) => {
  const notes = new Notes(['PUT /allocations', 'DELETE /providers'].map((request) => ({ request, appended: [] })));
  const allocation = { rows: rowsIn('users', 'consumers', 'allocations') };
  notes.learn(0, allocation).learn(1, { rows: [removal] });
  notes.run({ write: 0, sent: [1] }, { rows: [removal] });
  notes.run({ write: 0, sent: [0, 1] }, { ...allocation, statuses: [204, 409] });
  notes.run({ write: 0, sent: [1, 0] }, { rows: [removal, ...rowsIn('users', 'consumers')], statuses: [204, 400] });
  const plan = { write: 0, sent: [0, 1], action: at('hold', call('INSERT allocations')) };
  const race = notes.run(plan, { rows: [removal, ...rowsIn(...left)], statuses: [409, 204] });
  expect(notes.experiments.judge(race).kind).toBe(kind);
});
