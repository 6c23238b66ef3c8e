// A payment provider that accepts every charge and refund.
require('node:http')
  .createServer((request, response) =>
    request.resume().on('end', () => response.end(JSON.stringify({ id: crypto.randomUUID() }))),
  )
  .listen(9000);
