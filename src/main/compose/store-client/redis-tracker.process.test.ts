/**
 * @module-tag redis
 */
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { startServer } from './test-server.testing.ts';
import { expectExactRestores, summaryOf, track, type Draw } from './tracker.testing.ts';

async function setUp(flags = '') {
  const server = await startServer((_, port) => [
    `redis-server --bind 127.0.0.1 --port ${port} --enable-debug-command yes${flags}`,
  ]);
  onTestFinished(server.remove);
  const connect = () => {
    const client = new Redis({ port: server.port, host: '127.0.0.1' }).on('error', () => undefined);
    onTestFinished(() => client.disconnect());
    return client;
  };
  const app = connect();
  await app
    .multi()
    .set('votes', 41)
    .rpush('queue', 'a', 'b')
    .xgroup('CREATE', 'events', 'mail', '$', 'MKSTREAM')
    .exec();
  const start = () => track({ system: 'redis', port: server.port }, [{}], null);
  return { server, app, connect, start };
}

function randomCommand(draw: Draw): string[] {
  const [key, value] = [`k:${draw(6)}`, `v${draw(5)}`];
  const commands = [
    `SET ${key} ${value}`,
    `SET ${key} ${value} EX 9000`,
    `HSET ${key} f${draw(300)} ${value.repeat(draw(50) + 1)}`,
    `LPUSH ${key} ${value}`,
    `SADD ${key} ${value}`,
    `ZINCRBY ${key} 0.1 ${value}`,
    `DEL ${key}`,
    `RENAME ${key} k:${draw(6)}`,
    `MOVE ${key} 3`,
    `PERSIST ${key}`,
    'INCR votes',
    'LMOVE queue queue LEFT RIGHT',
    `XADD events * note ${value}`,
    'XREADGROUP GROUP mail worker COUNT 1 STREAMS events >',
    `XGROUP CREATE events g${draw(2)} 0 MKSTREAM`,
    [
      'FLUSHALL',
      'SWAPDB 0 3',
      'XTRIM events MAXLEN 1',
      'XGROUP DESTROY events g0',
      'XGROUP CREATE events mail 0 MKSTREAM',
    ][draw(5)],
  ];
  return (commands[draw(commands.length)] ?? '').split(' ');
}

test.for(['', ' --user default on nopass ~* &* +@all -client'])(
  'every restored state has the digest of the saved one%s',
  async (flags) => {
    const { server, app, start } = await setUp(flags);
    const write = (draw: Draw) => {
      const [name = '', ...words] = randomCommand(draw);
      // A command may not fit the key's type.
      return app.call(name, ...words).catch(() => undefined);
    };
    const dump = async () => [await app.call('DEBUG', 'DIGEST'), await app.xinfo('GROUPS', 'events').catch(() => null)];
    const [tracked, content] = [await start(), await dump()];
    const state = await tracked.save();
    await expectExactRestores(tracked, { write, dump, rounds: 50 });
    await server.crashAndRestart();
    await tracked.restore(state);
    expect(await dump()).toEqual(content);
  },
);

test("each element is a row, and a queue's other items do not change", async () => {
  const { app, start } = await setUp();
  const tracked = await start();
  await app
    .multi()
    .incr('votes')
    .lpush('queue', 'c')
    .hset('order:17', 'units', 2)
    .expire('order:17', 900)
    .zadd('ranks', 1.5, 'ann')
    .xadd('events', '5-0', 'to', 'é')
    .select(2)
    .sadd('tags', Buffer.from([0, 255]))
    .select(0)
    .exec();
  await tracked.changes();
  await app.xreadgroup('GROUP', 'mail', 'worker', 'STREAMS', 'events', '>');
  const changes = await tracked.changes();
  expect(changes).toContainEqual({
    store: 'db',
    table: 'order:*',
    key: ['key', 'field'],
    ttlMs: expect.any(Number),
    before: null,
    after: { key: 'order:17', field: 'units', value: 2, expires: true },
  });
  expect(summaryOf(changes)).toEqual([
    'events: ∅ → events,5-0,{"to":"é"},false',
    'events: ∅ → events,mail,5-0,pending,false',
    'order:*: ∅ → order:17,units,2,true',
    'queue: ∅ → queue,0,c,false',
    'ranks: ∅ → ranks,ann,1.5,false',
    'tags (db 2): ∅ → tags,0x00ff,,false',
    'votes: votes,41,false → votes,42,false',
  ]);
  expect((await app.keys('*')).toSorted()).toEqual(['events', 'order:17', 'queue', 'ranks', 'votes']);
});

