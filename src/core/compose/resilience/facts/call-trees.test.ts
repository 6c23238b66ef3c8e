import { expect, test } from 'vitest';
import { connectionKey } from '../edge.ts';
import { CallTrees } from './call-trees.ts';
import { servicesReached } from './preflight.ts';
import {
  callsOf,
  DB,
  every,
  OBSERVED,
  poll,
  POLLS,
  query,
  request,
  startsOf,
  timelineOf,
  usually,
  visit,
  VISITS,
  type Traffic,
} from './traffic.testing.ts';

const treesOf = (traffic: Traffic): CallTrees => new CallTrees(timelineOf(traffic), OBSERVED);
const queriesIn = (trees: CallTrees) => trees.calls.get(connectionKey(DB)) ?? [];

const page = callsOf({ from: '(outside)', to: 'web', port: 80, protocol: 'http', command: 'GET /page', own: 0 }, 40);
const forward = callsOf({ from: 'web', to: 'api', port: 80, protocol: 'http', command: 'GET /', callerPort: 7 }, 30);
const lookup = callsOf({ from: 'web', to: 'cache', port: 6_379, protocol: 'redis', command: 'GET' }, 1);
/** A request that passes through `web` and `api`, whose taps both report the call between them. */
const chain = (atMs: number) => [
  page(atMs),
  forward(atMs + 5),
  forward(atMs + 6, 28, { seenBy: 'callee' }),
  query(atMs + 10),
];

test('a path leads from a call to its root, through each call as its caller saw it', () => {
  const trees = treesOf(usually(chain));
  expect(startsOf(trees.pathOf(queriesIn(trees)[0] ?? expect.unreachable()))).toEqual([-19_990, -19_995, -20_000]);
});

test('a request that began just before the period is still a parent', () => {
  const early = request(-24_000, 4_500);
  const trees = treesOf([early, query(-19_900, 300, { trace: 1 }), VISITS.slice(1)]);
  expect(trees.parentOf(queriesIn(trees)[0] ?? expect.unreachable())).toBe(early);
});

test('the calls of the last moments are left out, because their requests may not have been reported', () => {
  const trees = treesOf(VISITS);
  expect(queriesIn(trees).at(-1)?.startMs).toBe(-11_995);
  expect(trees.ranges.get(connectionKey(DB))).toEqual({ startMs: -20_000, endMs: -11_500 });
});

test('a job has no parent, even where it overlaps a request', () => {
  const overlapping = poll(-16_998, 2);
  const trees = treesOf([VISITS, POLLS, overlapping]);
  expect(Object.fromEntries(trees.roles.get(connectionKey(DB)) ?? [])).toEqual({
    'SELECT items': 'request',
    'SELECT jobs': 'background',
  });
  expect(trees.pathOf(overlapping)).toEqual([overlapping]);
});

test('of a busy connection, only the latest calls are linked', () => {
  const trees = treesOf(every(1, -14_000, -12_000, (atMs) => poll(atMs, 0.5)));
  expect(queriesIn(trees)).toHaveLength(1_500);
  expect(trees.ranges.get(connectionKey(DB))).toEqual({ startMs: -13_500, endMs: -11_500 });
});

test('a request reaches the services that a fifth of its copies reach, nearest first', () => {
  const reached = (lookups: number) =>
    servicesReached(treesOf(usually((atMs, index) => [chain(atMs), index < lookups ? lookup(atMs + 2) : []], 850)), 0);
  expect(reached(2)).toEqual(['web', 'cache', 'api', 'db']);
  expect(reached(1)).toEqual(['web', 'api', 'db']);
});

test('a request that was not captured reaches nothing that is known', () => {
  const trees = treesOf(usually((atMs) => visit(atMs, 10, {}, { own: 0 })));
  expect([0, 1].map((own) => servicesReached(trees, own))).toEqual([['api', 'db'], null]);
});
