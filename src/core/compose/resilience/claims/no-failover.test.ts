import { expect, test } from 'vitest';
import { every, FAILED, GAVE_UP, pressure, service, visit, VISITS, type Traffic } from '../facts/traffic.testing.ts';
import { exposure } from './exposure.ts';
import { noFailover } from './no-failover.ts';
import { summaryOf } from './result.testing.ts';

const normal = [VISITS, service('db', { replicas: 3 })];

/** Five requests a second, of which those that `meet` the frozen replica become `held`. */
function check(faultMs: number, meet: (atMs: number, index: number) => boolean, held: (atMs: number) => Traffic) {
  const traffic = every(200, 0, faultMs, (atMs, index) => (meet(atMs, index) ? held(atMs) : visit(atMs)));
  return { fault: 'frozen', normal, traffic, faultMs } as const;
}

const everyThird = (_: number, index: number): boolean => index % 3 === 0;
const hangs = (atMs: number) => visit(atMs, Infinity);
const isRetried = (atMs: number) => visit(atMs, 1_500, GAVE_UP);
const failsFast = (atMs: number) => visit(atMs, 300, GAVE_UP, FAILED);

test.each([
  ['hang', hangs],
  ['succeed after a timeout', isRetried],
  ['fail after a short timeout', failsFast],
])('a third of the requests %s: a weak spot, but only after the time for a health check', (_, held) => {
  expect(summaryOf(noFailover, check(20_000, everyThird, held))).toBe('inconclusive: said.few; awaits fault');
  expect(summaryOf(noFailover, check(28_000, everyThird, held))).toMatch(/^violated: weak\.no-failover/);
});

test.each([
  [
    'a health check takes the replica out',
    check(15_000, (atMs, index) => atMs < 6_000 && everyThird(atMs, index), hangs),
  ],
  ['a passive check lets a request through every 10 s', check(15_000, (atMs) => atMs % 10_000 === 0, isRetried)],
  ['a short timeout and a retry hide it', check(15_000, everyThird, (atMs) => visit(atMs, 300, GAVE_UP))],
])('it holds if %s', (_, given) => {
  expect(summaryOf(noFailover, given)).toMatch(/^holds/);
  expect(summaryOf({ evaluate: exposure }, given)).toMatch(/^holds/);
});

test('there is no pass if no call reached the frozen replica', () => {
  expect(
    summaryOf(
      { evaluate: exposure },
      check(20_000, () => false, hangs),
    ),
  ).toBe('inconclusive: said.replica-unused');
});

test('requests that are late although every call gets its response are no weak spot', () => {
  const slow = check(
    28_000,
    (atMs) => atMs < 26_000,
    (atMs) => [visit(atMs, 1_200), pressure(atMs)],
  );
  expect(summaryOf(noFailover, slow)).toMatch(/^inconclusive/);
});
