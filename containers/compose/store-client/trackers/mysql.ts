/** Tracks MySQL and MariaDB. */
import { setTimeout as delay } from 'node:timers/promises';
import { TRACKING_NAMESPACE, type Addition } from '../../../shared/protocol/store-changes.ts';
import type { Login, StoreServer } from '../../../shared/protocol/store-client.ts';
import { nameOf } from '../readers/table-names.ts';
import { pairRows } from './cells.ts';
import { combined } from './combined.ts';
import { pool, using } from './mysql-connection.ts';
import { addCounts, copyRows, writeCounts, type Counts, type Difference, type Source } from './mysql-shadows.ts';
import { MysqlSources } from './mysql-sources.ts';
import {
  cellLiteral,
  errorNumberOf,
  isApplications,
  leaveOut,
  packedColumns,
  quote,
  rowOf,
  type Query,
  type Table,
} from './mysql-tables.ts';
import { FAILURE_LOCK, NOT_RESTORING, RESTORING } from './mysql-triggers.ts';
import { StateTree, type Route } from './state-tree.ts';
import {
  BUSY,
  LISTED_ROWS_MAX,
  schemaChanged,
  TOO_MANY_CHANGES,
  waitUntil,
  type ListedTable,
  type TableChange,
  type Target,
  type TrackedSystem,
  type Tracker,
} from './tracker.ts';

const SNAPSHOT = 'SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; START TRANSACTION WITH CONSISTENT SNAPSHOT';
const DEADLOCK = 1213;
const LOG_BATCH_ROWS = 2_000;

/** By quoted name: the next value of each auto-increment, and of each of MariaDB's sequences. */
type Positions = Record<'tables' | 'sequences', Map<string, string>>;
type Saved = { sources: Source[]; counts: Map<Source, Counts>; positions: Positions };

async function positionsOf(query: Query): Promise<Positions> {
  const positions: Positions = { tables: new Map(), sequences: new Map() };
  const rows = await query<[string, string, string, string | null]>(
    `SELECT table_schema, table_name, table_type, auto_increment FROM information_schema.tables
      WHERE ${isApplications('table_schema')} AND table_name NOT LIKE '${TRACKING_NAMESPACE}%' AND table_type <> 'VIEW'`,
  );
  for (const [database, name, type, next] of rows)
    if (type === 'SEQUENCE') positions.sequences.set(quote(database, name), '');
    else if (next !== null) positions.tables.set(quote(database, name), next);
  return positions;
}

/**
 * Empties the sequence's cache, which hides its position. A sequence with a larger increment has no value to restore:
 * it reserves a range of ids, which the application keeps across a restore.
 */
async function nextValueOf(query: Query, sequence: string): Promise<string> {
  const [[next = '', cacheSize] = []] = await query(
    `SELECT next_not_cached_value, cache_size FROM ${sequence} WHERE increment <= 1`,
  );
  if (Number(cacheSize) > 1) await query(`ALTER SEQUENCE ${sequence} NOCACHE`);
  return next;
}

function countsOf(difference: Difference): Counts {
  if (difference === 'too many') throw TOO_MANY_CHANGES;
  return difference;
}

