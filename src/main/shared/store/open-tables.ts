/** Opens the panel's database and dispatches operations to its tables by name. */
import { asJournalFailure, type Db, openDatabase } from './database.ts';
import { journalTable } from './journal-table.ts';
import { latencyTable } from './latency-table.ts';
import { loadTable } from './load-table.ts';
import { traceTable } from './trace-table.ts';

/** User settings: JSON values by name. */
function settingsTable(db: Db) {
  const all = db.prepare<[], { name: string; value: string }>('SELECT name, value FROM settings ORDER BY name');
  const upsert = db.prepare<[string, string]>('INSERT OR REPLACE INTO settings (name, value) VALUES (?, ?)');
  const drop = db.prepare<[string]>('DELETE FROM settings WHERE name = ?');
  return {
    read: (): Record<string, unknown> =>
      Object.fromEntries(all.all().map((row) => [row.name, JSON.parse(row.value) as unknown])),
    write({ name, value }: { name: string; value?: unknown }) {
      if (value === undefined || value === null) drop.run(name);
      else upsert.run(name, JSON.stringify(value));
    },
  };
}

const TRIM_MS = 60_000;

export type StoreOptions = { file: string; nowMs: number };
/** The startup state. `damaged`: the new name of a corrupt database file, if there was one. */
export type StartupState = ReturnType<Tables['journal']['past']> & { damaged: string | null };
export type Tables = ReturnType<typeof tablesOf>;

function tablesOf(db: Db) {
  return {
    journal: journalTable(db),
    settings: settingsTable(db),
    loads: loadTable(db),
    latencies: latencyTable(db),
    traces: traceTable(db),
  };
}

/** Opens the database and starts its periodic trimming. This and every table operation may throw `journal-failed`. */
export function openTables({ file, nowMs }: StoreOptions) {
  const { db, damaged, found } = openDatabase(file, nowMs, (opened) => journalTable(opened).past());
  const tables = tablesOf(db);
  const trimming = setInterval(() => {
    try {
      tables.latencies.trim(Date.now());
      tables.traces.trim();
    } catch {
      // The disk may be full or the file locked; the next trim retries in a minute. An uncaught error would end the
      // thread.
    }
  }, TRIM_MS);
  return {
    past: { ...found, damaged } satisfies StartupState,
    /**
     * Runs one table operation. Nothing is validated here, because the types of `Store.request` guarantee that the
     * operation exists and that its input fits.
     */
    perform(table: string, op: string, input: readonly unknown[]): unknown {
      const operations = tables[table as keyof Tables] as Record<string, (...given: unknown[]) => unknown>;
      try {
        return operations[op]?.(...input);
      } catch (error) {
        throw asJournalFailure(error);
      }
    },
    close() {
      clearInterval(trimming);
      db.close();
    },
  };
}
