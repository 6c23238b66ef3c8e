import { describe, expect, test } from 'vitest';
import type { LoadTarget } from '#core/shared/load/load-plan.ts';
import { remoteHost } from '#core/shared/load/remote-host.ts';
import { wireTarget } from './target-requests.ts';

const endpoints = { master: 'http://127.0.0.1:4100', headnode: 'http://127.0.0.1:4200' };
const text = (bytes: Uint8Array | undefined) => Buffer.from(bytes ?? []).toString();
const http = (url: string, more: Partial<Extract<LoadTarget, { kind: 'http' }>> = {}): LoadTarget => ({
  kind: 'http',
  method: 'GET',
  url,
  headers: {},
  body: null,
  ...more,
});

const RUN = 'run-1';

describe('serialised targets', () => {
  test('a synchronous task waits for its result, a durable one does not', () => {
    const sync = wireTarget({ kind: 'sync', work: null }, endpoints, RUN);
    expect(sync).toMatchObject({ host: '127.0.0.1', port: 4100, good: [200], task: true });
    expect(text(sync.requests[0])).toBe(
      'POST /submit-task?wait=120s HTTP/1.1\r\nHost: 127.0.0.1:4100\r\nx-orrery-load: 1\r\nContent-Length: 25\r\n' +
        'Content-Type: application/json\r\n\r\n{"payload":"4 * (2 + 3)"}',
    );
    const durable = wireTarget({ kind: 'durable', work: { serviceMs: 5, distribution: 'constant' } }, endpoints, RUN);
    expect(text(durable.requests[0])).toContain('POST /submit-task HTTP/1.1');
    expect(text(durable.requests[0])).toContain('"kind":"work"');
  });

  test('a record target has one request per key', () => {
    const { requests } = wireTarget({ kind: 'record', action: 'put', keys: 3, valueBytes: 20 }, endpoints, RUN);
    expect(requests.map((request) => text(request).split(' ')[1])).toEqual([
      '/records/load/run-1/0',
      '/records/load/run-1/1',
      '/records/load/run-1/2',
    ]);
    expect(text(requests[0])).toMatch(/Content-Length: 20\r\n.*\r\n\r\n.{20}$/s);
  });

  test('a URL is used unchanged', () => {
    const target = wireTarget(http('http://[::1]:8080/a%20b?c=d', { method: 'PUT', body: 'é' }), null, RUN);
    expect(target).toMatchObject({ host: '::1', port: 8080, tls: false, good: [] });
    expect(text(target.requests[0])).toBe(
      'PUT /a%20b?c=d HTTP/1.1\r\nHost: [::1]:8080\r\nx-orrery-load: 1\r\nContent-Length: 2\r\n\r\né',
    );
    expect(wireTarget(http('https://localhost/'), null, RUN)).toMatchObject({ port: 443, tls: true });
    const own = wireTarget(http('http://localhost/', { headers: { host: 'other' } }), null, RUN);
    expect(text(own.requests[0])).toContain('\r\nhost: other\r\n');
    expect(text(own.requests[0])).not.toContain('Host: localhost');
  });

  test('headers cannot inject other headers', () => {
    const refused = expect.objectContaining({ code: 'bad-request' });
    expect(() => wireTarget(http('http://localhost/', { headers: { a: '1\r\nb: 2' } }), null, RUN)).toThrow(refused);
    expect(() => wireTarget(http('http://localhost/', { headers: { 'a b': '1' } }), null, RUN)).toThrow(refused);
    expect(() => wireTarget(http('http://localhost/', { method: 'GET / HTTP/1.1\r\n' }), null, RUN)).toThrow(refused);
  });

  test('every value of a repeated header is sent', () => {
    const { requests } = wireTarget(http('http://localhost/', { headers: { Accept: ['a/b', 'c/d'] } }), null, RUN);
    expect(text(requests[0])).toContain('\r\nAccept: a/b\r\nAccept: c/d\r\n');
  });

  test('a task target fails without a cluster', () => {
    expect(() => wireTarget({ kind: 'sync', work: null }, null, RUN)).toThrow(
      expect.objectContaining({ code: 'no-cluster' }),
    );
  });

  test.each([
    ['http://127.0.0.1/', true],
    ['http://localhost:80/', true],
    ['http://[::1]/', true],
    ['http://127.0.0.1.example.com/', false],
    ['http://10.0.0.1/', false],
    ['http://example.com/?localhost', false],
  ])('%s is on this machine: %s', (url, here) => expect(remoteHost(http(url)) === null).toBe(here));
});
