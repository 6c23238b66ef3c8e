/** Keeps a shadow and triggers for each table of a MySQL server, and finds the rows that differ from their shadow. */
import { TRACKING_NAMESPACE } from '../../../shared/protocol/store-changes.ts';
import { isTrackingName } from '../readers/table-names.ts';
import {
  copyRows,
  differencesOf,
  lacksRow,
  LOCATORS_MAX,
  type Difference,
  type Hints,
  type Source,
} from './mysql-shadows.ts';
import { errorNumberOf, isApplications, quote, readTables, type Query, type Table } from './mysql-tables.ts';
import {
  createAppender,
  createLogTriggers,
  dropLogTriggers,
  guardTriggers,
  hasLogTriggers,
  LOG_COLUMNS,
  readTriggers,
} from './mysql-triggers.ts';
import { LOG_LOST, NOT_PERMITTED } from './tracker.ts';

/** The server's counters of the statements that change tables without firing a trigger. */
const DEFINITIONS = [
  'create_table',
  'alter_table',
  'drop_table',
  'rename_table',
  'truncate',
  'drop_db',
  'create_trigger',
];
const [DATABASE_DENIED, LOCK_TIMEOUT] = [1044, 1205];

export class MysqlSources {
  /** The tables that exist now. */
  present = new Map<Table, Source>();
  readonly #isAdministrator: boolean;
  /** By layout, including the tables that have been dropped or altered. */
  readonly #known = new Map<string, Source>();
  /** The tables to compare as a whole until the next save or restore. */
  readonly #unlogged = new Set<Source>();
  /** The tables whose triggers are still to be dropped. */
  readonly #spared = new Set<Source>();
  #database = TRACKING_NAMESPACE;
  #append = '';
  #definitions = -1;
  #uptimeS = 0;
  #mayBeTruncated = false;

  constructor(isAdministrator: boolean) {
    this.#isAdministrator = isAdministrator;
  }

  get log(): string {
    return this.#own('log');
  }

  /** A user who may not create a database gets the shadows in the application's. */
  async start(query: Query): Promise<void> {
    const listed = await query(
      `SELECT table_schema, table_name FROM information_schema.tables WHERE ${isApplications('table_schema')}`,
    );
    const triggers = await readTriggers(query);
    for (const table of await readTables(query)) await dropLogTriggers(query, table, triggers.get(table.from) ?? []);
    for (const [database = '', name = ''] of listed)
      if (isTrackingName(name)) await query(`DROP TABLE ${quote(database, name)}`);
    await query(`CREATE DATABASE IF NOT EXISTS ${TRACKING_NAMESPACE}`).catch((error: unknown) => {
      const [[database] = []] = listed;
      if (errorNumberOf(error) !== DATABASE_DENIED) throw error;
      if (database === undefined) throw NOT_PERMITTED;
      this.#database = database;
    });
    await query(`CREATE TABLE ${this.log} (${LOG_COLUMNS}) ENGINE = InnoDB`);
    this.#append = await createAppender(query, this.log);
    await this.refresh(query, false);
    this.reset();
  }

  /** Runs the tracker's own `ALTER TABLE`, which needs no new look at the catalog. */
  async alter(query: Query, statement: string): Promise<void> {
    this.#definitions += 1;
    await query(statement);
  }

  /** Reads the catalog if it may have changed. */
  async refresh(query: Query, areRowsNew = true): Promise<void> {
    const names = DEFINITIONS.map((name) => `'Com_${name}'`).join();
    const status = async (scope: string) => {
      const rows = await query(`SHOW ${scope} STATUS WHERE variable_name IN (${names}, 'Uptime')`);
      const sum = (isUptime: boolean) =>
        rows.reduce((total, [name, value]) => total + ((name === 'Uptime') === isUptime ? Number(value) : 0), 0);
      return { definitions: sum(false), uptimeS: sum(true) };
    };
    const { definitions, uptimeS } = await status('GLOBAL');
    if (definitions !== this.#definitions || uptimeS < this.#uptimeS) {
      const own = (await status('SESSION')).definitions;
      this.#mayBeTruncated = true;
      await this.#install(query, areRowsNew);
      this.#definitions = definitions + (await status('SESSION')).definitions - own;
    }
    this.#uptimeS = uptimeS;
    for (const source of this.#spared) await this.#dropTriggers(query, source);
  }

  /** The next `refresh` drops the table's triggers, and its checksum takes their place. */
  spare(source: Source): void {
    if (source.checksum === null) this.#spared.add(source);
    source.checksum ??= '';
  }

  /** A transaction that has used the table keeps them, and may be waiting for this. They then stay until a later attempt. */
  async #dropTriggers(query: Query, source: Source): Promise<void> {
    const triggers = (await readTriggers(query)).get(source.table.from) ?? [];
    await query('SET @timeout = @@lock_wait_timeout, lock_wait_timeout = 1');
    try {
      await dropLogTriggers(query, source.table, triggers);
      this.#spared.delete(source);
    } catch (error) {
      if (errorNumberOf(error) !== LOCK_TIMEOUT) throw error;
    }
    await query('SET lock_wait_timeout = @timeout');
  }

