// Jobs that take seconds, or begin late. V=new fixes them; expected.json lists them.
const { setTimeout: delay } = require('node:timers/promises');
const { add, db, every, isFixed, route, start } = require('../web.js');

const ago = (seconds) => db.raw(`now() - interval '${seconds} seconds'`);
const atomically = (work) => (isFixed ? db.transaction(work) : work(db));

route('post', '/videos', ({ title }) => add(db, 'videos', { title }));
route('get', '/videos/:id', async (_, id) => (await db('videos').where({ id }).first()) ?? 404);
async function convert() {
  const waiting = db('videos').where({ state: 'new' });
  if (isFixed) waiting.orWhere((stale) => stale.where({ state: 'converting' }).where('started', '<', ago(5)));
  const { id } = (await waiting.first()) ?? {};
  if (!id) return;
  await db('videos').where({ id }).update({ state: 'converting', started: db.fn.now() });
  await delay(3_000);
  await db('videos').where({ id }).update({ state: 'ready' });
}

route('post', '/reminders', ({ text }) => add(db, 'reminders', { text }));
async function remind(trx) {
  for (const { id } of await trx('reminders').where({ state: 'due' }).where('created', '<', ago(4))) {
    await trx('notices').insert({ reminder: id });
    await trx('reminders').where({ id }).update({ state: 'sent' });
  }
}

// Correct in both: the cleanup writes to the same table, and is no job of this write.
route('post', '/drafts', ({ text }) => add(db, 'drafts', { text }));
const cleanUp = () => db('drafts').where('created', '<', ago(86_400)).delete();

void start(
  ...[
    `videos (id serial primary key, title text, state text default 'new', started timestamptz)`,
    `reminders (id serial primary key, text text, state text default 'due', created timestamptz default now())`,
    'notices (id serial primary key, reminder int)',
    'drafts (id serial primary key, text text, created timestamptz default now())',
  ].map((table) => `create table if not exists ${table}`),
).then(() => {
  void every(300, convert);
  void every(300, () => atomically(remind));
  void every(8_000, cleanUp);
});
