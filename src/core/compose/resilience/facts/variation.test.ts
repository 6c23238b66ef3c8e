import { expect, test } from 'vitest';
import {
  every,
  factsOf,
  FAILED,
  query,
  REFUSED,
  request,
  started,
  usually,
  visit,
  VISITS,
  type Traffic,
} from './traffic.testing.ts';
import { callsAfterRestart, withCachedReads } from './variation.ts';

const POST = { command: 'POST /' };

test.each<[string, (atMs: number, index: number) => Traffic, number, string[]]>([
  ['makes no call while writes fail', (atMs) => request(atMs), FAILED.status, ['GET /']],
  ['makes no call while writes work', (atMs) => request(atMs), 200, []],
  ['falls back', (atMs) => visit(atMs, 1, REFUSED), FAILED.status, []],
  [
    'opens a circuit breaker',
    (atMs, index) => (index < 2 ? visit(atMs, 1, REFUSED) : request(atMs)),
    FAILED.status,
    [],
  ],
])('whether a read counts as cached if it %s', (_, read, status, cached) => {
  const facts = factsOf({
    normal: [VISITS, usually((atMs) => visit(atMs + 500, 10, {}, POST))],
    traffic: [
      every(500, 100, 4_900, read),
      every(500, 300, 4_900, (atMs) => visit(atMs, 1, REFUSED, { ...POST, status })),
    ],
  });
  expect(withCachedReads(facts).flatMap(({ name, isCached }) => (isCached ? name : []))).toEqual(cached);
});

test('counts the calls per request once a restarted caller is warm', () => {
  const visits = every(500, 1_000, 5_000, (atMs, index) => [
    request(atMs, 100),
    every(10, atMs, atMs + (index === 0 ? 90 : 30), (callMs) => query(callMs + 1, 5)),
  ]);
  const callsIn = (traffic: Traffic): number | null => {
    const { timeline, usage, during } = factsOf({ traffic });
    return callsAfterRestart(timeline, usage, during);
  };
  expect([callsIn([started(500), visits]), callsIn(visits), callsIn(started(500))]).toEqual([3, null, null]);
});
