// Regenerates each product feed after a change to its settings, and every five minutes.
const { update } = require('../reported-shop/accounts.js');
const { db, every, isFixed } = require('../web.js');

// stuck-feed: a crash leaves is_running set forever. The fix resets stale flags, here after seconds instead of minutes.
async function generateFeeds() {
  if (isFixed)
    await update(db, 'feeds', db.raw("is_running and updated_at < now() - interval '10 s'"), { is_running: false });
  const due = db.raw("not is_running and (generated_at is null or generated_at < now() - interval '5 min')");
  for (const { id } of await db('feeds').where(due)) {
    if (!(await update(db, 'feeds', { id, is_running: false }, { is_running: true }))) continue;
    let result;
    try {
      const products = await db('products').orderBy('id');
      result = { content: products.map(({ sku, stock }) => `${sku},${stock}`).join('\n'), generated_at: db.fn.now() };
    } finally {
      await update(db, 'feeds', { id }, { ...result, is_running: false });
    }
  }
}
let running;
void every(1000, () => (running = generateFeeds()));
process.on('SIGTERM', () => void running.finally(() => process.exit(0)));
