/**
 * The results of one function, in a SQLite file that outlives its runs (docs/data-formats.md). A result stays until its
 * input runs again. Equal inputs have one result each. The temporary tables belong to the latest run.
 */
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import Database from 'better-sqlite3';
import { OrreryError } from '#protocol/errors.ts';
import type { RunRequest, RunResult } from '#contract/function-schema.ts';
import { keepPrivate } from './private-file.ts';

const VERSION = 1;
const TABLES = `
  CREATE TABLE IF NOT EXISTS results (
    id INTEGER PRIMARY KEY, input TEXT NOT NULL, stamp TEXT NOT NULL, code TEXT NOT NULL, run INTEGER NOT NULL,
    ok INTEGER NOT NULL, value TEXT NOT NULL, files TEXT
  ) STRICT;
  CREATE TABLE IF NOT EXISTS written (name TEXT, stamp TEXT, PRIMARY KEY (name, stamp)) STRICT, WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS notes (name TEXT PRIMARY KEY, value TEXT NOT NULL) STRICT;
  PRAGMA user_version = ${VERSION};
  -- slot: the id of the input's result, which may not exist yet or be outdated.
  CREATE TEMP TABLE inputs (position INTEGER PRIMARY KEY, input TEXT, stamp TEXT, slot INTEGER, kept INTEGER DEFAULT 0);
  CREATE TEMP TABLE failures (position INTEGER PRIMARY KEY);
  CREATE TEMP TABLE claims (name TEXT PRIMARY KEY, position INTEGER) WITHOUT ROWID;`;
const PAGE_ROWS = 2_000;
const PAGE_LENGTH = 1_000_000;
const SHOWN_LENGTH = 2_000;

/** `stamp` changes whenever the content of an input file may have. It is empty for a value. */
export type Input = { json: string; stamp: string };
/** An output file's name, and its size and time when it was written. */
export type WrittenFile = [name: string, stamp: string];
/** `files` is null if the run had no folder for them. */
export type StoredOutcome = { position: number; isOk: boolean; value: string; files: WrittenFile[] | null };
export type PendingInput = { position: number; json: string };

/** `files` has the hash of each file at the last run. `outputs` has the paths to which any run has written. */
type Notes = { runs: number; files: Record<string, string>; outputs: string[] };

export class ResultStore {
  readonly notes: Notes;
  total = 0;
  readonly #db: Database.Database;
  readonly #statements = new Map<string, Database.Statement>();
  /** The highest id of an earlier result. */
  readonly #lastId: number;

  /** Throws `format-unknown` for a file of a later release. */
  constructor(file: string) {
    mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
    keepPrivate(file);
    const db = new Database(file);
    const version = Number(db.pragma('user_version', { simple: true }));
    if (version > VERSION) {
      db.close();
      throw new OrreryError('format-unknown', { what: file, version, newest: VERSION });
    }
    // A result is removed from the master's log once it is stored here, so each commit has to reach the disk.
    db.exec(`PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA temp_store = FILE; BEGIN; ${TABLES} COMMIT;`);
    db.exec('PRAGMA cache_size = -4000; PRAGMA temp.cache_size = -4000;');
    this.#db = db;
    const saved = this.#sql("SELECT value FROM notes WHERE name = 'function'").pluck().get() as string | undefined;
    this.notes = saved === undefined ? { runs: 0, files: {}, outputs: [] } : (JSON.parse(saved) as Notes);
    this.notes.runs++;
    this.#lastId = Number(this.#sql('SELECT max(id) FROM results').pluck().get());
  }

  /** Call it before `put`, so that no two runs have the same number. */
  saveNotes(): void {
    this.#sql("INSERT OR REPLACE INTO notes VALUES ('function', ?)").run(JSON.stringify(this.notes));
  }

