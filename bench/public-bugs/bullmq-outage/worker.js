const { Worker } = require(`bullmq-${process.env.V}`);
const worker = new Worker('mail', async (job) => console.log('done', job.id), { connection: { host: 'redis' } });
worker.on('error', (error) => console.log('worker:', error.message));
process.on('SIGTERM', async () => {
  await worker.close();
  process.exit(0);
});
