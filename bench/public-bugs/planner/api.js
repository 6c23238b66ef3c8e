const { randomUUID, scrypt, timingSafeEqual } = require('node:crypto');
const { createServer } = require('node:http');
const { promisify } = require('node:util');
const { GraphQLError } = require('graphql');
const { createSchema, createYoga } = require('graphql-yoga');
const Redis = require('ioredis');
const jwt = require('jsonwebtoken');
const { Between, In } = require('typeorm');
const { db, transaction, ignoreDuplicate, legacy } = require('./db');

const PLANS = { free: { projects: 2, members: 3 }, team: { projects: 50, members: 50 } };
const INVITATIONS_PER_MINUTE = 60;
const lock = { mode: 'pessimistic_write' };
const redis = new Redis({ host: 'redis', enableOfflineQueue: false, commandTimeout: 1000 }).on('error', console.error);

const typeDefs = /* GraphQL */ `
  type Task {
    id: Int!
    title: String!
    done: Boolean!
    position: Int!
  }
  type Project {
    id: Int!
    name: String!
    taskCount: Int!
    memberCount: Int!
    tasks: [Task!]!
  }
  type Invitation {
    id: Int!
    email: String!
    accepted: Boolean!
  }
  type Notification {
    invitationId: Int!
    message: String!
  }
  type Query {
    projects: [Project!]!
    notifications: [Notification!]!
  }
  type Mutation {
    signIn(email: String!, password: String!): String!
    createProject(name: String!): Project!
    createTask(projectId: Int!, clientId: String!, title: String!): Task!
    updateTask(projectId: Int!, id: Int!, title: String, done: Boolean): Task!
    moveTask(projectId: Int!, id: Int!, position: Int!): Task!
    invite(projectId: Int!, email: String!): Invitation!
    acceptInvitation(id: Int!): Project!
  }
`;

function fail(code) {
  throw new GraphQLError(code, { extensions: { code } });
}

function viewer({ request }) {
  try {
    return jwt.verify(request.headers.get('authorization').replace('Bearer ', ''), process.env.JWT_SECRET);
  } catch {
    return fail('UNAUTHENTICATED');
  }
}

async function authorize(context, projectId) {
  const user = viewer(context);
  return (await db.manager.existsBy('Member', { projectId, userId: user.id })) ? user : fail('FORBIDDEN');
}

async function throttle(user) {
  const key = `invitations:${user.id}:${Math.floor(Date.now() / 60000)}`;
  // Fails open: invitations do not depend on the rate limiter.
  const replies = await redis.multi().incr(key).expire(key, 120).exec().catch(console.error);
  if (replies?.[0][1] > INVITATIONS_PER_MINUTE) fail('RATE_LIMITED');
}

const hash = (password, salt) => promisify(scrypt)(password, salt, 32);
const lockProject = (tx, id) => tx.findOneOrFail('Project', { where: { id }, lock });
const findTask = async (tx, projectId, id) => (await tx.findOneBy('Task', { projectId, id })) ?? fail('NOT_FOUND');
const record = (tx, projectId, user, action) => tx.insert('Activity', { projectId, userId: user.id, action });

const Query = {
  async projects(_, _args, context) {
    const memberships = await db.manager.findBy('Member', { userId: viewer(context).id });
    return db.manager.findBy('Project', { id: In(memberships.map((m) => m.projectId)) });
  },
  notifications: (_, _args, context) => db.manager.findBy('Notification', { email: viewer(context).email }),
};

