// Stands for another team's service, which the API only reads.
const responses = {
  '/items': ['lamp', 'desk', 'sofa'],
  '/price': { cents: 950 },
  '/place': { country: 'France', offset: 1 },
};
require('node:http')
  .createServer(({ url }, response) => response.end(JSON.stringify(responses[url] ?? {})))
  .listen(8000);
