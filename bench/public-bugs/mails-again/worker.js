// One job mails all recipients. Old: if one mail fails, the retry mails everyone again. New: it skips those it has logged.
const { Worker } = require('bullmq-new');
const { db, isFixed } = require('../web');
const transport = require('nodemailer').createTransport('smtp://mail:2525');

async function mail({ id, title }, recipient) {
  const entry = { document_id: id, type: 'EMAIL_SENT', recipient };
  if (isFixed && (await db('audit_log').where(entry).first())) return;
  await transport.sendMail({
    from: 'sign@example.com',
    to: recipient,
    subject: `${title} is signed`,
    text: 'All have signed.',
  });
  await db('audit_log').insert(entry);
}
async function mailAll({ data }) {
  const document = await db('documents').where(data).first();
  await Promise.all(document.recipients.map((recipient) => mail(document, recipient)));
}
new Worker('completed', mailAll, { connection: { host: 'redis' } })
  .on('failed', (_, error) => console.error('job failed:', error.message))
  .on('error', (error) => console.error('worker:', error.message));
