/**
 * @module-tag mongodb
 */
import { Decimal128, Double, Long, MongoClient, ObjectId, type Db, type Document } from 'mongodb';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';
import { startServer, type TestServer } from './test-server.testing.ts';
import { expectExactRestores, expectTrackedAddition, summaryOf, track, type Draw } from './tracker.testing.ts';

function randomWrite(shop: Db, draw: Draw): Promise<unknown> {
  const [users, orders] = [shop.collection<Document & { _id?: never }>('users'), shop.collection('orders')];
  const anyId = () => [draw(9), `u${draw(9)}`, { a: draw(3) }, new ObjectId()][draw(4)] as never;
  const byYear = new Map([
    ['2031', new Double(1)],
    ['2030', Long.fromInt(2)],
  ] as [string, unknown][]);
  const writes = [
    () =>
      users.insertMany([
        { _id: anyId(), name: `n${draw(9)}`, byYear },
        { _id: anyId(), name: `m${draw(99)}` },
      ]),
    () => users.updateOne({ name: `n${draw(9)}` }, { $inc: { visits: 1 } }, { upsert: true }),
    () => users.updateMany({}, { $set: { name: `n${draw(9)}` } }),
    () => users.findOneAndDelete({ name: { $gt: 'm' } }, { sort: { name: 1 } }),
    () => orders.insertMany(Array.from({ length: draw(80) + 1 }, (_, units) => ({ units }))),
    () => orders.findOneAndUpdate({ units: draw(5) }, { $push: { items: { at: new Date() } } as Document }),
    () => orders.deleteMany({ units: { $gt: draw(9) } }),
    () => orders.updateMany({ $expr: { $lt: [{ $rand: {} }, 2] } }, { $inc: { units: 1 } }),
    () =>
      shop.client.bulkWrite([
        { namespace: 'shop.orders', name: 'updateOne', filter: {}, update: { $inc: { units: 2 } } },
      ]),
    () =>
      shop.client
        .db('logs')
        .collection('lines')
        .insertOne({ n: draw(9) }),
    () => orders.aggregate([{ $limit: 2 }, draw(2) === 0 ? { $out: 'totals' } : { $merge: 'totals' }]).toArray(),
    () =>
      [
        () => orders.drop(),
        () => orders.rename('totals', { dropTarget: true }),
        () => shop.client.db('logs').dropDatabase(),
      ][draw(3)]?.(),
  ];
  // A write may violate the unique index, or miss its collection.
  return Promise.resolve(writes[draw(writes.length)]?.()).catch(() => undefined);
}

