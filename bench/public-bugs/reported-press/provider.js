// A mock mail and PDF provider. A mail is sent once per idempotency key.
const express = require('express');

const sent = new Set();
express()
  .use(express.json())
  .post('/pdf', ({ body: { slug } }, response) => {
    setTimeout(() => response.json({ file: `${slug}.pdf` }), 200);
  })
  .post('/mail', (request, response) => {
    const key = request.get('Idempotency-Key');
    if (!sent.has(key)) console.log('sent', key);
    sent.add(key);
    response.json({ id: key });
  })
  .listen(8000);