class MysqlTracker implements Tracker {
  readonly #target: Target;
  readonly #login: Login;
  readonly #taken: readonly string[];
  readonly #sources: MysqlSources;
  #endFailure: (() => Promise<void>) | undefined;
  readonly #states = new StateTree<Saved>({
    sources: [],
    counts: new Map(),
    positions: { tables: new Map(), sequences: new Map() },
  });

  /** `taken` are the databases that other logins track. */
  constructor(target: Target, login: Login, taken: readonly string[], sources: MysqlSources) {
    [this.#target, this.#login, this.#taken, this.#sources] = [target, login, taken, sources];
  }

  get #server(): StoreServer {
    return { ...this.#target.server, login: this.#login };
  }

  changes(): Promise<TableChange[]> {
    return this.#using(async (query) => {
      await query(SNAPSHOT);
      const { differences } = await this.#sources.differences(query);
      await query('COMMIT');
      return pairRows(
        [...differences].flatMap(([source, difference]) => {
          const [{ table }, name] = [source, this.#nameOf(source)];
          return [...countsOf(difference)].map(([image, count]) => ({
            table: name,
            key: table.key,
            row: rowOf(table, image),
            count,
          }));
        }),
      );
    });
  }

  save(state: number): Promise<void> {
    return this.#using(async (query) => {
      const { log, present } = this.#sources;
      await query(SNAPSHOT);
      const { differences, checksums } = await this.#sources.differences(query);
      const counts = new Map([...differences].map(([source, difference]) => [source, countsOf(difference)]));
      for (const [source, own] of counts) await writeCounts(query, source, source.shadow, own);
      // Only the snapshot's entries go. A scan of the log would wait for those of open transactions.
      for (let last = '0'; ;) {
        const ids = (
          await query(`SELECT id FROM ${log} WHERE id > ${last} ORDER BY id LIMIT ${LOG_BATCH_ROWS}`)
        ).flat();
        if (ids.length === 0) break;
        await query(ids.map((id) => `DELETE FROM ${log} WHERE id = ${id};`).join(''));
        last = ids.at(-1) ?? last;
      }
      await query('COMMIT');
      this.#sources.reset(checksums);
      const positions: Positions = { tables: new Map(), sequences: new Map() };
      this.#states.add(state, { sources: [...present.values()], counts, positions });
      Object.assign(positions, await positionsOf(query));
      for (const name of positions.sequences.keys()) positions.sequences.set(name, await nextValueOf(query, name));
    });
  }

  restore(state: number): Promise<void> {
    return this.#using(async (query) => {
      const route = this.#states.routeTo(state);
      const present = new Set(this.#sources.present.values());
      const path = new Map<Source, Counts>();
      for (const [states, sign] of [
        [route.undo, -1],
        [route.redo, 1],
      ] as const)
        for (const [source, counts] of states.flatMap((saved) => [...saved.counts])) {
          if (present.has(source) && !path.has(source)) path.set(source, new Map());
          addCounts(path.get(source) ?? new Map(), counts, sign);
        }
      const writable = new Set(path.keys());
      const attempt = async (): Promise<boolean> => {
        const isDone = await this.#rewind(query, route, path, writable).catch((error: unknown) =>
          errorNumberOf(error) === DEADLOCK ? false : Promise.reject(error),
        );
        await query('ROLLBACK; UNLOCK TABLES; SET autocommit = 1');
        return isDone;
      };
      // The first attempt mostly learns which tables to lock for writing.
      if (!(await attempt())) await waitUntil(attempt, BUSY);
      for (const [name, next] of route.target.positions.sequences)
        if ((await nextValueOf(query, name)) !== next) await query(`ALTER SEQUENCE ${name} RESTART WITH ${next}`);
      const lost = route.target.sources.filter((source) => !present.has(source));
      if (lost.length > 0) throw schemaChanged(lost.map((source) => this.#nameOf(source)));
    });
  }

  /**
   * The locks wait for every transaction that has written, and hold back all others. A lock for writing also waits for those
   * that have only read, so it is taken only on `writable`. Returns false after adding a table to that.
   */
  async #rewind(
    query: Query,
    { target, arrive }: Route<Saved>,
    path: Map<Source, Counts>,
    writable: Set<Source>,
  ): Promise<boolean> {
    const { log, present } = this.#sources;
    const locks = [...present.values()].map((source) => {
      const mode = writable.has(source) ? 'WRITE' : 'READ';
      return `${source.table.from} ${source.table.isTransactional ? mode : 'READ'}, ${source.shadow} ${mode}`;
    });
    await query(`SET autocommit = 0; LOCK TABLES ${[`${log} WRITE`, ...locks].join(', ')}`);
    const { differences } = await this.#sources.differences(query);
    const { tables: positions } = await positionsOf(query);
    const desired = ({ table }: Source) => target.positions.tables.get(table.from) ?? '1';
    const moved = [...present.values()].filter(
      (source) => (positions.get(source.table.from) ?? '1') !== desired(source),
    );
    const size = writable.size;
    for (const source of [...differences.keys(), ...moved]) writable.add(source);
    if (writable.size > size) return false;
    const steps = new Map(path);
    const write = async (source: Source): Promise<void> => {
      const [difference = new Map(), counts] = [differences.get(source), new Map(steps.get(source))];
      if (difference === 'too many') return copyRows(query, source, source.table.from);
      addCounts(counts, difference, -1);
      return writeCounts(query, source, source.table.from, counts);
    };
    for (const [source, counts] of path) await writeCounts(query, source, source.shadow, counts);
    for (const source of writable) if (source.table.isTransactional) await write(source);
    const checksums = await this.#sources.checksums(query);
    await query(`DELETE FROM ${log}; COMMIT`);
    this.#sources.reset(checksums);
    arrive();
    path.clear();
    const rewindIds = (source: Source) =>
      this.#sources.alter(query, `ALTER TABLE ${source.table.from} AUTO_INCREMENT = ${desired(source)}`);
    for (const source of moved) if (source.table.isTransactional) await rewindIds(source);
    await query('UNLOCK TABLES; SET autocommit = 1');
    // With global transaction ids, tables with and without transactions cannot be locked for writing together.
    for (const source of [...writable].filter(({ table }) => !table.isTransactional)) {
      source.checksum = '';
      await write(source);
      if (moved.includes(source)) await rewindIds(source);
    }
    return true;
  }

  rows(name: string): Promise<TableChange[]> {
    return this.#using(async (query) => {
      const table = this.#keyed(name);
      if (table === undefined) return [];
      const { columns, from, key } = table;
      const order = key.map((column) => `${quote(column)} DESC`).join();
      const images = await query(
        `SELECT ${packedColumns(columns)} FROM ${from} ORDER BY ${order} LIMIT ${LISTED_ROWS_MAX}`,
      );
      return images.map(([image = '']) => ({ table: name, key, before: null, after: rowOf(table, image) }));
    });
  }

  add({ table, key, amounts }: Addition): Promise<void> {
    return this.#using(async (query) => {
      const { from, columns = [], locator = [] } = this.#keyed(table) ?? {};
      const sums = columns
        .filter(({ name, isGenerated }) => Object.hasOwn(amounts, name) && !isGenerated)
        .map(({ name }) => `${quote(name)} = ${quote(name)} + ${amounts[name]}`);
      const matches = locator.map((column) => `${quote(column.name)} = ${cellLiteral(column, key[column.name])}`);
      const update = `UPDATE ${from} SET ${sums.join()} WHERE ${matches.join(' AND ')}`;
      if (sums.length > 0) await query(`SET ${NOT_RESTORING}; ${update}; SET ${RESTORING}`);
    });
  }

  spare(name: string): Promise<void> {
    return this.#using(async (query) => {
      for (const source of this.#sources.present.values())
        if (this.#nameOf(source) === name) this.#sources.spare(source);
      await this.#sources.refresh(query);
    });
  }

  #keyed(name: string): Table | undefined {
    return [...this.#sources.present.keys()].find((table) => this.#nameOf({ table }) === name && table.key.length > 0);
  }

  /** The lock belongs to a connection, which stays out of the pool meanwhile. */
  async fail(ms: number): Promise<void> {
    await this.#endFailure?.();
    if (ms === 0) return;
    const [taken, ending] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const released = using(this.#server, async (query) => {
      await query(`DO GET_LOCK(${FAILURE_LOCK}, 0)`);
      taken.resolve();
      await Promise.race([ending.promise, delay(ms, undefined, { ref: false })]);
      await query(`DO RELEASE_LOCK(${FAILURE_LOCK})`);
    }).catch(taken.reject);
    this.#endFailure = () => (ending.resolve(), released);
    await taken.promise;
  }

  /** Neither query needs a privilege. Waits for rows are only counted. */
  lockWaits(ports?: readonly number[]): Promise<string[]> {
    return using(this.#server, async (query) => {
      const [[, rowWaits] = []] = await query(`SHOW GLOBAL STATUS LIKE 'Innodb_row_lock_current_waits'`);
      const sessions = await query(
        `SELECT id, SUBSTRING_INDEX(host, ':', -1) FROM information_schema.processlist WHERE state REGEXP '^(User|Waiting for .*) lock$'`,
      );
      const others = sessions.flatMap(([id = '', port]) => ((ports?.includes(Number(port)) ?? true) ? id : []));
      return [...Array.from({ length: Number(rowWaits) }, (_, index) => `row ${index}`), ...others];
    });
  }

  /** A login sees the body only of its own functions. */
  async writingFunctions(): Promise<string[]> {
    const listing = `SELECT routine_name FROM information_schema.routines WHERE routine_type = 'FUNCTION' AND ${isApplications('routine_schema')}
      AND LOWER(COALESCE(routine_definition, 'call')) REGEXP 'insert|update|delete|replace|call'`;
    return (await this.#using((query) => query(listing))).flat();
  }

  tables(): ListedTable[] {
    return [...this.#sources.present.keys()].map((table) => ({
      table: this.#nameOf({ table }),
      references: Object.fromEntries(
        [...table.parents].map(([column, parent]) => [column, this.#nameOf({ table: parent })]),
      ),
    }));
  }

  #nameOf({ table: { database, name } }: Pick<Source, 'table'>): string {
    return nameOf({ database, schema: null, table: name }, this.#target.home, { defaultSchema: null });
  }

  #using<Result>(work: (query: Query) => Promise<Result>): Promise<Result> {
    return using(this.#server, async (query) => {
      if (this.#taken.length > 0) await query(leaveOut(this.#taken));
      await this.#sources.refresh(query);
      return work(query);
    });
  }
}

