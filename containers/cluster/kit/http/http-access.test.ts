import { describe, expect, test } from 'vitest';
import { HttpAccess, isForbiddenBrowserRequest } from './http-access.ts';

const access = new HttpAccess({ names: ['master', 'Lab.Example.org'], origins: ['http://localhost:5173'] });

describe('the Host header', () => {
  test.each([
    [undefined],
    ['localhost'],
    ['LOCALHOST:5000'],
    ['localhost.:5000'],
    ['app.localhost'],
    ['127.0.0.1:5000'],
    ['[::1]:5000'],
    ['192.168.1.7:5000'],
    ['[fd00::7]'],
    ['host.docker.internal:5000'],
    ['master'],
    ['master:8080'],
    ['master.course.svc.cluster.local:8080'],
    ['lab.example.org'],
  ])('%s is accepted', (host) => {
    expect(access.isKnownHost(host)).toBe(true);
  });

  test.each([
    [''],
    ['evil.test'],
    ['evil.test:5000'],
    ['localhost.evil.test'],
    ['127.0.0.1.evil.test'],
    ['127.0.0.1.nip.io'],
    ['evil'],
    ['master.evil.test'],
    ['notlocalhost'],
    ['0.0.0.0:5000'],
    ['[::]:5000'],
    ['[::ffff:127.0.0.1]:5000'],
    ['user@localhost'],
    ['localhost:5000, evil.test'],
    ['localhost/evil'],
  ])('%s is rejected', (host) => {
    expect(access.isKnownHost(host)).toBe(false);
  });
});

describe('browser requests', () => {
  const host = '127.0.0.1:5000';

  test('are accepted only from an allowed origin; non-browser clients are always accepted', () => {
    expect(access.admit({ host, origin: 'http://localhost:5173', 'sec-fetch-site': 'cross-site' })).toBe(
      'http://localhost:5173',
    );
    expect(access.admit({ host })).toBeNull();
    for (const origin of ['http://localhost:5174', 'https://localhost:5173', 'null']) {
      expect(() => access.admit({ host, origin })).toThrow(expect.objectContaining({ code: 'foreign-page' }));
    }
  });

  test('from an allowed origin are still rejected for a foreign host', () => {
    const headers = { host: 'evil.test', origin: 'http://localhost:5173' };
    expect(() => access.admit(headers)).toThrow(expect.objectContaining({ code: 'foreign-host' }));
  });

  test('are also checked for the host of an absolute URL in the request line', () => {
    expect(() => access.admit({ host }, 'evil.test')).toThrow(expect.objectContaining({ code: 'foreign-host' }));
  });

  const agent = 'Mozilla/5.0 (X11; Linux x86_64)';
  test.each([
    ['a program', { 'user-agent': 'python-requests/2.28.1' }, false, false],
    ['a picture on a page, unmarked', { 'user-agent': agent }, true, true],
    ['a picture on a page', { 'user-agent': agent, 'sec-fetch-site': 'cross-site' }, true, true],
    ['an address that was typed', { 'user-agent': agent, 'sec-fetch-site': 'none' }, true, false],
    ['a page that hides its browser', { 'user-agent': 'curl', referer: 'https://evil.test/' }, true, true],
  ])('to a state-changing GET: %s', (_, headers, never, typed) => {
    expect([isForbiddenBrowserRequest(headers, 'never'), isForbiddenBrowserRequest(headers, 'typed')]).toEqual([
      never,
      typed,
    ]);
  });
});
