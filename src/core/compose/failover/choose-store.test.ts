/** Tests the choice of a store among the identified servers, and the reasons given when none can be tested. */
import { expect, test } from 'vitest';
import type { ServerIdentity, StoreSystem } from '#protocol/store-client.ts';
import { chooseStore } from './choose-store.ts';
import { groupServers, type IdentifiedServer } from './group-servers.ts';
import { postgresManagerIn, runsSystem, STORE_PROGRAMS, unsupportedProductIn } from './programs.ts';
import type { SkippedServers } from './store.ts';

/** The server's address is its node's name. */
const server = (
  system: StoreSystem,
  node: string,
  port: number,
  identity: Partial<ServerIdentity> = {},
): IdentifiedServer => ({
  system,
  node,
  port,
  addresses: [node],
  identity: {
    product: STORE_PROGRAMS[system].product,
    version: '1',
    clusterId: null,
    group: null,
    manager: null,
    peers: [],
    ...identity,
  },
});
const redis = (node: string, upstream?: string) =>
  server('redis', node, 6379, { peers: upstream ? [`${upstream}:6379`] : [] });
const sentinel = (node: string, ...endpoints: string[]) =>
  server('redis', node, 26379, { monitored: [{ group: 'main', endpoints }] });
const etcd = ['e1', 'e2', 'e3'].map((node) =>
  server('etcd', node, 2379, { clusterId: '7', manager: 'Raft', peers: ['e1:2380', 'e2:2380', 'e3:2380'] }),
);
const patroni = ['p1', 'p2'].map((node) =>
  server('postgres', node, 5432, { clusterId: '7', manager: 'Patroni', monitorPort: 8008 }),
);

function choose(
  servers: IdentifiedServer[],
  {
    service,
    skipped = [],
    expectsPatroni = false,
  }: { service?: string; skipped?: SkippedServers[]; expectsPatroni?: boolean } = {},
) {
  const detection = groupServers(servers);
  const named = service === undefined ? null : { name: service, nodes: [service] };
  return chooseStore(
    { ...detection, skipped: [...detection.skipped, ...skipped] },
    { project: 'shop', service: named, hasGivenPassword: false, expectsPatroni },
  );
}

test('a Sentinel is grouped with its primary and replicas, but not with an unrelated cache', () => {
  expect(
    choose([redis('cache'), redis('r2', 'r1'), redis('r1'), redis('r3', 'r2'), sentinel('r1', 'r1:6379')]),
  ).toMatchObject({
    id: 'r1',
    manager: 'Sentinel',
    group: 'main',
    members: [{ node: 'r1' }, { node: 'r2' }, { node: 'r3' }],
    monitors: [{ node: 'r1', port: 26379 }],
  });
});

test('an arbiter is not a member', () => {
  const peers = ['m1:27017', 'm2:27017', 'm3:27017'];
  const servers = ['m1', 'm2', 'm3'].map((node) => server('mongodb', node, 27017, { peers, isArbiter: node === 'm1' }));
  expect(choose(servers)).toMatchObject({ members: [{ node: 'm2' }, { node: 'm3' }], monitors: [{ node: 'm1' }] });
});

test('Patroni is preferred to its etcd, which can still be selected by name', () => {
  expect(choose([...etcd, ...patroni])).toMatchObject({
    system: 'postgres',
    monitors: [{ port: 8008 }, { port: 8008 }],
  });
  expect(choose([...etcd, ...patroni], { service: 'e2' })).toMatchObject({ system: 'etcd' });
});

