// A JSON server on a table of routes, with a pool and a transaction helper.
const pool = new (require('pg').Pool)({
  connectionString: process.env.DATABASE_URL,
  query_timeout: 5000,
  connectionTimeoutMillis: 5000,
});
pool.on('error', () => {});
pool.on('connect', (client) => client.on('error', () => {}));
exports.pool = pool;
exports.isOld = process.env.V === 'old';
exports.transaction = async (work) => {
  const db = await pool.connect();
  try {
    await db.query('BEGIN');
    const result = await work(db);
    await db.query('COMMIT');
    db.release();
    return result;
  } catch (error) {
    await db.query('ROLLBACK').catch(() => {});
    db.release(true);
    throw error;
  }
};
exports.serve = (routes) =>
  require('http')
    .createServer(async (request, response) => {
      const send = (status, body) =>
        response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
      const route = routes[`${request.method} ${request.url}`];
      if (!route) return send(['/', '/health'].includes(request.url) ? 200 : 404, {});
      try {
        send(
          200,
          (await route(
            await require('stream/consumers')
              .json(request)
              .catch(() => ({})),
          )) ?? {},
        );
      } catch (error) {
        console.error(error.stack);
        send(error.code === '23505' ? 409 : 500, { error: error.code === '23505' ? 'exists' : 'internal' });
      }
    })
    .listen(8000);
