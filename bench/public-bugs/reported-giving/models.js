const { Sequelize, DataTypes: T, Transaction } = require('sequelize');
const Redis = require('ioredis');

const fixed = process.env.V === 'new';
const sequelize = new Sequelize(process.env.DATABASE_URL, {
  logging: false,
  // The test database has no trusted certificate and is reachable only on the Compose network.
  dialectOptions: { allowPublicKeyRetrieval: true },
  pool: { max: 10, acquire: 10000 },
  isolationLevel: Transaction.ISOLATION_LEVELS.READ_COMMITTED,
});
const redis = new Redis({ host: 'cache', enableOfflineQueue: false, commandTimeout: 1000 });
redis.on('error', (error) => console.error('redis:', error.message));

const text = (extra) => ({ type: T.STRING, allowNull: false, ...extra });
const cents = () => ({ type: T.INTEGER, allowNull: false, validate: { isInt: true, min: 1 } });
const counter = () => ({ type: T.INTEGER, allowNull: false, defaultValue: 0 });

const Campaign = sequelize.define('campaign', {
  title: text(),
  story: T.TEXT,
  goalCents: cents(),
  raisedCents: counter(),
  revision: counter(),
});
const Edit = sequelize.define('edit', { changes: T.JSON });
const Tier = sequelize.define('tier', { name: text(), cents: cents() });
const Follower = sequelize.define(
  'follower',
  { email: text() },
  { indexes: [{ unique: true, fields: ['campaignId', 'email'] }] },
);
const Donation = sequelize.define('donation', {
  paymentId: text({ unique: fixed }),
  ...(fixed && { eventId: text({ unique: true }) }),
  email: text(),
  cents: cents(),
  thankedAt: T.DATE,
});
const Refund = sequelize.define(
  'refund',
  {
    id: { type: T.UUID, primaryKey: true, defaultValue: T.UUIDV4 },
    requestKey: text(),
    cents: cents(),
    status: text({ defaultValue: 'pending' }),
    providerId: T.STRING,
  },
  { indexes: [{ unique: true, fields: ['donationId', 'requestKey'] }] },
);
for (const model of [Edit, Tier, Follower, Donation]) Campaign.hasMany(model);
Donation.hasMany(Refund);

// The revision in the key covers what eviction after commit cannot: a slow reader's late fill and a failed DEL.
const pageKey = (id, revision) => (fixed ? `campaign:${id}:${revision}` : `campaign:${id}`);

Campaign.afterUpdate(async (campaign, { transaction }) => {
  const key = pageKey(campaign.id, campaign.revision - 1);
  if (fixed) transaction.afterCommit(() => redis.del(key).catch(() => {}));
  else await redis.del(key);
});

module.exports = { fixed, sequelize, redis, pageKey, Campaign, Edit, Tier, Follower, Donation, Refund };
