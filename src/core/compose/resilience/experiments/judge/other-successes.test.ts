import { expect, test } from 'vitest';
import { inserted, Notes, updated } from '../experiments.testing.ts';
import { succeedsOtherwise } from './other-successes.ts';

const rowsOf = (id: number, state = 'paid') => [inserted('orders', { id, state }), inserted('visits', { id })];

test.each([
  ['adds its usual rows', rowsOf(71), 200, true],
  ['does so, with an error status', rowsOf(71), 409, false],
  ['adds only one of them', rowsOf(71).slice(1), 200, false],
  ['records a failure', rowsOf(71, 'declined'), 200, false],
])('a repeat with another response that %s', (_, more, status, expected) => {
  const notes = new Notes([{ request: 'POST /', appended: [] }]).learn(0, { rows: rowsOf(70) });
  const inTurn = notes.run({ write: 0, sent: [0, 0] }, { rows: [...rowsOf(70), ...more] });
  inTurn.responses[1] = { status, isAcknowledged: false };
  expect(succeedsOtherwise(notes.experiments.normalOf(0), inTurn)).toBe(expected);
});

test('a refusal that counts its attempt is no success', () => {
  const rows = (attempts: number) => [
    updated('coupons', { id: 1, used: false, attempts: 0 }, { used: true, attempts }),
  ];
  const notes = new Notes([{ request: 'POST /', appended: [] }]).learn(0, { rows: rows(1) });
  const inTurn = notes.run({ write: 0, sent: [0, 0] }, { rows: rows(2) });
  inTurn.responses[1] = { status: 200, isAcknowledged: false };
  expect(succeedsOtherwise(notes.experiments.normalOf(0), inTurn)).toBe(false);
});
