import { describe, expect, test, vi } from 'vitest';
import {
  formatElapsed,
  formatBytes,
  formatChange,
  formatCount,
  formatMs,
  formatRate,
  formatPercent,
  setByteUnit,
  setDecimalSign,
  wholePercent,
} from '#core/shared/format.ts';
import { formatClock, formatTimestamp } from './format-clock.ts';

describe('formatting', () => {
  test.each([
    [0.4234, '0.42 ms'],
    [12.34, '12.3 ms'],
    [9.996, '10.0 ms'],
    [456.7, '457 ms'],
    [999.6, '1.00 s'],
    [59_996, '1 min 00 s'],
    [1_240, '1.24 s'],
    [185_000, '3 min 05 s'],
    [Infinity, '–'],
  ])('a duration of %d ms is %s', (ms, expected) => expect(formatMs(ms)).toBe(expected));

  test.each([
    [27.3, 231, '27.3 → 231 ms'],
    [12, 1_240, '12.0 ms → 1.24 s'],
    [12, null, '12.0 ms → –'],
  ])('from %d ms to %s ms is %s', (before, now, expected) => expect(formatChange(before, now)).toBe(expected));

  test.each([
    [-30, '0.0 s'],
    [2_140, '2.1 s'],
    [9_960, '10 s'],
    [59_700, '1 min 00 s'],
    [75_000, '1 min 15 s'],
    [7_800_000, '2 h 10 min'],
  ])('an age of %d ms is %s', (ms, expected) => expect(formatElapsed(ms)).toBe(expected));

  test.each([
    [512, '512 B'],
    [2_048, '2.0 kB'],
    [999_960, '1.0 MB'],
    [999_960_000, '1.00 GB'],
    [24_300_000, '24.3 MB'],
    [1_500_000_000, '1.50 GB'],
  ])('%d bytes are %s', (bytes, expected) => expect(formatBytes(bytes)).toBe(expected));

  test.each([
    [0, '0'],
    [12_345, '12\u202f345'],
    [2_340_000, '2.34 M'],
  ])('a count of %d is %s', (count, expected) => expect(formatCount(count)).toBe(expected));

  test('percentages and rates include their unit', () => {
    expect(formatPercent(0.0314)).toBe('3.1 %');
    expect(formatRate(12.34)).toBe('12.3/s');
    expect(formatRate(99.96)).toBe('100/s');
    expect(formatRate(1_234)).toBe('1\u202f234/s');
  });

  test('the decimal separator and byte unit follow the language', () => {
    setDecimalSign(',');
    expect([formatMs(17.1), formatElapsed(2_140), formatBytes(2_048), formatRate(12.34)]).toEqual([
      '17,1 ms',
      '2,1 s',
      '2,0 kB',
      '12,3/s',
    ]);
    setByteUnit('o');
    expect(formatBytes(24_300_000)).toBe('24,3 Mo');
    setByteUnit('B');
    setDecimalSign('.');
  });

  test('rounding gives 0 % or 100 % only for exactly 0 or 1', () => {
    expect([0, 0.0004, 0.126, 0.9996, 1].map(wholePercent)).toEqual([0, 1, 13, 99, 100]);
  });

  test('a timestamp from another day includes its date', () => {
    const atMs = new Date(2_026, 0, 2, 3, 4, 5, 6).getTime();
    vi.useFakeTimers({ now: atMs + 60_000 });
    expect(formatTimestamp(atMs)).toBe('03:04:05');
    vi.setSystemTime(atMs + 86_400_000);
    expect(formatTimestamp(atMs, true)).toBe('01-02 03:04:05.006');
    vi.useRealTimers();
  });

  test('the time of day is zero-padded', () => {
    const atMs = new Date(2_026, 0, 2, 3, 4, 5, 6).getTime();
    expect(formatClock(atMs)).toBe('03:04:05');
    expect(formatClock(atMs, true)).toBe('03:04:05.006');
  });
});
