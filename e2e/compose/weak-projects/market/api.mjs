// Each route has a defect, and beside it a correct design for FIXED.
import { randomUUID } from 'node:crypto';
import http from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { bankRoutes } from './bank.mjs';
import { billingRoutes } from './billing.mjs';
import { cinemaRoutes } from './cinema.mjs';
import { clinicRoutes } from './clinic.mjs';
import { clubRoutes } from './club.mjs';
import { created, first, isFixed, isUnavailable, onReplica, sql, transaction } from './database.mjs';
import { courierRoutes } from './courier.mjs';
import { depotRoutes } from './depot.mjs';
import { dinerRoutes } from './diner.mjs';
import { forumRoutes } from './forum.mjs';
import { guestbookRoutes } from './guestbook.mjs';
import { kioskRoutes } from './kiosk.mjs';
import { ledgerRoutes } from './ledger.mjs';
import { officeRoutes } from './office.mjs';
import { printshopRoutes } from './printshop.mjs';
import { salonRoutes } from './salon.mjs';
import { shelfRoutes } from './shelf.mjs';
import { studioRoutes } from './studio.mjs';
import { wikiRoutes } from './wiki.mjs';

const [folders, baskets] = [new Set(), new Map()];
const retryOnce = (work) => work().catch(work);
const atomically = (work) => (isFixed ? transaction(work) : work(sql));

const settle = (state, refund) => (_, id) =>
  transaction(async (run) => {
    if (!isFixed && (await first(run('select state from orders where id = $1', id))).state !== 'open') return [409];
    const guard = isFixed ? "and state = 'open'" : '';
    if ((await run(`update orders set state = $2 where id = $1 ${guard}`, id, state)).rowCount === 0) return [409];
    await run('update wallets set balance = balance + $1 where id = 1', refund);
    return [200];
  });

/** Both write back the fields that they have read. The correct one checks a version column. */
const edit = (field) => async (body) => {
  const { title, price, version } = { ...(await first(sql('select * from products'))), [field]: body[field] };
  const guard = isFixed ? ', version = $3 + 1 where version = $3' : 'where $3 > 0';
  return [
    (await sql(`update products set title = $1, price = $2 ${guard}`, title, price, version)).rowCount ? 200 : 409,
  ];
};

/** Correct in both: opposite moves deadlock, and the victim tries again. */
const move = (from, to) => async () => {
  const work = async (run) => {
    await run('update purses set coins = coins - 1 where id = $1', from);
    await run('update purses set coins = coins + 1 where id = $1', to);
  };
  await transaction(work).catch((error) => (error.code === '40P01' ? transaction(work) : Promise.reject(error)));
  return [200];
};

/** A unique constraint admits each person once in both. Only the correct one locks the show before it counts. */
const admit = (table, id, person) =>
  transaction(async (run) => {
    const show = await first(run(`select seats from shows where id = $1 ${isFixed ? 'for update' : ''}`, id));
    if (!show || (await run(`select id from ${table} where show_id = $1`, id)).rowCount >= show.seats) return [409];
    const insert = `insert into ${table} values (default, $1, $2) on conflict do nothing returning id`;
    return created(await first(run(insert, id, person)));
  });

