// Fetches avatars, sends SMS and runs playbooks.
const { Worker } = require('bullmq-new');
const Redis = require('ioredis');
const { db, every, isFixed } = require('../web.js');
const { call, update } = require('../reported-shop/accounts.js');
const { enqueue } = require('./queue.js');

const provider = process.env.PROVIDER_URL;

// stale-attributes: https://github.com/fazer-ai/chatwoot/issues/534
async function avatar(id) {
  const contact = await db('contacts').where({ id, avatar: null }).first();
  if (!contact) return;
  const { file } = await call('GET', `${provider}/avatars/${encodeURIComponent(contact.email)}`);
  const synced = { avatar_synced_at: new Date() };
  const attributes = isFixed
    ? db.raw('attributes || ?::jsonb', [JSON.stringify(synced)])
    : { ...contact.attributes, ...synced };
  await update(db, 'contacts', { id }, { avatar: file, attributes });
}

async function sms(id) {
  const message = await db('messages').where({ id, status: 'queued' }).first('reference', 'phone', 'text');
  if (!message) return;
  await call('POST', `${provider}/sms`, message, { 'Idempotency-Key': message.reference });
  await update(db, 'messages', { id, status: 'queued' }, { status: 'accepted' });
}

// repeated-actions: https://github.com/LanternOps/breeze/issues/3189
async function runPlaybook(trx, id) {
  const query = trx('runs').where({ id }).first();
  const run = await (isFixed ? query.where({ status: 'pending' }).forUpdate() : query);
  if (!run) return;
  const { steps } = await trx('playbooks').where({ id: run.playbook_id }).first();
  for (const step of steps) await trx('tasks').insert({ run_id: id, title: `${step}: ${run.company}` });
  await update(trx, 'runs', { id }, { status: 'completed' });
}
const playbook = (id) => (isFixed ? db.transaction((trx) => runPlaybook(trx, id)) : runPlaybook(db, id));

const jobs = { avatar, playbook, sms };
const connection = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null });
const worker = new Worker('crm', ({ name, data }) => jobs[name](data.id), { connection, concurrency: 4 })
  .on('error', console.error)
  .on('failed', (job, error) => console.error(`${job?.id} failed:`, error.message));

void every(10_000, async () => {
  for (const id of await db('contacts').where({ avatar: null }).pluck('id')) await enqueue('avatar', id);
  for (const id of await db('messages').where({ status: 'queued' }).pluck('id')) await enqueue('sms', id);
  for (const id of await db('runs').where({ status: 'pending' }).pluck('id')) await enqueue('playbook', id);
});
process.on('SIGTERM', () => void worker.close().finally(() => process.exit(0)));
