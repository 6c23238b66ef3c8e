/**
 * @module-tag redis
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { SELF_SIGNED } from '../../shared/load/self-signed.testing.ts';
import { mark, readOrThrow, serialsByName, tryReading, valuesByName } from './reader.testing.ts';

const LOGIN = { password: 's3crét' };
const [port, tlsPort] = [await freePort(), await freePort()];
const store = { system: 'redis', port } as const;
const folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-redis-'));
const redis = new Redis({ port, host: '127.0.0.1', ...LOGIN, lazyConnect: true });
let server: ChildProcess;

beforeAll(async () => {
  const pem = path.join(folder, 'server.pem');
  writeFileSync(pem, `${SELF_SIGNED.key}\n${SELF_SIGNED.cert}`);
  const tls = { 'tls-port': tlsPort, 'tls-cert-file': pem, 'tls-key-file': pem, 'tls-ca-cert-file': pem };
  const settings = { port, bind: '127.0.0.1', dir: folder, save: '', requirepass: LOGIN.password, ...tls };
  const flags = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, String(value)]);
  server = spawn('redis-server', flags, { stdio: 'ignore' });
  // The library retries until the server listens.
  await redis
    .on('error', () => undefined)
    .connect()
    .catch(() => new Promise((resolve) => redis.once('ready', resolve)));
  const backlog = Array.from({ length: 2_500 }, (_, index) =>
    index % 1_000 === 0 ? mark(20 + index / 1_000) : 'idle',
  );
  await redis
    .multi()
    .set('note:1', `${mark(1)} ${mark(1).toUpperCase()}`)
    .set('note:2', Buffer.concat([Buffer.alloc(1024 * 1024 - 5, 0xff), Buffer.from(mark(2))]))
    .set(`seen:${mark(3)}@example.com`, '', 'EX', 3_600)
    .set(Buffer.from('raw:\u00ff\u0000*', 'latin1'), mark(4))
    .hset('order:1', { note: mark(5), title: mark(5), units: 2, user_id: 7 })
    .hset('order:2', { units: 3 })
    .hset('orders', { 1: mark(6), 2: mark(6) })
    .rpush('celery', JSON.stringify({ body: btoa(`[["${mark(7)}"], {}]`) }))
    .sadd('tags', mark(8), 'other')
    .zadd('ranks', 1.5, mark(9), 2, 'other')
    .xadd('events', '*', 'note', mark(10))
    .rpush('backlog', ...backlog)
    .set('votes', 41)
    .select(2)
    .rpush('queue', mark(11), mark(11))
    .select(0)
    .exec();
});

afterAll(async () => {
  redis.disconnect();
  server.kill('SIGKILL');
  await once(server, 'exit');
  rmSync(folder, { recursive: true });
});

test('marks and numbers are found in every type, and the server sees only bounded reads', async () => {
  const monitor = await redis.monitor();
  onTestFinished(() => monitor.disconnect());
  const commands = new Set<string>();
  monitor.on('monitor', (_: string, [command = '']: string[]) => commands.add(command.toUpperCase()));
  const reading = await readOrThrow(store, LOGIN, 'all');
  await redis.echo('end');
  await expect.poll(() => commands.delete('ECHO')).toBe(true);

  expect(serialsByName(reading)).toEqual({
    'note:*': [1, 2],
    'seen:*': [3],
    'raw:*': [4],
    'order:*': [5],
    orders: [6, 6],
    celery: [7],
    tags: [8],
    ranks: [9],
    events: [10],
    'queue (db 2)': [11, 11],
    backlog: [20, 21, 22],
  });
  expect(reading.marks.filter(({ expires }) => expires).map(({ name }) => name)).toEqual(['seen:*']);
  const values = valuesByName(reading);
  expect(values).toMatchObject({
    'order:*': 2,
    'order:*/units': 5,
    'votes/value': 41,
    'ranks/score': 3.5,
    backlog: 2_500,
  });
  expect(Object.keys(values).filter((name) => /seen|user_id/.test(name))).toEqual([]);
  expect(reading.unread).toEqual([]);
  // CLIENT is `CLIENT NO-TOUCH`, which older servers do not know. Nor do they know HPTTL.
  commands.delete('CLIENT');
  commands.delete('HPTTL');
  expect([...commands].sort().join(' ')).toBe(
    'AUTH DBSIZE GETRANGE HSCAN INFO LRANGE MEMORY PTTL SCAN SELECT SSCAN TYPE XINFO XRANGE ZSCAN',
  );
});

