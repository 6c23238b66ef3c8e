// One service of the generated project. Its arguments are its dependencies; DEFECT plants a weak spot.
import { createServer } from 'node:http';
import Redis from 'ioredis';
import { Pool } from 'pg';

const { DEFECT: defect, TIMEOUT_MS } = process.env;
const timeoutMs = Number(TIMEOUT_MS);
const ignore = () => undefined;

function clientOf(host) {
  if (host === 'cache') {
    const redis = new Redis({ host, commandTimeout: 500, enableOfflineQueue: false }).on('error', ignore);
    return () => (defect === 'cache-needed' ? redis.get('page') : redis.get('page').catch(ignore));
  }
  if (host.endsWith('-db')) {
    const timeouts = defect === 'no-timeout' ? {} : { connectionTimeoutMillis: 1_000, query_timeout: 1_000 };
    const pool = new Pool({ host, user: 'app', database: 'postgres', ...timeouts });
    pool.on('connect', (client) => client.on('error', ignore));
    if (defect !== 'crashes') pool.on('error', ignore);
    return () => pool.query('select count(*) from pg_am');
  }
  return async () => {
    const response = await fetch(`http://${host}:8000/`, { signal: AbortSignal.timeout(timeoutMs) });
    await response.arrayBuffer();
    if (!response.ok) throw new Error(`${host} responded with ${response.status}`);
  };
}

const clients = new Map(process.argv.slice(2).map((host) => [host, clientOf(host)]));
let isStopping = false;
const server = createServer(async (request, response) => {
  // The gateway has a path for each dependency. The other services call all of theirs.
  const calls = request.url === '/' ? clients.values() : [clients.get(request.url.slice(1))];
  try {
    for (const call of calls) await call();
  } catch {
    response.statusCode = 503;
  }
  if (isStopping) response.setHeader('connection', 'close');
  response.end();
}).listen(8_000);

process.on('SIGTERM', () => {
  isStopping = true;
  server.close(() => process.exit());
});
