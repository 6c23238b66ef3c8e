// Runs on two replicas, and rings the alarms that are due. The defect lets both find the same one.
import { setTimeout as delay } from 'node:timers/promises';
import { isFixed, transaction } from './database.mjs';

async function ring(run) {
  const [alarm] = (await run(`select id from alarms where is_due ${isFixed ? 'for update skip locked' : ''}`)).rows;
  if (alarm === undefined) return;
  await run('insert into rings (alarm_id) values ($1)', alarm.id);
  await run('update alarms set is_due = false where id = $1', alarm.id);
}

process.on('SIGTERM', () => process.exit());
for (; ; await delay(300 - (Date.now() % 300))) await transaction(ring).catch(console.error);