const Mutation = {
  // The first sign-in registers the address.
  async signIn(_, { email, password }) {
    if (!(await db.manager.existsBy('User', { email }))) {
      const salt = randomUUID();
      const passwordHash = (await hash(password, salt)).toString('hex');
      await db.manager.insert('User', { email, salt, passwordHash }).catch(ignoreDuplicate);
    }
    const user = await db.manager.findOneByOrFail('User', { email });
    if (!timingSafeEqual(await hash(password, user.salt), Buffer.from(user.passwordHash, 'hex')))
      fail('UNAUTHENTICATED');
    return jwt.sign({ id: user.id, email: user.email }, process.env.JWT_SECRET, { expiresIn: '1d' });
  },

  createProject(_, { name }, context) {
    const ownerId = viewer(context).id;
    return transaction(async (tx) => {
      const owner = await tx.findOneOrFail('User', { where: { id: ownerId }, lock: legacy ? undefined : lock });
      const existing = await tx.findOneBy('Project', { ownerId, name });
      if (existing) return existing;
      if ((await tx.countBy('Project', { ownerId })) >= PLANS[owner.plan].projects) fail('PLAN_LIMIT');
      const project = await tx.save('Project', { ownerId, name, taskCount: 0, memberCount: 1 });
      await tx.insert('Member', { projectId: project.id, userId: ownerId, role: 'owner' });
      return project;
    });
  },

  async createTask(_, { projectId, clientId, title }, context) {
    const user = await authorize(context, projectId);
    return transaction(async (tx) => {
      const project = await lockProject(tx, projectId);
      const existing = await tx.findOneBy('Task', { projectId, clientId });
      if (existing) return existing;
      await tx.update('Project', projectId, { taskCount: project.taskCount + 1 });
      await record(tx, projectId, user, 'task.created');
      return tx.save('Task', { projectId, clientId, title, done: false, position: project.taskCount });
    });
  },

  async updateTask(_, { projectId, id, ...input }, context) {
    await authorize(context, projectId);
    const changes = Object.fromEntries(
      Object.entries(input).filter(([, value]) => value !== null && value !== undefined),
    );
    const task = await findTask(db.manager, projectId, id);
    if (legacy) return db.manager.save('Task', { ...task, ...changes });
    await db.manager.update('Task', id, changes);
    return findTask(db.manager, projectId, id);
  },

  async moveTask(_, { projectId, id, position }, context) {
    const user = await authorize(context, projectId);
    return transaction(async (tx) => {
      const project = await lockProject(tx, projectId);
      const task = await findTask(tx, projectId, id);
      if (position < 0 || position >= project.taskCount) fail('BAD_USER_INPUT');
      if (position === task.position) return task;
      const tasks = (legacy ? db : tx).getRepository('Task');
      if (position < task.position)
        await tasks.increment({ projectId, position: Between(position, task.position - 1) }, 'position', 1);
      else await tasks.decrement({ projectId, position: Between(task.position + 1, position) }, 'position', 1);
      await tx.update('Task', id, { position });
      await record(tx, projectId, user, 'task.moved');
      return { ...task, position };
    });
  },

  async invite(_, { projectId, email }, context) {
    await throttle(await authorize(context, projectId));
    await db.manager.insert('Invitation', { projectId, email }).catch(ignoreDuplicate);
    return db.manager.findOneByOrFail('Invitation', { projectId, email });
  },

  async acceptInvitation(_, { id }, context) {
    const user = viewer(context);
    const { projectId } = (await db.manager.findOneBy('Invitation', { id, email: user.email })) ?? fail('NOT_FOUND');
    return transaction(async (tx) => {
      const project = await lockProject(tx, projectId);
      if (!(await tx.existsBy('Member', { projectId, userId: user.id }))) {
        const owner = await tx.findOneByOrFail('User', { id: project.ownerId });
        if (project.memberCount >= PLANS[owner.plan].members) fail('PLAN_LIMIT');
        await tx.insert('Member', { projectId, userId: user.id, role: 'editor' });
        await tx.increment('Project', { id: projectId }, 'memberCount', 1);
        await record(tx, projectId, user, 'member.joined');
      }
      await tx.update('Invitation', { id, accepted: false }, { accepted: true });
      return tx.findOneBy('Project', { id: projectId });
    });
  },
};

const Project = {
  tasks: ({ id }) => db.manager.find('Task', { where: { projectId: id }, order: { position: 'ASC' } }),
};

async function main() {
  await db.initialize();
  await db.synchronize();
  const schema = createSchema({ typeDefs, resolvers: { Query, Mutation, Project } });
  createServer(createYoga({ schema })).listen(8000);
}

main();
