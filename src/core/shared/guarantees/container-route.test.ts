import { expect, test } from 'vitest';
import { afterPoll, applying, REDIS_PROJECT } from '../state/store-snapshot.testing.ts';
import { containerRouteOf } from './container-route.ts';

const ports = [{ container: 5432, host: 15432, protocol: 'tcp' as const }];
const service = { service: 'app', image: '', hostNetwork: false, interactive: false, ports };
const PROJECT = applying(REDIS_PROJECT, { type: 'service-described', node: 'app', service });

test.each([
  ['leader', 'redis', { node: 'a', port: 6379, followsRole: true }],
  ['redis://:p%40ss@follower', 'redis', { node: 'b', login: { password: 'p@ss' } }],
  ['b:6379', 'redis', { node: 'b', port: 6379, followsRole: false }],
  ['http://app:8080/v1/', 'http', { node: 'app', port: 8080, basePath: '/v1', login: {} }],
  [
    'postgres://ada:100%@app/shop',
    'postgres',
    { port: 5432, login: { user: 'ada', password: '100%', database: 'shop' } },
  ],
  ['postgres://localhost:15432', 'postgres', { node: 'app', port: 5432 }],
] as const)('%s is called inside the network', (target, protocol, route) => {
  expect(containerRouteOf(PROJECT, target, protocol)).toMatchObject(route);
});

test.each(['app:5432', 'app:15432', 'http://localhost:15432/', 'http://leader.example.com/'])(
  '%s is called from the host',
  (target) => {
    expect(containerRouteOf(PROJECT, target, 'http')).toBeNull();
  },
);

test('a database outside the project is rejected', () => {
  expect(() => containerRouteOf(PROJECT, 'postgres://db.example.com', 'postgres')).toThrow('not a service');
});

test('a client stays with its leader only while that member claims to lead', () => {
  const split = afterPoll(PROJECT, 'leader', 'leader').snapshot;
  expect(containerRouteOf(split, 'leader', 'redis', 'a')?.node).toBe('a');
  expect(containerRouteOf(split, 'leader', 'redis', null)?.node).toBe('b');
  expect(containerRouteOf(afterPoll(split, 'follower', 'leader').snapshot, 'leader', 'redis', 'a')?.node).toBe('b');
});
