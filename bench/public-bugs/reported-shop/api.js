// A shop with a payment provider. V=new fixes its four bugs; expected.json lists them.
const { randomUUID } = require('node:crypto');
const { add, db, isFixed, route, start } = require('../web.js');
const { accounts, audit, authenticated, call, seed, table, update } = require('./accounts.js');

const provider = process.env.PAYMENTS_URL;
const create = (path, body, key) => call('POST', provider + path, body, { 'Idempotency-Key': key });
const orderOf = (trx, user, id) => trx('orders').where({ id, user_id: user.id }).first();
const isSpent = async (trx, { code, max_uses }) =>
  (await trx('orders').where({ coupon: code }).count().first()).count >= max_uses;

authenticated('post', '/carts', async ({ user, body: { sku, quantity } }) => {
  if (!(quantity > 0) || !(await db('products').where({ sku }).first())) return 422;
  return add(db, 'carts', { user_id: user.id, sku, quantity });
});

authenticated('post', '/carts/:id/checkout', async ({ user, id, body: { coupon: code } }) => {
  const coupon = code && (await db('coupons').where({ code }).first());
  if (code && (!coupon || (await isSpent(db, coupon)))) return 422;
  return db.transaction(async (trx) => {
    const cart = await trx('carts').where({ id, user_id: user.id }).forUpdate().first();
    if (cart?.status !== 'open') return 409;
    if (isFixed && code && (await isSpent(trx, await trx('coupons').where({ code }).forUpdate().first()))) return 422;
    const { sku, quantity } = cart;
    const product = await trx('products').where({ sku }).forUpdate().first();
    if (product.stock < quantity) return 409;
    await update(trx, 'products', { sku }, { stock: product.stock - quantity });
    const total = product.price * quantity - (coupon?.discount ?? 0);
    const order = await add(trx, 'orders', { user_id: user.id, cart_id: id, coupon: code, total });
    await update(trx, 'carts', { id }, { status: 'ordered' });
    await audit(trx, user.id, 'order.placed', order.id);
    return order;
  });
});

authenticated('get', '/orders/:id', ({ user, id }) => orderOf(db, user, id));

authenticated('post', '/orders/:id/payment', async ({ user, id }) => {
  const order = await orderOf(db, user, id);
  if (order?.status !== 'pending') return 409;
  const intent = await create('/payment_intents', { amount: order.total }, `order-${id}`);
  await update(db, 'orders', { id }, { intent_id: intent.id });
  return intent;
});

async function completePayment(trx, { id, user_id, intent_id }) {
  await update(trx, 'orders', { id }, { status: 'paid' });
  await trx('order_notes').insert({ order_id: id, note: `Charge complete (${intent_id})` });
  await trx('outgoing_mails').insert({ user_id, order_id: id, template: 'receipt' });
}
const lockPayment = (trx, order) => trx.raw('select pg_advisory_xact_lock(?)', [order.id]);

// The provider redirects the customer here.
authenticated('get', '/orders/:id/return', async ({ user, id }) => {
  const order = await orderOf(db, user, id);
  if (!order?.intent_id) return 404;
  if (!isFixed && order.status !== 'pending') return order;
  const intent = await call('GET', `${provider}/payment_intents/${order.intent_id}`);
  if (intent.status !== 'succeeded') return 402;
  return db.transaction(async (trx) => {
    await lockPayment(trx, order);
    if (!isFixed || (await orderOf(trx, user, id)).status === 'pending') await completePayment(trx, order);
    return orderOf(trx, user, id);
  });
});

route('post', '/webhooks/payments', ({ type, data }) =>
  db.transaction(async (trx) => {
    const order = await trx('orders').where({ intent_id: data.id }).first();
    if (!order) return 404;
    await lockPayment(trx, order);
    const { status } = await trx('orders').where({ id: order.id }).first();
    if (type === 'payment_intent.succeeded' && status === 'pending') await completePayment(trx, order);
    return { received: true };
  }),
);

authenticated('post', '/orders/:id/refund', ({ user, id, body: { amount } }) =>
  db.transaction(async (trx) => {
    const order = await orderOf(trx, user, id).forUpdate();
    if (order?.status !== 'paid' || !(amount > 0 && amount <= order.total)) return 409;
    // The provider's SDK generates a random key unless it is given one.
    const key = isFixed ? `refund-${id}-${amount}` : randomUUID();
    const refund = await create('/refunds', { payment_intent: order.intent_id, amount }, key);
    await update(trx, 'orders', { id }, { status: 'refunded', refunded: amount, refund_id: refund.id });
    await audit(trx, user.id, 'order.refunded', id);
    return refund;
  }),
);

authenticated('post', '/subscription', ({ user }) =>
  create('/subscriptions', { customer: user.id }, `club-${user.id}`),
);
authenticated('get', '/subscription', ({ user }) => db('subscriptions').where({ user_id: user.id }).first());

route('post', '/webhooks/subscriptions', ({ data }) =>
  db.transaction(async (trx) => {
    if (!(await trx('users').where({ id: data.customer }).forUpdate().first())) return 404;
    const { id, customer, status } = isFixed ? await call('GET', `${provider}/subscriptions/${data.id}`) : data;
    await trx('subscriptions')
      .insert({ provider_id: id, user_id: customer, status, updated_at: db.fn.now() })
      .onConflict('provider_id')
      .merge();
    return { received: true };
  }),
);

start(
  ...accounts,
  table('products', 'sku text unique, price int, stock int'),
  table('coupons', 'code text unique, discount int, max_uses int'),
  table('carts', "user_id int, sku text, quantity int, status text default 'open'"),
  table(
    'orders',
    `user_id int, cart_id int unique references carts, coupon text, total int, status text default 'pending',
    intent_id text, refunded int default 0, refund_id text`,
  ),
  table('order_notes', 'order_id int references orders, note text'),
  table('outgoing_mails', 'user_id int, order_id int references orders, template text'),
  table('subscriptions', 'provider_id text unique, user_id int, status text'),
  seed('products', { sku: 'mug', price: 1500, stock: 500 }),
  seed('coupons', { code: 'WELCOME', discount: 500, max_uses: 100 }),
);
