import { expect, test } from 'vitest';
import type { Reading } from '../resilience/recording/reading.ts';
import { Footprint, movedBetween } from './footprint.ts';

const table = (name: string) => ({ store: 'db', name, kind: 'table' }) as const;
const reading = (byState: Record<string, number[]>, rows: Record<string, number> = {}): Reading => ({
  stores: ['db'],
  unread: [],
  marks: [
    {
      ...table('orders'),
      expires: false,
      serials: Object.values(byState).flat(),
      states: Object.entries(byState).map(([state, serials]) => ({ state: { state }, serials })),
    },
  ],
  numbers: Object.entries(rows).map(([name, value]) => ({ ...table(name), field: null, value })),
});

test('keeps what last steps added or changed, and the rows of other writes', () => {
  const [unsent, untouched, changed, added, doubled, foreign] = [1, 2, 3, 4, 5, 6];
  const prepared = reading({ cart: [unsent] }, { lines: 1, payments: 0 });
  const footprint = new Footprint(movedBetween(reading({}, { lines: 0, payments: 0 }), prepared));
  footprint.learn(prepared, new Set([unsent]));
  const wasSent = new Map([unsent, untouched, changed, added, doubled].map((serial) => [serial, serial !== unsent]));
  const paid = [changed, added, doubled, doubled];
  const stored = reading({ cart: [unsent, untouched, added, foreign], paid }, { lines: 5, payments: 4 });
  expect(footprint.subtract(stored, wasSent).marks).toEqual(reading({ cart: [foreign], paid }).marks);
});

test('subtracts what steps alone have moved, and says when last steps were sent among them', () => {
  const footprint = new Footprint(['db: lines']);
  const wasSent = new Map<number, boolean>();
  /** The number of lines, that of payments, and how often the first was disturbed. */
  const valuesAt = (lines: number): number[] =>
    footprint.subtract(reading({}, { lines, payments: 7 }), wasSent).numbers.map(({ value }) => value);
  expect(valuesAt(10)).toEqual([10, 7, 0]);
  wasSent.set(1, false).set(2, false);
  expect(valuesAt(16)).toEqual([10, 7, 0]);
  wasSent.set(1, true);
  expect(valuesAt(15)).toEqual([9, 7, 0]);
  wasSent.set(3, true);
  expect(valuesAt(17)).toEqual([11, 7, 1]);
});
