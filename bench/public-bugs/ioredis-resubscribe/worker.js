const redis = new (require(`ioredis-${process.env.V}`))({ host: 'redis' });
redis.on('error', (error) => console.log('redis:', error.message));
redis.on('message', (_, message) => console.log('done', message));
redis.subscribe('events');
process.on('SIGTERM', () => process.exit(0));
