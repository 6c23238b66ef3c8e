/** A SQL database with sequences, row locks and transactions that read committed rows. */
import type { Row, RowChange } from '#protocol/store-changes.ts';
import type { Clock } from '../host.ts';

export type Tables = Record<string, Row[]>;
/** No row is ever changed in place, so states share them. */
type State = { rows: Map<string, Row>; lastIds: Map<string, number> };

export const DATABASE = 'db';

const tableOf = (key: string): string => key.split(' ', 1).join();

export class Database {
  /** Until this time, each statement that changes a row fails. */
  failsUntilMs = 0;
  waiterCount = 0;
  state: State = { rows: new Map(), lastIds: new Map() };
  readonly locks = new Map<string, Transaction>();
  readonly clock: Clock;
  readonly tables: string[];

  constructor(clock: Clock, seed: Tables) {
    [this.clock, this.tables] = [clock, Object.keys(seed)];
    for (const [table, rows] of Object.entries(seed)) {
      for (const row of rows) this.state.rows.set(`${table} ${row['id']}`, row);
      this.state.lastIds.set(table, rows.length);
    }
  }

  snapshot(state = this.state): State {
    return { rows: new Map(state.rows), lastIds: new Map(state.lastIds) };
  }

  rowsOf(table: string, rows: Iterable<[string, Row | null]> = this.state.rows): Row[] {
    return [...rows].flatMap(([key, row]) => (row && key.startsWith(`${table} `) ? [row] : []));
  }

  changesSince({ rows }: State): RowChange[] {
    return [...new Set([...rows.keys(), ...this.state.rows.keys()])].flatMap((key) => {
      const [before = null, after = null] = [rows.get(key), this.state.rows.get(key)];
      const isSame = before === after || JSON.stringify(before) === JSON.stringify(after);
      return isSame ? [] : { store: DATABASE, table: tableOf(key), key: ['id'], before, after };
    });
  }
}

export class Transaction {
  readonly #database: Database;
  readonly #written = new Map<string, Row | null>();
  readonly #ended = Promise.withResolvers<void>();
  #isOver = false;

  constructor(database: Database) {
    this.#database = database;
  }

  select(table: string): Row[] {
    const written = this.#written.size > 0 && new Map([...this.#database.state.rows, ...this.#written]);
    return this.#database.rowsOf(table, written || undefined);
  }

  /** A failed statement has drawn its ids all the same. */
  insert(table: string, rows: readonly Row[]): number {
    const { lastIds } = this.#database.state;
    const firstId = (lastIds.get(table) ?? 0) + 1;
    lastIds.set(table, firstId + rows.length - 1);
    for (const [index, row] of rows.entries())
      this.#write(`${table} ${firstId + index}`, { id: firstId + index, ...row });
    return firstId;
  }

  /** `change` gets the row once it is locked, and returns the new cells, null to delete it, or false to leave it. */
  async update(table: string, id: number, change: (row: Row) => Row | null | false): Promise<boolean> {
    const [database, key] = [this.#database, `${table} ${id}`];
    for (let holder; (holder = database.locks.get(key)) && holder !== this;) {
      database.waiterCount += 1;
      await holder.#ended.promise;
      database.waiterCount -= 1;
    }
    if (this.#isOver) throw new Error('the transaction has ended');
    database.locks.set(key, this);
    const row = this.#written.has(key) ? this.#written.get(key) : database.state.rows.get(key);
    const cells = row ? change(row) : false;
    if (cells !== false) this.#write(key, cells && { ...row, ...cells });
    return cells !== false;
  }

  #write(key: string, row: Row | null): void {
    if (this.#database.clock.now() < this.#database.failsUntilMs) throw new Error('deadlock detected');
    this.#written.set(key, row);
  }

  commit(): void {
    const { rows } = this.#database.state;
    for (const [key, row] of this.#isOver ? [] : this.#written)
      if (row === null) rows.delete(key);
      else rows.set(key, row);
    this.rollBack();
  }

  rollBack(): void {
    this.#isOver = true;
    for (const [key, holder] of this.#database.locks) if (holder === this) this.#database.locks.delete(key);
    this.#ended.resolve();
  }
}
