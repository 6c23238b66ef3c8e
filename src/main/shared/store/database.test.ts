import { mkdtempSync, readdirSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import Database from 'better-sqlite3';
import { expect, test } from 'vitest';
import { PRIVATE_MODE } from '#containers/shared/platform.testing.ts';
import { openDatabase } from './database.ts';
import { journalTable } from './journal-table.ts';
import { LATENCY_TABLE } from './latency-table.ts';
import { LOAD_TABLES } from './load-table.ts';
import { TRACE_TABLE } from './trace-table.ts';

const steps = [{ atMs: 1, guest: 'pulling', node: null, peer: 'w1', step: 'ask', ok: true }];

/** A database of the first release: four migrations applied, with the current tables. */
function makeOldDatabase(): string {
  const file = path.join(mkdtempSync(path.join(tmpdir(), 'orrery-database-')), 'journal.sqlite');
  const db = new Database(file);
  db.exec(`CREATE TABLE journal (
     seq INTEGER PRIMARY KEY, hlc TEXT NOT NULL, at_ms INTEGER NOT NULL, type TEXT NOT NULL, body TEXT NOT NULL
   ) STRICT;
   CREATE INDEX journal_runs ON journal (seq) WHERE type = 'cluster-starting';
   CREATE TABLE snapshots (seq INTEGER PRIMARY KEY, shape INTEGER NOT NULL, picture TEXT NOT NULL) STRICT;
   CREATE TABLE settings (name TEXT PRIMARY KEY, value TEXT NOT NULL) STRICT;
   ${LOAD_TABLES} ${LATENCY_TABLE} ${TRACE_TABLE}
   INSERT INTO settings VALUES ('theme', '"dark"');`);
  const body = JSON.stringify({ type: 'guest-steps', steps, dropped: 0 });
  db.prepare("INSERT INTO journal VALUES (1, 'a', 5, 'guest-steps', ?)").run(body);
  db.pragma('user_version = 4');
  db.close();
  return file;
}

test('migrates a database of the first release, and keeps a private backup beside it', () => {
  const file = makeOldDatabase();
  const { db } = openDatabase(file, 0);
  const [event] = journalTable(db).ofType({ type: 'external-steps', afterSeq: 0, limit: 9 });
  expect(event?.body).toMatchObject({ steps: [{ external: 'pulling', peer: 'w1' }] });
  db.close();

  const copy = `${file}.version-4`;
  expect(statSync(copy).mode & 0o777).toBe(PRIVATE_MODE);
  const old = new Database(copy);
  expect(old.pragma('user_version', { simple: true })).toBe(4);
  expect(old.prepare('SELECT type FROM journal').pluck().all()).toEqual(['guest-steps']);
  old.close();
});

test('a migration that fails changes nothing', () => {
  const file = makeOldDatabase();
  const broken = new Database(file);
  broken.exec("INSERT INTO journal VALUES (2, 'b', 6, 'engine-back', 'no JSON')");
  broken.close();
  expect(() => openDatabase(file, 0)).toThrow(expect.objectContaining({ code: 'journal-failed' }));
  const after = new Database(file);
  expect(after.pragma('user_version', { simple: true })).toBe(4);
  expect(after.prepare('SELECT type FROM journal').pluck().all()).toEqual(['guest-steps', 'engine-back']);
  after.close();
  expect(readdirSync(path.dirname(file)).filter((name) => name.endsWith('.new'))).toEqual([]);
});
