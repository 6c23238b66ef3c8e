import { expect, test } from 'vitest';
import type { StoreInput, StoreResult } from '#protocol/store-client.ts';
import { detectStores, type DetectOptions } from './detect-stores.ts';
import type { StoreClient } from './store-client.ts';

/** Detects two containers with the given processes. `passwords` holds the password that each port requires. */
function detect(processes: string[], passwords: Record<number, string>, options: DetectOptions = {}) {
  const call = async (_: string, { port, logins }: StoreInput<'identify'>): Promise<StoreResult<'identify'>> => {
    const login = logins.findIndex(({ password }) => password === passwords[port]);
    const identity = { product: 'any', version: '1', clusterId: '7', group: null, manager: null, peers: [] };
    if (login < 0) return { status: 'denied', login: 0 };
    return { status: 'identified', login, identity: { ...identity, ...(port === 26380 && { monitored: [] }) } };
  };
  const candidates = ['a', 'b'].map((node, index) => ({
    node,
    addresses: [`127.0.0.${index + 1}`],
    ports: null,
    processes,
  }));
  const launch = { command: [], env: { REDIS_PASSWORD: 'data', PGPASSWORD: 'data' }, tmpfs: [], restart: 'no' };
  const clientFor = async () => ({ call }) as unknown as StoreClient;
  return detectStores({ candidates, launchOf: async () => launch, clientFor }, options);
}

const PATRONI = 'python3 /usr/bin/patroni /patroni.yml';

test('Patroni counts as a starting server before PostgreSQL runs, and as its manager without a readable API', async () => {
  expect((await detect([PATRONI], {})).skipped).toEqual([
    { nodes: ['a', 'b'], product: 'PostgreSQL', cause: 'starting' },
  ]);
  expect((await detect([PATRONI, 'postgres -D /data'], { 5432: 'data' })).stores).toMatchObject([
    { manager: 'Patroni' },
  ]);
});

test.each<[string, DetectOptions['login'], string[]]>([
  ['no password', {}, ['Redis Sentinel']],
  ['the data servers’ password', { password: 'data' }, ['Redis Sentinel']],
  ['the Sentinels’ password', { password: 'watch' }, []],
  ['both passwords', { password: 'data', sentinel: { password: 'watch' } }, []],
  ['a wrong password', { password: 'guess', sentinel: { password: 'watch' } }, ['Redis']],
])('Sentinels with their own login, given %s', async (_, login = {}, denied) => {
  const processes = ['redis-server *:6379', 'redis-server *:26380 [sentinel]'];
  const { skipped } = await detect(processes, { 6379: 'data', 26380: 'watch' }, { login });
  expect(skipped.map(({ product }) => product)).toEqual(denied);
});