test('a decimal amount is a number, whatever its last digits', async () => {
  const { app, start } = await setUp();
  await app.set('balance', '1000.10');
  const tracked = await start();
  await app.incrbyfloat('balance', -7.3);
  expect(await tracked.changes()).toMatchObject([{ before: { value: 1000.1 }, after: { value: 992.8 } }]);
});

test('a pending entry gets its consumer and its count of deliveries back', async () => {
  const { app, start } = await setUp();
  await app.xadd('events', '5-0', 'n', 1);
  await app.xreadgroup('GROUP', 'mail', 'first', 'STREAMS', 'events', '>');
  const tracked = await start();
  await app.xclaim('events', 'mail', 'second', 0, '5-0');
  const state = await tracked.save();
  await app.xclaim('events', 'mail', 'third', 0, '5-0');
  await tracked.restore(state);
  expect(await app.xpending('events', 'mail', '-', '+', 1)).toEqual([['5-0', 'second', expect.any(Number), 2]]);
});

test('a key that has expired is no change, and comes back with the time that it had left', async () => {
  const { app, start } = await setUp();
  await app.set('session', 'x', 'EX', 9_000);
  const tracked = await start();
  const state = await tracked.save();
  await app.expire('session', 90_000);
  await tracked.restore(state);
  expect(await app.ttl('session')).toBeGreaterThan(8_000);
  expect(await app.ttl('session')).toBeLessThanOrEqual(9_000);
  await app.set('lock', 'x', 'PX', 1_000);
  await tracked.save();
  await expect.poll(() => app.exists('lock')).toBe(0);
  expect(await tracked.changes()).toEqual([]);
});

test('only the keys that are due in time expire early, and a restore brings them back', async () => {
  const { app, start } = await setUp();
  await app.multi().set('old:short', 1, 'EX', 60).set('old:renewed', 1, 'EX', 60).set('old:long', 1, 'EX', 900).exec();
  const tracked = await start();
  const state = await tracked.save();
  await app.multi().set('new:short', 1, 'EX', 60).set('new:lasting', 1).expire('old:renewed', 900).exec();
  await tracked.expire(100_000);
  expect((await app.keys('*:*')).toSorted()).toEqual(['new:lasting', 'old:long', 'old:renewed']);
  await tracked.restore(state);
  expect((await app.keys('*:*')).toSorted()).toEqual(['old:long', 'old:renewed', 'old:short']);
});

test('blocked consumers stay blocked across a restore, and get what it brings back', async () => {
  const { app, connect, start } = await setUp();
  const tracked = await start();
  const state = await tracked.save();
  await app
    .multi()
    .del('queue')
    .xadd('events', '5-0', 'n', 1)
    .xreadgroup('GROUP', 'mail', 'w', 'STREAMS', 'events', '>')
    .exec();
  const popped = connect().brpop('queue', 0);
  const read = connect().xreadgroup('GROUP', 'mail', 'w', 'BLOCK', 0, 'STREAMS', 'events', '>');
  await expect.poll(() => app.info('clients')).toContain('blocked_clients:2');
  await tracked.restore(state);
  expect(await popped).toEqual(['queue', 'b']);
  expect(summaryOf(await tracked.changes())).toEqual(['queue: queue,1,b,false → ∅']);
  await app.xadd('events', '5-0', 'n', 2);
  expect(JSON.stringify(await read)).toContain('["5-0",["n","2"]]');
});
