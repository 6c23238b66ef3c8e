import { expect, test } from 'vitest';
import type { OwnRequest } from '../recording/events.ts';
import { checkRequest, invalidatesRun, isFromRedactedRequest, isLoginLocation, servicesReached } from './preflight.ts';
import { every, normalOf, query, request, usually } from './traffic.testing.ts';

type RequestEvidence = OwnRequest & { services: string[] | null };
const times = <T>(count: number, value: T): T[] => Array.from({ length: count }, () => value);
const responses = (status: number, count = 10, location: string | null = null) =>
  times(count, { status, location, isLoginRedirect: isLoginLocation(location ?? '') });
const check = ({ services = ['web', 'api', 'db'], ...change }: Partial<RequestEvidence>) =>
  checkRequest(
    {
      request: 'GET web:80/',
      hasCredentials: false,
      isRedacted: false,
      responses: responses(200),
      error: null,
      ...change,
    },
    services,
  );

test('a working request lists the services that it reaches, without a warning', () => {
  expect(check({})).toEqual({
    check: {
      request: 'GET web:80/',
      status: 200,
      location: null,
      services: ['web', 'api', 'db'],
      isRedacted: false,
      problem: null,
    },
    warning: null,
  });
});

test.each<[string, Partial<RequestEvidence>, boolean]>([
  ['no-response', { responses: [] }, true],
  ['rejected', { responses: responses(401), hasCredentials: true }, true],
  ['login', { responses: responses(403) }, false],
  ['login', { responses: responses(303, 10, '/user/login') }, false],
  ['redirect', { responses: responses(301, 10, '/authors/') }, false],
  ['error', { responses: responses(404) }, false],
  ['unstable', { responses: [...responses(200, 7), ...responses(429, 3)] }, false],
  ['shallow', { services: ['web'] }, false],
])('%s', (problem, change, isFatal) => {
  const { check: result, warning } = check(change);
  expect(result.problem).toBe(problem);
  expect([invalidatesRun(result), warning !== null]).toEqual([isFatal, true]);
});

test('a request whose calls are not visible is not reported as shallow', () => {
  expect(check({ services: null }).check).toMatchObject({ services: null, problem: null });
});

test('an operation is matched to its redacted request by method and path', () => {
  const checks = [check({ request: 'GET web:80/orders?id=…', isRedacted: true }).check, check({}).check];
  const names = ['GET /orders', 'POST /orders', 'GET /'];
  expect(names.filter((name) => isFromRedactedRequest({ name }, checks))).toEqual(['GET /orders']);
});

test('a request reaches a connection that is so busy that only its last calls are linked', () => {
  const visit = (atMs: number) => [
    request(atMs, 95, { own: 0 }),
    every(0.5, atMs + 1, atMs + 90, (ms) => query(ms, 0.2)),
  ];
  expect(servicesReached(normalOf(usually(visit, 100)).trees, 0)).toEqual(['api', 'db']);
});
