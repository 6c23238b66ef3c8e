/** Opens the panel's SQLite database and migrates its schema. */
import { renameSync, rmSync } from 'node:fs';
import Database from 'better-sqlite3';
import { retryWhileLockedSync } from '#containers/shared/platform.ts';
import { OrreryError, messageOf } from '#protocol/errors.ts';
import { upgradedBody } from '#core/shared/state/upgrade-events.ts';
import { keepPrivate } from './private-file.ts';
import { LATENCY_TABLE } from './latency-table.ts';
import { LOAD_TABLES } from './load-table.ts';
import { TRACE_TABLE } from './trace-table.ts';

export type Db = Database.Database;
type Migration = string | ((db: Db) => void);

/** Schema migrations, one per version (docs/data-formats.md). Append-only: a released migration never changes. */
const MIGRATIONS: Migration[] = [
  `CREATE TABLE journal (
     seq INTEGER PRIMARY KEY,
     hlc TEXT NOT NULL,
     at_ms INTEGER NOT NULL,
     type TEXT NOT NULL,
     body TEXT NOT NULL
   ) STRICT;
   CREATE INDEX journal_runs ON journal (seq) WHERE type = 'cluster-starting';
   CREATE TABLE snapshots (seq INTEGER PRIMARY KEY, shape INTEGER NOT NULL, picture TEXT NOT NULL) STRICT;
   CREATE TABLE settings (name TEXT PRIMARY KEY, value TEXT NOT NULL) STRICT;`,
  LOAD_TABLES,
  LATENCY_TABLE,
  TRACE_TABLE,
  upgradeEvents,
];

/**
 * Opens or creates the database. A corrupt file is renamed (the new name is returned as `damaged`) and replaced by
 * an empty database: losing the history is better than failing to start.
 * @param read reads the essential data, returned as `found`; corruption is detected only on reading
 */
export function openDatabase<Found = undefined>(
  file: string,
  nowMs: number,
  read: (db: Db) => Found = () => undefined as Found,
): { db: Db; damaged: string | null; found: Found } {
  try {
    return { ...openAndRead(file, read), damaged: null };
  } catch (error) {
    if (!isDamage(error)) throw asJournalFailure(error);
    const damaged = `${file}.damaged-${nowMs}`;
    retryWhileLockedSync(() => renameSync(file, damaged));
    return { ...openAndRead(file, read), damaged };
  }
}

/**
 * Opens and migrates the database, then runs `read`. Uses WAL with synchronous=NORMAL. A commit always survives a
 * process crash. It survives a machine crash only after the next checkpoint, or once the operating system has flushed
 * it to disk.
 */
function openAndRead<Found>(file: string, read: (db: Db) => Found): { db: Db; found: Found } {
  // Make the file readable only by its owner, because settings may hold passwords. SQLite gives its WAL and
  // shared-memory files the same permissions.
  keepPrivate(file);
  const db = new Database(file, { timeout: 2_000 });
  try {
    const version = Number(db.pragma('user_version', { simple: true }));
    if (version > MIGRATIONS.length)
      throw new OrreryError('format-unknown', { what: file, version, newest: MIGRATIONS.length });
    db.pragma('journal_mode = WAL');
    db.pragma('synchronous = NORMAL');
    if (version < MIGRATIONS.length) migrate(db, file, version);
    return { db, found: read(db) };
  } catch (error) {
    db.close();
    throw error;
  }
}

/** Migrates in one transaction, after saving a backup for downgrades. */
function migrate(db: Db, file: string, version: number): void {
  if (version > 0) copyTo(db, `${file}.version-${version}`);
  db.transaction(() => {
    for (const migration of MIGRATIONS.slice(version)) {
      if (typeof migration === 'string') db.exec(migration);
      else migration(db);
    }
    db.pragma(`user_version = ${MIGRATIONS.length}`);
  })();
}

function copyTo(db: Db, copy: string): void {
  const unfinished = `${copy}.new`;
  rmSync(unfinished, { force: true });
  keepPrivate(unfinished);
  db.prepare('VACUUM INTO ?').run(unfinished);
  retryWhileLockedSync(() => renameSync(unfinished, copy));
}

/** Migration that rewrites the stored events of earlier releases in the current format. */
function upgradeEvents(db: Db): void {
  const upgraded = (body: string) => JSON.stringify(upgradedBody(JSON.parse(body) as Record<string, unknown>));
  db.function('upgraded', { deterministic: true }, upgraded as (body: unknown) => string);
  db.exec(`UPDATE journal SET body = upgraded(body);
           UPDATE journal SET type = body ->> 'type' WHERE type <> body ->> 'type';`);
}

/** Wraps a SQLite or disk error as `journal-failed`. */
export function asJournalFailure(error: unknown): OrreryError {
  if (error instanceof OrreryError) return error;
  const reason = messageOf(error);
  return new OrreryError('journal-failed', { reason }, { cause: error });
}

function isDamage(error: unknown): boolean {
  return error instanceof Database.SqliteError && /^SQLITE_(CORRUPT|NOTADB)/.test(error.code);
}
