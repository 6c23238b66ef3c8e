import { expect, test } from 'vitest';
import { exceeds, median, TOLERANCES } from './statistics.ts';

test('the median of an even count is the lower middle value, and an empty list has none', () => {
  expect(median([3, 1, 2, 9])).toBe(2);
  expect(median([])).toBeNull();
});

test.each([
  ['noticeable', 10, 25],
  ['noticeable', 100, 130],
  ['regression', 100, 350],
  ['regression', 1_000, 1_500],
  ['notRecovered', 10, 60],
  ['notRecovered', 100, 300],
  ['notSettled', 100, 400],
] as const)('%s: a baseline of %i ms tolerates up to %i ms', (name, baselineMs, limitMs) => {
  expect(exceeds(limitMs, baselineMs, TOLERANCES[name])).toBe(false);
  expect(exceeds(limitMs + 1, baselineMs, TOLERANCES[name])).toBe(true);
});
