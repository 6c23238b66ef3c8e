const library = require(`pg-listen-${process.env.V}`);
const subscriber = (library.default ?? library)(
  { connectionString: process.env.DATABASE_URL },
  { retryTimeout: Infinity },
);
subscriber.events.on('error', (error) => console.log('listen:', error.message));
subscriber.notifications.on('events', (payload) => console.log('done', payload));
subscriber.connect().then(() => subscriber.listenTo('events'));
require('../serve')(() => 'alive');
