// MongoDB transactions, which have no BEGIN, and checks through $lookup. V=new has the fixes; expected.json lists them.
const express = require('express');
const { MongoClient } = require('mongodb');

const isFixed = process.env.V === 'new';
const client = new MongoClient(process.env.DATABASE_URL);
const collection = (name) => client.db().collection(name);
const transaction = (work) => client.withSession((session) => session.withTransaction(() => work({ session })));
/** Two transactions that write one document conflict, and the loser starts again. */
const lock = (options) => isFixed && collection('rooms').updateOne({ _id: 1 }, { $set: { at: new Date() } }, options);
const app = express().use(express.json());
const post = (path, work) =>
  app.post(path, async (_, response) => response.status((await transaction(work)) ? 201 : 409).json({}));

app.get('/health', (_, response) => response.json({}));
post('/invoices', async (options) => {
  const { insertedId } = await collection('invoices').insertOne({ state: 'open' }, options);
  return collection('jobs').insertOne({ invoice: insertedId }, isFixed ? options : {});
});
/** Each adds its document to the room, unless that has one of the other kind from the same day. */
const exclusive = (own, other) =>
  app.post(`/${own}`, async ({ body }, response) => {
    const isAdded = await transaction(async (options) => {
      await lock(options);
      const lookup = { $lookup: { from: other, localField: '_id', foreignField: 'room', as: 'found' } };
      const [{ found }] = await collection('rooms').aggregate([lookup], options).toArray();
      return (
        !found.some(({ day }) => day === body.day) && collection(own).insertOne({ room: 1, day: body.day }, options)
      );
    });
    response.status(isAdded ? 201 : 409).json({});
  });
exclusive('bookings', 'repairs');
exclusive('repairs', 'bookings');
app.delete('/bookings', async (_, response) => response.json(await collection('bookings').deleteMany()));

async function work() {
  const job = await collection('jobs').findOne();
  if (job === null) return;
  if (await collection('invoices').findOne({ _id: job.invoice }))
    await collection('invoices').updateOne({ _id: job.invoice }, { $set: { state: 'sent' } });
  await collection('jobs').deleteOne({ _id: job._id });
}

async function main() {
  if (process.argv[2] === 'worker')
    for (; ; await new Promise((resolve) => setTimeout(resolve, 100))) await work().catch(console.error);
  const admin = client.db('admin');
  await admin.command({ replSetInitiate: { _id: 'app', members: [{ _id: 0, host: 'db:27017' }] } }).catch(() => null);
  while (!(await admin.command({ hello: 1 })).isWritablePrimary)
    await new Promise((resolve) => setTimeout(resolve, 100));
  for (const name of ['invoices', 'jobs', 'bookings', 'repairs']) await client.db().createCollection(name);
  await collection('rooms').updateOne({ _id: 1 }, { $set: { name: 'Attic' } }, { upsert: true });
  app.listen(8000);
}
void main();
