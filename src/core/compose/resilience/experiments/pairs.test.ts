import { expect, test } from 'vitest';
import { at, call, inserted, Notes } from './experiments.testing.ts';
import { unpreparedPairsOf } from './pairs.ts';

const WRITES = ['POST /a', 'POST /b'].map((request) => ({ request, appended: [] }));

test('a pair whose order cannot be prepared is named, unless it has run from the state of its other write', () => {
  const rows = [inserted('orders', { id: 1 })];
  const notes = new Notes(WRITES).learn(0, { rows }).learn(1, { rows });
  notes.run({ write: 0, sent: [0, 1] }, { rows });
  expect(unpreparedPairsOf(notes.experiments)).toEqual([]);
  notes.run({ write: 0, sent: [1, 0] }, { rows: [], isInForce: false });
  expect(unpreparedPairsOf(notes.experiments)).toEqual([{ request: 'POST /a', other: 'POST /b' }]);
  notes.run({ write: 1, sent: [1, 0], action: at('hold', call('INSERT orders')) }, { rows });
  expect(unpreparedPairsOf(notes.experiments)).toEqual([]);
});
