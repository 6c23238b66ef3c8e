// Mail provider mock. A repeated Idempotency-Key returns the first message. State survives a restart.
const fs = require('node:fs');
const express = require('express');

const FILE = '/tmp/messages.jsonl';
const messages = fs
  .readFileSync(FILE, { encoding: 'utf8', flag: 'a+' })
  .split('\n')
  .filter(Boolean)
  .map((line) => JSON.parse(line));

const app = express().use(express.json());
app.post('/v1/messages', (req, res) => {
  const key = req.get('idempotency-key');
  const previous = key && messages.find((message) => message.key === key);
  if (previous) return res.json(previous);
  const message = { ...req.body, id: `msg_${messages.length + 1}`, key };
  fs.appendFileSync(FILE, `${JSON.stringify(message)}\n`);
  messages.push(message);
  return res.status(201).json(message);
});
app.get('/v1/messages', (req, res) => res.json(messages.filter(({ to }) => !req.query.to || to === req.query.to)));
app.listen(8000);
