// A help desk behind one JSON-RPC endpoint. V=old has five reported bugs, V=new their upstream fixes.
const { randomBytes, scryptSync } = require('node:crypto');
const { setTimeout: delay } = require('node:timers/promises');
const express = require('express');
const { ObjectId } = require('mongodb');
const { client, collection, isFixed, transaction } = require('./store');

const [agents, articles, inquiries, jobs, messages, rooms, tokens] = [
  'agents',
  'articles',
  'inquiries',
  'jobs',
  'messages',
  'rooms',
  'tokens',
].map(collection);
const hash = (email, password) => scryptSync(password, email, 32).toString('hex');
const newId = () => new ObjectId().toHexString();
const view = ({ _id: id, ...fields }) => ({ id, ...fields });
const insert = async (target, fields, options) =>
  (await target.insertOne({ _id: newId(), ...fields, createdAt: new Date() }, options)).insertedId;
function ensure(value, message, rpcCode = -32000) {
  if (!value) throw Object.assign(new Error(message), { rpcCode });
  return value;
}
const string = (value) => ensure(typeof value === 'string' && value, 'Invalid params', -32602);
const load = async (target, id) => ensure(await target.findOne({ _id: string(id) }), 'Not found');
async function issueToken(user) {
  const token = randomBytes(24).toString('hex');
  await insert(tokens, { token, ...user });
  return { token };
}
const methods = new Map();
const method = (name, role, run) => methods.set(name, { role, run });

method('auth.login', null, async ({ email, password }) => {
  const agent = await agents.findOne({ email: string(email) });
  ensure(agent?.passwordHash === hash(email, string(password)), 'Wrong email or password');
  return issueToken({ role: 'agent', userId: view(agent).id });
});
method('visitors.register', null, ({ name }) => issueToken({ role: 'visitor', userId: newId(), name: string(name) }));

// The transaction: https://github.com/RocketChat/Rocket.Chat/pull/34958
// The unique index: https://github.com/RocketChat/Rocket.Chat/pull/39087
method('rooms.open', 'visitor', async ({ subject }, { userId, name }) => {
  const key = { visitorId: userId, open: true };
  const existing = await rooms.findOne(key);
  if (existing) return { id: view(existing).id };
  const create = async (options) => {
    const id = await insert(rooms, { ...key, subject: string(subject), botActive: true }, options);
    await insert(inquiries, { roomId: id, name, status: 'queued' }, options);
    return { id };
  };
  try {
    return await (isFixed ? transaction(create) : create());
  } catch (error) {
    if (error.code !== 11000) throw error;
    return { id: view(ensure(await rooms.findOne(key), 'Room is closed')).id };
  }
});
method('rooms.get', 'agent', async ({ roomId }) => ({
  ...view(await load(rooms, roomId)),
  messages: await messages.find({ roomId }).map(view).toArray(),
}));
async function updateOpenRoom(id, filter, $set, options) {
  return ensure(
    await rooms.findOneAndUpdate({ _id: string(id), open: true, ...filter }, { $set }, options),
    'No such open room',
  );
}
method('rooms.close', 'agent', ({ roomId }) =>
  transaction(async (options) => {
    await updateOpenRoom(roomId, {}, { open: false, closedAt: new Date() }, options);
    await inquiries.deleteOne({ roomId }, options);
    return { id: roomId };
  }),
);

method('inquiries.list', 'agent', () => inquiries.find({ status: 'queued' }).map(view).toArray());
method('inquiries.take', 'agent', ({ inquiryId }, { userId }) =>
  transaction(async (options) => {
    const inquiry = await inquiries.findOneAndUpdate(
      { _id: string(inquiryId), status: 'queued' },
      { $set: { status: 'taken' } },
      options,
    );
    const { roomId } = ensure(inquiry, 'Inquiry is not queued');
    await updateOpenRoom(roomId, {}, { agentId: userId, botActive: false }, options);
    return { roomId };
  }),
);

