import { expect, test } from 'vitest';
import { commonStatus } from './normal.ts';
import {
  connection,
  DB,
  FAILED,
  FRONT,
  normalOf,
  POLLS,
  query,
  request,
  RESET,
  SENT,
  usually,
  VISITS,
} from './traffic.testing.ts';
import { keyOfCall } from './usage.ts';

const KEY = keyOfCall(request(0));
const withStatuses = (...statuses: number[]) => statuses.map((status) => request(0, 1, { status }));

test('all successful statuses count as one', () => {
  expect(commonStatus(withStatuses(404, 404, 201, 304, 299))).toBe(201);
  expect(commonStatus(withStatuses(200, 300, 300))).toBe(300);
  expect(commonStatus([request(0, 1, RESET), request(0, 1, RESET), ...withStatuses(404)])).toBe(404);
  expect(commonStatus([])).toBeNull();
});

test('a kind of request is described by those that ended', () => {
  const normal = normalOf([
    usually((atMs, index) => request(atMs, 10 * (index + 1), index === 3 ? { status: 404 } : {})),
    request(-10_500, Infinity),
  ]);
  expect(normal.kind(KEY)).toMatchObject({
    requests: { length: 10 },
    failed: 1,
    status: 200,
    medianMs: 50,
    longestMs: 100,
    intervalMs: 1_000,
  });
});

test('a request fails with an error, or with another status than usual', () => {
  const { fails } = normalOf(usually((atMs) => request(atMs, 1, { status: 302 })));
  const requests = [
    ...withStatuses(302, 200, 503),
    request(0, 1, RESET),
    request(0, Infinity),
    request(0, 1, { command: 'GET /new', status: 404 }),
  ];
  expect(requests.map(fails)).toEqual([false, true, true, true, false, false]);
});

test('one failure is too many if none failed before', () => {
  const normal = normalOf(VISITS);
  expect([normal.failsMore(KEY, 0, 100), normal.failsMore(KEY, 1, 100), normal.failsMore('other', 1, 100)]).toEqual([
    false,
    true,
    true,
  ]);
});

test('otherwise the ratio must be clearly higher', () => {
  const normal = normalOf(usually((atMs, index) => request(atMs, 1, index % 10 === 0 ? FAILED : {}), 100));
  expect([0, 10, 15, 40].map((failed) => normal.failsMore(KEY, failed, 100))).toEqual([false, false, false, true]);
  expect(normal.failsMore(KEY, 0, 0)).toBe(false);
});

test('idle connections are known, except within a replicated store', () => {
  const normal = normalOf([
    VISITS,
    connection({ to: 'cache' }),
    connection({ from: 'replica', storeLink: 'replication' }),
  ]);
  expect(normal.usages.map(({ from, to }) => `${from} ${to}`)).toEqual(['api cache', '(outside) api', 'api db']);
  expect([normal.usage(DB)?.to, normal.usage({ ...DB, port: 1 })]).toEqual(['db', undefined]);
});

test('a service that gets only one-way messages is a worker', () => {
  const sent = usually((atMs) => query(atMs, 0, { ...FRONT, ...SENT, seenBy: 'callee' }));
  expect([[VISITS, sent], POLLS, [POLLS, sent]].map((traffic) => normalOf(traffic).serves('api'))).toEqual([
    true,
    false,
    false,
  ]);
});
