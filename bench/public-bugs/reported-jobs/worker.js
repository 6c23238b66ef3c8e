// Stores incoming messages and sends queued campaigns.
const { Worker } = require('bullmq-new');
const Redis = require('ioredis');
const { createTransport } = require('nodemailer');
const { db, every, isFixed } = require('../web.js');
const { update } = require('../reported-shop/accounts.js');

const mailer = createTransport(process.env.SMTP_URL);
const connection = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null });
const worker = new Worker(
  'messages',
  async ({ data }) => {
    await db('messages').insert(data).onConflict().ignore();
  },
  { connection },
).on('error', console.error);

async function sendCampaigns() {
  for (const campaign of await db('campaigns').where({ status: 'queued' })) {
    const ids = await db('deliveries').where({ campaign_id: campaign.id }).orderBy('email').pluck('id');
    for (const batch of isFixed ? ids.map((id) => [id]) : [ids])
      await db.transaction(async (trx) => {
        for (const id of batch) {
          const delivery = await trx('deliveries').where({ id }).forUpdate().first();
          if (delivery.sent_at) continue;
          await mailer.sendMail({
            from: 'news@example.test',
            to: delivery.email,
            subject: campaign.subject,
            text: 'Hello',
          });
          await update(trx, 'deliveries', { id }, { sent_at: db.fn.now() });
        }
      });
    await update(db, 'campaigns', { id: campaign.id }, { status: 'sent' });
  }
}

let sending;
let isStopping = false;
every(1000, () => (isStopping ? sending : (sending = sendCampaigns())));
process.on('SIGTERM', async () => {
  isStopping = true;
  await Promise.allSettled([sending, worker.close()]);
  process.exit(0);
});
