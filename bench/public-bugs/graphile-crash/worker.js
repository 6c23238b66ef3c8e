require(`graphile-worker-${process.env.V}`).run({
  connectionString: process.env.DATABASE_URL,
  taskList: { mail: (_, { job }) => console.log('done', job.id) },
});
