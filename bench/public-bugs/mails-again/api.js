const { Queue } = require('bullmq-new');
const { app, db, start } = require('../web');
const queue = new Queue('completed', { connection: { host: 'redis' } });
queue.on('error', (error) => console.error('queue:', error.message));

app.get('/documents/:id/audit', async ({ params }, response) =>
  response.json(await db('audit_log').where({ document_id: params.id })),
);
app.post('/documents', async ({ body: { title, recipients } }, response) => {
  const [document] = await db('documents').insert({ title, recipients, status: 'pending' }, 'id');
  response.status(201).json(document);
});
app.post('/documents/:id/complete', async ({ params: { id } }, response) => {
  if (!(await db('documents').where({ id, status: 'pending' }).update({ status: 'completed' })))
    return response.status(409).json({ error: 'not pending' });
  await queue.add(
    'mails',
    { id },
    { attempts: 4, backoff: { type: 'exponential', delay: 1000 }, removeOnComplete: true },
  );
  return response.json({ id });
});
start(
  'create table if not exists documents (id serial primary key, title text, recipients text[], status text)',
  'create table if not exists audit_log (id serial primary key, document_id int references documents, type text, recipient text, created_at timestamptz default now())',
);
