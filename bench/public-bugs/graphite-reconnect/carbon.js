// Like Graphite's plaintext port, it reads lines and never responds.
require('node:net')
  .createServer((socket) => socket.on('error', console.log).on('data', (line) => console.log('done', String(line))))
  .listen(2003);
process.on('SIGTERM', () => process.exit(0));
