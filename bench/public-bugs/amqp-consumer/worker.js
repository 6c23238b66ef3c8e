let subscribed = false;
require('./connect')(async (channel) => {
  if (subscribed && process.env.V === 'old') return; // the bug: only the first channel gets a consumer
  subscribed = true;
  await channel.prefetch(10);
  await channel.consume('jobs', (message) => {
    console.log('done', String(message.content));
    channel.ack(message);
  });
});
process.on('SIGTERM', () => process.exit(0));
