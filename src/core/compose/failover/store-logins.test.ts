import { expect, test } from 'vitest';
import type { Login } from '#protocol/store-client.ts';
import type { ReadableSystem } from '#protocol/store-reading.ts';
import type { ContainerLaunch } from '../../shared/services/container.ts';
import { storeLogins, isStoreVariable, systemExpectedAt } from './store-logins.ts';

type Env = Record<string, string>;

const launch = (env: Env): ContainerLaunch => ({ command: [], env, tmpfs: [], restart: 'no' });
const loginsOf = (system: ReadableSystem, own: Env, caller: Env, given: Login = {}): Login[] =>
  storeLogins(system, { hosts: ['db', 'db.shop.test'], own: launch(own), peers: [], others: [launch(caller)] }, given);

const APP = { user: 'app', password: 'p@ss', database: 'shop' };

test.each<[ReadableSystem, Env]>([
  ['postgres', { DATABASE_URL: 'postgres://app:p%40ss@db/shop?sslmode=require' }],
  ['postgres', { STORE: 'postgresql+asyncpg://app:p@ss@db.shop.test:5432/shop' }],
  ['postgres', { DATABASE_URL: 'postgres://app:p%40ss@pgbouncer:6432/shop' }],
  ['postgres', { URL: 'jdbc:postgresql://db/shop?user=app&password=p%40ss' }],
  ['postgres', { DB_HOST: 'db', DB_USER: 'app', DB_PASSWORD: 'p@ss', DB_DATABASE: 'shop' }],
  ['postgres', { PGHOST: 'db', PGUSER: 'app', PGPASSWORD: 'p@ss', PGDATABASE: 'shop' }],
  ['postgres', { DSN: "host=db user=app password='p@ss' dbname=shop" }],
  ['postgres', { ConnectionStrings__Shop: 'Server=db;User Id=app;Password=p@ss;Database=shop' }],
  [
    'postgres',
    {
      GITEA__database__HOST: 'db:5432',
      GITEA__database__USER: 'app',
      GITEA__database__PASSWD: 'p@ss',
      GITEA__database__NAME: 'shop',
    },
  ],
  [
    'mysql',
    {
      SPRING_DATASOURCE_URL: 'jdbc:mysql://db/shop',
      SPRING_DATASOURCE_USERNAME: 'app',
      SPRING_DATASOURCE_PASSWORD: 'p@ss',
    },
  ],
  ['mysql', { WORDPRESS_DB_USER: 'app', WORDPRESS_DB_PASSWORD: 'p@ss', WORDPRESS_DB_NAME: 'shop' }],
  ['mysql', { DSN: 'app:p@ss@tcp(db:3306)/shop?parseTime=true' }],
])('a caller’s login for %s is found in %j', (system, env) => expect(loginsOf(system, {}, env)[0]).toEqual(APP));

test('the administrator comes before the application’s user, and the given login before both', () => {
  const own = { MYSQL_ROOT_PASSWORD: 'root', MYSQL_USER: 'app', MYSQL_PASSWORD: 'p@ss', MYSQL_DATABASE: 'shop' };
  const logins = loginsOf('mysql', own, {});
  expect(logins[0]).toEqual({ password: 'root', database: 'shop' });
  expect(logins).toContainEqual(APP);
  const given = { user: 'audit', password: 'given' };
  expect(loginsOf('mysql', own, {}, given).slice(0, 3)).toEqual([{ ...given, database: 'shop' }, given, logins[0]]);
});

test('a MongoDB user is looked for in the database that the URL names, or else in both usual ones', () => {
  expect(loginsOf('mongodb', {}, { URL: 'mongodb://app:p%40ss@db:27017,b:27017/shop?authSource=admin' })).toEqual([
    {},
    { ...APP, authSource: 'admin' },
  ]);
  const variables = { MONGO_USER: 'app', MONGO_PASSWORD: 'p@ss', MONGO_DB: 'shop' };
  expect(loginsOf('mongodb', {}, variables)).toEqual([{}, APP, { ...APP, authSource: 'shop' }]);
});

test('Redis gets its own passwords, and not those of a database', () => {
  const caller = { BROKER: 'rediss://:secret@db:6379/2', DB_PASSWORD: 'other' };
  expect(loginsOf('redis', {}, caller)).toEqual([{}, { password: 'secret' }]);
});

test.each<Env>([
  { DATABASE_URL: 'postgres://app:secret@prod.example.com/shop' },
  { DB_HOST: 'prod.example.com', DB_PASSWORD: 'secret' },
  { DATABASE_URL: 'mysql://app:secret@other/shop' },
  { SMTP_PASSWORD: 'secret', ADMIN_PASSWORD: 'secret', BROKER: 'amqp://app:secret@db/' },
])('a password for something else is not tried: %j', (env) => expect(loginsOf('postgres', {}, env)).toEqual([{}]));

test('only the files of a store’s variables are read', () => {
  const names = ['MARIADB_ROOT_PASSWORD', 'DATABASE_URL', 'WORDPRESS_DB_USER', 'JWT_SECRET', 'SMTP_PASSWORD', 'DB_LOG'];
  expect(names.filter(isStoreVariable)).toEqual(names.slice(0, 3));
});

test('a caller’s URL tells which system a stopped service runs', () => {
  const callers = [launch({ DATABASE_URL: 'postgres://db/shop', API: 'http://api:8000' })];
  expect([systemExpectedAt(['db'], callers), systemExpectedAt(['api'], callers)]).toEqual(['postgres', null]);
});

test('the user of a connection to PostgreSQL is tried, if no variable names one', () => {
  const processes = [
    'postgres: checkpointer',
    'postgres: walsender replicator 172.18.0.4(51000) streaming 0/3000148',
    'postgres: 16/main: app shop 172.18.0.3(40000) idle',
    'postgres: app shop 172.18.0.3(40002) idle in transaction',
  ];
  const sources = { hosts: ['db'], own: launch({}), peers: [], others: [], processes };
  expect(storeLogins('postgres', sources, {})).toEqual([{ user: 'app', database: 'shop' }, {}]);
});
