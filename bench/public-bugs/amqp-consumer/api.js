let channel,
  next = 0;
require('./connect')((opened) => {
  channel = opened;
});
require('../serve')(
  () =>
    new Promise((resolve, reject) =>
      channel.sendToQueue('jobs', Buffer.from(String(++next)), { persistent: true }, (error) =>
        error ? reject(error) : resolve(),
      ),
    ),
);
