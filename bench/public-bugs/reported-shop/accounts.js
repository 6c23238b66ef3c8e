// Login, cookie sessions and the audit log of the three reported-* projects, on PostgreSQL or MySQL.
const { randomUUID, scryptSync } = require('node:crypto');
const { app, db } = require('../web.js');

const hash = (email, password) => scryptSync(password, email, 16).toString('hex');
const table = (name, columns) => `create table if not exists ${name} (id serial primary key, ${columns},
  created_at timestamp(3) default current_timestamp(3), updated_at timestamp(3) default current_timestamp(3))`;
const seed = (name, rows) => db(name).insert(rows).onConflict().ignore().toString();
const update = (trx, name, where, changes) =>
  trx(name)
    .where(where)
    .update({ ...changes, updated_at: db.fn.now(3) });
const audit = (trx, user_id, action, subject) => trx('audit_logs').insert({ user_id, action, subject });

app.post('/login', async ({ body: { email, password } }, response) => {
  const user = await db('users')
    .where({ email, password_hash: hash(email, password) })
    .first();
  if (!user) return response.sendStatus(401);
  const token = randomUUID();
  await db.transaction(async (trx) => {
    await update(trx, 'users', { id: user.id }, { last_login_at: db.fn.now() });
    await trx('sessions').insert({ token, user_id: user.id });
  });
  return response.cookie('sid', token, { httpOnly: true }).json({ id: user.id });
});

/** A route that requires a session. `work` returns a body or an error status. */
const authenticated = (method, path, work) =>
  app[method](path, async ({ body, headers, params }, response) => {
    const token = /\bsid=([\w-]+)/.exec(headers.cookie ?? '')?.[1] ?? '';
    const user = await db('users').join('sessions', 'users.id', 'user_id').where({ token }).first('users.*');
    if (!user) return response.sendStatus(401);
    await update(db, 'sessions', { token }, {});
    const result = (await work({ user, body, id: params.id })) ?? 404;
    return typeof result === 'number' ? response.sendStatus(result) : response.json(result);
  });

async function call(method, url, body, headers) {
  const options = { method, headers: { 'Content-Type': 'application/json', ...headers }, body: JSON.stringify(body) };
  const response = await fetch(url, { ...options, signal: AbortSignal.timeout(5000) });
  if (!response.ok) throw new Error(`${method} ${url}: ${response.status}`);
  return response.json();
}

const accounts = [
  table('users', 'email varchar(100) unique, password_hash text, last_login_at timestamp null'),
  table('sessions', 'token varchar(36) unique, user_id int'),
  table('audit_logs', 'user_id int, action text, subject text'),
  seed(
    'users',
    ['ada@example.test', 'bob@example.test'].map((email) => ({ email, password_hash: hash(email, 'trial') })),
  ),
];
module.exports = { accounts, audit, authenticated, call, seed, table, update };
