const { MongoClient, ObjectId } = require('mongodb');
const { app, start } = require('../web');
const jobs = new MongoClient(process.env.DATABASE_URL).db().collection('jobs');

app.get('/exports/:id', async ({ params }, response) =>
  response.json(await jobs.findOne({ _id: new ObjectId(params.id) })),
);
app.post('/exports', async ({ body: { report } }, response) => {
  const { insertedId } = await jobs.insertOne({
    name: 'export',
    params: { report },
    status: 'queued',
    enqueued: new Date(),
  });
  response.status(202).json({ id: insertedId });
});
start();