test('a narrow read returns what was requested, also where there is nothing', async () => {
  const numbers = [
    { name: 'votes', field: 'value' },
    { name: 'gone', field: null },
  ];
  const reading = await readOrThrow(store, LOGIN, { marks: ['note:*', 'seen:*', 'gone:*', 'queue (db 2)'], numbers });
  expect(serialsByName(reading)).toEqual({ 'note:*': [1, 2], 'seen:*': [3], 'gone:*': [], 'queue (db 2)': [11, 11] });
  expect(reading.marks.filter(({ expires }) => expires)).toMatchObject([{ name: 'seen:*' }]);
  expect(valuesByName(reading)).toEqual({ 'votes/value': 41, gone: 0 });
});

test('hashes and JSON have states, and jobs and streams with consumers are queues', async () => {
  await redis
    .multi()
    .hset('task:1', { note: mark(1), status: 'terminé', password: 'open sesame' })
    .set('cart:1', JSON.stringify({ note: mark(2), isPaid: true }))
    .hset('mail:1', { data: mark(3), opts: '{}', timestamp: 1 })
    .xadd('feed', '*', 'note', mark(4))
    .xgroup('CREATE', 'feed', 'workers', '0')
    .exec();
  const { marks } = await readOrThrow(store, LOGIN, {
    marks: ['task:*', 'cart:*', 'mail:*', 'feed', 'events'],
    numbers: [],
  });
  expect(marks.slice(0, 2).map(({ states }) => states)).toEqual([
    [{ state: { note: '(data)', status: 'terminé' }, serials: [1] }],
    [{ state: { note: '(data)', isPaid: 'true' }, serials: [2] }],
  ]);
  expect(marks.flatMap(({ name, isQueue }) => (isQueue ? name : []))).toEqual(['mail:*', 'feed']);
});

test('an interim count of a large pattern reads only its new keys, for as long as they hold every mark', async () => {
  const keys = Array.from({ length: 10_000 }, (_, index) => `large:${index}`);
  await redis.mset(keys.flatMap((key) => [key, 'old']));
  await readOrThrow(store, LOGIN, 'all');
  const count = async (serialsById: Record<number, number>, isInterim = true) => {
    for (const [id, serial] of Object.entries(serialsById)) await redis.set(`large:${id}`, mark(serial));
    return serialsByName(await readOrThrow(store, LOGIN, { marks: ['large:*'], numbers: [], isInterim }))['large:*'];
  };
  expect(await count({ 10_001: 1 })).toEqual([1]);
  expect(await count({ 10_002: 2, 10_003: 2, 7: 1 }), 'old keys are left out').toEqual([1, 2, 2]);
  expect(await count({}, false)).toEqual([1, 1, 2, 2]);
  expect(await count({ 8: 3 })).toEqual([1, 1, 2, 2, 3]);
  await redis.del(keys);
});

test('a user who may read only some keys gets the others listed', async () => {
  await redis.call('ACL', 'SETUSER', 'clerk', 'on', '>pw', '~note:*', '+@read', '+info', '+select');
  const reading = await readOrThrow(store, { user: 'clerk', password: 'pw' }, 'all');
  expect(serialsByName(reading)).toEqual({ 'note:*': [1, 2] });
  expect(reading.unread).toContainEqual({ name: 'order:*', cause: 'the user may not read it' });
});

test('TLS works, unless the server wants a certificate', async () => {
  const secured = { ...store, port: tlsPort };
  expect(await tryReading(secured, LOGIN, 'all')).toEqual({
    status: 'failed',
    cause: 'it requires a TLS client certificate',
  });
  await redis.config('SET', 'tls-auth-clients', 'no');
  expect(serialsByName(await readOrThrow(secured, LOGIN, 'all'))).toMatchObject({ tags: [8] });
});

test('a wrong password and a closed port have their causes', async () => {
  expect(await tryReading(store, { password: 'wrong' }, 'all')).toMatchObject({ status: 'denied' });
  const closed = { ...store, port: await freePort() };
  expect(await tryReading(closed, LOGIN, 'all')).toEqual({ status: 'failed', cause: 'it refuses connections' });
});
