const redis = new (require('ioredis'))({ host: 'redis', commandTimeout: 2000 });
redis.on('error', (error) => console.log('redis:', error.message));
let next = 0;
require('../serve')(() => redis.publish('events', String(++next)));
