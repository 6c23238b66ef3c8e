/** Reads MySQL and MariaDB. The server selects the values that may hold a mark. */
import { createConnection, escape, type Connection } from 'mysql2';
import { DATA, isStateName, TIME } from '../../../shared/protocol/row-state.ts';
import type { StoreServer } from '../../../shared/protocol/store-client.ts';
import { ConnectionPool, hostOf } from '../connections.ts';
import { DECLARED, MarkedRows, mayHoldState } from './marked-rows.ts';
import {
  CONNECTION_LOST,
  FORBIDDEN,
  GREETING_TIMEOUT_MS,
  IDLE_TIMEOUT_MS,
  isKeyName,
  LOCK_TIMEOUT_MS,
  LOCKED,
  LOGIN_REJECTED,
  NEEDS_TLS,
  NO_CONNECTION_LEFT,
  RESPONSE_TIMEOUT_MS,
  serverError,
  STATEMENT_TIMEOUT_MS,
  TOO_SLOW,
  Unreadable,
  type StoreReader,
} from './reader.ts';
import { isTrackingName } from './table-names.ts';
import { readTables, sqlNumbers, type Catalog, type Table, type Wanted } from './tables.ts';

const SYSTEM_DATABASES = new Set(['information_schema', 'performance_schema', 'mysql', 'sys']);
const TEXT_TYPE = /char|text|blob|binary|json/;
const INTEGER_TYPE = /^(tiny|small|medium|big)?int$/;
const FLOAT_TYPE = /^(float|double)$/;
/** In these character sets, a letter takes several bytes. */
const WIDE_CHARSET = /^(ucs2|utf16|utf32)/;

/** Looking into base64 makes a search three times as slow. It is for queues, which are small. */
const BASE64_TABLE_BYTES_MAX = 32 * 1024 * 1024;
/** The size comes from statistics, which may predate a bulk load. More rows than this show that they do. */
const BASE64_TABLE_ROWS_MAX = 500_000;

const [UNKNOWN_DATABASE, UNKNOWN_TABLE, UNKNOWN_SETTING] = [1049, 1146, 1193];
/** By the server's error number. */
const PROBLEMS: [Unreadable, number[]][] = [
  [LOGIN_REJECTED, [1045, 1698, 1820, 1862, 3118, 4151]],
  [new Unreadable('server', 'it has no user who may connect from another container'), [1130]],
  [NEEDS_TLS, [3159]],
  [FORBIDDEN, [1044, 1142, 1143, 1227]],
  [TOO_SLOW, [1969, 3024]],
  [LOCKED, [1205]],
  [NO_CONNECTION_LEFT, [1040, 1203, 1226]],
  [CONNECTION_LOST, [1053, 1927, 4031]],
];

/** A socket's error has an `errno` too, which is negative. */
const numberOf = (error: unknown): number => Math.max(0, (error as { errno?: number } | null)?.errno ?? 0);

function translate(error: unknown): Unreadable | null {
  const number = numberOf(error);
  return number === 0 ? null : (PROBLEMS.find(([, numbers]) => numbers.includes(number))?.[0] ?? serverError(number));
}

/** Passes each row on as it arrives, so that a large result needs no memory. */
const run = (connection: Connection, sql: string, onRow: (row: unknown[]) => void = () => undefined): Promise<void> =>
  new Promise((resolve, reject) => {
    // The loss of the connection is reported to the connection, and not to its query.
    connection.once('error', reject);
    connection
      .query({ sql, rowsAsArray: true })
      .on('result', (row) => onRow(row as unknown as unknown[]))
      .on('error', reject)
      .on('end', () => {
        connection.off('error', reject);
        resolve();
      });
  });

