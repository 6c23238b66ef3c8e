// A mock SMTP server. It defers the first mail to each address at greylist.test.
const { SMTPServer } = require('smtp-server');

const seen = new Set();
new SMTPServer({
  disabledCommands: ['AUTH', 'STARTTLS'],
  disableReverseLookup: true,
  onRcptTo({ address }, _, done) {
    const isDeferred = address.endsWith('@greylist.test') && !seen.has(address);
    seen.add(address);
    done(isDeferred ? Object.assign(new Error('Try again later'), { responseCode: 451 }) : null);
  },
  onData(stream, { envelope }, done) {
    stream.resume().on('end', () => {
      console.log('delivered', envelope.rcptTo[0].address);
      done();
    });
  },
})
  .on('error', console.error)
  .listen(1025);
