// Sends queued announcements by SMS. The row lock is the claim, so a crash releases the job.
const { db, every, isFixed } = require('../web.js');

async function sendSms(recipient, text) {
  const response = await fetch('http://sms:8000/v1/messages', {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', ...(isFixed && { 'Idempotency-Key': `recipient-${recipient.id}` }) },
    body: JSON.stringify({ to: recipient.phone, text }),
    signal: AbortSignal.timeout(3000),
  });
  if (!response.ok) throw new Error(`SMS provider returned ${response.status}`);
}

async function sendNext(trx) {
  const job = await trx('announcements')
    .where({ status: 'queued' })
    .where('run_at', '<=', db.fn.now())
    .orderBy('run_at')
    .forUpdate()
    .skipLocked()
    .first();
  if (!job) return;
  const pending = await trx('recipients').where({ announcement_id: job.id, sent: false }).orderBy('id');
  const sent = [];
  for (const recipient of pending) {
    try {
      await sendSms(recipient, job.text);
      sent.push(recipient.id);
    } catch (error) {
      console.error(`announcement ${job.id}:`, error.message);
    }
  }
  const done = sent.length === pending.length;
  if (done || isFixed) await trx('recipients').whereIn('id', sent).update({ sent: true });
  await trx('announcements')
    .where({ id: job.id })
    .update(done ? { status: 'sent' } : { run_at: db.raw("clock_timestamp() + interval '2 seconds'") });
}

every(500, () => db.transaction(sendNext));
