// Old: the organisation is stored before its user, and stays if the rest fails. New: a signup is one transaction.
const { randomUUID, scryptSync } = require('node:crypto');
const { app, db, start, isFixed } = require('../web');

async function signUp(sql, { email, password, organisation }) {
  const [id, organisation_id] = [randomUUID(), randomUUID()];
  await sql('organisations').insert({ id: organisation_id, name: organisation });
  await sql('users').insert({ id, organisation_id, email, password: scryptSync(password, id, 32).toString('hex') });
  await sql('projects').insert({ id: randomUUID(), organisation_id, name: 'default' });
  return id;
}

app.get('/users/:id', async ({ params }, response) =>
  response.json(
    await db('users')
      .join('organisations as o', 'o.id', 'organisation_id')
      .where('users.id', params.id)
      .first('email', 'name'),
  ),
);
app.post('/signup', async ({ body }, response) => {
  if (await db('users').where({ email: body.email }).first()) return response.status(409).json({ error: 'taken' });
  const id = await (isFixed ? db.transaction((trx) => signUp(trx, body)) : signUp(db, body));
  return response.status(201).json({ id });
});
start(
  'create table if not exists organisations (id uuid primary key, name text, created_at timestamptz default now())',
  'create table if not exists users (id uuid primary key, organisation_id uuid references organisations, email text unique, password text)',
  'create table if not exists projects (id uuid primary key, organisation_id uuid references organisations, name text)',
);
