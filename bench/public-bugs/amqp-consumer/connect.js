// Keeps a connection open, and calls back with each new channel.
module.exports = async function connect(ready) {
  const again = () => setTimeout(connect, 1000, ready);
  let connection;
  try {
    connection = await require('amqplib').connect('amqp://app:trial@rabbitmq?heartbeat=5', { timeout: 3000 });
  } catch {
    return again();
  }
  connection.on('error', (error) => console.log('amqp:', error.message)).on('close', again);
  try {
    const channel = await connection.createConfirmChannel();
    await channel.assertQueue('jobs');
    await ready(channel);
  } catch {
    connection.close().catch(() => {});
  }
};
