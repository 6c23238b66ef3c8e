import { expect, test } from 'vitest';
import type { FaultName } from '../recording/events.ts';
import {
  every,
  factsOf,
  FAILED,
  messages,
  poll,
  POLLS,
  pressure,
  query,
  REFUSED,
  request,
  RESET,
  service,
  startsOf,
  usually,
  visit,
  VISITS,
  type Check,
  type Traffic,
} from './traffic.testing.ts';

const faultStartMs = (check: Check): number => factsOf({ injectedMs: 1_000, ...check }).during.startMs;

test('a fault takes effect after the last call that got past its injection', () => {
  const traffic = [query(100), query(300), query(400, 1, REFUSED), query(995), query(1_100)];
  expect([faultStartMs({ traffic }), faultStartMs({}), faultStartMs({ traffic, fault: 'restarted' })]).toEqual([
    310, 0, 0,
  ]);
});

test('without calls, only the end of the injection is certain, unless messages are too rare to waste one', () => {
  const pushed = (stepMs: number) => usually((atMs) => messages('pushed', atMs), stepMs);
  const checks: Check[] = [
    { normal: pushed(500) },
    { normal: pushed(8_000) },
    { normal: pushed(500), fault: 'restarted' },
    { normal: pushed(500), fault: 'stop' },
  ];
  expect(checks.map(faultStartMs)).toEqual([1_000, 0, 0, 0]);
});

test('a response gets past a hang or a refusal, and past a delay if it is quick', () => {
  const calls = [
    query(1, 99),
    query(2, 100),
    query(3, 9, { outcome: 'error' }),
    query(4, 9, { protocol: 'tls' }),
    query(5, 9, RESET),
    query(6, 6_000),
  ];
  const bypassing = (fault: FaultName) => startsOf(calls.filter((call) => factsOf({ fault }).bypassesFault(call)));
  expect((['hung', 'refused', 'slow', 'cut'] as const).map(bypassing)).toEqual([[1, 2, 3, 4], [1, 2, 3, 4], [1], []]);
});

test('a check has the calls and requests that were in flight during its fault', () => {
  const traffic = [
    visit(-5_100, 6_000),
    visit(-5_000, 6_000),
    visit(-100),
    visit(100),
    request(200, 1, { command: 'GET /other' }),
    visit(5_000),
  ];
  const { calls, inbound, requests } = factsOf({ traffic });
  expect([calls, inbound, requests].map(startsOf)).toEqual([
    [-4_995, 105],
    [-5_000, 100, 200],
    [-5_000, 100],
  ]);
});

test('a long poll counts only if it failed', () => {
  const traffic = [poll(1, Infinity), poll(2, 9, RESET)];
  expect(startsOf(factsOf({ normal: poll(-19_000, 6_000), traffic }).calls)).toEqual([2]);
});

test('a caller is starved by its own CPU limit, or by pressure since the fault began', () => {
  const causes = [
    service('api', { isThrottled: true }, 1),
    [pressure(-1), pressure(0)],
    pressure(5_000),
    [pressure(-1), pressure(5_001)],
  ];
  expect(causes.map((traffic) => factsOf({ traffic }).isStarved)).toEqual([true, true, true, false]);
});

test('a new command has the role that all others share', () => {
  const roles = [VISITS, POLLS, [VISITS, POLLS]].map((normal) =>
    factsOf({ normal }).roleOf(query(0, 1, { command: 'AUTH' })),
  );
  expect(roles).toEqual(['request', 'background', 'unknown']);
});

test('background work is linked to no request, and linking is bounded', () => {
  const facts = factsOf({ normal: [VISITS, POLLS], traffic: request(0, 4_000) });
  expect(startsOf(facts.link([poll(1), query(2)]).keys())).toEqual([2]);
  expect(facts.link(every(2, 1, 3_100, (atMs) => query(atMs, 1))).size).toBe(1_500);
});

test('a service has the requests and the recovery of all its frequent connections', () => {
  const cached = (atMs: number, status = 200) =>
    visit(atMs + 500, 10, { to: 'cache' }, { command: 'GET /cached', status });
  const normal = [
    usually((atMs) => visit(atMs), 900),
    service('cache'),
    usually((atMs) => cached(atMs)),
    service('mail'),
    usually((atMs) => poll(atMs + 300, 1, { to: 'mail' }), 8_000),
  ];
  const facts = (later: (atMs: number) => Traffic) =>
    factsOf({
      fault: 'start',
      normal,
      afterMs: 4_000,
      traffic: [visit(0), cached(0), every(1_000, 5_000, 9_000, later)],
    });
  expect(startsOf(facts(() => []).requests)).toEqual([0, 500]);
  expect(facts((atMs) => [visit(atMs), cached(atMs)]).recovery).toMatchObject({ isSteady: true, recoveredMs: 15 });
  expect(facts((atMs) => [visit(atMs), cached(atMs, 503)]).recovery).toMatchObject({
    abnormal: [{ name: 'GET /cached' }],
  });
  expect(facts((atMs) => visit(atMs, 10, {}, FAILED)).recovery).toMatchObject({ missing: ['calls'] });
  expect(factsOf({}).recovery).toBeNull();
});

test('a fact is derived once', () => {
  const facts = factsOf({ traffic: visit(0) });
  expect(facts.operations).toBe(facts.operations);
});
