import { expect, test } from 'vitest';
import { dockerError } from './docker-errors.ts';

const answered = (message: string, statusCode = 500) => Object.assign(new Error(message), { statusCode });

test.each([
  [
    'Docker',
    'driver failed programming external connectivity: Bind for 0.0.0.0:5000 failed: port is already allocated',
  ],
  ['Docker over IPv6', 'connectivity on endpoint web-2 (29d4d408): Bind for :::5000 failed: port is already allocated'],
  ['Docker 20.10', 'Error starting userland proxy: listen tcp4 0.0.0.0:5000: bind: address already in use'],
  ['Linux', 'failed to bind host port for 127.0.0.1:5000:172.17.0.2:5000/tcp: address already in use'],
  ['Docker Desktop', 'Ports are not available: exposing port TCP 127.0.0.1:5000 -> 127.0.0.1:0: listen failed'],
  [
    'Windows, taken',
    'listen tcp 127.0.0.1:5000: bind: Only one usage of each socket address (protocol/network address/port) is normally permitted.',
  ],
  [
    'Windows, reserved',
    'listen tcp4 127.0.0.1:5000: bind: An attempt was made to access a socket in a way forbidden by its access permissions.',
  ],
])('recognises a port conflict in the message of %s', (_, message) => {
  expect(dockerError(answered(`(HTTP code 500) server error - ${message}`))).toMatchObject({
    code: 'port-taken',
    details: { port: 5000 },
  });
});

test('maps no response to engine-unavailable, 404 to unknown-node, and other errors to engine-failed', () => {
  expect(dockerError(new Error('connect ENOENT /var/run/docker.sock')).code).toBe('engine-unavailable');
  expect(
    dockerError(answered('(HTTP code 404) no such container - No such container: x', 404), 'worker-1'),
  ).toMatchObject({ code: 'unknown-node', details: { node: 'worker-1' } });
  expect(dockerError(answered('(HTTP code 500) server error - no space left'))).toMatchObject({
    code: 'engine-failed',
    details: { reason: 'no space left' },
  });
});

test('lists every address when all addresses of a host refuse the connection', () => {
  const refused = ['::1', '127.0.0.1'].map((address) => new Error(`connect ECONNREFUSED ${address}:1`));
  expect(dockerError(new AggregateError(refused))).toMatchObject({
    code: 'engine-unavailable',
    details: { reason: 'connect ECONNREFUSED ::1:1; connect ECONNREFUSED 127.0.0.1:1' },
  });
});
