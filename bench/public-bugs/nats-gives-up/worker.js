const options = process.env.V === 'old' ? {} : { maxReconnectAttempts: -1 }; // the default is ten attempts, two seconds apart
require('nats')
  .connect({ servers: 'nats', waitOnFirstConnect: true, ...options })
  .then((nats) =>
    nats.subscribe('events', {
      callback: (error, message) => console.log(error?.message ?? `done ${message.string()}`),
    }),
  );
require('../serve')(() => 'alive'); // a liveness endpoint
