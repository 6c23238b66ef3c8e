import { expect, test } from 'vitest';
import { call, Notes, updated } from '../experiments.testing.ts';
import { reloadHoldsOf } from './reloads.ts';

test.each([
  ['loads its row again', ['SELECT tasks', 'SELECT users', 'SELECT tasks', 'BEGIN', 'UPDATE tasks'], 1, [1]],
  ['loads it again, and then pings its connection', ['SELECT tasks', 'SELECT tasks', 'SELECT', 'UPDATE tasks'], 1, [1]],
  [
    'renews its session, and then loads its row twice',
    ['UPDATE sessions', 'SELECT tasks', 'SELECT tasks', 'UPDATE tasks'],
    1,
    [1],
  ],
  ['loads it once', ['SELECT users', 'SELECT tasks', 'UPDATE tasks'], 1, []],
  ['loads it again, beside a write to another row', ['SELECT tasks', 'SELECT tasks', 'UPDATE tasks'], 2, []],
])('the reads at which a write waits that %s', (_, commands, otherRow, held) => {
  const notes = new Notes(['PATCH /a', 'PATCH /b'].map((request) => ({ request, appended: [] })));
  for (const [write, id] of [1, otherRow].entries())
    notes.learn(write, {
      rows: [updated('tasks', { id, title: 'old' }, { title: 'new' })],
      calls: commands.map((command) => call(command)),
    });
  const holds = reloadHoldsOf(notes.experiments.normalOf(0), notes.experiments.normalOf(1));
  expect(holds).toMatchObject(held.map((nth) => ({ isRead: true, point: { command: 'SELECT tasks', nth } })));
});
