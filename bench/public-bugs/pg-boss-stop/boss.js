const PgBoss = require(`pg-boss-${process.env.V}`);
const boss = new PgBoss({
  connectionString: process.env.DATABASE_URL,
  query_timeout: 3000,
  connectionTimeoutMillis: 3000,
});
boss.on('error', (error) => console.log('boss:', error.message));
module.exports = boss
  .start()
  .then(() => boss.createQueue?.('reports'))
  .then(() => boss);
