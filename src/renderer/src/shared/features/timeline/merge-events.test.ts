import { expect, test } from 'vitest';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import { mergeEvents } from './merge-events.ts';

const events = (from: number, to: number): JournalEvent[] =>
  Array.from({ length: to - from + 1 }, (_, at) => ({
    seq: from + at,
    hlc: '',
    atMs: from + at,
    body: { type: 'cluster-stopping' },
  })) as JournalEvent[];

test('merges loaded history with recent events without gaps or duplicates', () => {
  const fetched = [...events(1, 5), ...events(6, 9)];
  const later = mergeEvents(fetched, events(8, 11));
  expect(later.map(({ seq }) => seq)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11]);
  expect(mergeEvents(later, events(11, 12)).map(({ seq }) => seq)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]);
});

test('returns the same array if there are no new events', () => {
  const known = events(1, 9);
  expect(mergeEvents(known, events(5, 9))).toBe(known);
  expect(mergeEvents(known, [])).toBe(known);
  expect(mergeEvents([], known)).toBe(known);
});
