// A mock mail server that logs deliveries. The mailbox full@example.test is over quota.
const { SMTPServer } = require('smtp-server');

const overQuota = Object.assign(new Error('Mailbox full'), { responseCode: 452 });
new SMTPServer({
  disabledCommands: ['AUTH', 'STARTTLS'],
  disableReverseLookup: true,
  onRcptTo: ({ address }, _, done) => done(address === 'full@example.test' ? overQuota : null),
  onData: (stream, { envelope }, done) =>
    stream.resume().on('end', () => {
      console.log('delivered to', envelope.rcptTo[0].address);
      done();
    }),
})
  .on('error', console.error)
  .listen(2525);
