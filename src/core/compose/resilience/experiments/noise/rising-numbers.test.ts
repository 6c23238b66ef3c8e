import { expect, test } from 'vitest';
import { inserted, Notes, updated } from '../experiments.testing.ts';
import { meaningOf, movesIn, numbersOf } from './rising-numbers.ts';

const moved = (from: number | string, to: number | string) => [updated('shows', { id: 7, n: from }, { n: to })];
const step = (name: string, changes: Parameters<typeof movesIn>[0]) => ({ name, ...movesIn(changes) });

test.each([
  ['has lowered it', step('POST /bookings', moved(5, 4)), 'stock'],
  ['has lowered it as a text', step('POST /bookings', moved('10', '9')), 'stock'],
  ['has raised it', step('PATCH /shows/*', moved(4, 5)), 'count'],
  ['has begun it at one', step('POST /shows', [inserted('shows', { id: 7, n: 1 })]), 'count'],
  ['has begun it at twenty', step('POST /shows', [inserted('shows', { id: 7, n: 20 })]), 'unknown'],
  ['is of the same kind', step('DELETE /bookings/*', moved(4, 5)), 'unknown'],
  ['follows a read that has raised it', { name: 'POST /', raisedBefore: ['db: shows.n'] }, 'count'],
])('a number that a deletion raises, if another request %s', (_, other, meaning) => {
  const { setting } = new Notes([], numbersOf([other, step('DELETE /bookings/*', moved(5, 6))])).experiments;
  expect(meaningOf(setting, 'db: shows.n')).toBe(meaning);
});
