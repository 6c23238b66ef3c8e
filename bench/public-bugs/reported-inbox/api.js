const { createHash } = require('node:crypto');
const mongoose = require('mongoose');
const { fixed, connect, enqueuePush, User, Conversation, Message, SharedFile, WebhookDelivery } = require('./models');

const app = require('fastify')({ logger: { level: 'warn' } });
const httpError = (statusCode, message) => Object.assign(new Error(message), { statusCode });
const strings = (...names) => ({
  schema: {
    body: {
      type: 'object',
      required: names,
      properties: Object.fromEntries(names.map((n) => [n, { type: 'string', minLength: 1 }])),
    },
  },
});
const isDuplicate = (error) => error.code === 11000;

app.setErrorHandler((error, req, reply) => {
  let status = error.statusCode ?? 500;
  if (isDuplicate(error)) status = 409;
  else if (error instanceof mongoose.Error.DocumentNotFoundError) status = 404;
  else if (error instanceof mongoose.Error.CastError || error instanceof mongoose.Error.ValidationError) status = 400;
  if (status >= 500) req.log.error(error.message);
  reply.code(status).send({ error: error.message });
});

async function storage(method, key, body) {
  const response = await fetch(`http://files:8000/bucket/${key}`, {
    method,
    body,
    headers: body ? { 'Content-Type': 'application/octet-stream' } : {},
    signal: AbortSignal.timeout(3000),
  });
  if (!response.ok) throw httpError(502, `file store returned ${response.status}`);
  return response.text();
}

const conversationOf = (id, member) => Conversation.findOne({ _id: id, members: member }).orFail();

async function saveMessage(fields) {
  try {
    return { message: await Message.create(fields), created: true };
  } catch (error) {
    if (!isDuplicate(error)) throw error;
    return {
      message: await Message.findOne({ conversation: fields.conversation, clientId: fields.clientId }).orFail(),
    };
  }
}

app.post('/users', strings('handle', 'name'), async (req) =>
  User.create({ handle: req.body.handle, name: req.body.name }),
);

app.get('/users/:id/conversations', async (req) => Conversation.find({ members: req.params.id }));

app.post('/conversations', strings('from', 'to'), async (req) => {
  const members = [req.body.from, req.body.to].sort();
  if ((await User.countDocuments({ _id: { $in: members } })) !== 2) throw httpError(404, 'no such user');
  const pair = members.join(':');
  if (fixed) return Conversation.findOneAndUpdate({ pair }, { $setOnInsert: { members } }, { upsert: true, new: true });
  return (await Conversation.findOne({ pair })) ?? Conversation.create({ pair, members });
});

app.get('/conversations/:id/messages', async (req) => Message.find({ conversation: req.params.id }).sort('_id'));

app.post('/conversations/:id/messages', strings('sender', 'clientId', 'text'), async (req) => {
  const { sender, clientId, text } = req.body;
  const conversation = await conversationOf(req.params.id, sender);
  const { message, created } = await saveMessage({
    conversation: conversation.id,
    sender,
    clientId,
    text,
    push: 'pending',
  });
  if (fixed)
    await enqueuePush(message).catch((error) => req.log.warn(`left for the worker to requeue: ${error.message}`));
  else if (created) await enqueuePush(message);
  return message;
});

app.post('/messages/:id/likes', strings('user'), async (req) =>
  Message.findByIdAndUpdate(req.params.id, { $addToSet: { likes: req.body.user } }, { new: true }).orFail(),
);

app.post('/conversations/:id/read', strings('user'), async (req) => {
  const { id } = await conversationOf(req.params.id, req.body.user);
  return Conversation.findByIdAndUpdate(id, { $max: { [`readAt.${req.body.user}`]: new Date() } }, { new: true });
});

async function receiveEmail({ id, conversation, sender, text }) {
  await conversationOf(conversation, sender);
  const sourceKey = `mail/${encodeURIComponent(id)}`;
  await storage('PUT', sourceKey, text);
  await saveMessage({ conversation, sender, clientId: `email:${id}`, text, sourceKey });
}

app.post('/webhooks/email', strings('id', 'conversation', 'sender', 'text'), async (req) => {
  if (req.headers['x-webhook-token'] !== process.env.WEBHOOK_TOKEN) throw httpError(401, 'bad token');
  const delivery = { _id: req.body.id };
  const markProcessed = () => WebhookDelivery.updateOne(delivery, {}, { upsert: true });
  if (await WebhookDelivery.exists(delivery)) return { received: true, duplicate: true };
  if (!fixed) await markProcessed();
  await receiveEmail(req.body);
  // Safe to mark last, because receiveEmail is idempotent.
  if (fixed) await markProcessed();
  return { received: true };
});

app.put('/conversations/:id/files/:name', strings('content'), async (req) => {
  const { id } = await Conversation.findById(req.params.id).orFail();
  const file = { conversation: id, name: req.params.name };
  const { content } = req.body;
  let key = `files/${id}/${encodeURIComponent(file.name)}`;
  if (fixed) {
    // Immutable keys: a failed or concurrent upload cannot change the object that the record points to.
    key += `/${createHash('sha256').update(content).digest('hex')}`;
    await storage('PUT', key, content);
  } else {
    try {
      if (await SharedFile.exists(file)) await storage('DELETE', key);
      await storage('PUT', key, content);
    } catch (error) {
      req.log.error(`upload of ${key} failed: ${error.message}`);
    }
  }
  return SharedFile.findOneAndUpdate(file, { key, size: Buffer.byteLength(content) }, { upsert: true, new: true });
});

app.get('/conversations/:id/files', async (req) => SharedFile.find({ conversation: req.params.id }));

app.get('/conversations/:id/files/:name', async (req) => {
  const file = await SharedFile.findOne({ conversation: req.params.id, name: req.params.name }).orFail();
  return { name: file.name, content: await storage('GET', file.key) };
});

connect().then(() => app.listen({ host: '0.0.0.0', port: 8000 }));
