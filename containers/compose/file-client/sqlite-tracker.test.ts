import { existsSync, rmSync } from 'node:fs';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import fc from 'fast-check';
import { describe, expect, onTestFinished } from 'vitest';
import { makeVolume, test } from './volumes.testing.ts';

const SCHEMA = `
  create table users (id integer primary key autoincrement, name text unique collate nocase, posts default 0, shout as (upper(name)));
  create table posts (id integer primary key, user_id references users on delete cascade on update cascade, body);
  create table tags (post, tag, primary key (tag, post)) without rowid;
  create table "odd ""name" (value);
  create virtual table search using fts5(body, content=posts, content_rowid=id);
  create trigger counted after insert on posts begin
    update users set posts = posts + 1 where id = new.user_id;
    update posts set body = body || '.' where id = new.id;
    insert into search (rowid, body) values (new.id, new.body || '.');
  end;
  insert into users (name) values ('ada');`;

function connect(file: string) {
  const db = new DatabaseSync(file);
  onTestFinished(() => db[Symbol.dispose]());
  db.exec('pragma synchronous = off');
  return db;
}

async function open(mode: string) {
  const { folder, track } = makeVolume();
  const file = path.join(folder, 'app.db');
  const db = connect(file);
  db.exec(`pragma journal_mode = ${mode}; ${SCHEMA}`);
  return { db, file, folder, ...(await track()) };
}

function dump(db: DatabaseSync) {
  const tables = db
    .prepare("select name, wr from pragma_table_list where type in ('table', 'shadow') order by name")
    .all();
  return tables
    .filter(({ name }) => !/^orrery|schema$/.test(String(name)))
    .map(({ name, wr }) => {
      const order = name === 'sqlite_sequence' || wr ? '' : 'rowid, ';
      const rows = db.prepare(`select ${order}* from "${String(name).replaceAll('"', '""')}" order by 1, 2`);
      rows.setReadBigInts(true);
      return [name, rows.all()];
    });
}

describe.for(['delete', 'wal'])('in journal mode %s', (mode) => {
  test('a write shows its rows and its statements', async () => {
    const { db, volumes, listing } = await open(mode);
    db.exec("insert into posts (user_id, body) values (1, 'hello')");
    expect(listing).toMatchObject({ databases: ['app.db'], untracked: [] });
    expect(listing.tables).toContainEqual({ store: 'app.db', table: 'posts', references: { user_id: 'users' } });
    expect(volumes.changes()).toEqual([
      { store: 'app.db', table: 'posts', key: ['id'], before: null, after: { id: 1, user_id: 1, body: 'hello.' } },
      {
        store: 'app.db',
        table: 'users',
        key: ['id'],
        before: { id: 1, name: 'ada', posts: 0 },
        after: { id: 1, name: 'ada', posts: 1 },
      },
    ]);
    expect(volumes.steps().map(({ command }) => command)).toEqual(['INSERT posts', 'UPDATE users', 'UPDATE posts']);
  });

  test('a restore returns to any saved state, under the open connection', async () => {
    const statements = [
      "insert or replace into users (name) values ('ADA')",
      "insert or ignore into users (name) values ('u' || ?1 % 3)",
      "insert into users (name) values ('ada') on conflict do update set posts = ?1 + 0.5",
      'update or replace users set id = id + 1 where id = ?1 % 4',
      "update or replace users set name = 'ada' where id = ?1 % 4",
      'delete from users where id = ?1 % 4',
      "insert into posts (user_id, body) select max(id), 'word' || ?1 from users",
      'replace into tags values (?1 % 2, ?1 % 3)',
      'update or replace tags set tag = tag + 1',
      `insert into "odd ""name" values (x''), (x'00ff'), (1.0), (9007199254740993), ('a' || char(0) || 'b'), (null)`,
      `delete from "odd ""name"`,
      'create table if not exists later (a unique)',
      'drop table if exists later',
      'vacuum',
    ];
    const step = fc.tuple(fc.constantFrom(...statements, 'save', 'save', 'restore', 'restore'), fc.nat(99));
    const check = fc.asyncProperty(fc.array(step, { maxLength: 25, size: 'max' }), async (steps) => {
      const { db, volumes } = await open(mode);
      const states = [dump(db)];
      for (const [sql, number] of [...steps, ['restore', 0] as const])
        if (sql === 'save') await volumes.save(states.push(dump(db)) - 1);
        else if (sql !== 'restore') db.prepare(sql).run(...(sql.includes('?1') ? [number] : []));
        else {
          await volumes.restore(number % states.length);
          expect([dump(db), volumes.changes()]).toEqual([states[number % states.length], []]);
        }
      expect(db.prepare('pragma integrity_check').get()).toEqual({ integrity_check: 'ok' });
      volumes.close();
    });
    await fc.assert(check, { numRuns: 20 });
  });

  test('a chosen statement fails as a whole, and not as a duplicate, until the next restore', async () => {
    const { db, volumes } = await open(mode);
    volumes.database('app.db').fail({ command: 'INSERT tags', nth: 1, stalls: false });
    db.exec('begin');
    expect(() => db.exec('insert into tags values (1, 1), (2, 2)')).toThrow(expect.objectContaining({ errcode: 1 }));
    db.exec('insert into tags values (3, 3); commit');
    expect(volumes.changes().map(({ after }) => after)).toEqual([{ post: 3, tag: 3 }]);
    await volumes.restore(0);
    db.exec('insert into tags values (1, 1), (2, 2)');
    expect(volumes.changes()).toHaveLength(2);
  });

  test('the write lock lets the application read, and not write', async () => {
    const { db, volumes } = await open(mode);
    const tracker = volumes.database('app.db');
    tracker.lock(true);
    expect(db.prepare('select name from users').all()).toHaveLength(1);
    expect(() => db.exec('delete from users')).toThrow('locked');
    tracker.lock(false);
    expect(tracker.isLocked()).toBe(false);
    db.exec('begin immediate');
    expect(tracker.isLocked()).toBe(true);
  });

  test('a state outlasts a suite that empties every table, or replaces the file', async () => {
    const { db, file, volumes } = await open(mode);
    const first = dump(db);
    for (const { name } of db
      .prepare("select name from pragma_table_list where type = 'table' and name not like 'sqlite%'")
      .all())
      db.exec(`delete from "${String(name).replaceAll('"', '""')}"`);
    await volumes.restore(0);
    expect(dump(db)).toEqual(first);
    db.close();
    for (const ending of ['', '-wal', '-shm']) rmSync(file + ending, { force: true });
    const next = connect(file);
    next.exec('create table fresh (a); insert into fresh values (1)');
    await volumes.save(1);
    const second = dump(next);
    for (const [state, expected] of [first, second].entries()) {
      await volumes.restore(state);
      expect(dump(next)).toEqual(expected);
    }
  });
});

