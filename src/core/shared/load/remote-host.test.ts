import { expect, test } from 'vitest';
import { asLocalhost, parseAddress, remoteHostOf } from './remote-host.ts';

test.each([
  ['[::1]:8080/a', 'http://localhost:8080/a'],
  ['http://[::1]:8080', 'http://localhost:8080'],
  ['HTTPS://[0:0:0:0:0:0:0:1]/a?b=[::1]', 'https://localhost/a?b=[::1]'],
  ['::1:8080', 'http://localhost:8080'],
  ['http://::1/a', 'http://localhost/a'],
  ['http://[::ffff:127.0.0.1]:80/', 'http://localhost:80/'],
  // Wildcard addresses, as servers print them at startup.
  ['http://0.0.0.0:8000/', 'http://localhost:8000/'],
  ['http://ada:[::1]@[::]:8000/', 'http://ada:[::1]@localhost:8000/'],
  [':8000', 'http://localhost:8000'],
  ['http://127.0.0.1:8000/', 'http://127.0.0.1:8000/'],
])('%s means %s, on this machine', (typed, url) => {
  expect(parseAddress(typed)).toBe(url);
  expect(remoteHostOf(url)).toBeNull();
});

test.each([
  ['[fd00::1]:8080', 'http://[fd00::1]:8080', '[fd00::1]'],
  ['http://[::2]/', 'http://[::2]/', '[::2]'],
  ['http://[::ffff:10.0.0.1]/', 'http://[::ffff:10.0.0.1]/', '[::ffff:a00:1]'],
])('%s is a remote host', (typed, url, host) => {
  expect(parseAddress(typed)).toBe(url);
  expect(remoteHostOf(url)).toBe(host);
});

test('loopback addresses of other protocols are also rewritten to localhost', () => {
  expect(asLocalhost('redis://:secret@[::1]:6379')).toBe('redis://:secret@localhost:6379');
  expect(asLocalhost('web:8000/path')).toBe('web:8000/path');
});
