// Old: `stop` resolves before the running jobs have ended, and they stay `active`. New: it waits for them.
const { setTimeout: sleep } = require('node:timers/promises');
const pool = require('../pool');
require('./boss').then(async (boss) => {
  await boss.work('reports', { batchSize: 20, newJobCheckInterval: 500, pollingIntervalSeconds: 0.5 }, async (jobs) => {
    for (const { id, data } of jobs) {
      await pool.query('insert into reports (id) values ($1) on conflict do nothing', [id]);
      await sleep(1000); // renders the report
      await pool.query('update reports set title = $2 where id = $1', [id, data.title]);
    }
  });
  process.on('SIGTERM', async () => {
    await boss.stop({ graceful: true, timeout: 8000 });
    process.exit(0);
  });
});
