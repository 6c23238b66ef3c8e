// A mock avatar and SMS provider. Avatars at slow.test take three seconds; an SMS is sent once per reference.
const express = require('express');

const sent = new Set();
express()
  .use(express.json())
  .get('/avatars/:email', ({ params: { email } }, response) => {
    setTimeout(() => response.json({ file: `${email}.png` }), email.endsWith('@slow.test') ? 3000 : 50);
  })
  .post('/sms', (request, response) => {
    const key = request.get('Idempotency-Key');
    if (!sent.has(key)) console.log('sent', key);
    sent.add(key);
    response.json({ sid: `SM-${key}` });
  })
  .listen(8000);
