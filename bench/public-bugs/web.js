// Express and Knex as most applications set them up: JSON bodies, 500 on an error, and a graceful stop.
const { setTimeout: delay } = require('node:timers/promises');
const express = require('express');
const url = process.env.DATABASE_URL;
const db = require('knex')({ client: url.startsWith('mysql') ? 'mysql2' : 'pg', connection: url });
const app = express().use(express.json());
app.get('/health', (_, response) => response.json({}));

/** `work` returns a body, or the status of a refusal. */
const route = (method, path, work) =>
  app[method](path, async ({ body, params }, response) => {
    const result = await work(body, params.id);
    return typeof result === 'number' ? response.status(result).json({ error: 'refused' }) : response.json(result);
  });
const add = async (trx, table, row) => (await trx(table).insert(row, '*'))[0];

async function every(periodMs, work) {
  for (; ; await delay(periodMs)) await work().catch(console.error);
}

/** Runs the schema's statements, then serves. */
async function start(...schema) {
  for (const statement of schema) await db.raw(statement);
  app.use((error, request, response, _next) => {
    console.error(`${request.method} ${request.path} failed:`, error.message);
    response.status(500).json({ error: 'internal' });
  });
  const server = app.listen(8000);
  process.on('SIGTERM', () => server.close(() => process.exit(0)));
}
module.exports = { add, app, db, every, route, start, isFixed: process.env.V === 'new' };
