// Welcome mails, and the in-process queue of newsletters.
const { db, every, isFixed } = require('../web.js');
const { call, update } = require('../reported-shop/accounts.js');

const mail = (key, to, subject) =>
  call('POST', `${process.env.PROVIDER_URL}/mail`, { to, subject }, { 'Idempotency-Key': key });
const welcome = (email) => mail(`welcome-${email}`, [email], 'Welcome');
const queue = new Set();

async function sendNewsletter(id) {
  const [newsletter] = await update(db, 'newsletters', { id }, { status: 'submitting' })
    .whereNot({ status: 'submitted' })
    .returning('*');
  if (!newsletter) return;
  await mail(`newsletter-${id}`, await db('members').orderBy('id').pluck('email'), newsletter.subject);
  await update(db, 'newsletters', { id }, { status: 'submitted' });
}

async function resume(statuses) {
  for (const id of await db('newsletters').whereIn('status', statuses).pluck('id')) queue.add(id);
}

// never-dispatched: https://github.com/TryGhost/Ghost/pull/30409
// The fix scans periodically: a lost response to the insert leaves a pending row without any restart.
async function runQueue() {
  if (isFixed) void every(2000, () => resume(['pending', 'submitting']));
  else await resume(['submitting']);
  await every(500, async () => {
    for (const id of queue) {
      await sendNewsletter(id);
      queue.delete(id);
    }
  });
}
module.exports = { queue, runQueue, welcome };