  // Rows are passed as one JSON array, because a call into SQLite takes longer than a tiny task.
  addInputs(inputs: readonly Input[]): void {
    this.#sql(`
      INSERT INTO inputs (position, input, stamp, slot)
      SELECT :first + key, value ->> 0, value ->> 1, :lastId + :first + key FROM jsonb_each(:rows)`).run({
      first: this.total + 1,
      lastId: this.#lastId,
      rows: JSON.stringify(inputs.map(({ json, stamp }) => [json, stamp])),
    });
    this.total += inputs.length;
  }

  /**
   * Gives each input its earlier result, if it has one. The n-th of equal inputs gets the n-th result. It is kept if the
   * input is unchanged, and the result has the `code` (or is any success, for `successes`). Yields after each page.
   */
  *matchEarlier(keep: RunRequest['keep'], code: string): Generator<void> {
    if (this.#lastId === 0) return;
    this.#db.exec(`
      CREATE TEMP TABLE earlier (input TEXT, n INTEGER, id INTEGER, PRIMARY KEY (input, n)) WITHOUT ROWID;
      CREATE TEMP TABLE page (position INTEGER PRIMARY KEY, input TEXT, n INTEGER);
      INSERT INTO earlier SELECT input, row_number() OVER (PARTITION BY input ORDER BY id), id FROM results;`);
    const number = this.#sql(`
      INSERT INTO page SELECT position, input,
        (SELECT min(n) FROM earlier WHERE input = inputs.input) + row_number() OVER (PARTITION BY input ORDER BY position) - 1
      FROM inputs WHERE position > ? AND position <= ?`);
    const assign = this.#sql(`
      UPDATE inputs SET slot = id,
        kept = inputs.stamp = results.stamp AND CASE :keep WHEN 'current' THEN code = :code WHEN 'successes' THEN ok ELSE 0 END
      FROM page CROSS JOIN earlier ON (earlier.input, earlier.n) = (page.input, page.n) CROSS JOIN results USING (id)
      WHERE inputs.position = page.position AND inputs.position > :after AND inputs.position <= :after + ${PAGE_ROWS}`);
    for (let after = 0; after < this.total; after += PAGE_ROWS) {
      this.#db.transaction(() => {
        number.run(after, after + PAGE_ROWS);
        assign.run({ keep, code, after });
        this.#db.exec('DELETE FROM earlier WHERE (input, n) IN (SELECT input, n FROM page); DELETE FROM page');
      })();
      yield;
    }
    this.#db.exec(`
      DROP TABLE earlier;
      INSERT INTO failures SELECT position FROM inputs JOIN results ON id = slot WHERE kept AND NOT ok;`);
  }

  /** Gives up each kept success whose output files are not accepted. Yields after each page. */
  *checkKeptFiles(accept: (files: WrittenFile[] | null, position: number) => boolean): Generator<void> {
    const page = this.#sql(`
      SELECT position, files FROM inputs JOIN results ON id = slot WHERE position > ? AND position <= ? AND kept AND ok`);
    for (let after = 0; after < this.total; after += PAGE_ROWS) {
      this.#db.transaction(() => {
        for (const [position, files] of page.raw().all(after, after + PAGE_ROWS) as [number, string | null][])
          if (!accept(JSON.parse(files ?? 'null') as WrittenFile[] | null, position))
            this.#sql('UPDATE inputs SET kept = 0 WHERE position = ?').run(position);
      })();
      yield;
    }
  }

  /** The numbers of kept successes and failures, and of results of another code than `code`. */
  countEarlier(code: string): { kept: number; failed: number; outdated: number } {
    return this.#sql(`
      SELECT total(kept AND ok) AS kept, total(kept AND NOT ok) AS failed, total(code <> ?) AS outdated
      FROM inputs JOIN results ON id = slot`).get(code) as ReturnType<ResultStore['countEarlier']>;
  }

  /** The next inputs without a kept result: at most `count`, and no more after `length` characters. */
  pending(after: number, count: number, length: number): PendingInput[] {
    const rows = this.#sql('SELECT position, input FROM inputs WHERE position > ? AND NOT kept ORDER BY position');
    const taken = firstRows<[number, string]>(rows.raw().iterate(after), count, length, (row) => row[1]);
    return taken.map(([position, json]) => ({ position, json }));
  }

  inputAt(position: number): Input | undefined {
    return this.#sql('SELECT input AS json, stamp FROM inputs WHERE position = ?').get(position) as Input | undefined;
  }

  put(code: string, outcomes: readonly StoredOutcome[]): void {
    const insert = this.#sql(`
      INSERT OR REPLACE INTO results SELECT slot, input, stamp, ?, ?, value ->> 1, value ->> 2, value ->> 3
      FROM jsonb_each(?) CROSS JOIN inputs ON position = value ->> 0`);
    const rows = outcomes.map(({ position, isOk, value, files }) => [
      position,
      Number(isOk),
      value,
      files && JSON.stringify(files),
    ]);
    this.#db.transaction(() => {
      insert.run(code, this.notes.runs, JSON.stringify(rows));
      for (const { position, isOk } of outcomes) if (!isOk) this.#sql('INSERT INTO failures VALUES (?)').run(position);
    })();
  }

  /** The next lines of the output. Every input up to the position `until` must have its result. */
  lines(after: number, until: number): string[] {
    const rows = this.#sql(`
      SELECT '{"input":' || inputs.input || iif(ok, ',"result":', ',"error":') || value || '}' || char(10)
      FROM inputs JOIN results ON id = slot WHERE position > ? AND position <= ? ORDER BY position`);
    return firstRows<string>(rows.pluck().iterate(after, until), PAGE_ROWS, PAGE_LENGTH, (line) => line);
  }

  /** The first failures, or the last results up to the position `until`. */
  results(which: 'failed' | 'latest', limit: number, until: number): RunResult[] {
    const columns = `position, substr(inputs.input, 1, ${SHOWN_LENGTH}) AS input, ok,
      iif(ok, substr(value, 1, ${SHOWN_LENGTH}), value) AS value`;
    const rows =
      which === 'failed'
        ? this.#sql(`SELECT ${columns} FROM failures JOIN inputs USING (position) JOIN results ON id = slot
            ORDER BY position`).iterate()
        : this.#sql(`SELECT ${columns} FROM inputs JOIN results ON id = slot
            WHERE position <= ? AND (kept OR run = ?) ORDER BY position DESC`).iterate(until, this.notes.runs);
    type Row = Omit<RunResult, 'isOk'> & { ok: number };
    return firstRows<Row>(rows, limit, PAGE_LENGTH, ({ value }) => value).map(({ ok, value, ...row }) => ({
      ...row,
      isOk: ok === 1,
      value: ok === 1 ? value : String(JSON.parse(value)),
    }));
  }

  /** The position of the input that has written an output file in this run. */
  claimant(name: string): number | undefined {
    return this.#sql('SELECT position FROM claims WHERE name = ?').pluck().get(name) as number | undefined;
  }

  claim(files: readonly WrittenFile[], position: number): void {
    for (const [name] of files) this.#sql('INSERT OR REPLACE INTO claims VALUES (?, ?)').run(name, position);
  }

  /** Whether a file is exactly as a run of this function has left it. */
  wasWritten(file: WrittenFile): boolean {
    return this.#sql('SELECT 1 FROM written WHERE name = ? AND stamp = ?').get(...file) !== undefined;
  }

  noteWritten(files: readonly WrittenFile[]): void {
    this.#db.transaction(() =>
      files.forEach((file) => this.#sql('INSERT OR IGNORE INTO written VALUES (?, ?)').run(...file)),
    )();
  }

  close(): void {
    this.#db.close();
  }

  #sql(source: string): Database.Statement {
    const statement = this.#statements.get(source) ?? this.#db.prepare(source);
    this.#statements.set(source, statement);
    return statement;
  }
}

/** At most `count` rows, and no more once their texts have `length` characters. */
function firstRows<Row>(rows: Iterable<unknown>, count: number, length: number, textOf: (row: Row) => string): Row[] {
  const taken: Row[] = [];
  for (const row of rows as Iterable<Row>) {
    length -= textOf(row).length;
    if (taken.push(row) >= count || length <= 0) break;
  }
  return taken;
}
