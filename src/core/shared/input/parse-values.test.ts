import { afterEach, expect, test } from 'vitest';
import { setDecimalSign } from '../format.ts';
import { parseDuration, parseLimit, parseNames, parseNumber, parseRate, parsePercentage } from './parse-values.ts';

afterEach(() => setDecimalSign('.'));

test.each([
  ['250ms', 250],
  ['90 s', 90_000],
  ['1,5s', 1_500],
  ['1.250s', 1_250],
  ['1.15s', 1_150],
  ['30S', 30_000],
  ['2 min', 120_000],
  ['2M', 120_000],
  ['1m30s', 90_000],
  ['1 h 30 min', 5_400_000],
  ['1 minute, 5 seconds', 65_000],
  ['500µs', 0.5],
  ['.5s', 500],
  [' 3\u00a0s ', 3_000],
  ['1 000 ms', 1_000],
])('the duration %j is %d ms', (text, ms) => expect(parseDuration(text)).toBe(ms));

test.each(['', '5', 's', '5 parsecs', '1s30m', '1m30', '1:30', '-5s', '5s!', '1.2.3s', '1s 1s'])(
  '%j is not a duration',
  (text) => expect(() => parseDuration(text)).toThrow('is not a duration; write it like 250ms'),
);

test.each([
  ['1000', 1_000],
  ['1 000', 1_000],
  ['1\u202f000', 1_000],
  ["1'000", 1_000],
  ['1,000,000', 1_000_000],
  ['1.000.000', 1_000_000],
  ['1,000.5', 1_000.5],
  ['1.000,5', 1_000.5],
  ['0,125', 0.125],
  ['1,5', 1.5],
  ['1.000', 1],
  ['1k', 1_000],
  ['1.5 K', 1_500],
  ['1e3', 1_000],
])('the number %j is %d', (text, value) => expect(parseNumber(text)).toBe(value));

test.each(['', 'many', '1,00,0', '--1', '0x10', '1 00'])('%j is not a number', (text) =>
  expect(() => parseNumber(text)).toThrow('is not a number'),
);

test('an ambiguous number is rejected with both readings', () => {
  expect(() => parseNumber('1,000')).toThrow('1,000 can mean 1000 or 1; write one of these');
  expect(() => parseDuration('1,250s')).toThrow('can mean 1250 or 1.25');
  // With a decimal comma, a point may separate thousands.
  setDecimalSign(',');
  expect(() => parseRate('1.500')).toThrow('1.500 can mean 1500 or 1.5');
});

test.each([
  ['200', 200],
  ['200/s', 200],
  ['200 rps', 200],
  ['200 requests per s', 200],
  ['600/min', 10],
  ['2k/s', 2_000],
])('the rate %j is %d per second', (text, rate) => expect(parseRate(text)).toBe(rate));

test.each([
  ['1%', 0.01],
  ['0,5 %', 0.005],
  ['10 percent', 0.1],
  ['100%', 1],
])('the ratio %j is %d', (text, share) => expect(parsePercentage(text)).toBe(share));

test.each(['5', '101%', '-1%', '%'])('%j is not a ratio', (text) =>
  expect(() => parsePercentage(text)).toThrow('is not a percentage; write it like 1%'),
);

test.each([
  ['under 250ms', 'under', 250],
  ['Under 250 ms', 'under', 250],
  ['<250ms', 'under', 250],
  ['≤ 1,5 s', 'under', 1_500],
  ['more than 1s', 'over', 1_000],
])('the limit %j is %s %d', (text, side, value) =>
  expect(parseLimit(text, parseDuration, '250ms')).toEqual({ side, value }),
);

test('names are separated by commas, spaces or both', () => {
  expect(parseNames('worker-1, worker-2,worker-3  worker-4')).toEqual(['worker-1', 'worker-2', 'worker-3', 'worker-4']);
});