const pool = new ConnectionPool<Connection>(
  {
    async open(server, onClosed) {
      const { user = 'root', password = '' } = server.login;
      const connection = createConnection({
        host: hostOf(server),
        port: server.port,
        user,
        password,
        // Unverified: the address comes from Docker, and no certificate is issued for it.
        ...(server.tls === true && { ssl: { rejectUnauthorized: false } }),
        // Without TLS, MySQL 8 needs this for a user's first login. The key is as unverified as a certificate.
        allowPublicKeyRetrieval: true,
        flags: ['-LOCAL_FILES'],
        connectTimeout: GREETING_TIMEOUT_MS,
        connectAttributes: { program_name: 'orrery' },
      }).on('error', onClosed);
      try {
        await run(connection, 'SET SESSION TRANSACTION READ ONLY');
        let isMariaDb = false;
        await run(connection, 'SELECT VERSION()', ([version]) => (isMariaDb = /mariadb/i.test(String(version))));
        const timeout = isMariaDb
          ? `max_statement_time = ${STATEMENT_TIMEOUT_MS / 1_000}`
          : `max_execution_time = ${STATEMENT_TIMEOUT_MS}`;
        // The SQL mode decides how quotes are read, and a server may limit the rows of every result.
        const fixed = `sql_mode = '', sql_select_limit = 18446744073709551615, autocommit = 1`;
        await run(connection, `SET SESSION ${timeout}, lock_wait_timeout = ${LOCK_TIMEOUT_MS / 1_000}, ${fixed}`);
        return connection.on('end', onClosed);
      } catch (error) {
        connection.destroy();
        throw error;
      }
    },
    // Without a goodbye, the server would log an aborted connection.
    close: (connection) => connection.end(() => connection.destroy()),
    survives: (error) => translate(error)?.reach === 'place',
  },
  IDLE_TIMEOUT_MS,
);

async function select<Row extends unknown[]>(server: StoreServer, sql: string, timeoutMs = RESPONSE_TIMEOUT_MS) {
  const rows: Row[] = [];
  await pool.use(server, timeoutMs, (connection) => run(connection, sql, (row) => rows.push(row as Row)));
  return rows;
}

const quote = (name: string): string => `\`${name.replaceAll('`', '``')}\``;

type Column = [table: string, name: string, type: string, charset: string | null, index: string];
type Source = { from: string; columns: Column[]; bytes: number };

/** The quoted primary key, if it is one integer. */
function keyOf(columns: readonly Column[]): string | null {
  const [key, ...others] = columns.filter(([, , , , index]) => index === 'PRI');
  return key !== undefined && others.length === 0 && INTEGER_TYPE.test(key[2]) ? quote(key[1]) : null;
}

async function lastKeyIn(server: StoreServer, { from, columns }: Source): Promise<bigint | null> {
  const key = keyOf(columns);
  if (key === null) return null;
  const [[last] = []] = await select<[string | null]>(server, `SELECT CAST(max(${key}) AS CHAR) FROM ${from}`);
  return last ? BigInt(last) : null;
}

/** Decided once for each table. If one grew out of the search, its encoded marks would seem lost. */
const smallByTable = new Map<string, boolean>();

async function isSmall(server: StoreServer, { from, bytes }: Source): Promise<boolean> {
  const id = `${server.node} ${from}`;
  const surplus = `SELECT 1 FROM ${from} LIMIT 1 OFFSET ${BASE64_TABLE_ROWS_MAX}`;
  const small =
    smallByTable.get(id) ?? (bytes <= BASE64_TABLE_BYTES_MAX && (await select(server, surplus)).length === 0);
  smallByTable.set(id, small);
  return small;
}

/** The expression for a column's label. `BOOLEAN` is an alias of `TINYINT`. */
function labelOf([, name, type]: Column): string {
  const column = quote(name);
  if (type === 'enum') return `CONCAT('${DECLARED}', CONVERT(${column} USING utf8mb4))`;
  const isFlag = /^(tinyint|bit)$/.test(type) && !isStateName(name);
  const isShort = /char|text/.test(type) || (INTEGER_TYPE.test(type) && isStateName(name));
  const flag = isFlag ? `WHEN ${column} = 0 THEN 'false' WHEN ${column} = 1 THEN 'true'` : '';
  const label = isShort ? `WHEN CHAR_LENGTH(${column}) <= 32 THEN CONVERT(${column} USING utf8mb4)` : '';
  return `CASE WHEN ${column} IS NULL THEN NULL ${flag} ${label} ELSE '${/date|time/.test(type) ? TIME : DATA}' END`;
}