test.each<[string, string, IdentifiedServer[], SkippedServers[]]>([
  ['no-replicated-store', 'no container runs a supported database', [], []],
  ['no-replicated-store', 'Redis in r1 is a single server', [redis('r1')], []],
  ['bad-usage', '--service e1 (etcd) or --service r1 (Redis)', [...etcd, redis('r1'), redis('r2', 'r1')], []],
  ['store-not-ready', 'lacks the other members', etcd.slice(0, 1), []],
  ['store-not-ready', 'announces r1:6379', [redis('r2', 'r1'), redis('r3', 'r1')], []],
  ['store-not-ready', 'announces e3:2380', etcd.slice(0, 2), []],
  ['store-not-ready', 'announces host:6379', [redis('r1'), redis('r2', 'r1'), sentinel('s', 'host:6379')], []],
  [
    'store-unsupported',
    'NATS is not supported yet',
    [redis('r1')],
    [{ nodes: ['n1', 'n2'], product: 'NATS', cause: 'unsupported' }],
  ],
  ['store-unsupported', 'several members in one container', [redis('r1'), { ...redis('r1', 'r1'), port: 6380 }], []],
  [
    'store-login-failed',
    'Redis in s did not accept',
    [redis('r1'), redis('r2', 'r1')],
    [{ nodes: ['s'], product: 'Redis', cause: 'denied' }],
  ],
])('%s: %s', (code, message, servers, skipped) => {
  expect(choose(servers, { skipped })).toMatchObject({ code, message: expect.stringContaining(message) });
});

test.each<[string, SkippedServers['cause']]>([
  ['store-not-ready', 'starting'],
  ['store-login-failed', 'denied'],
  ['store-unsupported', 'unsupported'],
])('a store that was not detected gives %s, and etcd is tested only on request', (code, cause) => {
  const skipped = [{ nodes: ['p1', 'p2'], product: 'PostgreSQL', cause }];
  for (const expectsPatroni of [false, true])
    expect(choose(etcd, { skipped, expectsPatroni })).toMatchObject({
      code,
      message: expect.stringContaining('p1, p2'),
    });
  expect(choose(etcd, { skipped, expectsPatroni: true, service: 'e1' })).toMatchObject({ system: 'etcd' });
});

test('Patroni’s etcd is not tested in its place before PostgreSQL has a standby', () => {
  expect(choose(etcd, { expectsPatroni: true })).toMatchObject({ code: 'store-not-ready' });
  expect(choose([...etcd, ...patroni.slice(1)], { expectsPatroni: true })).toMatchObject({
    code: 'no-replicated-store',
  });
});

test('a store is not tested without a member that is still starting, or without its Sentinels', () => {
  const starting: SkippedServers = { nodes: ['p3'], product: 'PostgreSQL', cause: 'starting' };
  expect(choose(patroni, { skipped: [starting] })).toMatchObject({ code: 'store-not-ready' });
  const denied: SkippedServers = { nodes: ['s'], product: 'Redis Sentinel', cause: 'denied' };
  expect(choose([redis('r1'), redis('r2', 'r1')], { skipped: [denied], service: 'r1' })).toMatchObject({
    message: expect.stringContaining('Redis Sentinel in s did not accept'),
  });
});

test('servers that cannot be a supported replicated store do not prevent the test', () => {
  const skipped: SkippedServers[] = [
    { nodes: ['cache'], product: 'Redis', cause: 'denied' },
    { nodes: ['n1', 'n2'], product: 'NATS', cause: 'unsupported' },
  ];
  expect(choose(patroni, { skipped })).toMatchObject({ system: 'postgres' });
});

test('Patroni is recognised by its process', () => {
  const lines = [
    '/usr/bin/python3 /usr/local/bin/patroni /p.yml',
    'python3 -u /patroni.py',
    'python3 /bin/patronictl',
    'tail /patroni',
  ];
  expect(lines.map((line) => postgresManagerIn([line]))).toEqual(['Patroni', 'Patroni', null, null]);
});

test('a container is probed only if it runs a server process', () => {
  expect(runsSystem(['/usr/bin/valkey-server *:6379'], 'redis')).toBe(true);
  expect(runsSystem(['/run/rosetta/rosetta /opt/bin/mongod mongod --replSet rs'], 'mongodb')).toBe(true);
  expect(runsSystem(['postgres: checkpointer'], 'postgres')).toBe(true);
  expect(runsSystem(['postgres_exporter', 'node app.js postgres'], 'postgres')).toBe(false);
  expect(unsupportedProductIn(['java -cp libs kafka.Kafka server.properties'])).toBe('Kafka');
});
