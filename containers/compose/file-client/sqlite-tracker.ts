/** Saves, restores and compares a SQLite file beside the application that has it open. To that, a restore is an ordinary commit. */
import { randomUUID } from 'node:crypto';
import { statSync } from 'node:fs';
import { backup, DatabaseSync } from 'node:sqlite';
import type { StatementFault } from '../../shared/protocol/file-client.ts';
import type { Addition } from '../../shared/protocol/store-changes.ts';
import { pairRows } from '../store-client/trackers/cells.ts';
import { StateTree } from '../store-client/trackers/state-tree.ts';
import { BUSY, WAIT_MS, type ListedTable, type TableChange } from '../store-client/trackers/tracker.ts';
import { checkRoom } from './contents.ts';
import {
  allRowsOf,
  changesOf,
  differencesBetween,
  differencesIn,
  shadowRowsOf,
  lastRowsOf,
  rowKey,
  writeRows,
  type RowDifference,
  type RowVersion,
} from './sqlite-rows.ts';
import {
  CLEARING,
  FAULT,
  installation,
  LOG,
  objectsOf,
  quoted,
  STEPS,
  tablesOf,
  type SchemaObject,
  type SqliteTable,
} from './sqlite-schema.ts';

type Saved = { rows: RowDifference[]; sequences: { name: string; seq: bigint }[] };
/** The states between two changes of the schema. `snapshot` is a copy of the file at the first of them. */
type Generation = {
  snapshot: string;
  tables: Map<string, SqliteTable>;
  schema: SchemaObject[];
  shadows: Map<string, RowVersion>;
  tree: StateTree<Saved>;
};
export type Statement = { command: string; atMs: number };

const SQLITE_BUSY = 5;
/** In one step, because a backup begins anew whenever the application writes. */
const ALL_PAGES = { rate: 2 ** 31 - 1 };
const [UNIX_EPOCH_DAY, DAY_MS] = [2_440_587.5, 86_400_000];
/** Triggers fire for each row, so a statement on many rows looks like a loop. Of that, only the first steps are tested. */
const REPEATS_MAX = 2;
/** A writer that keeps its lock for this long is not merely committing. */
const LOCKED_MS = 100;

const isBusy = (error: unknown): boolean => ((error as { errcode?: number }).errcode ?? 0) % 256 === SQLITE_BUSY;

export class SqliteTracker {
  readonly #file: string;
  readonly #scratch: string;
  readonly #generations = new Map<number, Generation>();
  #connection: { db: DatabaseSync; inode: number } | null = null;
  #first: Generation | undefined;
  /** `stamp` changes with the file's schema, and when the file is replaced. */
  #current: { generation: Generation; stamp: string } | undefined;
  /** As of the last save or restore. */
  #shadows = new Map<string, RowVersion>();
  #statements: Statement[] = [];
  /** The row id of the last step that was read. */
  #cursor = 0;

