/** What the user is told about each request before the first fault. */
import { expect, test } from 'vitest';
import type { OwnRequest } from '../recording/events.ts';
import { checkRequest, describeSkipped, isFromRedactedRequest, isLoginLocation, requestLines } from './preflight.ts';

const responses = (status: number, count: number, location: string | null = null) =>
  Array.from({ length: count }, () => ({ status, location, isLoginRedirect: false }));
const check = (change: Partial<OwnRequest>, services: string[] | null = ['web', 'db']) =>
  checkRequest(
    {
      request: 'GET web:80/',
      hasCredentials: false,
      isRedacted: false,
      responses: responses(200, 10),
      error: null,
      ...change,
    },
    services,
  );

test('a login page is recognised by its path', () => {
  const logins = [
    '/login',
    '/log-in',
    '/users/sign_in',
    '/SignOn?to=x',
    '/oauth2/start',
    '/auth',
    '/sso/x',
    '/session/new',
    '/sessions/new',
  ];
  const others = ['/loginfo', '/blog/index', '/authors', '/?next=/login', '/#a/login', '/sessions'];
  expect([...logins, ...others].filter(isLoginLocation)).toEqual(logins);
});

test('a request without a response is reported with its error', () => {
  expect([null, 'ECONNREFUSED'].map((error) => check({ responses: [], error }).warning)).toEqual(
    ['it is still in flight', 'ECONNREFUSED'].map((reason) => ({
      text: 'resilience.note.unreached',
      values: { request: 'GET web:80/', reason },
    })),
  );
});

test('a status is stable if nine responses in ten have it', () => {
  expect(check({ responses: [...responses(503, 1), ...responses(200, 9)] }).warning).toBeNull();
  expect(check({ responses: [...responses(503, 2), ...responses(200, 8)] }).warning).toEqual({
    text: 'resilience.preflight.unstable',
    values: { request: 'GET web:80/', status: '200', statuses: '8 × 200, 2 × 503', service: 'web' },
  });
});

test('400 is an error', () => {
  expect(check({ responses: responses(400, 10) }, null).warning).toMatchObject({
    text: 'resilience.preflight.error',
    values: { service: '' },
  });
});

test('each request gets an aligned line', () => {
  const moved = [...responses(301, 1, '/old'), ...responses(301, 2, '/new')];
  const checks = [check({}), check({ request: 'GET web:80/page', responses: moved }, null), check({ responses: [] })];
  expect(requestLines({ requests: checks.map((one) => one.check) })).toEqual([
    expect.stringMatching(/^GET web:80\/ {6}200 {9}reaches web, db$/),
    expect.stringMatching(/^GET web:80\/page {2}301 → \/new {2}.*not (?:traced|captured|visible)/),
    expect.stringMatching(/^GET web:80\/ {6}– {11}no response$/),
  ]);
  expect(requestLines({})).toEqual([]);
});

test('only a redacted request hides its operation', () => {
  const checks = [check({ request: 'GET web:80/a', isRedacted: true }).check, check({ request: 'GET web:80/b' }).check];
  expect(['GET /a', 'GET /b'].map((name) => isFromRedactedRequest({ name }, checks))).toEqual([true, false]);
});

test('skipped entries of a HAR file are counted by reason', () => {
  expect(describeSkipped({})).toBeNull();
  expect(describeSkipped({ static: 3, 'other-host': 2 })).toMatch(/: [23] [^,]+, [23] [^,]+$/);
});

test.each([
  ['/admin/auth/group/', null],
  ['/admin/login/', 'rejected'],
  ['/admin/auth/login', 'rejected'],
  ['/auth/start', 'rejected'],
])('a form under /admin/auth that redirects to %s has the problem %s', (location, problem) => {
  const responses = [{ status: 302, location, isLoginRedirect: isLoginLocation(location) }];
  const request = 'POST web:80/admin/auth/group/add/';
  expect(check({ request, hasCredentials: true, responses }).check.problem).toBe(problem);
});
