// A forum with a wiki, on MongoDB.
const { createHash, randomUUID, scrypt } = require('node:crypto');
const { setTimeout: delay } = require('node:timers/promises');
const { promisify } = require('node:util');
const { MongoClient } = require('mongodb');
const { app, isFixed, route, start } = require('../web.js');

const client = new MongoClient(process.env.DATABASE_URL);
const [users, sessions, locks, topics, replies, pages, jobs] = 'users sessions locks topics replies pages jobs'
  .split(' ')
  .map((name) => client.db().collection(name));
const transaction = (work) => client.withSession((session) => session.withTransaction(() => work({ session })));
const hash = async (email, password) => (await promisify(scrypt)(password, email, 16)).toString('hex');
const etag = (text) => createHash('sha1').update(text).digest('hex');
const areStrings = (...values) => values.every((value) => typeof value === 'string' && value);
const stamped = (fields) => ({ ...fields, created_at: new Date(), updated_at: new Date() });
const insert = async (collection, fields, options) => ({
  id: (await collection.insertOne({ _id: randomUUID(), ...stamped(fields) }, options)).insertedId,
});
const update = (collection, _id, changes, options) =>
  collection.findOneAndUpdate({ _id }, { ...changes, $currentDate: { updated_at: true } }, options);

const authenticated = (method, path, work) =>
  app[method](path, async ({ body, headers, params }, response) => {
    const session = await update(sessions, /\bsid=([\w-]+)/.exec(headers.cookie ?? '')?.[1] ?? '', {});
    if (!session) return response.sendStatus(401);
    const result = (await work({ user: await users.findOne({ _id: session.user_id }), body, id: params.id })) ?? 404;
    return typeof result === 'number' ? response.sendStatus(result) : response.json(result);
  });

app.post('/login', async ({ body: { email, password } }, response) => {
  const user =
    areStrings(email, password) && (await users.findOne({ email, password_hash: await hash(email, password) }));
  if (!user) return response.sendStatus(401);
  const { id } = await insert(sessions, { user_id: user._id });
  return response.cookie('sid', id, { httpOnly: true }).json({ id: user._id });
});

async function createUser(email, password) {
  if (await users.findOne({ email })) return 409;
  return insert(users, { email, password_hash: await hash(email, password), status: 'active' });
}

// duplicate-account: check, then insert, without a unique index. The fix uses a counter as a lock.
route('post', '/register', async ({ email, password }) => {
  if (!areStrings(email, password)) return 400;
  if (!isFixed) return createUser(email, password);
  const lock = await update(locks, email, { $inc: { count: 1 } }, { upsert: true, returnDocument: 'after' });
  if (lock.count > 1) return 409;
  return createUser(email, password).finally(() => locks.deleteOne({ _id: email }));
});

authenticated('post', '/topics', ({ user, body: { title } }) =>
  areStrings(title)
    ? insert(topics, { title, user_id: user._id, status: 'open', reply_count: 0, subscribers: [user.email] })
    : 400,
);
authenticated('get', '/topics/:id', ({ id }) => topics.findOne({ _id: id }, { projection: { subscribers: 0 } }));
authenticated(
  'put',
  '/topics/:id/subscription',
  async ({ user, id }) => (await update(topics, id, { $addToSet: { subscribers: user.email } })) && 204,
);

authenticated('post', '/topics/:id/replies', ({ user, id, body: { text } }) =>
  transaction(async (trx) => {
    if (!areStrings(text)) return 400;
    const topic = await update(topics, id, { $inc: { reply_count: 1 } }, trx);
    if (!topic) return 404;
    const recipients = topic.subscribers.filter((email) => email !== user.email);
    await insert(
      jobs,
      { recipients, subject: topic.title, text, status: 'queued', attempts: 0, run_at: new Date() },
      trx,
    );
    return insert(replies, { topic_id: id, user_id: user._id, text, status: 'visible' }, trx);
  }),
);

// delete-twice: deleting a deleted reply decrements the count again.
authenticated('delete', '/replies/:id', ({ user, id }) =>
  transaction(async (trx) => {
    const reply = await replies.findOne({ _id: id, user_id: user._id }, trx);
    if (!reply) return 404;
    await update(replies, id, { $set: { status: 'deleted', text: '' } }, trx);
    if (!isFixed || reply.status !== 'deleted')
      await update(topics, reply.topic_id, { $inc: { reply_count: -1 } }, trx);
    return 204;
  }),
);

authenticated('get', '/wiki/:id', async ({ id }) => {
  const page = await pages.findOne({ _id: id });
  return page && { ...page, ...(isFixed && { etag: etag(page.text) }) };
});
// edit-collision: a stale editor overwrites a newer edit. The fix compares a hash, not atomically, as upstream does.
authenticated('put', '/wiki/:id', async ({ user, id, body }) => {
  if (!areStrings(body.text)) return 400;
  const page = await pages.findOne({ _id: id });
  if (!page) return 404;
  if (isFixed && body.etag !== etag(page.text)) return 412;
  await update(pages, id, { $set: { text: body.text, edited_by: user._id } });
  return 204;
});

async function main() {
  const admin = client.db('admin');
  await admin
    .command({ replSetInitiate: { _id: 'app', members: [{ _id: 0, host: 'localhost:27017' }] } })
    .catch((error) => {
      if (error.codeName !== 'AlreadyInitialized') throw error;
    });
  while (!(await admin.command({ hello: 1 })).isWritablePrimary) await delay(200);
  await Promise.all([users.createIndex('email'), replies.createIndex('topic_id'), jobs.createIndex('status')]);
  for (const name of ['ada', 'bob']) await createUser(`${name}@example.test`, 'trial');
  await pages.updateOne({ _id: 'rules' }, { $setOnInsert: stamped({ text: 'Be kind.' }) }, { upsert: true });
  await start();
}
void main();
