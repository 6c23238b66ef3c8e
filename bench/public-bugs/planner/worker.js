const { setTimeout: sleep } = require('node:timers/promises');
const { Queue, Worker } = require('bullmq');
const { IsNull } = require('typeorm');
const { db, ignoreDuplicate, legacy } = require('./db');

const connection = { host: 'redis', retryStrategy: () => 1000 };
const defaultJobOptions = { attempts: 1000, backoff: { type: 'fixed', delay: 2000 }, removeOnComplete: 1000 };
const queue = new Queue('invitations', { connection, defaultJobOptions }).on('error', console.error);

async function notify({ data: { id } }) {
  try {
    const { email, projectId } = await db.manager.findOneByOrFail('Invitation', { id });
    const project = await db.manager.findOneByOrFail('Project', { id: projectId });
    const message = `You are invited to ${project.name}`.slice(0, 255);
    await db.manager.insert('Notification', { invitationId: id, email, message }).catch(ignoreDuplicate);
  } catch (error) {
    console.error(`invitation ${id}: ${error.message}`);
    if (!legacy) throw error;
  }
}

async function enqueue() {
  for (const { id } of await db.manager.find('Invitation', { where: { queuedAt: IsNull() }, take: 100 })) {
    await queue.add('notify', { id }, { jobId: `invitation-${id}` });
    await db.manager.update('Invitation', id, { queuedAt: new Date() });
  }
}

async function main() {
  await db.initialize();
  const options = {
    connection,
    concurrency: 4,
    lockDuration: 8000,
    stalledInterval: 4000,
    maxStalledCount: 100,
    runRetryDelay: 1000,
  };
  new Worker('invitations', notify, options).on('error', console.error);
  for (;;) {
    await enqueue().catch(console.error);
    await sleep(500);
  }
}

main();
