const { DataSource, EntitySchema } = require('typeorm');

const int = { type: 'int' };
const text = { type: 'varchar' };
const counter = { type: 'int', default: 0 };

const entity = (name, columns, unique) =>
  new EntitySchema({
    name,
    columns: {
      id: { type: 'int', primary: true, generated: true },
      ...columns,
      updatedAt: { type: 'datetime', updateDate: true },
    },
    indices: unique ? [{ columns: unique, unique: true }] : [],
  });

const db = new DataSource({
  type: 'mysql',
  url: 'mysql://app:trial@db/app',
  poolSize: 40,
  entities: [
    entity('User', { email: text, salt: text, passwordHash: text, plan: { ...text, default: 'free' } }, ['email']),
    entity('Project', { ownerId: int, name: text, taskCount: counter, memberCount: counter }, ['ownerId', 'name']),
    entity('Member', { projectId: int, userId: int, role: text }, ['projectId', 'userId']),
    entity(
      'Task',
      { projectId: int, clientId: text, title: text, done: { type: 'boolean', default: false }, position: int },
      ['projectId', 'clientId'],
    ),
    entity(
      'Invitation',
      {
        projectId: int,
        email: text,
        accepted: { type: 'boolean', default: false },
        queuedAt: { type: 'datetime', nullable: true },
      },
      ['projectId', 'email'],
    ),
    entity('Notification', { invitationId: int, email: text, message: text }, ['invitationId']),
    entity('Activity', { projectId: int, userId: int, action: text }),
  ],
});

async function transaction(work) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await db.transaction('READ COMMITTED', work);
    } catch (error) {
      if (error.code !== 'ER_LOCK_DEADLOCK' || attempt === 3) throw error;
    }
  }
}

function ignoreDuplicate(error) {
  if (error.code !== 'ER_DUP_ENTRY') throw error;
}

module.exports = { db, transaction, ignoreDuplicate, legacy: process.env.V === 'old' };
