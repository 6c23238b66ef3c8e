// Transcripts and translations paid for with prepaid credits. V=new fixes the five bugs that ./confirm lists.
// `reference` in a request body is the client's idempotency key.
const { app, db, isFixed, route, start } = require('../web.js');
const callProvider = require('./provider.js');

const PRICE = { translation: 2, transcript: 10 };
const find = (table, id, trx = db) => trx(table).where({ id }).first();
const addOnce = async (trx, table, row) => (await trx(table).insert(row, '*').onConflict().ignore())[0];
const isCount = (value) => Number.isInteger(value) && value > 0;
const httpError = (status) => Object.assign(new Error(`HTTP ${status}`), { status });

/** A route whose handler may throw an httpError, which also rolls back its transaction. */
const handle = (method, path, work) =>
  route(method, path, async (body, id) => {
    try {
      return (await work(body, id)) ?? 404;
    } catch (error) {
      if (error.status) return error.status;
      throw error;
    }
  });
const accountRoute = (method, suffix, work) =>
  handle(method, `/accounts/:id${suffix}`, async (body, id) => {
    const account = await find('accounts', id);
    return account && work(body, account);
  });

async function adjust(trx, account_id, amount, reason) {
  const account = trx('accounts').where({ id: account_id }).where('credits', '>=', -amount);
  if (!(await account.increment({ credits: amount }))) throw httpError(402);
  await trx('ledger').insert({ account_id, amount, reason });
}

handle('post', '/accounts', async ({ email }) => (email ? ((await addOnce(db, 'accounts', { email })) ?? 409) : 400));
accountRoute('get', '', (_, account) => account);
accountRoute('get', '/ledger', (_, { id }) => db('ledger').where({ account_id: id }).orderBy('id'));

app.use('/webhooks', (req, res, next) =>
  req.get('X-Webhook-Token') === process.env.WEBHOOK_TOKEN ? next() : res.status(401).json({ error: 'bad token' }),
);
handle('post', '/webhooks/payments', async ({ id: event_id, type, data }) => {
  if (type !== 'payment.succeeded') return { received: true };
  const { payment_id, account_id, credits } = data ?? {};
  if (!event_id || !payment_id || !isCount(account_id) || !isCount(credits)) return 400;
  if (await db('webhook_events').where({ event_id }).first()) return { received: true };
  const record = (trx) => addOnce(trx, 'webhook_events', { event_id });
  const credit = async (trx) => {
    const payment = await addOnce(trx, 'payments', { payment_id, account_id, credits });
    if (payment) await adjust(trx, account_id, credits, 'payment');
  };
  if (isFixed) await db.transaction(async (trx) => (await record(trx)) && credit(trx));
  else {
    await db.transaction(credit).catch((error) => console.error(`event ${event_id}:`, error.message));
    await record(db);
  }
  return { received: true };
});

handle('post', '/vouchers', async ({ code, credits, max_uses }) => {
  if (!code || !isCount(credits) || !isCount(max_uses)) return 400;
  return (await addOnce(db, 'vouchers', { code, credits, max_uses })) ?? 409;
});
handle('get', '/vouchers/:id', (_, id) => find('vouchers', id));

accountRoute('post', '/redemptions', async ({ code }, { id: account_id }) => {
  if (!code) return 400;
  const voucher = await db('vouchers').where({ code }).first();
  if (!voucher) return 404;
  if (voucher.uses >= voucher.max_uses) return 409;
  return db.transaction(async (trx) => {
    const redemption = await addOnce(trx, 'redemptions', { voucher_id: voucher.id, account_id });
    if (!redemption) return 409;
    const counted = await trx('vouchers').where({ id: voucher.id }).whereRaw('uses < max_uses').increment('uses');
    if (isFixed && !counted) throw httpError(409);
    await adjust(trx, account_id, voucher.credits, 'voucher');
    return redemption;
  });
});

accountRoute('post', '/translations', async ({ reference, text, language }, { id: account_id, credits }) => {
  if (!reference || !text || !language) return 400;
  const request = { account_id, reference, source: text, language };
  const replay = async (trx) => (await trx('translations').where(request).first()) ?? 409;
  if (await db('translations').where({ account_id, reference }).first()) return replay(db);
  if (credits < PRICE.translation) return 402;
  const charge = (trx) => adjust(trx, account_id, -PRICE.translation, 'translation');
  if (!isFixed) await db.transaction(charge);
  const translated = await callProvider('translate', { text, language });
  return db.transaction(async (trx) => {
    const translation = await addOnce(trx, 'translations', { ...request, text: translated });
    if (!translation) return replay(trx);
    if (isFixed) await charge(trx);
    return translation;
  });
});
handle('get', '/translations/:id', (_, id) => find('translations', id));

accountRoute('post', '/transcripts', ({ reference, file }, { id: account_id }) => {
  if (!reference || !file) return 400;
  const request = { account_id, reference, file };
  return db.transaction(async (trx) => {
    const transcript = await addOnce(trx, 'transcripts', request);
    if (!transcript) return (await trx('transcripts').where(request).first()) ?? 409;
    await adjust(trx, account_id, -PRICE.transcript, 'transcript');
    return transcript;
  });
});
handle('get', '/transcripts/:id', (_, id) => find('transcripts', id));

handle('post', '/transcripts/:id/cancel', (_, id) =>
  db.transaction(async (trx) => {
    const transcript = await find('transcripts', id, trx).forUpdate();
    if (!transcript || transcript.status === 'cancelled') return transcript;
    if (transcript.status === 'done') return 409;
    const [cancelled] = await trx('transcripts').where({ id }).update({ status: 'cancelled' }, '*');
    await adjust(trx, transcript.account_id, PRICE.transcript, 'refund');
    return cancelled;
  }),
);

const table = (name, columns) => `create table if not exists ${name} (id serial primary key, ${columns})`;
const owner = 'account_id int not null references accounts';
start(
  table('accounts', 'email text unique, credits int not null default 0'),
  table('ledger', `${owner}, amount int, reason text`),
  table('webhook_events', 'event_id text unique'),
  table('payments', `${owner}, payment_id text unique, credits int`),
  table('vouchers', 'code text unique, credits int, max_uses int, uses int default 0'),
  table('redemptions', `${owner}, voucher_id int references vouchers, unique (voucher_id, account_id)`),
  table(
    'translations',
    `${owner}, reference text, source text, language text, text text, unique (account_id, reference)`,
  ),
  table(
    'transcripts',
    `${owner}, reference text, file text, text text, status text default 'queued', attempts int default 0,
     run_at timestamptz default now(), unique (account_id, reference)`,
  ),
);