method('messages.send', 'visitor', ({ roomId, text }, { userId }) =>
  transaction(async (options) => {
    const room = await updateOpenRoom(roomId, { visitorId: userId }, { lastMessageAt: new Date() }, options);
    const id = await insert(messages, { roomId, sender: userId, text: string(text) }, options);
    if (room.botActive)
      await insert(
        jobs,
        { payload: { event: 'message_created', id, roomId, text }, attempts: 0, runAt: new Date() },
        options,
      );
    return { id };
  }),
);

// An agent's reply in Slack, where `ts` identifies a message. Closed rooms accept follow-ups.
// https://github.com/chatwoot/chatwoot/pull/9187
method('slack.event', 'integration', async ({ roomId, event }) => {
  await load(rooms, roomId);
  const key = { roomId, slackTs: string(event?.ts) };
  if (!(isFixed && (await messages.findOne(key))))
    await insert(messages, { ...key, sender: string(event.user), text: string(event.text) });
  return { status: 'success' };
});

method('articles.create', 'agent', async ({ title, headings }) => {
  ensure(Array.isArray(headings), 'Invalid params', -32602);
  const sections = headings.map((heading) => ({ id: newId(), heading: string(heading), content: '' }));
  return { id: await insert(articles, { title: string(title), sections }), sections };
});
method('articles.get', null, async ({ articleId }) => view(await load(articles, articleId)));

// https://github.com/frankbria/auto-author/pull/227
method('articles.saveSection', 'agent', async ({ articleId, sectionId, content }) => {
  const { sections } = await load(articles, articleId);
  const section = ensure(
    sections.find(({ id }) => id === sectionId),
    'Not found',
  );
  section.content = string(content);
  if (isFixed)
    await articles.updateOne(
      { _id: articleId },
      { $set: { 'sections.$[target].content': content } },
      { arrayFilters: [{ 'target.id': sectionId }] },
    );
  else await articles.updateOne({ _id: articleId }, { $set: { sections } });
  return section;
});

const authenticate = (token = '') =>
  token === process.env.SLACK_TOKEN ? { role: 'integration' } : tokens.findOne({ token });
const app = express().use(express.json());
app.get('/health', (_, response) => response.json({}));
app.post('/rpc', async ({ body = {}, headers }, response) => {
  const reply = (fields) => response.json({ jsonrpc: '2.0', id: body.id ?? null, ...fields });
  try {
    const { role, run } = ensure(methods.get(body.method), 'Method not found', -32601);
    const user = role && (await authenticate(headers.authorization?.replace('Bearer ', '')));
    ensure(!role || user?.role === role, 'Unauthorized', -32001);
    reply({ result: await run(body.params ?? {}, user) });
  } catch ({ rpcCode, message }) {
    if (!rpcCode) console.error(`${body.method} failed:`, message);
    reply({ error: rpcCode ? { code: rpcCode, message } : { code: -32603, message: 'Internal error' } });
  }
});

async function start() {
  const admin = client.db('admin');
  await admin
    .command({ replSetInitiate: { _id: 'app', members: [{ _id: 0, host: 'localhost:27017' }] } })
    .catch((error) => {
      if (error.codeName !== 'AlreadyInitialized') throw error;
    });
  while (!(await admin.command({ hello: 1 })).isWritablePrimary) await delay(250);
  await rooms.createIndex({ visitorId: 1 }, { unique: isFixed, partialFilterExpression: { open: true } });
  await tokens.createIndex({ token: 1 }, { unique: true });
  await inquiries.createIndex({ roomId: 1 });
  await messages.createIndex({ roomId: 1 });
  await jobs.createIndex({ runAt: 1 });
  const email = 'ada@example.test';
  await agents.updateOne(
    { email },
    { $setOnInsert: { _id: newId(), passwordHash: hash(email, 'trial') } },
    { upsert: true },
  );
  const server = app.listen(8000);
  process.on('SIGTERM', () => server.close(() => process.exit(0)));
}
void start();