describe.for(['standalone', 'replica set'])('%s', (kind) => {
  let server: TestServer;
  let client: MongoClient;
  const isWritable = async () => (await client.db('admin').command({ hello: 1 }))['isWritablePrimary'] as boolean;

  beforeAll(async () => {
    const flags = kind === 'standalone' ? '' : ' --replSet shop';
    server = await startServer((folder, port) => [
      `/opt/orrery-tests/mongodb/bin/mongod --dbpath ${folder} --bind_ip 127.0.0.1 --port ${port} --nounixsocket --setParameter ttlMonitorSleepSecs=1${flags}`,
    ]);
    client = await MongoClient.connect(`mongodb://127.0.0.1:${server.port}/?directConnection=true&w=1`);
    if (flags)
      await client
        .db('admin')
        .command({ replSetInitiate: { _id: 'shop', members: [{ _id: 0, host: `127.0.0.1:${server.port}` }] } });
    await vi.waitUntil(isWritable, { timeout: WAIT_TIMEOUT_MS });
  });
  afterAll(async () => {
    await client.close();
    await server.remove();
  });

  async function setUp() {
    const [shop, store] = [client.db('shop'), { system: 'mongodb', port: server.port } as const];
    for (const name of ['shop', 'logs']) await client.db(name).dropDatabase();
    await shop.collection('users').createIndex({ name: 1 }, { unique: true });
    await shop.collection('users').insertMany([
      { _id: 1 as never, name: 'ann' },
      { _id: 2 as never, name: 'bob' },
    ]);
    return { shop, tracked: await track(store, [{}], 'shop') };
  }

  test('a number that Orrery has lowered is restored', async () => {
    const { shop, tracked } = await setUp();
    await shop.collection('coupons').insertMany([{ uses: 7 }, { uses: new Double(100) }]);
    await expectTrackedAddition(tracked);
  });

  test('a collection with a collation is saved and restored', async () => {
    const { shop, tracked } = await setUp();
    const coupons = await shop.createCollection('coupons', { collation: { locale: 'en', strength: 2 } });
    await coupons.insertMany([{ uses: 7 }, { uses: 100 }]);
    await expectTrackedAddition(tracked);
  });

  test('a document that has expired is no change and comes back, but its deletion by the application is one', async () => {
    const { shop, tracked } = await setUp();
    const codes = shop.collection<{ _id: number; at: Date }>('codes');
    const setExpiry = (ttlMonitorEnabled: boolean) => shop.admin().command({ setParameter: 1, ttlMonitorEnabled });
    await setExpiry(false);
    await codes.createIndex({ at: 1 }, { expireAfterSeconds: 60 });
    await codes.insertMany([1, 2].map((_id) => ({ _id, at: new Date(0) })));
    const state = await tracked.save();
    const changed = async () => (await tracked.changes()).map(({ before }) => before?.['_id']);
    await codes.deleteOne({ _id: 1 });
    expect(await changed()).toEqual([1]);
    await setExpiry(true);
    await expect.poll(() => shop.command({ serverStatus: 1 })).toHaveProperty('metrics.ttl.deletedDocuments', 1);
    await setExpiry(false);
    expect(await changed()).toEqual([1]);
    await tracked.restore(state);
    expect(await codes.countDocuments()).toBe(2);
    await codes.deleteOne({ _id: 2 });
    expect(await changed()).toEqual([2]);
  });

  const dump = () =>
    Promise.all(
      ['shop.users', 'shop.orders', 'shop.totals', 'logs.lines'].map(async (namespace) => {
        const [database, name = ''] = namespace.split('.');
        const documents = await client.db(database).collection(name).find({}, { raw: true }).toArray();
        return documents.map((bytes) => Buffer.from(bytes as unknown as Uint8Array).toString('latin1')).toSorted();
      }),
    );

  test('every restored state has the bytes of the saved one, also after a crash', async () => {
    const { shop, tracked } = await setUp();
    const [state, content] = [await tracked.save(), await dump()];
    await expectExactRestores(tracked, { write: (draw) => randomWrite(shop, draw), dump, rounds: 20 });
    await shop.collection('users').deleteMany({}, { writeConcern: { journal: true } });
    await server.crashAndRestart();
    await expect.poll(isWritable).toBe(true);
    await tracked.restore(state);
    expect(await dump()).toEqual(content);
  });

  test('documents are flat rows, and swapped unique values are restored', async () => {
    const { shop, tracked } = await setUp();
    const [state, content, _id] = [await tracked.save(), await dump(), new ObjectId()];
    for (const [from, name] of [
      ['ann', 'x'],
      ['bob', 'ann'],
      ['x', 'bob'],
    ])
      await shop.collection('users').updateOne({ name: from }, { $set: { name } });
    await shop.collection('orders').insertOne({
      _id,
      price: Decimal128.fromString('1.50'),
      to: { city: 'Lyon', at: new Date(0) },
      items: [{ n: 2 }],
      tags: [],
    });
    const changes = await tracked.changes();
    expect(changes.at(-1)).toEqual({
      store: 'db',
      table: 'orders',
      key: ['_id'],
      before: null,
      after: {
        _id: String(_id),
        price: 1.5,
        'to.city': 'Lyon',
        'to.at': '1970-01-01T00:00:00.000Z',
        'items.0.n': 2,
        tags: '[]',
      },
    });
    expect(summaryOf(changes.slice(0, -1))).toEqual(['users: 1,ann → 1,bob', 'users: 2,bob → 2,ann']);
    await tracked.restore(state);
    expect(await dump()).toEqual(content);
  });

  if (kind === 'replica set')
    test('an open transaction is no change yet, and fails a restore', async () => {
      const { shop, tracked } = await setUp();
      const state = await tracked.save();
      await using session = client.startSession();
      session.startTransaction();
      await shop.collection('users').deleteMany({}, { session });
      expect(await tracked.changes()).toEqual([]);
      await expect(tracked.restore(state)).rejects.toThrow('a transaction or lock of the application was open');
      await session.commitTransaction();
      expect(summaryOf(await tracked.changes())).toEqual(['users: 1,ann → ∅', 'users: 2,bob → ∅']);
    });

  if (kind === 'replica set')
    test('a restore aborts the transaction of a client that is gone', async () => {
      const { shop, tracked } = await setUp();
      const state = await tracked.save();
      const gone = new MongoClient(`mongodb://127.0.0.1:${server.port}/?directConnection=true`);
      const session = gone.startSession();
      session.startTransaction();
      await gone.db('shop').collection('users').deleteMany({}, { session });
      // A killed client sends neither an abort nor the end of its sessions.
      vi.spyOn(session, 'endSession').mockResolvedValue();
      await gone.close();
      await tracked.restore(state);
      expect((await shop.collection('users').deleteMany()).deletedCount).toBe(2);
    });
});
