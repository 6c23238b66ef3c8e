// The carrier, the mail API and the storefront each run this file as their own service.
import { serve } from '@hono/node-server';
import { Hono } from 'hono';
import { randomUUID } from 'node:crypto';
import { appendFileSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const file = '/tmp/records.jsonl';
appendFileSync(file, '');
const records = readFileSync(file, 'utf8').split('\n').filter(Boolean).map(JSON.parse);
const app = new Hono();
app.get('/customers', (c) => c.json(['Ada', 'Bob', 'Cleo'].map((name, i) => ({ id: `cus_${i}`, name }))));
app.on('POST', ['/labels', '/messages'], async (c) => {
  const body = await c.req.json();
  const key = c.req.header('idempotency-key');
  let record = key && records.find((other) => other.key === key);
  if (!record) {
    records.push((record = { ...body, key, id: randomUUID() }));
    appendFileSync(file, `${JSON.stringify(record)}\n`);
  }
  await sleep(80);
  return c.json(record, 201);
});
serve({ fetch: app.fetch, port: 8000 });