  /** `checksums` are those of the tables without triggers. They are read first, so that no later write is taken as seen. */
  async differences(query: Query): Promise<{ differences: Map<Source, Difference>; checksums: Map<Source, string> }> {
    const checksums = await this.checksums(query);
    const hints = await this.#hints(query);
    for (const source of this.present.values()) {
      const { locators = new Set<string>() } = hints.get(source) ?? {};
      if (locators === 'all') continue;
      if (this.#mayBeTruncated && source.checksum === null && (await lacksRow(query, source, locators)))
        this.#unlogged.add(source);
      if (this.#unlogged.has(source) || (checksums.get(source) ?? null) !== source.checksum)
        hints.set(source, { locators: 'all', inserted: [] });
    }
    return { differences: await differencesOf(query, this.present, hints), checksums };
  }

  async checksums(query: Query): Promise<Map<Source, string>> {
    const sources = [...this.present.values()].filter(({ checksum }) => checksum !== null);
    const rows =
      sources.length === 0 ? [] : await query(`CHECKSUM TABLE ${sources.map(({ table }) => table.from).join()}`);
    return new Map(sources.map((source, index) => [source, rows[index]?.[1] ?? '']));
  }

  /** For when the shadows equal the tables, which then had these checksums. */
  reset(checksums: ReadonlyMap<Source, string> = new Map()): void {
    for (const [source, checksum] of checksums) source.checksum = checksum;
    this.#unlogged.clear();
    this.#mayBeTruncated = false;
  }

  #own(name: string | number): string {
    return quote(this.#database, `${TRACKING_NAMESPACE}_${name}`);
  }

  async #hints(query: Query): Promise<Map<Source, Hints>> {
    const counts = new Map(
      (await query(`SELECT source, COUNT(*) FROM ${this.log} GROUP BY source`)).map(([id, count]) => [
        Number(id),
        Number(count),
      ]),
    );
    const written = [...this.present.values()].filter(({ id }) => counts.has(id));
    const located = written.filter(
      ({ id, table }) => table.locator.length > 0 && (counts.get(id) ?? 0) <= LOCATORS_MAX,
    );
    const rows =
      located.length === 0
        ? []
        : await query(
            `SELECT source, locator, is_new FROM ${this.log} WHERE source IN (${located.map(({ id }) => id).join()})`,
          );
    const bySource = Map.groupBy(rows, ([id]) => Number(id));
    return new Map(
      written.map((source) => {
        const own = bySource.get(source.id);
        const inserted = (own ?? []).flatMap(([, locator = '', isNew]) => (isNew === '1' ? locator : []));
        return [source, { locators: own ? new Set(own.map(([, locator = '']) => locator)) : 'all', inserted }];
      }),
    );
  }

  async #install(query: Query, areRowsNew: boolean): Promise<void> {
    await query(`SELECT 1 FROM ${this.log} LIMIT 0`).catch((error: unknown) =>
      Promise.reject([1049, 1146].includes(errorNumberOf(error)) ? LOG_LOST : error),
    );
    const [tables, allTriggers] = [await readTables(query), await readTriggers(query)];
    const present = new Map<Table, Source>();
    for (const table of tables) {
      const triggers = allTriggers.get(table.from) ?? [];
      const known = this.#known.get(table.layout);
      const id = known?.id ?? this.#known.size;
      const source = known ?? { id, table, shadow: this.#own(id), checksum: null };
      source.table = table;
      await guardTriggers(query, table, triggers, this.#isAdministrator);
      if (source.checksum === null && !hasLogTriggers(id, triggers)) {
        await dropLogTriggers(query, table, triggers);
        // A rollback would take back the log's entry, but not the write to a table without transactions.
        if (!table.isTransactional || !(await createLogTriggers(query, table, id, this.#append))) source.checksum = '';
        this.#unlogged.add(source);
      }
      // A partition can be truncated or dropped on its own.
      if (table.isPartitioned) this.#unlogged.add(source);
      if (known === undefined) {
        const indexes =
          table.indexes.length === 0 ? '' : `(${table.indexes.map((index) => `KEY (${index})`).join(', ')})`;
        const columns = table.columns.map(({ name }) => quote(name)).join(', ');
        const isAltered = [...this.#known.values()].some((other) => other.table.from === table.from);
        await query(
          `CREATE TABLE IF NOT EXISTS ${source.shadow} ${indexes} ENGINE = InnoDB ROW_FORMAT = DYNAMIC SELECT ${columns} FROM ${table.from} LIMIT 0`,
        );
        if (isAltered || !areRowsNew) await copyRows(query, source, source.shadow);
        this.#known.set(table.layout, source);
      }
      present.set(table, source);
    }
    this.present = present;
  }
}