const isAdministrator = (server: StoreServer): Promise<boolean> =>
  using(server, async (query) =>
    (await query('SHOW GRANTS')).some(([grant = '']) => /^GRANT .*\b(ALL PRIVILEGES|SUPER)\b.* ON \*\.\* /.test(grant)),
  );

/** Tracks the databases that this login sees beside those `taken`, and adds them to that list. Null if there are none. */
async function startAs(target: Target, login: Login, taken: string[]): Promise<MysqlTracker | null> {
  const [server, isFirst] = [{ ...target.server, login }, login === target.server.login];
  const sources = new MysqlSources(await isAdministrator(server));
  return using(server, async (query) => {
    await query(leaveOut(taken));
    const databases = await query(
      `SELECT DISTINCT table_schema FROM information_schema.tables WHERE ${isApplications('table_schema')}`,
    );
    if (databases.length === 0 && !isFirst) return null;
    await sources.start(query);
    const tracker = new MysqlTracker(target, login, [...taken], sources);
    taken.push(...databases.flat());
    return tracker;
  });
}

export const system: TrackedSystem = {
  isAdministrator,
  async start(target) {
    const [taken, others]: [string[], MysqlTracker[]] = [[], []];
    const first = (await startAs(target, target.server.login, taken)) as MysqlTracker;
    for (const login of target.others) {
      // Such a login may only read. If the application writes there with another one, its writes say so.
      const tracker = await startAs(target, login, taken).catch(() => null);
      if (tracker !== null) others.push(tracker);
    }
    return combined(first, others);
  },
  closeIdle: () => pool.closeIdle(),
};
