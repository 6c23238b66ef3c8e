// Team workspaces on MySQL with an object store. V=new fixes the four bugs; expected.json lists them.
const { randomUUID } = require('node:crypto');
const { db, isFixed, start } = require('../web.js');
const { accounts, audit, authenticated, call, table, update } = require('../reported-shop/accounts.js');

const storage = (method, key, body) => call(method, `${process.env.STORAGE_URL}/attachments/${key}`, body);
const adjust = (trx, id, column, by) =>
  update(trx, 'teams', { id }, { [column]: db.raw('greatest(?? + ?, 0)', [column, by]) });

/** A route on a row of table `name`, for the members of the row's team. */
const resource = (method, name, suffix, work) =>
  authenticated(method, `/${name}/:id${suffix}`, async (request) => {
    const row = await db(name).where({ id: request.id }).first();
    const member =
      row &&
      (await db('members')
        .where({ team_id: row.team_id ?? row.id, user_id: request.user.id })
        .first());
    return member ? work({ ...request, row }) : 404;
  });

authenticated('post', '/teams', ({ user, body: { name } }) =>
  db.transaction(async (trx) => {
    const [id] = await trx('teams').insert({ name, settings: JSON.stringify({ locale: 'en', theme: 'light' }) });
    await trx('members').insert({ team_id: id, user_id: user.id, role: 'owner' });
    await audit(trx, user.id, 'team.created', id);
    return { id };
  }),
);
resource('get', 'teams', '', ({ row }) => ({ ...row, settings: JSON.parse(row.settings) }));

resource('patch', 'teams', '/settings', ({ user, id, body, row }) =>
  db.transaction(async (trx) => {
    const base = isFixed ? await trx('teams').where({ id }).forUpdate().first() : row;
    const settings = { ...JSON.parse(base.settings), ...body };
    await update(trx, 'teams', { id }, { settings: JSON.stringify(settings) });
    await audit(trx, user.id, 'team.updated', id);
    return settings;
  }),
);

resource('post', 'teams', '/invitations', async ({ id, body: { email } }) => {
  await db('invitations').insert({ team_id: id, email }).onConflict().ignore();
  return db('invitations').where({ team_id: id, email }).first();
});

authenticated('post', '/invitations/:id/accept', async ({ user, id }) => {
  const invitation = await db('invitations').where({ id, email: user.email }).first();
  if (!invitation) return 404;
  if (invitation.status === 'accepted') return { accepted: true };
  const claim = (trx) => update(trx, 'invitations', { id, status: 'pending' }, { status: 'accepted' });
  const enroll = async (trx) => {
    await trx('members').insert({ team_id: invitation.team_id, user_id: user.id, role: 'member' });
    await audit(trx, user.id, 'team.joined', invitation.team_id);
  };
  if (isFixed) await db.transaction(async (trx) => (await claim(trx)) && enroll(trx));
  else if (await claim(db)) await db.transaction(enroll);
  return { accepted: true };
});

resource('post', 'teams', '/documents', ({ user, id: team_id, body: { title } }) =>
  db.transaction(async (trx) => {
    const team = await trx('teams').where({ id: team_id }).forUpdate().first();
    if (team.document_count >= team.document_quota) return 402;
    const [id] = await trx('documents').insert({ team_id, title });
    await adjust(trx, team_id, 'document_count', 1);
    await audit(trx, user.id, 'document.created', id);
    return { id };
  }),
);

resource('delete', 'documents', '', ({ user, id, row }) =>
  db.transaction(async (trx) => {
    const deleted = await trx('documents').where({ id }).delete();
    if (isFixed && !deleted) return 404;
    await adjust(trx, row.team_id, 'document_count', -1);
    await audit(trx, user.id, 'document.deleted', id);
    return { deleted: true };
  }),
);

resource('post', 'teams', '/expenses', async ({ id: team_id, body: { amount, receipt } }) => {
  const receipt_key = randomUUID();
  await storage('PUT', receipt_key, { content: receipt });
  const [id] = await db('expenses').insert({ team_id, amount, receipt_key });
  return { id };
});
resource('get', 'expenses', '/receipt', ({ row }) => storage('GET', row.receipt_key));

resource('delete', 'expenses', '', async ({ user, id, row }) => {
  await db.transaction(async (trx) => {
    if (!(await trx('expenses').where({ id }).delete())) return;
    if (!isFixed) await storage('DELETE', row.receipt_key);
    await audit(trx, user.id, 'expense.deleted', id);
  });
  if (isFixed) await storage('DELETE', row.receipt_key).catch(console.error);
  return { deleted: true };
});

start(
  ...accounts,
  table('teams', 'name text, settings text, document_count int default 0, document_quota int default 100'),
  table('members', 'team_id int, user_id int, role text, unique (team_id, user_id)'),
  table(
    'invitations',
    "team_id int, email varchar(100), status varchar(20) default 'pending', unique (team_id, email)",
  ),
  table('documents', 'team_id int, title text'),
  table('expenses', 'team_id int, amount int, receipt_key text'),
);