async function marksIn(server: StoreServer, source: Source, { search, after }: Wanted) {
  const { from, columns } = source;
  const marked = new MarkedRows();
  const texts = columns
    .filter(([, , type]) => TEXT_TYPE.test(type))
    .map(([, name, , charset]) =>
      WIDE_CHARSET.test(charset ?? '') ? `CONVERT(${quote(name)} USING latin1)` : quote(name),
    )
    // Read as Latin-1, any bytes are valid and are compared without regard to case, whatever the column's collation.
    .map((text) => `CONVERT(CAST(${text} AS BINARY) USING latin1)`);
  if (search === null || texts.length === 0) return marked.found;
  const needles = [search.prefix, ...((await isSmall(server, source)) ? search.encodedPrefixes : [])];
  const conditions = texts.map((text) => needles.map((needle) => `LOCATE('${needle}', ${text})`).join(' OR '));
  const values = texts.map((text, index) => `IF(${conditions[index]}, ${text}, '')`);
  const key = keyOf(columns);
  const isInRange = key !== null && typeof after === 'bigint' ? `${key} > ${after}` : 'TRUE';
  const labelled = columns.filter(([, name]) => mayHoldState(name));
  const sql = `SELECT ${[...labelled.map(labelOf), ...values].join(', ')} FROM ${from} WHERE ${isInRange} AND (${conditions.join(' OR ')})`;
  await pool.use(server, RESPONSE_TIMEOUT_MS, (connection) =>
    run(connection, sql, (row) =>
      marked.add(search.serialsIn(row.slice(labelled.length).join(' ')), () =>
        labelled.map(([, name], index) => [name, row[index]]),
      ),
    ),
  );
  return marked.found;
}

/** The tables of a database, or the one with the given name. Separate queries are far quicker than a join here. */
async function tablesIn(server: StoreServer, database: string, only?: string): Promise<Table[]> {
  const where = `WHERE table_schema = ${escape(database)}${only === undefined ? '' : ` AND table_name = ${escape(only)}`}`;
  const list = <Row extends unknown[]>(columns: string, view: string, condition = '') =>
    select<Row>(server, `SELECT table_name, ${columns} FROM information_schema.${view} ${where} ${condition}`);
  const isTable = `AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')`;
  const tables = await list<[string, number | null]>('data_length', 'tables', isTable);
  const columns = await list<Column>(
    'column_name, CAST(data_type AS CHAR), character_set_name, CAST(column_key AS CHAR)',
    'columns',
  );
  const isKey = `AND (constraint_name = 'PRIMARY' OR referenced_table_name IS NOT NULL)`;
  const keys = only === undefined ? await list<[string, string]>('column_name', 'key_column_usage', isKey) : [];
  const columnsByTable = Map.groupBy(columns, ([table]) => table);
  return tables.map(([table, bytes]) => {
    const own = columnsByTable.get(table) ?? [];
    const usable = own.filter(
      ([, name]) => !keys.some((key) => key[0] === table && key[1] === name) && !isKeyName(name),
    );
    const source = { from: `${quote(database)}.${quote(table)}`, columns: own, bytes: Number(bytes) };
    const read = contentReader(server, source, usable);
    return { database, schema: null, table, bytes: source.bytes, read, lastKey: () => lastKeyIn(server, source) };
  });
}