  constructor(file: string, scratch: string) {
    [this.#file, this.#scratch] = [file, scratch];
  }

  get isConnected(): boolean {
    return this.#connection !== null && this.#connection.inode === statSync(this.#file, { throwIfNoEntry: false })?.ino;
  }

  close(): void {
    this.#connection?.db.close();
    this.#connection = null;
  }

  tables(): ListedTable[] {
    const tables = [...(this.#current?.generation.tables.values() ?? [])];
    return tables.flatMap(({ name: table, references, isShadow }) => (isShadow ? [] : { table, references }));
  }

  /** After a change of the schema, that is the only change which is known. */
  changes(): TableChange[] {
    return this.#inTransaction('SAVEPOINT reading', 'RELEASE reading', (db) => {
      if (this.#intact) return changesOf(differencesIn(db, this.#intact.tables));
      const [before, after] = [this.#current?.generation.schema ?? [], objectsOf(db, 'application')];
      const lacking = (some: SchemaObject[], others: SchemaObject[], count: number) =>
        some
          .filter(({ sql }) => others.every((other) => other.sql !== sql))
          .map(({ name, sql }) => ({ table: 'sqlite_schema', key: ['name'], row: { name, sql }, count }));
      const changes = pairRows([...lacking(before, after, -1), ...lacking(after, before, 1)]);
      return changes.length > 0 || !this.#current ? changes : changesOf(this.#compareWhole(this.#current.generation));
    });
  }

  /** An application may create its tables anew at each start, which drops their triggers, so the log may lack changes. */
  #compareWhole({ snapshot, tables, tree }: Generation): RowDifference[] {
    using first = new DatabaseSync(snapshot, { readOnly: true });
    const compared = [...tables.values()].filter(({ isShadow }) => !isShadow);
    const saved = allRowsOf(first, compared);
    for (const row of tree
      .routeTo(-1)
      .undo.toReversed()
      .flatMap(({ rows }) => rows))
      saved.set(rowKey(row), { ...row, values: row.after });
    return differencesBetween(saved, allRowsOf(this.#db, compared));
  }

  /** The committed statements since the last call. */
  takeStatements(): Statement[] {
    this.#repair();
    this.#readStatements();
    return this.#statements.splice(0);
  }

  async save(state: number): Promise<void> {
    const generation = this.#intact ?? (await this.#begin());
    this.#write(() => {
      this.#readStatements();
      generation.tree.add(state, { rows: this.#differencesIn(generation), sequences: this.#sequences });
      this.#clear(generation);
    });
    this.#generations.set(state, generation);
  }

  /** A state from before the file existed leads to its first one. */
  async restore(state: number): Promise<void> {
    const generation = this.#generations.get(state) ?? this.#first;
    if (generation === undefined) return;
    if (this.#intact !== generation) await this.#return(generation);
    const { undo, redo, target, arrive } = generation.tree.routeTo(state);
    this.#write((db) => {
      const wanted = new Map<string, RowVersion>();
      for (const row of [this.#differencesIn(generation), ...undo.map(({ rows }) => rows)].flat())
        wanted.set(rowKey(row), { ...row, values: row.before });
      for (const row of redo.flatMap(({ rows }) => rows)) wanted.set(rowKey(row), { ...row, values: row.after });
      db.exec(`DELETE FROM ${FAULT}`);
      writeRows(db, wanted.values());
      if (this.#sequences.length + target.sequences.length > 0) db.exec('DELETE FROM sqlite_sequence');
      for (const { name, seq } of target.sequences)
        db.prepare('INSERT INTO sqlite_sequence VALUES (?, ?)').run(name, seq);
      this.#clear(generation);
      this.#current = { generation, stamp: this.#stamp };
    });
    arrive();
    this.#statements = [];
  }

  rows(name: string): TableChange[] {
    const table = this.#intact?.tables.get(name);
    return table?.key.length ? lastRowsOf(this.#db, table) : [];
  }

  add({ table, key, amounts }: Addition): void {
    const sums = Object.keys(amounts).map((name) => `${quoted(name)} = ${quoted(name)} + ?`);
    const conditions = Object.keys(key).map((name) => `${quoted(name)} = ?`);
    const values = [...Object.values(amounts), ...Object.values(key).map((one) => (one === null ? one : String(one)))];
    const sql = `UPDATE ${quoted(table)} SET ${sums.join(', ')} WHERE ${conditions.join(' AND ')}`;
    this.#write((db) => db.prepare(sql).run(...values));
  }

  fail(fault: StatementFault | null): void {
    this.#repair();
    this.#write((db) => {
      db.exec(`DELETE FROM ${FAULT}`);
      const insert = db.prepare(`INSERT INTO ${FAULT} VALUES (?, ?, ?)`);
      if (fault) insert.run(fault.command, BigInt(fault.nth), BigInt(fault.stalls));
    });
  }

  lock(isTaken: boolean): void {
    if (this.#db.isTransaction !== isTaken) this.#db.exec(isTaken ? 'BEGIN IMMEDIATE' : 'ROLLBACK');
  }

  isLocked(): boolean {
    try {
      this.#db.exec(`PRAGMA busy_timeout = ${LOCKED_MS}; BEGIN IMMEDIATE; ROLLBACK`);
      return false;
    } catch (error) {
      if (!isBusy(error)) throw error;
      return true;
    } finally {
      this.#db.exec(`PRAGMA busy_timeout = ${WAIT_MS}`);
    }
  }

  /** Its tables may be those of a virtual one, and its rows may break the present constraints. */
  get #db(): DatabaseSync {
    if (this.#connection && this.isConnected) return this.#connection.db;
    this.close();
    const { ino: inode } = statSync(this.#file);
    const options = { timeout: WAIT_MS, enableForeignKeyConstraints: false, enableDoubleQuotedStringLiterals: true };
    const db = new DatabaseSync(this.#file, { ...options, defensive: false });
    this.#connection = { db, inode };
    db.exec('PRAGMA synchronous = OFF; PRAGMA ignore_check_constraints = ON');
    return db;
  }

  get #stamp(): string {
    return `${this.#db.prepare('PRAGMA schema_version').get()?.['schema_version']} ${this.#connection?.inode}`;
  }

  /** Undefined if the log may lack changes, as after a migration. */
  get #intact(): Generation | undefined {
    return this.#current?.stamp === this.#stamp ? this.#current.generation : undefined;
  }

  get #sequences(): Saved['sequences'] {
    if (!this.#has('sqlite_sequence')) return [];
    const statement = this.#db.prepare('SELECT name, seq FROM sqlite_sequence');
    statement.setReadBigInts(true);
    return statement.all() as Saved['sequences'];
  }

  async #begin(): Promise<Generation> {
    checkRoom(this.#scratch, statSync(this.#file).size);
    const snapshot = `${this.#scratch}/${randomUUID()}.db`;
    const { generation } = this.#write((db) => {
      const tables = tablesOf(db);
      db.exec(installation(db, tables));
      const tree = new StateTree<Saved>({ rows: [], sequences: this.#sequences });
      const [schema, byName] = [objectsOf(db, 'application'), new Map(tables.map((one) => [one.name, one]))];
      const shadows = (this.#shadows = shadowRowsOf(db, tables));
      return (this.#current = { generation: { snapshot, tables: byName, schema, shadows, tree }, stamp: this.#stamp });
    });
    this.#cursor = 0;
    // What the application commits meanwhile is in the snapshot's log.
    await backup(this.#db, snapshot, ALL_PAGES);
    this.#first ??= generation;
    return generation;
  }

  async #return(generation: Generation): Promise<void> {
    using snapshot = new DatabaseSync(generation.snapshot, { readOnly: true });
    // The backup itself would wait for a lock without end.
    this.#write(() => undefined);
    await backup(snapshot, this.#file, ALL_PAGES);
    generation.tree.routeTo(-1).arrive();
    this.#shadows = generation.shadows;
  }

  /** A schema tool drops the tables that it does not know. Their triggers would then fail every write. The log stays incomplete. */
  #repair(): void {
    if (this.#intact || [LOG, STEPS, FAULT].every((table) => this.#has(table))) return;
    this.#write((db) => db.exec(installation(db, tablesOf(db))));
    this.#cursor = 0;
  }

  #has(table: string): boolean {
    return this.#db.prepare('SELECT 1 FROM sqlite_schema WHERE name = ?').get(table) !== undefined;
  }

  #readStatements(): void {
    if (!this.#has(STEPS)) return;
    const steps = this.#db.prepare(`SELECT rowid, command, day FROM ${STEPS} WHERE rowid > ?`).all(this.#cursor);
    for (const [index, { rowid, command, day }] of steps.entries()) {
      this.#cursor = Number(rowid);
      if (index >= REPEATS_MAX && steps.slice(index - REPEATS_MAX, index).every((one) => one['command'] === command))
        continue;
      this.#statements.push({ command: String(command), atMs: (Number(day) - UNIX_EPOCH_DAY) * DAY_MS });
    }
  }

  #differencesIn({ tables }: Generation): RowDifference[] {
    return [
      ...differencesIn(this.#db, tables),
      ...differencesBetween(this.#shadows, shadowRowsOf(this.#db, tables.values())),
    ];
  }

  #clear({ tables }: Generation): void {
    this.#db.exec(CLEARING);
    [this.#cursor, this.#shadows] = [0, shadowRowsOf(this.#db, tables.values())];
  }

  #write<Result>(work: (db: DatabaseSync) => Result): Result {
    return this.#inTransaction('BEGIN IMMEDIATE', 'COMMIT', work);
  }

  #inTransaction<Result>(begin: string, end: string, work: (db: DatabaseSync) => Result): Result {
    const db = this.#db;
    try {
      db.exec(begin);
      const result = work(db);
      db.exec(end);
      return result;
    } catch (error) {
      if (db.isTransaction) db.exec('ROLLBACK');
      throw isBusy(error) ? BUSY : error;
    }
  }
}
