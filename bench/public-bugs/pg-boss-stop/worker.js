const { setTimeout: sleep } = require('node:timers/promises');
require('./boss').then(async (boss) => {
  await boss.work('reports', { batchSize: 20, newJobCheckInterval: 500, pollingIntervalSeconds: 0.5 }, async (jobs) => {
    console.log('began', jobs.length);
    await sleep(2000);
    console.log('done', jobs.length);
  });
  process.on('SIGTERM', async () => {
    await boss.stop({ graceful: true, timeout: 8000 });
    process.exit(0);
  });
});
