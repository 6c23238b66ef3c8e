require('nats')
  .connect({ servers: 'nats', waitOnFirstConnect: true, maxReconnectAttempts: -1 })
  .then((nats) => {
    let next = 0;
    require('../serve')(async () => {
      nats.publish('events', String(++next));
      await nats.flush();
    });
  });
