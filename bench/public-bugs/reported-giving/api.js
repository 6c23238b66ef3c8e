const express = require('express');
const { Op, UniqueConstraintError, ValidationError } = require('sequelize');
const { fixed, sequelize, redis, pageKey, Campaign, Edit, Tier, Follower, Donation, Refund } = require('./models');

const app = express().use(express.json());
const httpError = (status, message) => Object.assign(new Error(message), { status });
const page = ({ id, title, story, goalCents }) => ({ id, title, story, goalCents });

async function find(model, id, options) {
  const row = await model.findByPk(id, options);
  if (!row) throw httpError(404, `no such ${model.name}`);
  return row;
}
const lock = (model, id, transaction) => find(model, id, { transaction, lock: true });

app.post('/campaigns', async (req, res) => {
  res.status(201).json(page(await Campaign.create(req.body, { fields: ['title', 'story', 'goalCents'] })));
});

app.get('/campaigns/:id', async (req, res) => {
  const { id } = req.params;
  const revision = fixed ? (await find(Campaign, id, { attributes: ['revision'] })).revision : null;
  const cached = await redis.get(pageKey(id, revision)).catch(() => null);
  if (cached) return res.type('json').send(cached);
  const campaign = await find(Campaign, id);
  await redis.set(pageKey(id, campaign.revision), JSON.stringify(page(campaign)), 'EX', 3600).catch(() => {});
  res.json(page(campaign));
});

app.patch('/campaigns/:id', async (req, res) => {
  const { title, story, goalCents } = req.body;
  const updated = await sequelize.transaction(async (transaction) => {
    const campaign = await lock(Campaign, req.params.id, transaction);
    await campaign.update({ title, story, goalCents, revision: campaign.revision + 1 }, { transaction });
    await Edit.create({ campaignId: campaign.id, changes: { title, story, goalCents } }, { transaction });
    return campaign;
  });
  res.json(page(updated));
});

app.get('/campaigns/:id/tiers', async (req, res) => {
  res.json(await Tier.findAll({ where: { campaignId: req.params.id }, order: ['id'] }));
});

app.put('/campaigns/:id/tiers', async (req, res) => {
  if (!Array.isArray(req.body.tiers)) throw httpError(400, 'tiers must be an array');
  const tiers = req.body.tiers.map(({ name, cents }) => Tier.build({ campaignId: Number(req.params.id), name, cents }));
  for (const tier of tiers) await tier.validate();
  const replace = async (transaction) => {
    const campaign = await find(Campaign, req.params.id, { transaction, lock: Boolean(transaction) });
    await Tier.destroy({ where: { campaignId: campaign.id }, transaction });
    for (const tier of tiers) await tier.save({ transaction });
  };
  await (fixed ? sequelize.transaction(replace) : replace());
  res.json(tiers);
});

app.post('/campaigns/:id/followers', async (req, res) => {
  const campaign = await find(Campaign, req.params.id);
  res.status(201).json(await Follower.create({ campaignId: campaign.id, email: req.body.email }));
});

app.delete('/followers/:id', async (req, res) => {
  res.json({ deleted: await Follower.destroy({ where: { id: req.params.id } }) });
});

app.get('/campaigns/:id/report', async (req, res) => {
  res.json(await find(Campaign, req.params.id, { include: [Follower, { model: Donation, include: [Refund] }] }));
});

app.post('/webhooks/payments', async (req, res) => {
  if (req.get('X-Webhook-Token') !== process.env.WEBHOOK_TOKEN) throw httpError(401, 'bad token');
  const { id: eventId, type, data } = req.body;
  if (type !== 'payment.succeeded') return res.json({ received: true });
  try {
    await sequelize.transaction(async (transaction) => {
      const campaign = await lock(Campaign, data.campaignId, transaction);
      const { paymentId, email, cents } = data;
      await Donation.create({ campaignId: campaign.id, eventId, paymentId, email, cents }, { transaction });
      await campaign.increment({ raisedCents: cents }, { transaction });
    });
  } catch (error) {
    if (!(error instanceof UniqueConstraintError)) throw error;
  }
  res.json({ received: true });
});

app.post('/donations/:id/thank', async (req, res) => {
  await Donation.update({ thankedAt: new Date() }, { where: { id: req.params.id, thankedAt: null } });
  res.json(await find(Donation, req.params.id));
});

async function submitRefund(refund, donation) {
  const response = await fetch('http://payments:8000/v1/refunds', {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', 'Idempotency-Key': refund.id },
    body: JSON.stringify({ payment: donation.paymentId, cents: refund.cents }),
    signal: AbortSignal.timeout(3000),
  });
  if (!response.ok) throw new Error(`payment provider returned ${response.status}`);
  return (await response.json()).id;
}

function settleRefund(refund, donation, providerId) {
  return sequelize.transaction(async (transaction) => {
    const campaign = await lock(Campaign, donation.campaignId, transaction);
    const where = { id: refund.id, status: 'pending' };
    const [changed] = await Refund.update({ status: 'succeeded', providerId }, { where, transaction });
    if (changed) await campaign.decrement({ raisedCents: refund.cents }, { transaction });
  });
}

app.post('/donations/:id/refunds', async (req, res) => {
  const requestKey = req.get('Idempotency-Key');
  const { cents } = req.body;
  if (!requestKey || !Number.isInteger(cents)) throw httpError(400, 'Idempotency-Key and cents are required');
  const [refund, donation] = await sequelize.transaction(async (transaction) => {
    const donation = await lock(Donation, req.params.id, transaction);
    const refunds = await donation.getRefunds({ transaction });
    const existing = refunds.find((r) => r.requestKey === requestKey);
    if (existing && existing.cents !== cents) throw httpError(422, 'Idempotency-Key reused with another amount');
    if (existing) return [existing, donation];
    if (refunds.reduce((sum, r) => sum + r.cents, cents) > donation.cents) throw httpError(409, 'exceeds the donation');
    return [await donation.createRefund({ requestKey, cents }, { transaction }), donation];
  });
  if (refund.status === 'succeeded') return res.json(refund);
  let providerId;
  try {
    providerId = await submitRefund(refund, donation);
  } catch (error) {
    // The outcome is unknown, so the row and its key stay for a retry or for reconcile().
    if (fixed) return res.status(202).json(refund);
    await refund.destroy();
    throw httpError(502, error.message);
  }
  await settleRefund(refund, donation, providerId);
  res.json(await refund.reload());
});

async function reconcile() {
  try {
    const where = { status: 'pending', createdAt: { [Op.lt]: new Date(Date.now() - 5000) } };
    for (const refund of await Refund.findAll({ where, limit: 100 })) {
      const donation = await find(Donation, refund.donationId);
      await settleRefund(refund, donation, await submitRefund(refund, donation));
    }
  } catch (error) {
    console.error('reconcile:', error.message);
  }
  setTimeout(reconcile, 3000);
}

app.use((error, req, res, _next) => {
  const status =
    error instanceof UniqueConstraintError ? 409 : error instanceof ValidationError ? 400 : (error.status ?? 500);
  if (status >= 500) console.error(req.method, req.url, error.message);
  res.status(status).json({ error: error.message });
});

sequelize.sync().then(() => app.listen(8000, reconcile));
