// A file store that responds as S3 does: deleting a missing file succeeds too.
require('node:http')
  .createServer((request, response) =>
    request.resume().on('end', () => response.writeHead(request.method === 'DELETE' ? 204 : 200).end()),
  )
  .listen(8000);
