const { Queue } = require('bullmq-new');
const Redis = require('ioredis');

const redis = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: 1, commandTimeout: 2000 });
const defaultJobOptions = {
  attempts: 5,
  backoff: { type: 'exponential', delay: 1000 },
  removeOnComplete: true,
  removeOnFail: true,
};
const queue = new Queue('crm', { connection: redis, defaultJobOptions }).on('error', console.error);

// A failure is only logged: the worker's sweep enqueues every pending row again.
const enqueue = (name, id) => queue.add(name, { id }, { jobId: `${name}-${id}` }).catch(console.error);
module.exports = { enqueue, redis };
