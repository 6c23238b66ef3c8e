// A gym. V=new fixes its five bugs.
const { setTimeout: delay } = require('node:timers/promises');
const { add, db, isFixed, route, start } = require('../web.js');
const { accounts, audit, authenticated, table, update } = require('../reported-shop/accounts.js');

const CONNECTION_ERROR = /ECONNRESET|ECONNREFUSED|EPIPE|Connection (terminated|ended)|terminating connection/;

async function withRetry(query, retries = 3) {
  try {
    return await query();
  } catch (error) {
    if (retries === 0 || !CONNECTION_ERROR.test(error.message)) throw error;
    await delay(100);
    return withRetry(query, retries - 1);
  }
}

const create = async (trx, name, row) => (await trx(name).insert(row, '*').onConflict().ignore())[0];

authenticated('get', '/me', ({ user: { id, email, credits } }) => ({ id, email, credits }));
for (const name of ['enrollments', 'subscriptions', 'tickets', 'workouts'])
  authenticated('get', `/${name}`, ({ user }) => withRetry(() => db(name).where({ user_id: user.id }).orderBy('id')));
authenticated('get', '/events/:id', ({ id }) => db('events').where({ id }).first());
authenticated(
  'post',
  '/classes',
  async ({ body: { name, capacity } }) => (await create(db, 'classes', { name, capacity })) ?? 409,
);
authenticated(
  'post',
  '/events',
  async ({ body: { name, seats } }) => (await create(db, 'events', { name, available: seats })) ?? 409,
);

// overfull-class: https://github.com/learning-unlimited/ESP-Website/issues/4724
authenticated('post', '/classes/:id/enroll', ({ user, id }) =>
  db.transaction(async (trx) => {
    const query = trx('classes').where({ id }).first();
    const section = await (isFixed ? query.forUpdate() : query);
    if (!section) return 404;
    const { count } = await trx('enrollments').where({ class_id: id }).count().first();
    if (Number(count) >= section.capacity) return 409;
    return (await create(trx, 'enrollments', { class_id: id, user_id: user.id })) ?? 409;
  }),
);

authenticated('post', '/events/:id/tickets', ({ user, id, body: { quantity } }) =>
  db.transaction(async (trx) => {
    if (!Number.isInteger(quantity) || quantity < 1) return 400;
    const event = await trx('events').where({ id }).first().forUpdate();
    if (!event) return 404;
    if (event.available < quantity) return 409;
    const ticket = await create(trx, 'tickets', { event_id: id, user_id: user.id, quantity });
    if (!ticket) return 409;
    await trx('events').where({ id }).decrement('available', quantity);
    return ticket;
  }),
);

// cancelled-twice: https://github.com/hoangdaochuz/booking/issues/43 (its first item)
authenticated('post', '/tickets/:id/cancel', ({ user, id }) =>
  db.transaction(async (trx) => {
    const ticket = await trx('tickets').where({ id, user_id: user.id }).first();
    if (!ticket) return 404;
    // Same lock order as a purchase: the event, then the ticket.
    await trx('events').where({ id: ticket.event_id }).forUpdate();
    if (!(await update(trx, 'tickets', isFixed ? { id, status: 'confirmed' } : { id }, { status: 'cancelled' })))
      return 409;
    await trx('events').where({ id: ticket.event_id }).increment('available', ticket.quantity);
    await audit(trx, user.id, 'ticket.cancelled', id);
    return { ...ticket, status: 'cancelled' };
  }),
);

// retried-insert: https://github.com/agentuity/sdk/issues/911
authenticated('post', '/workouts', ({ user, body: { activity, started_at, minutes } }) =>
  withRetry(async () => {
    const key = { user_id: user.id, activity, started_at };
    if (!isFixed) return add(db, 'workouts', { ...key, minutes });
    const workout = (await create(db, 'workouts', { ...key, minutes })) ?? (await db('workouts').where(key).first());
    return workout.minutes === Number(minutes) ? workout : 409;
  }),
);

// credited-again: https://github.com/anomalyco/opencode/issues/28402
// The fix is the unique index on payment_id.
route('post', '/webhooks/checkout', async ({ key, payment_id, user_id, credits }) => {
  if (key !== process.env.WEBHOOK_KEY) return 401;
  await db.transaction(async (trx) => {
    const payment = await (isFixed ? create : add)(trx, 'payments', { payment_id, user_id, credits });
    if (payment) await trx('users').where({ id: user_id }).increment('credits', credits);
  });
  return { received: true };
});

// acknowledged-failure: https://github.com/better-auth/better-auth/issues/10534
route('post', '/webhooks/subscription', async ({ key, reference, user_id, plan, status, version }) => {
  if (key !== process.env.WEBHOOK_KEY) return 401;
  try {
    await db('subscriptions')
      .insert({ reference, user_id, plan, status, version })
      .onConflict('reference')
      .merge(['plan', 'status', 'version', 'updated_at'])
      .where('subscriptions.version', '<', version);
  } catch (error) {
    if (isFixed) throw error;
    console.error('subscription webhook failed:', error.message);
  }
  return { received: true };
});

void start(
  ...accounts,
  'alter table users add if not exists credits int not null default 0',
  table('classes', 'name text not null unique, capacity int not null'),
  table('enrollments', 'class_id int references classes, user_id int references users, unique (class_id, user_id)'),
  table('events', 'name text not null unique, available int not null'),
  table(
    'tickets',
    "event_id int references events, user_id int references users, quantity int, status text default 'confirmed'",
  ),
  "create unique index if not exists tickets_key on tickets (event_id, user_id) where status = 'confirmed'",
  table(
    'workouts',
    'user_id int references users, activity text not null, started_at timestamptz not null, minutes int not null',
  ),
  table('payments', 'payment_id text not null, user_id int references users, credits int not null'),
  table(
    'subscriptions',
    'reference text not null unique, user_id int references users, plan text, status text, version int not null',
  ),
  ...(isFixed
    ? [
        'create unique index if not exists workouts_key on workouts (user_id, activity, started_at)',
        'create unique index if not exists payments_key on payments (payment_id)',
      ]
    : []),
);
