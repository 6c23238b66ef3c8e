// A mail server that logs what it accepts, and knows no user "unknown".
const { SMTPServer } = require('smtp-server');
new SMTPServer({
  disabledCommands: ['AUTH', 'STARTTLS'],
  disableReverseLookup: true,
  onRcptTo: ({ address }, _, done) => done(address.startsWith('unknown@') ? new Error('user unknown') : null),
  onData: (stream, { envelope }, done) =>
    stream.resume().on('end', () => done(console.log('delivered to', envelope.rcptTo[0].address))),
})
  .on('error', (error) => console.error(error.message))
  .listen(2525);
