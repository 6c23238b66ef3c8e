// Mock SMS provider. Honours Idempotency-Key; its log survives a restart. Returns 503 for numbers in /tmp/unreachable.
const fs = require('node:fs');
const express = require('express');

const log = '/tmp/messages.jsonl';
const lines = (file) => (fs.existsSync(file) ? fs.readFileSync(file, 'utf8').split('\n').filter(Boolean) : []);
const messages = lines(log).map((line) => JSON.parse(line));

express()
  .use(express.json())
  .post('/v1/messages', (req, res) => {
    const { to, text } = req.body;
    if (lines('/tmp/unreachable').includes(to)) return res.status(503).json({ error: 'carrier unavailable' });
    const key = req.get('Idempotency-Key');
    let message = key && messages.find((m) => m.key === key);
    if (!message) {
      message = { id: `msg_${messages.length + 1}`, key, to, text };
      fs.appendFileSync(log, JSON.stringify(message) + '\n');
      messages.push(message);
    }
    res.json(message);
  })
  .get('/v1/messages', (req, res) => res.json(messages.filter((m) => m.to === req.query.to)))
  .listen(8000);