test('a database that a write creates is tracked from then on, and removed with its state', async () => {
  const { folder, volumes } = await open('wal');
  const file = path.join(folder, 'tenant.db');
  const change = (sql: string): void => {
    using db = new DatabaseSync(file);
    db.exec(sql);
  };
  change('create table notes (body)');
  expect(volumes.changes()).toMatchObject([{ before: null, after: { path: '/data/tenant.db' } }]);
  expect((await volumes.save(1)).databases).toEqual(['app.db', 'tenant.db']);
  await volumes.restore(0);
  expect(existsSync(file)).toBe(false);
  await volumes.restore(1);
  change("insert into notes values ('a')");
  expect(volumes.changes()).toMatchObject([{ store: 'tenant.db', after: { body: 'a' } }]);
});

test('a row that gets the id of a deleted one is a new row', async () => {
  const { db, volumes } = await open('wal');
  db.exec("create table notes (id integer primary key, text); insert into notes (text) values ('old')");
  await volumes.save(1);
  db.exec("delete from notes; insert into notes (text) values ('new')");
  expect(volumes.changes()).toMatchObject([
    { before: { id: 1, text: 'old' }, after: null },
    { before: null, after: { id: 1, text: 'new' } },
  ]);
});

test('a stored limit can be read and lowered', async () => {
  const { volumes } = await open('wal');
  volumes.database('app.db').add({ table: 'users', key: { id: 1 }, amounts: { posts: -2 } });
  expect(volumes.database('app.db').rows('users')).toMatchObject([{ after: { id: 1, posts: -2 } }]);
});

test('a table that is rebuilt at a start, and so loses its triggers, still shows its changes', async () => {
  const { db, volumes } = await open('wal');
  const notes = 'create table notes (id integer primary key, text)';
  db.exec(notes);
  await volumes.save(1);
  db.exec("insert into notes (text) values ('saved')");
  await volumes.save(2);
  db.exec(`create table backup as select * from notes; drop table notes; ${notes}`);
  db.exec("insert into notes select * from backup; drop table backup; insert into notes (text) values ('late')");
  expect(volumes.changes()).toMatchObject([{ table: 'notes', before: null, after: { id: 2, text: 'late' } }]);
  await volumes.restore(2);
  expect([volumes.changes(), db.prepare('select text from notes').all()]).toEqual([[], [{ text: 'saved' }]]);
});

test('after a schema tool has dropped the tables that it does not know, writes work and show', async () => {
  const { db, file, volumes } = await open('wal');
  for (const name of ['log', 'steps', 'fault']) connect(file).exec(`drop table orrery_tracking_${name}`);
  expect(volumes.steps()).toEqual([]);
  db.exec("insert into users (name) values ('bo')");
  expect(volumes.steps()).toMatchObject([{ command: 'INSERT users' }]);
  expect(volumes.changes()).toMatchObject([{ table: 'users', before: null, after: { name: 'bo' } }]);
  await volumes.restore(0);
  expect([volumes.changes(), db.prepare('select name from users').all()]).toEqual([[], [{ name: 'ada' }]]);
});
