const { randomBytes, randomUUID } = require('crypto');
const { isOld, pool, serve, transaction } = require('./serve');
const atomically = isOld ? (work) => work(pool) : transaction;
async function pay(path, key) {
  const options = {
    method: 'POST',
    headers: { 'idempotency-key': key },
    body: '{}',
    signal: AbortSignal.timeout(5000),
  };
  if (!(await fetch(`http://payments:9000/${path}`, options)).ok) throw new Error(`${path} failed`);
}

serve({
  'POST /signup': ({ email }) =>
    atomically(async (db) => {
      const [{ id }] = (await db.query('insert into users (email) values ($1) returning id', [email])).rows;
      await db.query('insert into profiles (user_id, name) values ($1, $2)', [id, 'new']);
      await db.query('update users set welcomed = true where id = $1', [id]);
      return { id };
    }),
  'POST /members': ({ email }) =>
    atomically(async (db) => {
      const token = randomBytes(24).toString('hex');
      const values = [email, randomBytes(24).toString('base64'), token];
      const [{ id }] = (
        await db.query('insert into members (email, pw_hash, api_token) values ($1, $2, $3) returning id', values)
      ).rows;
      await db.query('insert into preferences (member_id, theme) values ($1, $2)', [id, 'light']);
      return { token };
    }),
  'POST /purchases': async ({ item }) => {
    const key = randomUUID();
    try {
      await pay('charges', key);
      await transaction((db) =>
        db.query("insert into purchases (key, item, status) values ($1, $2, 'paid')", [key, item]),
      );
    } catch (error) {
      if (!isOld && (await pool.query('select 1 from purchases where key = $1', [key])).rowCount) return;
      await pay('refunds', key);
      throw error;
    }
  },
  'POST /orders': async ({ note, prices }) => {
    let total = 0;
    for (let attempt = 1; ; attempt++) {
      let isSent = false;
      try {
        return await transaction(async (db) => {
          if (!isOld) total = 0;
          for (const price of prices) total += price;
          await db.query('insert into orders (note, total) values ($1, $2)', [note, total]);
          isSent = true;
        });
      } catch (error) {
        // Only a transaction that certainly did not commit is tried again.
        if (isSent || attempt === 2) throw error;
      }
    }
  },
});
