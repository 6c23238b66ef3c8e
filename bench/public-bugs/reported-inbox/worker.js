const http = require('node:http');
const { Worker } = require('bullmq');
const { fixed, connect, redis, enqueuePush, Conversation, Message } = require('./models');

async function push(job) {
  const message = await Message.findById(job.data.id).orFail();
  if (message.push !== 'pending') return;
  const { members } = await Conversation.findById(message.conversation).orFail();
  const response = await fetch('http://push:8000/v1/notifications', {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', 'Idempotency-Key': message.id },
    body: JSON.stringify({ to: members.find((id) => !id.equals(message.sender)), text: message.text }),
    signal: AbortSignal.timeout(5000),
  });
  if (!response.ok) throw new Error(`push provider returned ${response.status}`);
  await Message.updateOne({ _id: message.id }, { push: 'sent' });
}

// The job id makes this a no-op for messages that are still queued.
async function requeuePending() {
  try {
    const overdue = await Message.find({ push: 'pending', createdAt: { $lt: Date.now() - 5000 } }).limit(500);
    for (const message of overdue) await enqueuePush(message);
  } catch (error) {
    console.error('requeue:', error.message);
  }
  setTimeout(requeuePending, 3000);
}

connect().then(() => {
  const worker = new Worker('push', push, {
    connection: redis,
    concurrency: 5,
    lockDuration: 10000,
    stalledInterval: 5000,
  });
  worker.on('error', (error) => console.error('worker:', error.message));
  worker.on('failed', (job, error) => console.error(job?.id, error.message));
  if (fixed) requeuePending();
  http.createServer((req, res) => res.end('ok')).listen(8000);
});