const routes = {
  ...bankRoutes,
  ...billingRoutes,
  ...cinemaRoutes,
  ...clinicRoutes,
  ...depotRoutes,
  ...dinerRoutes,
  ...printshopRoutes,
  ...courierRoutes,
  ...salonRoutes,
  ...guestbookRoutes,
  ...forumRoutes,
  ...kioskRoutes,
  ...ledgerRoutes,
  ...clubRoutes,
  ...wikiRoutes,
  ...officeRoutes,
  ...shelfRoutes,
  ...studioRoutes,
  'POST /orders': ({ sku }) =>
    atomically(async (run) => {
      const order = await first(run('insert into orders default values returning id'));
      const item = run('insert into items (order_id, sku) values ($1, $2)', order.id, sku);
      await (isFixed ? item : item.catch(console.error));
      return created(order);
    }),
  'POST /orders/*/pay': settle('paid', -20),
  'POST /orders/*/cancel': settle('cancelled', 5),
  async 'POST /transfers'({ amount }) {
    const key = randomUUID();
    await retryOnce(() =>
      transaction(async (run) => {
        const insert = 'insert into transfers values ($1, $2) on conflict do nothing';
        if ((await run(insert, isFixed ? key : randomUUID(), amount)).rowCount === 0) return;
        await run('update wallets set balance = balance - $1 where id = 2', amount);
      }),
    );
    return [201];
  },
  'POST /members': ({ name }) =>
    transaction(async (run) => {
      if (isFixed) await run('select pg_advisory_xact_lock(hashtext($1))', name);
      if (await first(run('select id from members where name = $1', name))) return [409];
      return created(await first(run('insert into members (name) values ($1) returning id', name)));
    }),
  'PATCH /product/title': edit('title'),
  'PATCH /product/price': edit('price'),
  'POST /carts': async () => created(await first(sql('insert into carts default values returning id'))),
  'POST /carts/*/checkout': (_, cart) =>
    transaction(async (run) => {
      if (!(await first(run('select 1 from carts where id = $1 and is_open for update', cart)))) return [409];
      if ((await first(run(`select stock from products ${isFixed ? 'for update' : ''}`))).stock < 1) return [409];
      await run('update products set stock = stock - 1');
      await run('update carts set is_open = false where id = $1', cart);
      return created(await first(run('insert into sales (cart) values ($1) returning id', cart)));
    }),
  'POST /webhook': ({ id, amount }) =>
    transaction(async (run) => {
      const isNew =
        !isFixed || (await run('insert into deliveries values ($1) on conflict do nothing', id)).rowCount > 0;
      if (isNew) await run('update wallets set balance = balance + $1 where id = 2', amount);
      return [200];
    }),
  async 'POST /uploads'({ name }) {
    const put = () => fetch(`http://files:8000/${name}`, { method: 'PUT', body: name }).then((r) => r.text());
    if (isFixed) await put();
    const upload = await first(sql('insert into uploads (name) values ($1) returning id', name));
    if (!isFixed) await put();
    return created(upload);
  },
  // Correct in both: a name is taken in memory, where no restore frees it. The size varies as if by chance,
  // but not between the first repeats.
  async 'POST /folders'({ name }) {
    if (folders.has(name)) return [409];
    folders.add(name);
    const bytes = 500 + (folders.size > 4 && folders.size < 9 ? folders.size : 0);
    return created(await first(sql('insert into folders (name, bytes) values ($1, $2) returning id', name, bytes)));
  },
  async 'POST /folders/*/notes'(body, name) {
    const insert = sql('insert into comments (text) values ($1)', `${name}: ${body.text}`);
    await (isFixed ? insert : insert.catch(console.error));
    return [201];
  },
  // Correct in both: a session that is left without its first visit is no half of a write.
  async 'POST /basket'({ sku }) {
    const session = randomUUID();
    await sql('insert into sessions values ($1)', session);
    await sql('insert into visits (sku) values ($1)', sku);
    baskets.set(session, sku);
    return [200, {}, { 'set-cookie': `session=${session}` }];
  },
  async 'POST /basket/order'(_, __, { cookie = '' }) {
    const session = cookie.replace('session=', '');
    const sku = baskets.get(session);
    if (!baskets.delete(session)) return [409];
    return routes['POST /orders']({ sku });
  },
  'POST /keys': () =>
    transaction(async (run) => {
      if (isFixed) await run('lock table keys in exclusive mode');
      if ((await run('select id from keys')).rowCount >= 3) return [409];
      return created(await first(run('insert into keys default values returning id')));
    }),
  'POST /shows': async ({ seats }) =>
    created(await first(sql('insert into shows (seats) values ($1) returning id', seats))),
  'POST /shows/*/bookings': ({ guest }, show) => admit('bookings', show, guest),
  'POST /shows/*/passes': ({ memberId }, show) => admit('passes', show, memberId),
  'POST /lists': async ({ name }) =>
    created(await first(sql('insert into lists (name) values ($1) returning id', name))),
  'POST /lists/*/entries': (body, list) =>
    transaction(async (run) => {
      if (!(await first(run(`select 1 from lists where id = $1 ${isFixed ? 'for share' : ''}`, list)))) return [404];
      return created(
        await first(run('insert into entries (list_id, text) values ($1, $2) returning id', list, body.text)),
      );
    }),
  'DELETE /lists/*': (_, list) =>
    transaction(async (run) => {
      const { rowCount } = await run('delete from lists where id = $1', list);
      await run('delete from entries where list_id = $1', list);
      return [rowCount > 0 ? 204 : 404];
    }),
  async 'POST /settings'({ name, text: value }) {
    const old = isFixed ? {} : (await first(sql('select pairs from settings'))).pairs;
    await sql(`update settings set pairs = ${isFixed ? 'pairs ||' : ''} $1::jsonb`, { ...old, [name]: value });
    return [200];
  },
  'POST /purses/up': move(1, 2),
  'POST /purses/down': move(2, 1),
  // Correct in both: the last writer wins.
  'PUT /note': async (body) => (await sql('update notes set text = $1', body.text), [200]),
  async 'POST /comments'(body) {
    const { id } = await first(sql('insert into comments (text) values ($1) returning id', body.text));
    const find = (run) => first(run('select * from comments where id = $1', id));
    // Hides the usual lag, also on a busy machine.
    for (let tries = 0; tries < 10 && !(await find(onReplica)); tries += 1) await delay(40);
    return [201, { text: ((await find(onReplica)) ?? (isFixed ? await find(sql) : undefined)).text }];
  },
  'POST /alarms': async () => created(await first(sql('insert into alarms default values returning id'))),
  'POST /invoices': () =>
    transaction(async (run) => {
      const invoice = await first(run('insert into invoices default values returning id'));
      await (isFixed ? run : sql)('insert into jobs (invoice_id) values ($1)', invoice.id);
      return created(invoice);
    }),
};

let posts = 0;
const isThrottled = ({ method }) => method === 'POST' && (posts += 1) % Number(process.env.RATE_LIMIT) === 0;

http
  .createServer(async (request, response) => {
    if (isThrottled(request)) return void response.writeHead(429).end();
    const [, id] = /^\/\w+\/([\da-f-]+)(?:\/|$)/.exec(request.url) ?? [];
    const route = routes[`${request.method} ${id ? request.url.replace(id, '*') : request.url}`] ?? (() => [404]);
    const [status, body = {}, headers = {}] = await text(request)
      .then((sent) => (isUnavailable() ? [503] : route(JSON.parse(sent || '{}'), id, request.headers)))
      .catch((error) => (console.error(error), [503]));
    const content = headers['content-type'] ? body : JSON.stringify(body);
    response.writeHead(status, { 'content-type': 'application/json', ...headers }).end(content);
  })
  .listen(8000);
