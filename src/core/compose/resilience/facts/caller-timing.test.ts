import { expect, test } from 'vitest';
import { backoffsMs, callerTiming, timedOutCalls } from './caller-timing.ts';
import {
  every,
  exited,
  factsOf,
  GAVE_UP,
  poll,
  POLLS,
  query,
  REFUSED,
  request,
  RESET,
  startsOf,
  usually,
  type Traffic,
} from './traffic.testing.ts';

const closed = (startMs: number, endMs: number, command = 'SELECT items') =>
  query(startMs, endMs - startMs, { ...GAVE_UP, command });

test.each<[string, Traffic, number[]]>([
  ['were closed by the caller during the fault', [closed(0, 900), query(1, 500, RESET), closed(2, 5_001)], [0]],
  [
    'are the oldest of those that were closed together',
    [closed(0, 925), closed(1, 900), closed(2, 910), closed(3, 951)],
    [0, 3],
  ],
  ['are in the order of their ends', [closed(0, 3_000), closed(1, 2_000), closed(2, 1_000)], [2, 1, 0]],
  [
    'are the oldest of those that an exit closed',
    [closed(0, 2_100), closed(1, 3_000), closed(2, 3_200), closed(3, 4_000), exited(3_000), exited(9_000)],
    [0, 2, 3],
  ],
  ['are no probes', [closed(0, 900, 'PING'), closed(1, 2_000)], [1]],
  ['are probes if there are no others', closed(0, 900, 'PING'), [0]],
])('the calls that timed out %s', (_, traffic, startsMs) => {
  expect(startsOf(timedOutCalls(factsOf({ fault: 'hung', traffic })))).toEqual(startsMs);
});

test('a backoff lasts from the end of a failed call to the start of the next', () => {
  const calls = [
    query(0, 10, REFUSED),
    query(10, 10, REFUSED),
    query(50, 10),
    query(100, 50, REFUSED),
    query(120, 10, REFUSED),
  ];
  expect(backoffsMs(calls, 1_000)).toEqual([0, 30]);
});

test('the timing of a caller counts the attempts for each call of its requests', () => {
  const normal = [usually((atMs) => [request(atMs, 50), query(atMs + 5), query(atMs + 20)]), POLLS];
  const attempts = every(500, 0, 3_000, (atMs) => query(atMs, 400, GAVE_UP));
  const others = [
    query(-100, 9_000),
    query(3_000, 1, RESET),
    query(3_100, 1, { ...REFUSED, command: 'PING' }),
    poll(3_200, 1, { outcome: 'error' }),
  ];
  const traffic = [request(-200, 900), request(0, 4_000), request(1, 4_000), attempts, others];
  expect(callerTiming(factsOf({ fault: 'hung', normal, traffic }))).toEqual({
    requests: 10,
    givesUpAfterMs: 400,
    longestWaitMs: 5_100,
    attempts: 1.5,
    pauseMs: 100,
    longestPauseMs: 200,
    perS: 1.6,
  });
});

test('a worker has no attempts per request, and a silent caller no timing', () => {
  expect(callerTiming(factsOf({ normal: POLLS, traffic: poll(0) }))?.attempts).toBeNull();
  expect(callerTiming(factsOf({}))).toBeNull();
});

test('a login that never ends does not hide the timeout of the queries', () => {
  const login = query(1, Infinity, { command: null });
  const longestWaitMs = (traffic: Traffic) => callerTiming(factsOf({ fault: 'hung', traffic }))?.longestWaitMs;
  expect([longestWaitMs([closed(0, 900), login]), longestWaitMs(login)]).toEqual([900, 4_999]);
});
