// Streams its list in two chunks, 20 ms apart.
require('node:http')
  .createServer((request, response) => {
    response.write('[1,2,');
    setTimeout(() => response.end('3]'), Number(new URL(request.url, 'http://catalog').searchParams.get('ms') ?? 20));
  })
  .listen(8000);
process.on('SIGTERM', () => process.exit(0));
