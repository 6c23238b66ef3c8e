// A CRM. V=new fixes its five bugs, two of them in worker.js.
const { db, isFixed, route, start } = require('../web.js');
const { accounts, audit, authenticated, table, update } = require('../reported-shop/accounts.js');
const { enqueue, redis } = require('./queue.js');

const STATUSES = ['queued', 'accepted', 'sent', 'delivered', 'read'];

async function create(name, row, job) {
  const [created] = await db(name).insert(row, '*').onConflict().ignore();
  if (created && job) await enqueue(job, created.id);
  return created ?? 409;
}

for (const name of ['contacts', 'messages', 'runs'])
  authenticated('get', `/${name}/:id`, ({ id }) => db(name).where({ id }).first());
authenticated('get', '/tasks', () => db('tasks').orderBy('id'));
authenticated('post', '/contacts', ({ body: { name, email } }) => create('contacts', { name, email }, 'avatar'));
authenticated('post', '/teams', ({ body: { name } }) => create('teams', { name }));
authenticated('post', '/messages', ({ body: { reference, phone, text } }) =>
  create('messages', { reference, phone, text }, 'sms'),
);
authenticated('post', '/playbooks', ({ body: { name, steps } }) => create('playbooks', { name, steps }));
authenticated('post', '/playbooks/:id/runs', ({ id, body: { company } }) =>
  create('runs', { playbook_id: id, company }, 'playbook'),
);

// merged-away: https://github.com/chatwoot/chatwoot/pull/14956
authenticated('patch', '/contacts/:id', async ({ id, body: { attributes } }) => {
  const contact = await db('contacts').where({ id }).first();
  if (!contact) return 404;
  const [saved] = await update(
    db,
    'contacts',
    { id },
    { attributes: db.raw('attributes || ?::jsonb', [JSON.stringify(attributes)]) },
  ).returning('*');
  return isFixed ? saved : { ...contact, attributes: { ...contact.attributes, ...attributes } };
});

authenticated('post', '/contacts/:id/merge', ({ user, id, body: { duplicate_id } }) =>
  db.transaction(async (trx) => {
    const rows = await trx('contacts').whereIn('id', [id, duplicate_id]).orderBy('id').forUpdate();
    if (rows.length !== 2) return 404;
    const [contact, duplicate] = rows[0].id === Number(id) ? rows : rows.toReversed();
    const attributes = { ...duplicate.attributes, ...contact.attributes };
    await update(trx, 'contacts', { id }, { attributes });
    await trx('contacts').where({ id: duplicate.id }).delete();
    await audit(trx, user.id, 'contact.merged', id);
    return { ...contact, attributes };
  }),
);

// early-invalidation: https://github.com/dust-tt/dust/pull/22171
// The fix versions the key: a delete after the commit could fail, or lose a race with a slow reader.
authenticated('post', '/teams/:id/join', ({ user, id }) =>
  db.transaction(async (trx) => {
    const [member] = await trx('memberships').insert({ team_id: id, user_id: user.id }, '*').onConflict().ignore();
    if (!member) return 409;
    if (isFixed) await trx('users').where({ id: user.id }).increment('teams_version');
    else await redis.del(`teams:${user.id}`);
    await audit(trx, user.id, 'team.joined', id);
    return member;
  }),
);

authenticated('get', '/me/teams', async ({ user }) => {
  const key = isFixed ? `teams:${user.id}:${user.teams_version}` : `teams:${user.id}`;
  const cached = await redis.get(key).catch(console.error);
  if (cached) return JSON.parse(cached);
  const teams = await db('teams')
    .join('memberships', 'teams.id', 'team_id')
    .where({ user_id: user.id })
    .orderBy('name')
    .pluck('name');
  await redis.set(key, JSON.stringify(teams), 'EX', 3600).catch(console.error);
  return teams;
});

// status-regression: https://github.com/twilio-labs/twilio-firebase-extensions/pull/21
route('post', '/webhooks/sms', async ({ key, reference, status }) => {
  if (key !== process.env.WEBHOOK_KEY) return 401;
  if (!STATUSES.includes(status)) return 400;
  if (!(await db('messages').where({ reference }).first())) return 404;
  const change = update(db, 'messages', { reference }, { status });
  await (isFixed ? change.whereIn('status', STATUSES.slice(0, STATUSES.indexOf(status))) : change);
  return { received: true };
});

void start(
  ...accounts,
  'alter table users add if not exists teams_version int not null default 0',
  table('contacts', "name text, email text not null unique, attributes jsonb not null default '{}', avatar text"),
  table('teams', 'name text not null unique'),
  table('memberships', 'team_id int references teams, user_id int references users, unique (team_id, user_id)'),
  table('messages', "reference text not null unique, phone text, text text, status text default 'queued'"),
  table('playbooks', 'name text not null unique, steps text[] not null'),
  table(
    'runs',
    "playbook_id int references playbooks, company text not null, status text default 'pending', unique (playbook_id, company)",
  ),
  table('tasks', 'run_id int references runs, title text'),
);
