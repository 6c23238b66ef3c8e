// Mock object store: PUT, GET and DELETE by key.
const fs = require('node:fs');
const app = require('fastify')();

const pathOf = (req) => `/tmp/object-${encodeURIComponent(req.params['*'])}`;
app.addContentTypeParser('application/octet-stream', { parseAs: 'buffer' }, (req, body, done) => done(null, body));
app.put('/bucket/*', async (req) => {
  fs.writeFileSync('/tmp/upload', req.body ?? '');
  fs.renameSync('/tmp/upload', pathOf(req));
  return {};
});
app.get('/bucket/*', async (req, reply) =>
  fs.existsSync(pathOf(req)) ? fs.readFileSync(pathOf(req)) : reply.code(404).send({ error: 'NoSuchKey' }),
);
app.delete('/bucket/*', async (req) => {
  fs.rmSync(pathOf(req), { force: true });
  return {};
});
app.listen({ host: '0.0.0.0', port: 8000 });
