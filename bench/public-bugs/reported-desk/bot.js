// A mock of a customer's bot, which logs each event once. POST /fail-next makes it respond to the next event with 500.
const express = require('express');

const received = new Set();
let shouldFail = false;
express()
  .use(express.json())
  .post('/fail-next', (_, response) => {
    shouldFail = true;
    response.json({});
  })
  .post('/events', ({ body }, response) => {
    if (!shouldFail && !received.has(body.id)) {
      received.add(body.id);
      console.log('received', body.text);
    }
    response.status(shouldFail ? 500 : 200).json({});
    shouldFail = false;
  })
  .listen(8000);
