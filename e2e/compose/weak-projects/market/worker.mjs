// Sends the invoices. The defect takes a job out of the queue before it has run.
import { setTimeout as delay } from 'node:timers/promises';
import { isFixed, sql, transaction } from './database.mjs';

async function runJob(run) {
  const [job] = (await run('select id, invoice_id from jobs limit 1')).rows;
  if (job === undefined) return;
  await run('delete from jobs where id = $1', job.id);
  await run('update invoices set is_sent = true where id = $1', job.invoice_id);
}

for (; ; await delay(100)) await (isFixed ? transaction(runJob) : runJob(sql)).catch(console.error);
