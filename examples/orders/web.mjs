import http from 'node:http';
import { connection, transaction } from './database.mjs';

const PRICE = 20;

// Weak spot: a cut between the two statements leaves an order without its item. Fix: use `transaction`.
const place = () =>
  connection(async (sql) => {
    const [[id]] = await sql('insert into orders default values returning id');
    await sql(`insert into items (order_id, product) values (${id}, 'Lamp')`);
    return true;
  });

// Weak spot: both requests of a double click see an open order, and both charge. Fix: end the select with `for update`.
const pay = () =>
  transaction(async (sql) => {
    const [[id, state] = []] = await sql('select id, state from orders order by id desc limit 1');
    if (state !== 'open') return false;
    await sql(`update orders set state = 'paid' where id = ${id}`);
    await sql(`update wallet set balance = balance - ${PRICE}`);
    return true;
  });

// Weak spot: a payment that arrives after the select is never refunded. Fix: the same lock, here too.
const cancel = () =>
  transaction(async (sql) => {
    const [[id, state] = []] = await sql('select id, state from orders order by id desc limit 1');
    if (state !== 'open' && state !== 'paid') return false;
    await sql(`update orders set state = 'cancelled' where id = ${id}`);
    if (state === 'paid') await sql(`update wallet set balance = balance + ${PRICE}`);
    return true;
  });

const WRITES = { '/order': place, '/pay': pay, '/cancel': cancel };

async function page(sql) {
  const [[balance]] = await sql('select balance from wallet');
  const orders = await sql(`select id, state, (select string_agg(product, ', ') from items where order_id = orders.id)
    from orders order by id desc limit 20`);
  return `<!doctype html><title>Orders</title><h1>Your wallet holds ${balance}</h1>
    <form method="post">
      <button formaction="/order">Order a lamp for ${PRICE}</button>
      <button formaction="/pay">Pay for the last order</button>
      <button formaction="/cancel">Cancel the last order</button>
    </form>
    <ul>${orders.map(([id, state, items]) => `<li>Order ${id}: ${items || 'no items'}, ${state}</li>`).join('')}</ul>`;
}

async function respond({ method, url }) {
  if (method === 'GET' && url === '/') return [200, await connection(page)];
  if (method !== 'POST' || !Object.hasOwn(WRITES, url)) return [404, 'Not found'];
  return (await WRITES[url]()) ? [303, ''] : [409, 'The last order does not allow that. <a href="/">Back</a>'];
}

http
  .createServer(async (request, response) => {
    const [status, body] = await respond(request).catch((error) => {
      console.error(error);
      return [503, 'The database is unavailable.'];
    });
    response.writeHead(status, { 'content-type': 'text/html', ...(status === 303 && { location: '/' }) }).end(body);
  })
  .listen(8000);
