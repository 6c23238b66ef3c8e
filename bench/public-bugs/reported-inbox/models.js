const mongoose = require('mongoose');
const { Queue } = require('bullmq');

const fixed = process.env.V === 'new';
const text = { type: String, required: true };
const ref = { type: mongoose.Schema.Types.ObjectId, required: true };
function model(name, fields, ...indexes) {
  const schema = new mongoose.Schema(fields, { timestamps: true, versionKey: false });
  for (const index of indexes) schema.index(...index);
  return mongoose.model(name, schema);
}

const User = model('User', { handle: text, name: text }, [{ handle: 1 }, { unique: true }]);
const Conversation = model(
  'Conversation',
  { pair: text, members: [ref], readAt: { type: Map, of: Date } },
  [{ pair: 1 }, { unique: fixed }],
  [{ members: 1 }],
);
const Message = model(
  'Message',
  { conversation: ref, sender: ref, clientId: text, text, likes: [ref], sourceKey: String, push: String },
  [{ conversation: 1, clientId: 1 }, { unique: true }],
  [{ push: 1 }],
);
const SharedFile = model('SharedFile', { conversation: ref, name: text, key: text, size: Number }, [
  { conversation: 1, name: 1 },
  { unique: true },
]);
const WebhookDelivery = model('WebhookDelivery', { _id: String });

async function connect() {
  await mongoose.connect(process.env.DATABASE_URL, {
    serverSelectionTimeoutMS: 5000,
    writeConcern: { w: 1, journal: true },
  });
  await Promise.all(Object.values(mongoose.models).map((m) => m.init()));
}

const redis = { host: 'redis', retryStrategy: () => 1000 };
const queue = new Queue('push', {
  connection: { ...redis, enableOfflineQueue: false, commandTimeout: 3000 },
  defaultJobOptions: {
    attempts: 10,
    backoff: { type: 'exponential', delay: 500 },
    removeOnComplete: true,
    removeOnFail: true,
  },
});
queue.on('error', (error) => console.error('queue:', error.message));
const enqueuePush = (message) => queue.add('message', { id: message.id }, { jobId: `message-${message.id}` });

module.exports = { fixed, connect, redis, enqueuePush, User, Conversation, Message, SharedFile, WebhookDelivery };
