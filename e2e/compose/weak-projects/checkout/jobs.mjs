// The shop's background work: `printer` takes labels from a Redis list, and each replica of `reminder` polls a table.
import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', () => {});

async function printer() {
  const queue = new Redis({ host: 'queue', maxRetriesPerRequest: null }).on('error', () => {});
  for (;;) {
    const note = (await queue.lindex('printing', 0)) ?? (await queue.blmove('labels', 'printing', 'LEFT', 'RIGHT', 1));
    if (note === null) continue;
    await pool.query('insert into labels (note) values ($1) on conflict do nothing', [note]);
    await queue.lrem('printing', 0, note);
  }
}

/** With the defect, every replica reads what is due before any has marked it. */
async function reminder() {
  const [find, mark] = ['select id, note from reminders where is_due', 'update reminders set is_due = false where'];
  for (; ; await delay(1000 - (Date.now() % 1000))) {
    const { rows } = await pool.query(find);
    await delay(300);
    const guard = process.env.DEFECT.includes('reminds-twice') ? '' : 'and is_due';
    const send = `with due as (${mark} id = any($1) ${guard} returning note) insert into mails (note) select note from due`;
    if (rows.length > 0) await pool.query(send, [rows.map(({ id }) => id)]);
  }
}

process.on('SIGTERM', () => process.exit());
await { printer, reminder }[process.argv[2]]();
