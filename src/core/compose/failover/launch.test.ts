import { expect, test } from 'vitest';
import { flagsOf, loginsFor, mentionsPatroni } from './launch.ts';

const launch = (command: string[], env: Record<string, string> = {}) => ({ command, env, tmpfs: [], restart: 'no' });

test.each<[string, string[], Record<string, string>]>([
  ['an argument', ['redis-server', '--requirepass', 'p w'], {}],
  ['a quoted word in a script', ['sh', '-c', "redis-server --requirepass 'p w' --save ''"], {}],
  ['a variable in a script', ['sh', '-c', 'exec redis-server --requirepass "${SECRET}"'], { SECRET: 'p w' }],
  ['a line of a configuration file', ['sh', '-c', `echo 'sentinel auth-pass main "p w"' >> s.conf`], {}],
  ['the format string of printf', ['sh', '-c', `printf 'port 7000\\nrequirepass "p w"\\n' >r.conf`], {}],
  ['a Bitnami variable', [], { VALKEY_PRIMARY_PASSWORD: 'p w' }],
  ['REDIS_ARGS', [], { REDIS_ARGS: '--requirepass "p w"' }],
])('a Redis password is found in %s', (_, command, env) => {
  expect(loginsFor('redis', [launch(command, env)])).toEqual([{}, { password: 'p w' }]);
});

test('a standby without variables gets the login of its primary, the superuser first', () => {
  const env = {
    POSTGRESQL_USERNAME: 'app',
    POSTGRESQL_PASSWORD: 'a',
    POSTGRESQL_DATABASE: 'shop',
    POSTGRESQL_POSTGRES_PASSWORD: 'b',
  };
  expect(loginsFor('postgres', [launch([]), launch([], env)])).toEqual([
    { password: 'b' },
    { user: 'app', password: 'a', database: 'shop' },
    {},
  ]);
});

test('an explicit password replaces the detected ones, and keeps their users', () => {
  const env = { MONGO_INITDB_ROOT_USERNAME: 'admin', MONGO_INITDB_ROOT_PASSWORD: 'old' };
  expect(loginsFor('mongodb', [launch([], env)], { password: 'new' })).toEqual([
    {},
    { user: 'admin', password: 'new' },
    { password: 'new' },
  ]);
});

test('etcd’s election timeout comes from its options or variables', () => {
  expect(flagsOf(launch(['etcd', '--election-timeout', '5000']))).toEqual({ 'election-timeout': '5000' });
  expect(flagsOf(launch(['etcd'], { ETCD_ELECTION_TIMEOUT: '2500' }))).toEqual({ 'election-timeout': '2500' });
  expect(flagsOf(launch(['etcd']))).toEqual({});
});

test('Redis keeps the detected password beside the given ones, because its Sentinels may have their own', () => {
  const launches = [launch(['redis-server', '--requirepass', 'found'])];
  expect(loginsFor('redis', launches, { user: 'app', password: 'data', sentinel: { password: 'watch' } })).toEqual([
    {},
    { user: 'app', password: 'data' },
    { password: 'watch' },
    { password: 'found' },
  ]);
});

test('a container is meant for Patroni if its command or its variables say so', () => {
  const launches = [
    launch(['sh', '-c', 'sleep 5; exec patroni /etc/cluster.yml']),
    launch(['/entrypoint.sh'], { PATRONI_SCOPE: 'demo' }),
    launch(['etcd', '--initial-cluster-token', 'patroni-lab']),
  ];
  expect(launches.map(mentionsPatroni)).toEqual([true, true, false]);
});
