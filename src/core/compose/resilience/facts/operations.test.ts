import { expect, test } from 'vitest';
import type { Call } from '../recording/events.ts';
import {
  describeOperations,
  isFailing,
  namesOf,
  requestsOf,
  sampleOperation,
  type OperationResult,
} from './operations.ts';
import {
  every,
  FAILED,
  FRONT,
  normalOf,
  REFUSED,
  request,
  RESET,
  startsOf,
  timelineOf,
  usually,
  type Traffic,
} from './traffic.testing.ts';

const ORIGIN = { name: 'GET /', from: FRONT.from, to: 'api', share: 1, calls: 1 };
const DURING = { startMs: 0, endMs: 5_000 };
const NORMAL = usually((atMs) => request(atMs, 100));

const sample = (traffic: Traffic, normal: Traffic = NORMAL, origin = ORIGIN) =>
  sampleOperation(timelineOf(traffic), normalOf(normal), origin, DURING);
const taking = (...timesMs: number[]): Call[] => timesMs.map((ms, index) => request(100 * index, ms));
const ending = (...statuses: number[]): Call[] =>
  statuses.map((status, index) => request(100 * index, 100, { status }));
const before = (count: number, tookMs: number, fields: Partial<Call> = {}) =>
  every(100, -1_900, -1_900 + 100 * count, (atMs) => request(atMs, tookMs, fields));

test('a failed connection attempt counts for every operation', () => {
  const timeline = timelineOf([request(1), request(2, 1, { command: 'GET /other' }), request(3, 1, REFUSED)]);
  expect(startsOf(requestsOf(timeline, ORIGIN, DURING))).toEqual([1, 3]);
});

test.each<[string, Traffic, Partial<OperationResult>]>([
  ['is as fast as before', taking(100, 120, 130), { state: 'same', beforeMs: 100, duringMs: 120, failed: 0 }],
  ['takes a third longer', taking(135), { state: 'slower', duringMs: 135 }],
  ['has no request', [], { state: 'unclear', duringMs: null, failed: 0 }],
  ['fails once in four', ending(200, 200, 200, 503), { state: 'fails-partly', failed: 0.25 }],
  ['fails half of the time', ending(200, 503), { state: 'fails', failed: 0.5 }],
  ['has waited for a second', request(4_000, Infinity), { state: 'unclear' }],
  ['has waited for longer', [request(3_999, Infinity), taking(100)], { state: 'stalls', duringMs: 1_001 }],
  ['waits half as long again as its successes took', [request(2_000, Infinity), taking(2_000)], { state: 'slower' }],
  ['waits for longer', [request(1_999, Infinity), taking(2_000)], { state: 'stalls' }],
  [
    'waits, and fails after a long time',
    [request(2_000, Infinity), request(0, 2_500, FAILED)],
    { state: 'fails', duringMs: 2_500 },
  ],
  ['was already slower just before', [before(3, 250), taking(260)], { state: 'same', beforeMs: 250 }],
  ['was so in only two requests', [before(2, 250), taking(260)], { state: 'slower', beforeMs: 100 }],
  ['was so in requests that failed', [before(3, 250, FAILED), taking(260)], { beforeMs: 100 }],
  [
    'was so in requests that met the fault',
    [every(1, -3, 0, (atMs) => request(atMs, 250)), taking(260)],
    { beforeMs: 100 },
  ],
  ['had a backlog just before', [before(3, 900), taking(900)], { state: 'slower', beforeMs: 100 }],
  [
    'has one request in twenty that is slow',
    taking(900, ...every(1, 0, 19, (index) => 119 - index)),
    { state: 'same', highMs: 119 },
  ],
])('an operation that %s', (_, traffic, expected) => {
  expect(sample(traffic).result).toMatchObject(expected);
});

test('a slow operation stalls at five times its normal latency', () => {
  const normal = usually((atMs) => request(atMs, 400));
  expect([3_000, 2_999].map((atMs) => sample(request(atMs, Infinity), normal).result.state)).toEqual([
    'unclear',
    'stalls',
  ]);
});

test('an operation that mostly failed before, or never ended, is not judged', () => {
  const failing = (count: number) => usually((atMs, index) => request(atMs, 100, index < count ? RESET : {}));
  const normals = [failing(5), failing(6), [], request(-15_000, Infinity)];
  expect(normals.map((normal) => sample([before(3, 100), taking(100)], normal).result.state)).toEqual([
    'same',
    'unclear',
    'unclear',
    'unclear',
  ]);
});

test('behind a cache, the latency is that of the slowest requests, and of at least three', () => {
  const traffic = taking(1, 1, 1, 1, 1, 300, 400, 500, 600, 700);
  expect([0.5, 0.1].map((share) => sample(traffic, NORMAL, { ...ORIGIN, share }).result.duringMs)).toEqual([500, 600]);
});

test('a blocking read neither stalls nor gets slower', () => {
  const read = (atMs: number, tookMs: number): Call => request(atMs, tookMs, { protocol: 'redis', command: 'BLPOP' });
  const traffic = [read(0, 500), read(500, Infinity)];
  expect(
    sample(
      traffic,
      usually((atMs) => read(atMs, 100)),
      { ...ORIGIN, name: 'BLPOP' },
    ).result.state,
  ).toBe('same');
});

test('a new status is noted only if it is below 500', () => {
  expect(sample(ending(404, 503, 503)).result.status).toEqual({ before: 200, during: 404 });
  expect(sample([ending(500, 500), request(900, 1, RESET)]).result).not.toHaveProperty('status');
});

test('a status that also occurs without a fault must have become more frequent', () => {
  const normal = usually((atMs, index) => request(atMs, 100, index % 10 === 0 ? { status: 404 } : {}), 100);
  const statusWith = (status: number) =>
    sample([ending(404), every(100, 100, 2_000, (atMs) => request(atMs, 9, { status }))], normal).result.status;
  expect([statusWith(503), statusWith(404)]).toEqual([undefined, { before: 200, during: 404 }]);
});

test('operations are described worst first, with at most two names each', () => {
  const { result } = sample([]);
  const states = ['same', 'unclear', 'slower', 'fails-partly', 'stalls', 'fails'] as const;
  const results = states.map((state) => ({ ...result, state, name: state }));
  expect(describeOperations(results)).toEqual(
    ['fails', 'stalls', 'fails-partly', 'slower', 'same'].map((state) => ({
      text: `resilience.said.${state}`,
      values: { names: state },
    })),
  );
  expect(describeOperations([])).toEqual([]);
  expect(namesOf(results.filter(isFailing))).toBe('fails-partly, stalls, +1');
  expect(namesOf([{ name: 'a' }, { name: 'a' }, { name: 'b', status: { before: 200, during: 404 } }])).toBe(
    'a, b (200 → 404)',
  );
});

test('a response that breaks off halfway fails without a new status', () => {
  const truncated = [500, 1_000, 1_500, 2_000].map((atMs) => request(atMs, 100, { outcome: 'reset', status: 200 }));
  const { state, status } = sample(truncated).result;
  expect([state, status]).toEqual(['fails', undefined]);
});
