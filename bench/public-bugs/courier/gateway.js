const express = require('express');

const upstreams = { accounts: 'billing', shipments: 'shipments', couriers: 'shipments' };

express()
  .use(express.raw({ type: '*/*' }), async (req, res) => {
    const host = upstreams[req.path.split('/')[1]];
    if (!host) return res.status(404).json({ error: 'not found' });
    const key = req.get('Idempotency-Key');
    for (let attempts = key || req.method === 'GET' ? 2 : 1; attempts > 0; attempts--) {
      try {
        const response = await fetch(`http://${host}:8000${req.originalUrl}`, {
          method: req.method,
          headers: { 'Content-Type': 'application/json', ...(key && { 'Idempotency-Key': key }) },
          body: req.body,
          signal: AbortSignal.timeout(8000),
        });
        const body = await response.text();
        return res.status(response.status).type('json').send(body);
      } catch (error) {
        console.error(`${host}: ${error.message}`);
      }
    }
    res.status(502).json({ error: `${host} is unavailable` });
  })
  .listen(8000);
