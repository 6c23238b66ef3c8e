// Mock payment provider. Honours Idempotency-Key; its ledger survives a restart.
const fs = require('node:fs');
const express = require('express');

const file = '/tmp/refunds.jsonl';
const refunds = fs.existsSync(file)
  ? fs
      .readFileSync(file, 'utf8')
      .split('\n')
      .filter(Boolean)
      .map((line) => JSON.parse(line))
  : [];

express()
  .use(express.json())
  .post('/v1/refunds', (req, res) => {
    const key = req.get('Idempotency-Key');
    let refund = key && refunds.find((r) => r.key === key);
    if (!refund) {
      refund = { id: `re_${refunds.length + 1}`, key, payment: req.body.payment, cents: req.body.cents };
      fs.appendFileSync(file, JSON.stringify(refund) + '\n');
      refunds.push(refund);
    }
    res.json(refund);
  })
  .get('/v1/refunds', (req, res) => res.json(refunds.filter((r) => r.payment === req.query.payment)))
  .listen(8000);
