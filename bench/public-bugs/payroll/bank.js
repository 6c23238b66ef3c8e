// Bank mock. A repeated Idempotency-Key returns the first transfer. State survives a restart.
const fs = require('node:fs');
const express = require('express');

const FILE = '/tmp/transfers.jsonl';
const transfers = fs
  .readFileSync(FILE, { encoding: 'utf8', flag: 'a+' })
  .split('\n')
  .filter(Boolean)
  .map((line) => JSON.parse(line));

const app = express().use(express.json());
app.post('/v1/transfers', (req, res) => {
  const key = req.get('idempotency-key');
  const previous = key && transfers.find((transfer) => transfer.key === key);
  if (previous) return res.json(previous);
  const transfer = { ...req.body, id: `tr_${transfers.length + 1}`, key };
  fs.appendFileSync(FILE, `${JSON.stringify(transfer)}\n`);
  transfers.push(transfer);
  return res.status(201).json(transfer);
});
app.get('/v1/transfers', (req, res) =>
  res.json(transfers.filter(({ account }) => !req.query.account || account === req.query.account)),
);
app.listen(8000);
