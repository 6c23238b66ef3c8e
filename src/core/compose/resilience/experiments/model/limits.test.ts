import { expect, test } from 'vitest';
import { limitsOf } from './limits.ts';

test.each([
  ['{"seats":8}', '{"guest":"Ada"}', [8]],
  ['{"seats": 8,"rows":2}', '', [8, 2]],
  ['{"cents":12000}', '{"cents":1500}', [8]],
  ['{"amount":"250.00"}', '{"amount":"19.90"}', [12]],
  ['{"amount":"250,00"}', '{"amount":"19,90"}', [12]],
  ['note=a&amount=250%2C00', 'amount=19%2C90&note=b', [12]],
  ['name="amount"\r\n\r\n250,00\r\n', 'name="amount"\r\n\r\n19,90\r\n', [12]],
  ['{"price":19.9}', '{"discount":0}', []],
  ['{"cents":12000}', '{"cents":15}', []],
  ['{"date":"2027-01-05","name":"3rd"}', '{"count":1}', []],
])('after %j, %j may fit %j times', (step, write, limits) => {
  expect(limitsOf(step, write)).toEqual(limits);
});
