import http from 'node:http';
import { text } from 'node:stream/consumers';
import pg from 'pg';
import { NAMES } from './routes.mjs';

const pool = new pg.Pool({ connectionString: 'postgres://app@db/postgres' });
pool.on('error', console.error).on('connect', (client) => client.on('error', () => undefined));
for (const name of NAMES) await pool.query(`create table if not exists ${name} (id serial primary key, body text)`);

http
  .createServer(async (request, response) => {
    const name = request.url.slice(1);
    if (!NAMES.includes(name)) return void response.writeHead(404).end();
    const body = await text(request);
    const status = await pool.query(`insert into ${name} (body) values ($1)`, [body]).then(
      () => 201,
      () => 503,
    );
    response.writeHead(status).end();
  })
  .listen(8000);
