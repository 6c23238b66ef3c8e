// Writes around a payment provider. ./README.md lists their defects.
import { createHmac, randomUUID } from 'node:crypto';
import { bankRoutes, count, once } from './bank.mjs';
import { isFixed, transaction } from './database.mjs';

const TOLERANCE_S = 5;
// Stands for a clock, so that the code expires between two stages of a run on any machine. The smoke test and the search for jobs each send one.
let audits = 0;

function isSigned(event, header = '') {
  const [, time, digest] = /^t=(\d+),v1=(\w+)$/.exec(header) ?? [];
  const expected = createHmac('sha256', process.env.BILLING_SECRET).update(`${time}.${JSON.stringify(event)}`);
  return digest === expected.digest('hex') && Date.now() / 1000 - time < TOLERANCE_S;
}

export const billingRoutes = {
  'POST /billing/events': (event, _, headers) =>
    isSigned(event, headers['stripe-signature']) ? once(event.id, count('events')) : [400],
  'POST /billing/confirm': (goal) => (audits > 2 ? [410] : bankRoutes['POST /bank/goals'](goal)),
  'POST /billing/audit': () => ((audits += 1), transaction(count('boxes'))),
  async 'POST /billing/refunds'() {
    const reference = randomUUID();
    const body = JSON.stringify({ reference, ...(isFixed && { idempotency_key: reference }) });
    const refund = () => fetch('http://files:8000/refunds', { method: 'POST', body }).then((one) => one.json());
    await refund().catch(refund);
    return [200];
  },
};
