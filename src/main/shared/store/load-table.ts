/**
 * Stores load test runs: a `head` (plan, state and summary), `marks` (journal events on the run's timeline) and one row
 * per second. Measurements are immutable; only the name and the note can be edited.
 */
import type { LoadRun, LoadRunHead } from '#core/shared/load/load-run.ts';
import type { Db } from './database.ts';

/** Migration that creates the tables, with triggers that enforce immutability. */
export const LOAD_TABLES = `CREATE TABLE load_runs (
     run TEXT PRIMARY KEY,
     started_at_ms INTEGER NOT NULL,
     name TEXT NOT NULL,
     note TEXT NOT NULL,
     head TEXT NOT NULL,
     marks TEXT NOT NULL
   ) STRICT;
   CREATE INDEX load_runs_started ON load_runs (started_at_ms);
   CREATE TABLE load_seconds (
     run TEXT NOT NULL REFERENCES load_runs (run) ON DELETE CASCADE,
     second INTEGER NOT NULL,
     body TEXT NOT NULL,
     PRIMARY KEY (run, second)
   ) STRICT, WITHOUT ROWID;
   CREATE TRIGGER load_runs_keep BEFORE UPDATE OF run, started_at_ms, head, marks ON load_runs
     BEGIN SELECT RAISE(ABORT, 'a run is never changed'); END;
   CREATE TRIGGER load_seconds_keep BEFORE UPDATE ON load_seconds
     BEGIN SELECT RAISE(ABORT, 'a run is never changed'); END;`;

/**
 * One second of a load run. `body` is a `LoadSecond` as JSON text, which is much faster to send between threads than an
 * object.
 */
export type StoredSecond = { second: number; body: string };
type Row = { run: string; name: string; note: string; head: string; marks: string };

export function loadTable(db: Db) {
  const insert = db.prepare<[string, number, string, string, string, string]>(
    'INSERT INTO load_runs (run, started_at_ms, name, note, head, marks) VALUES (?, ?, ?, ?, ?, ?)',
  );
  const insertSecond = db.prepare<[string, number, string]>(
    'INSERT INTO load_seconds (run, second, body) VALUES (?, ?, ?)',
  );
  const list = db.prepare<[], Row>('SELECT run, name, note, head, marks FROM load_runs ORDER BY started_at_ms DESC');
  const read = db.prepare<[string], Row>('SELECT run, name, note, head, marks FROM load_runs WHERE run = ?');
  const seconds = db.prepare<[string, number, number], StoredSecond>(
    'SELECT second, body FROM load_seconds WHERE run = ? AND second > ? ORDER BY second LIMIT ?',
  );
  const annotate = db.prepare<[string, string, string]>('UPDATE load_runs SET name = ?, note = ? WHERE run = ?');
  const remove = db.prepare<[string]>('DELETE FROM load_runs WHERE run = ?');
  /** Deleted runs that can still be restored. They stay on disk until `purge`, so a crash brings them back. */
  const removed = new Set<string>();
  const find = (run: string): Row | undefined => (removed.has(run) ? undefined : read.get(run));
  return {
    /** Saves a run without its per-second data. Throws if the run already exists. */
    save({ marks, ...head }: Omit<LoadRun, 'seconds'>): void {
      insert.run(head.run, head.startedAtMs, head.name, head.note, JSON.stringify(head), JSON.stringify(marks));
    },
    saveSeconds: db.transaction((run: string, rows: readonly StoredSecond[]) => {
      for (const { second, body } of rows) insertSecond.run(run, second, body);
    }),
    /** Lists all runs, newest first. */
    list: () =>
      list
        .all()
        .filter(({ run }) => !removed.has(run))
        .map(headOf),
    read(run: string): Omit<LoadRun, 'seconds'> | null {
      const row = find(run);
      return row === undefined ? null : { ...headOf(row), marks: JSON.parse(row.marks) as LoadRun['marks'] };
    },
    /** Reads up to `limit` per-second rows that follow `second`. */
    readSeconds: (run: string, second: number, limit: number) => seconds.all(run, second, limit),
    /** Sets a run's name and note. Returns null if there is no such run. */
    annotate: ({ run, name, note }: { run: string; name: string; note: string }) =>
      removed.has(run) || annotate.run(name, note, run).changes === 0 ? null : true,
    /** Hides a run until it is restored or purged. Returns null if there is no such run. */
    remove(run: string): true | null {
      if (find(run) === undefined) return null;
      removed.add(run);
      return true;
    },
    /** Returns null if the run was not removed, or has been purged. */
    restore: (run: string) => (removed.delete(run) ? true : null),
    /** Deletes the removed runs and their per-second rows for good. */
    purge(): void {
      for (const run of removed) remove.run(run);
      removed.clear();
    },
  };
}

const headOf = ({ name, note, head }: Row): LoadRunHead => ({ ...(JSON.parse(head) as LoadRunHead), name, note });
