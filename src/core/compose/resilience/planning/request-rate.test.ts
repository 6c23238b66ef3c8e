import { expect, test } from 'vitest';
import { gapOfRate } from './request-rate.ts';

test.each(['30/min', ' 30 / MIN ', '0,5/s', '.5/sec', '30 rpm', '1 800 requests per hour', '450 per 15 minutes'])(
  '%j is one request in two seconds',
  (rate) => expect(gapOfRate(rate)).toBe(2_000),
);

test.each([
  ['30', 'a number and a unit'],
  ['-1/s', 'a number and a unit'],
  ['1,800/h', 'ambiguous'],
  ['0/s', 'between 6/min and 25/s'],
  ['100/s', 'between 6/min and 25/s'],
])('%j is rejected', (rate, reason) => expect(() => gapOfRate(rate)).toThrow(reason));
