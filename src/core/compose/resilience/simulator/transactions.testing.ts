/** Runs requests on a simulated database with row locks and READ COMMITTED, as a sandbox's experiments do. */
import type { Row, RowChange } from '#protocol/store-changes.ts';
import { call, type Seen } from '../experiments/experiments.testing.ts';
import type { ExperimentCall, Point } from '../recording/experiment-events.ts';

export type Tables = Record<string, Row[]>;
/** `locks` chooses the rows that it waits for and then holds. `effect` gives each one's new value, or null to delete it. */
type Statement = {
  command: string;
  table?: string;
  where?: Row;
  locks?: boolean;
  effect?: (row: Row) => Row | null;
  added?: Row;
};
/** A request, which returns its status. The victim of a deadlock gets an exception, and has been rolled back. */
export type Request = () => Generator<Statement, number, Row[]>;

export const [BEGIN, COMMIT] = [{ command: 'BEGIN' }, { command: 'COMMIT' }];
export const select = (table: string, where: Row, locks = false): Statement => ({
  command: `SELECT ${table}`,
  table,
  where,
  locks,
});
export const update = (table: string, where: Row, set: (row: Row) => Row): Statement => ({
  ...select(table, where, true),
  command: `UPDATE ${table}`,
  effect: (row) => ({ ...row, ...set(row) }),
});
export const remove = (table: string, where: Row): Statement => ({
  ...select(table, where, true),
  command: `DELETE ${table}`,
  effect: () => null,
});
export const insert = (table: string, added: Row): Statement => ({ command: `INSERT ${table}`, table, added });

/** By `table id`. Null is a deleted row. */
type Rows = Map<string, Row | null>;
const FIRST_NEW_ID = 100;

class Database {
  readonly rows: Rows;
  readonly locks = new Map<string, Session>();
  readonly calls: ExperimentCall[] = [];
  lastId = FIRST_NEW_ID;

  constructor(tables: Tables) {
    const entries = Object.entries(tables).flatMap(([table, rows]) =>
      rows.map((row) => [`${table} ${row['id']}`, row] as const),
    );
    this.rows = new Map(entries);
  }
}

class Session {
  readonly #database: Database;
  readonly #connection: number;
  readonly #request: ReturnType<Request>;
  #next: IteratorResult<Statement, number>;
  /** Null outside a transaction. */
  #pending: Rows | null = null;
  readonly #commands: string[] = [];

  constructor(database: Database, request: Request, connection: number) {
    [this.#database, this.#request, this.#connection] = [database, request(), connection];
    this.#next = this.#request.next();
  }

  get status(): number | null {
    return this.#next.done ? this.#next.value : null;
  }

  /** Runs until the request has ended, waits for a lock, or is at `point`. Returns whether it has made any call. */
  run(point?: Point): boolean {
    const count = this.#commands.length;
    while (!this.#next.done) {
      const { command } = this.#next.value;
      const isHeld = command === point?.command && this.#commands.filter((one) => one === command).length === point.nth;
      const result = isHeld ? null : this.#execute(this.#next.value);
      if (result === null) break;
      this.#commands.push(command);
      this.#database.calls.push(call(command, { connection: this.#connection }));
      this.#next = this.#request.next(result);
    }
    return this.#commands.length > count;
  }

  abort(): void {
    this.#end(new Map());
    try {
      this.#next = this.#request.throw(new Error('deadlock'));
    } catch {
      this.#next = { done: true, value: 500 };
    }
  }

  /** Null while another session holds a lock that it needs. */
  #execute({ command, table, where = {}, locks, effect, added }: Statement): Row[] | null {
    const database = this.#database;
    const found = [...new Map([...database.rows, ...(this.#pending ?? [])])].flatMap(([key, row]) =>
      !added &&
      row &&
      key.startsWith(`${table} `) &&
      Object.entries(where).every(([name, value]) => row[name] === value)
        ? { key, row }
        : [],
    );
    if (locks && found.some(({ key }) => (database.locks.get(key) ?? this) !== this)) return null;
    const written = this.#pending ?? new Map<string, Row | null>();
    for (const { key, row } of locks ? found : []) {
      database.locks.set(key, this);
      if (effect) written.set(key, effect(row));
    }
    if (added) written.set(`${table} ${(database.lastId += 1)}`, { id: database.lastId, ...added });
    if (command === 'BEGIN') this.#pending = written;
    else if (command === 'COMMIT' || this.#pending === null) this.#end(written);
    return found.map(({ row }) => row);
  }

  #end(written: Rows): void {
    const { rows, locks } = this.#database;
    for (const [key, row] of written) rows.set(key, row);
    for (const [key, holder] of locks) if (holder === this) locks.delete(key);
    this.#pending = null;
  }
}

/** Sends the requests in turn, or the second while the first waits at `point`. */
export function runRequests(tables: Tables, requests: Request[], point?: Point): Seen & { hasDeadlock: boolean } {
  const database = new Database(tables);
  const before = new Map(database.rows);
  const sessions = requests.map((request, connection) => new Session(database, request, connection));
  sessions.forEach((session, index) => session.run(index === 0 ? point : undefined));
  let hasDeadlock = false;
  while (sessions.some(({ status }) => status === null))
    if (!sessions.map((session) => session.run()).includes(true)) {
      hasDeadlock = true;
      sessions.at(-1)?.abort();
    }
  const rows = [...database.rows].flatMap(([key, after]): RowChange | [] => {
    const old = before.get(key) ?? null;
    const change = { store: 'db', table: key.replace(/ .*/, ''), key: ['id'], before: old, after };
    return JSON.stringify(old) === JSON.stringify(after) ? [] : change;
  });
  return { rows, statuses: sessions.map(({ status }) => status ?? 0), calls: database.calls, hasDeadlock };
}
