// Mock push provider. Honours Idempotency-Key; its log survives a restart.
const fs = require('node:fs');
const app = require('fastify')();

const file = '/tmp/pushes.jsonl';
fs.appendFileSync(file, '');
const seen = new Set(
  fs
    .readFileSync(file, 'utf8')
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line).key),
);
app.post('/v1/notifications', async (req) => {
  const key = req.headers['idempotency-key'];
  if (!key || !seen.has(key)) fs.appendFileSync(file, JSON.stringify({ key, ...req.body }) + '\n');
  seen.add(key);
  return { accepted: true };
});
app.listen({ host: '0.0.0.0', port: 8000 });
