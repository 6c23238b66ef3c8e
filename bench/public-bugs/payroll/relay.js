const { randomUUID } = require('node:crypto');
const { setTimeout: delay } = require('node:timers/promises');
const { knex, Payslip, Bonus, Outbox, isFixed } = require('./models');

const MODELS = { 'payslip.approved': Payslip, 'bonus.granted': Bonus };

async function transfer({ id, topic, payload }) {
  const response = await fetch('http://bank:8000/v1/transfers', {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'idempotency-key': isFixed ? id : randomUUID() },
    body: JSON.stringify({ account: payload.account, cents: payload.cents, reference: `${topic}/${payload.id}` }),
    signal: AbortSignal.timeout(5000),
  });
  if (!response.ok) throw new Error(`bank responded ${response.status}`);
  return response.json();
}

async function relayNext(trx) {
  const event = await Outbox.query(trx)
    .whereNull('processedAt')
    .orderBy('createdAt')
    .limit(1)
    .forUpdate()
    .skipLocked()
    .first();
  if (!event) return false;
  const { id } = await transfer(event);
  await MODELS[event.topic].query(trx).findById(event.payload.id).patch({ status: 'paid', transferId: id });
  await Outbox.query(trx).findById(event.id).patch({ processedAt: knex.fn.now() });
  return true;
}

async function main() {
  for (;;) {
    const isBusy = await knex.transaction(relayNext).catch((error) => console.error('relay failed:', error.message));
    if (!isBusy) await delay(500);
  }
}
main();
