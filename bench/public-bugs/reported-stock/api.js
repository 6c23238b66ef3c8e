// A store's inventory: deliveries, allocations to orders, point-of-sale tickets and product feeds.
const { accounts, audit, authenticated, seed, table, update } = require('../reported-shop/accounts.js');
const { add, db, isFixed, start } = require('../web.js');

const isQuantity = (value) => Number.isInteger(value) && value > 0;
const adjust = (trx, id, delta) => update(trx, 'products', { id }, { stock: db.raw('stock + ?', [delta]) });
const available = async (trx, { id, stock }) =>
  stock - Number((await trx('allocations').where({ product_id: id }).sum('quantity').first()).sum);

for (const name of ['products', 'feeds'])
  authenticated('get', `/${name}/:id`, ({ id }) => db(name).where({ id }).first());

authenticated('post', '/products', async ({ body: { sku } }) =>
  sku ? ((await db('products').insert({ sku }, '*').onConflict().ignore())[0] ?? 409) : 400,
);
authenticated('post', '/orders', ({ user, body: { customer } }) =>
  customer ? add(db, 'orders', { user_id: user.id, customer }) : 400,
);
authenticated('put', '/feed', async ({ user, body: { title } }) =>
  title
    ? (
        await db('feeds')
          .insert({ user_id: user.id, title }, 'id')
          .onConflict('user_id')
          .merge({ title, generated_at: null, updated_at: db.fn.now(3), ...(isFixed && { is_running: false }) })
      )[0]
    : 400,
);

// partial-delivery: stock rises before the delivery is recorded, outside a transaction.
authenticated('post', '/deliveries', async ({ user, body: { supplier, lines } }) => {
  if (!supplier || !lines?.length || !lines.every((line) => isQuantity(line.quantity))) return 400;
  const ids = lines.map((line) => line.product_id);
  if ((await db('products').whereIn('id', ids)).length !== ids.length) return 422;
  const receive = async (trx) => {
    for (const line of lines.toSorted((a, b) => a.product_id - b.product_id))
      await adjust(trx, line.product_id, line.quantity);
    const delivery = await add(trx, 'deliveries', { user_id: user.id, supplier });
    await trx('delivery_lines').insert(
      lines.map(({ product_id, quantity }) => ({ delivery_id: delivery.id, product_id, quantity })),
    );
    return delivery;
  };
  return isFixed ? db.transaction(receive) : receive(db);
});

// over-allocation: locks the order, but not the product that orders compete for.
authenticated('post', '/orders/:id/allocations', ({ user, id, body: { product_id, quantity } }) =>
  db.transaction(async (trx) => {
    if (!isQuantity(quantity)) return 400;
    const order = await trx('orders').where({ id }).forUpdate().first();
    const query = trx('products').where({ id: product_id }).first();
    const product = await (isFixed ? query.forUpdate() : query);
    if (!order || !product) return 404;
    if ((await available(trx, product)) < quantity) return 409;
    await update(trx, 'orders', { id }, { status: 'allocated' });
    await audit(trx, user.id, 'allocate', id);
    return add(trx, 'allocations', { order_id: id, product_id, quantity });
  }),
);

// ticket-resync: a till that lost the response has no server_id. The fix also looks up the till's own reference.
authenticated('post', '/tickets/sync', ({ user, body: { server_id, reference, product_id, quantity } }) =>
  db.transaction(async (trx) => {
    if (!reference || !isQuantity(quantity)) return 400;
    const query = trx('tickets')
      .where({ id: server_id ?? 0 })
      .first();
    const existing = await (isFixed ? query.orWhere({ reference }) : query);
    if (existing) return existing;
    const product = await trx('products').where({ id: product_id }).forUpdate().first();
    if (!product) return 404;
    if ((await available(trx, product)) < quantity) return 409;
    await adjust(trx, product_id, -quantity);
    await audit(trx, user.id, 'sell', reference);
    return add(trx, 'tickets', { reference, product_id, quantity });
  }),
);

const line = 'product_id int references products, quantity int';
void start(
  ...accounts,
  table('products', 'sku text unique, stock int default 0'),
  table('deliveries', 'user_id int references users, supplier text'),
  table('delivery_lines', `delivery_id int references deliveries, ${line}`),
  table('orders', "user_id int references users, customer text, status text default 'pending'"),
  table('allocations', `order_id int references orders, ${line}`),
  table('tickets', `reference text, status text default 'paid', ${line}`),
  table(
    'feeds',
    'user_id int unique references users, title text, is_running bool default false, content text, generated_at timestamp',
  ),
  seed(
    'products',
    ['bolt', 'nut'].map((sku) => ({ sku, stock: 100 })),
  ),
);
