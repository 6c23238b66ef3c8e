// Typical defects of writes, on Prisma. V=new has the fixes; ../README.md lists them.
const { setTimeout: delay } = require('node:timers/promises');
const { PrismaPg } = require('@prisma/adapter-pg');
const { PrismaClient } = require('@prisma/client');
const { route, start, isFixed } = require('../web.js');

const adapter = new PrismaPg({ connectionString: process.env.DATABASE_URL });
const prisma = new PrismaClient({ adapter });
const atomically = (work) => (isFixed ? prisma.$transaction(work) : work(prisma));
const forUser = (id, work) =>
  prisma.$transaction(async (tx) => {
    if (isFixed) await tx.$queryRaw`select 1 from "User" where id = ${id} for update`;
    return work(tx);
  });
const post = (path, work) => route('post', path, (body, id) => work(body, Number(id)));

post('/users', ({ email }) => prisma.user.create({ data: { email } }));
post('/posts', ({ title, author }) =>
  forUser(author, async (tx) => {
    if (!(await tx.user.findFirst({ where: { id: author, bans: { none: {} } } }))) return 403;
    return tx.post.create({ data: { title, authorId: author } });
  }),
);
post('/bans', ({ user }) =>
  forUser(user, async (tx) => {
    if (!(await tx.user.findFirst({ where: { id: user, posts: { none: {} } } }))) return 409;
    return tx.ban.create({ data: { userId: user } });
  }),
);
post('/posts/:id/likes', async (_, id) => {
  const { likes } = await prisma.post.findUniqueOrThrow({ where: { id } });
  return prisma.post.update({ where: { id }, data: { likes: isFixed ? { increment: 1 } : likes + 1 } });
});
post('/posts/:id/publish', (_, id) =>
  prisma.$transaction(async (tx) => {
    const { count } = await tx.post.updateMany({ where: { id, state: 'draft' }, data: { state: 'publishing' } });
    return count === 0 ? 409 : (isFixed ? tx : prisma).job.create({ data: { postId: id } });
  }),
);
post('/posts/:id/tags', ({ name }, id) =>
  atomically(async (tx) => {
    const tag = await tx.tag.create({ data: { name, postId: id } });
    await tx.post.update({ where: { id }, data: { tagCount: { increment: 1 } } });
    return tag;
  }),
);
post('/users/:id/spend', (_, id) =>
  forUser(id, async (tx) => {
    if ((await tx.user.findUniqueOrThrow({ where: { id } })).credits < 1) return 402;
    return tx.user.update({ where: { id }, data: { credits: { decrement: 1 } } });
  }),
);

async function publish(tx) {
  const job = await tx.job.findFirst({ where: { state: 'new' } });
  if (job === null) return;
  const where = { id: job.postId, state: 'publishing' };
  if (await tx.post.findFirst({ where })) await tx.post.updateMany({ where, data: { state: 'published' } });
  await tx.job.update({ where: { id: job.id }, data: { state: 'done' } });
}

async function work() {
  for (; ; await delay(200)) await publish(prisma).catch((error) => console.error(error.message));
}

const table = (name, columns) => `create table if not exists "${name}" (id serial primary key, ${columns})`;
if (process.argv[2] === 'worker') void work();
else
  void start(
    table('User', 'email text unique, credits int default 3'),
    table(
      'Post',
      'title text, state text, likes int, "tagCount" int, "authorId" int references "User", "updatedAt" timestamp(3)',
    ),
    table('Tag', 'name text, "postId" int references "Post" on delete cascade'),
    table('Ban', '"userId" int references "User"'),
    table('Job', '"postId" int, state text'),
  );
