// Old: a reorder updates the rows in their new order, so two can deadlock. New: it updates them in the order of their ids.
const { app, db, start, isFixed } = require('../web');

app.get('/links', async (_, response) => response.json(await db('links').orderBy(['position', 'id'])));
app.post('/links', async ({ body: { title } }, response) =>
  response.status(201).json((await db('links').insert({ title }, '*'))[0]),
);
app.post('/links/reorder', async ({ body: { ids } }, response) => {
  const updates = ids.map((id, position) => ({ id, position }));
  if (isFixed) updates.sort((a, b) => a.id - b.id);
  await db.transaction(async (trx) => {
    for (const { id, position } of updates) await trx('links').where({ id }).update({ position });
  });
  response.json({ ok: true });
});
start('create table if not exists links (id serial primary key, title text, position int default 0)');