function contentReader(server: StoreServer, source: Source, summable: Column[]): Table['read'] {
  const { from } = source;
  const values = new Map<string, string>();
  const labels = new Map(source.columns.map((column) => [column[1], labelOf(column)]));
  for (const [, name, type] of summable) {
    if (INTEGER_TYPE.test(type) || type === 'decimal') values.set(name, quote(name));
    // A sum of floating-point numbers would depend on the order of the rows.
    if (FLOAT_TYPE.test(type)) values.set(name, `CAST(${quote(name)} AS DECIMAL(65, 6))`);
  }
  const query = (expressions: string, clauses = '') => select(server, `SELECT ${expressions} FROM ${from} ${clauses}`);
  return async (wanted) => {
    try {
      // Fails if the user may read only some columns. The others would not even be listed.
      await select(server, `SELECT * FROM ${from} LIMIT 0`);
      // A statement uses only one core, so the two scans run side by side.
      const [found, numbers] = await Promise.all([
        marksIn(server, source, wanted),
        sqlNumbers(wanted, { values, labels }, query),
      ]);
      return { ...found, numbers, expires: false };
    } catch (error) {
      if (numberOf(error) === UNKNOWN_TABLE) return null;
      throw error;
    }
  };
}

/** The server lists only the tables that the user has a right on. It admits that one is missing only to a user who could read it. */
const isHidden = (server: StoreServer, database: string, table: string): Promise<boolean> =>
  select(server, `SELECT 1 FROM ${quote(database)}.${quote(table)} LIMIT 0`).then(
    () => false,
    (error: unknown) => {
      if ([UNKNOWN_DATABASE, UNKNOWN_TABLE].includes(numberOf(error))) return false;
      if (translate(error) === FORBIDDEN) return true;
      throw error;
    },
  );

const catalog: Catalog = {
  defaultSchema: null,
  translate,
  databases: async (server) =>
    (await select<[string]>(server, 'SELECT schema_name FROM information_schema.schemata ORDER BY 1'))
      .flat()
      .filter((name) => !SYSTEM_DATABASES.has(name) && !isTrackingName(name) && !name.startsWith('#mysql50#')),
  tables: async (server, database) => ({
    tables: await tablesIn(server, database),
    isComplete: !(await isHidden(server, database, 'orrery_no_such_table')),
  }),
  async table(server, { database, table }) {
    const listed = await tablesIn(server, database, table);
    // The listing may ignore case.
    const found = listed.find((candidate) => candidate.table === table) ?? null;
    if (found === null && (await isHidden(server, database, table))) throw FORBIDDEN;
    return found;
  },
};

/** Whether the server replicates from another. False if the user may not see that. */
async function hasSource(server: StoreServer): Promise<boolean> {
  const status = (statement: string) => select(server, statement, GREETING_TIMEOUT_MS);
  const rows = await status('SHOW REPLICA STATUS')
    .catch((error: unknown) => (translate(error) === FORBIDDEN ? [] : status('SHOW SLAVE STATUS')))
    .catch((error: unknown) => (translate(error)?.reach === 'place' ? [] : Promise.reject(error)));
  return rows.length > 0;
}

/** The status variables of a Galera member; null for any other server. Listing them is slow, so a setting is read first. */
async function galeraStatus(server: StoreServer): Promise<Map<string, string> | null> {
  const [[isOn] = []] = await select(server, 'SELECT @@wsrep_on', GREETING_TIMEOUT_MS).catch((error: unknown) =>
    numberOf(error) === UNKNOWN_SETTING ? [] : Promise.reject(error),
  );
  if (!Number(isOn)) return null;
  return new Map(await select<[string, string]>(server, `SHOW GLOBAL STATUS LIKE 'wsrep%'`, GREETING_TIMEOUT_MS));
}

export const reader: StoreReader = {
  async role(server) {
    const galera = await galeraStatus(server);
    if (galera !== null) {
      // Every member accepts writes and has all data. The first one stands for them.
      const status = galera.get('wsrep_local_index') === '0' ? 'primary' : 'replica';
      return { status, cluster: galera.get('wsrep_cluster_state_uuid') ?? null };
    }
    const [[readOnly] = []] = await select(server, 'SELECT @@read_only', GREETING_TIMEOUT_MS);
    const isReplica = !['0', 'OFF'].includes(String(readOnly)) || (await hasSource(server));
    return { status: isReplica ? 'replica' : 'primary', cluster: null };
  },
  databases: catalog.databases,
  read: (request) => readTables(catalog, request),
  translate,
  closeIdle: () => pool.closeIdle(),
  hidesTlsRequirement: true,
};
