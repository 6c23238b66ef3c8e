import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { query, reliably, snapshot } from './database.js';

const listeners = {
  ordered: [async ({ reference }) => await query('insert into shipments (reference) values ($1)', reference)],
};

async function publish(topic, event) {
  for (const listener of listeners[topic]) await listener(event).catch((error) => console.error(error));
}

const routes = {
  async 'POST /orders'({ reference }) {
    const [order] = await query('insert into orders (reference) values ($1) returning *', reference);
    await publish('ordered', order);
    return [201, order];
  },
  async 'POST /refunds'({ reason }) {
    await reliably(() => query('insert into refunds (reason) values ($1)', reason));
    return [201, {}];
  },
  async 'POST /coupons'({ code }) {
    if ((await query('select id from coupons where code = $1', code)).length > 0) return [409, {}];
    await query('insert into coupons (code) values ($1)', code);
    return [201, {}];
  },
  async 'GET /stock'() {
    const { rows } = await snapshot((client) => client.query('select * from products order by id'));
    return [200, rows];
  },
};

async function handle(request) {
  const route = routes[`${request.method} ${request.url}`];
  try {
    return route ? await route(request.method === 'POST' ? await json(request) : {}) : [404, {}];
  } catch (error) {
    console.error(error);
    return [503, {}];
  }
}

createServer(async (request, response) => {
  const [status, body] = await handle(request);
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}).listen(8000);
