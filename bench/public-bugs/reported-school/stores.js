const { Queue } = require('bullmq-new');
const Redis = require('ioredis');
const db = require('knex')({ client: 'mysql2', connection: process.env.DATABASE_URL });

const redis = new Redis(process.env.REDIS_URL).on('error', console.error);
const queue = new Queue('default', {
  connection: redis,
  defaultJobOptions: { attempts: 10, backoff: { type: 'exponential', delay: 1000 }, removeOnComplete: true },
}).on('error', console.error);
const enqueueImport = (id) => queue.add('importGrades', { id }, { jobId: `import-${id}` });

module.exports = { db, enqueueImport, queue, redis, isFixed: process.env.V === 'new' };
