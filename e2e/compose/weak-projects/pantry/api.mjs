import cluster from 'node:cluster';
import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import { createServer } from 'node:http';
import { DatabaseSync } from 'node:sqlite';
import { buffer } from 'node:stream/consumers';

const { FIXED, MAIL_URL, PORT } = process.env;
fs.mkdirSync('data/photos', { recursive: true });
const db = new DatabaseSync('data/pantry.db', { timeout: 5_000 });
const run = (sql, ...values) => db.prepare(sql).get(...values);

function inTransaction(work) {
  db.exec('begin immediate');
  try {
    const result = work();
    db.exec('commit');
    return result;
  } finally {
    if (db.isTransaction) db.exec('rollback');
  }
}
const atomicIfFixed = FIXED ? inTransaction : (work) => work();

const routes = {
  'GET /': () => ({}),
  // Defect: two commits.
  'POST /jars': () =>
    atomicIfFixed(() => {
      const jar = run('insert into jars (spoons) values (10) returning id');
      run('update shelf set jars = jars + 1');
      return jar;
    }),
  // Defect: a lost update.
  'POST /jars/*/spoons': (id) =>
    atomicIfFixed(() => {
      const { spoons } = run('select spoons from jars where id = ?', id);
      run('update jars set spoons = ? where id = ?', spoons - 1, id);
    }),
  'POST /jars/*/photos': (id, body) => {
    const file = `data/photos/${randomUUID()}`;
    fs.writeFileSync(file, body);
    run('insert into photos (jar, file, bytes) values (?, ?, ?)', id, file, body.length);
  },
  // Defect: no rollback brings the files back.
  'DELETE /jars/*': (id) => {
    const remove = (photos) => photos.forEach(({ file }) => fs.rmSync(file));
    const deleted = inTransaction(() => {
      const photos = db.prepare('delete from photos where jar = ? returning file').all(id);
      if (!FIXED) remove(photos);
      run('delete from jars where id = ?', id);
      return photos;
    });
    if (FIXED) remove(deleted);
  },
  // Takes over a file that the suite has put there.
  'POST /imports': () => void run('replace into lists values (1, ?)', fs.readFileSync('data/list.txt', 'utf8')),
  'POST /reminders': () => fetch(MAIL_URL, { method: 'POST' }).then(() => ({})),
};

if (cluster.isPrimary) {
  db.exec(`pragma journal_mode = wal;
    create table if not exists jars (id integer primary key, spoons);
    create table if not exists photos (id integer primary key, jar, file, bytes);
    create table if not exists lists (id integer primary key, text);
    create table if not exists shelf (id integer primary key, jars);
    insert or ignore into shelf values (1, 0)`);
  for (const _ of [1, 2]) cluster.fork();
} else
  createServer(async (request, response) => {
    const route = routes[`${request.method} ${request.url.replace(/\d+/, '*')}`];
    try {
      const result = await route(Number(/\d+/.exec(request.url)), await buffer(request));
      response.setHeader('content-type', 'application/json').end(JSON.stringify(result ?? {}));
    } catch (error) {
      console.error(error);
      response.writeHead(500).end();
    }
  }).listen(PORT, MAIL_URL.includes('127.0.0.1') ? '127.0.0.1' : '0.0.0.0');
