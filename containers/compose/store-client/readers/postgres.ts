/** Reads PostgreSQL. The search runs in the server, which returns only the marks and their rows' states. */
import pg from 'pg';
import { messageOf } from '../../../shared/protocol/errors.ts';
import { DATA, isStateName, TIME } from '../../../shared/protocol/row-state.ts';
import type { StoreServer } from '../../../shared/protocol/store-client.ts';
import { causeOf, ConnectionPool, hostOf, NotSent } from '../connections.ts';
import { CODE, DECLARED, LABEL, MarkedRows, mayHoldState } from './marked-rows.ts';
import type { MarkSearch } from './marks.ts';
import {
  CONNECTION_LOST,
  FORBIDDEN,
  GREETING_TIMEOUT_MS,
  IDLE_TIMEOUT_MS,
  isKeyName,
  LOCK_TIMEOUT_MS,
  LOCKED,
  LOGIN_REJECTED,
  NO_CONNECTION_LEFT,
  NOT_READY,
  RESPONSE_TIMEOUT_MS,
  serverError,
  STATEMENT_TIMEOUT_MS,
  TOO_SLOW,
  Unreadable,
  type StoreReader,
} from './reader.ts';
import { readTables, sqlNumbers, type Catalog, type Table } from './tables.ts';

const SESSION = [
  'default_transaction_read_only = on',
  `statement_timeout = ${STATEMENT_TIMEOUT_MS}`,
  `lock_timeout = ${LOCK_TIMEOUT_MS}`,
  // No function or operator of the user's can take the place of a built-in one.
  'search_path = pg_catalog',
  // A table whose policy hides rows gives an error instead of an incomplete count.
  'row_security = off',
  // Letters and digits in binary columns then appear as they are.
  'bytea_output = escape',
]
  .map((setting) => `SET ${setting}; `)
  .join('')
  // Compiling a search takes longer than it saves. The setting exists since version 11.
  .concat(`SELECT set_config('jit', 'off', false) WHERE current_setting('jit', true) IS NOT NULL`);

/** Transaction ids wrap around at this number. */
const XID_RANGE = 2 ** 32;

/** `kind` tells how a column is read. Types that cannot hold letters, and arrays of them, have none. */
const COLUMNS = `
  SELECT json_agg(json_build_object('name', a.attname, 'category', t.typcategory, 'kind', CASE
    WHEN t.typoutput::text ~ '^(int[248]out|numeric_out|float[48]out|cash_out)$' THEN CASE
      WHEN EXISTS (SELECT FROM pg_constraint WHERE conrelid = c.oid AND contype IN ('p', 'f') AND a.attnum = ANY (conkey)) THEN NULL
      WHEN t.typoutput::text ~ '^int' THEN 'integer' ELSE 'decimal' END
    WHEN e.typcategory NOT IN ('B', 'D', 'E', 'G', 'I', 'N', 'T', 'V')
      AND e.typoutput::text !~ '(^|[.])(uuid|vector|halfvec|sparsevec|geometry|geography)_out$' THEN 'text' END) ORDER BY a.attnum)
  FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
    JOIN pg_type e ON e.oid = CASE WHEN t.typcategory = 'A' AND t.typelem <> 0 THEN t.typelem ELSE t.oid END
  WHERE a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped`;

/**
 * The table's size with all partitions, and whether all its rows have a usable `xmin`. The size is from the statistics:
 * measuring it would wait for the table's lock.
 */
const STORAGE = `
  WITH RECURSIVE family (id) AS (SELECT c.oid UNION SELECT inhrelid FROM pg_inherits JOIN family ON inhparent = id)
  SELECT json_build_object(
    'bytes', sum(greatest(m.relpages, 0)::float8 + coalesce(toast.relpages, 0)) * current_setting('block_size')::int,
    'hasVersions', bool_and(m.relkind IN ('r', 'p') AND coalesce(am.amname, 'heap') = 'heap')
      AND NOT EXISTS (SELECT FROM pg_extension WHERE extname IN ('citus', 'timescaledb')),
    'incarnation', concat_ws(' ', pg_postmaster_start_time(), current_database(), string_agg(id::text, ' ' ORDER BY id)),
    'oldestRunning', txid_snapshot_xmin(txid_current_snapshot()) % ${XID_RANGE})
  FROM family JOIN pg_class m ON m.oid = id LEFT JOIN pg_class toast ON toast.oid = m.reltoastrelid
    LEFT JOIN pg_am am ON am.oid = m.relam`;

/** A partition is read through its parent, and so is an inheriting table that adds no column. */
const TABLES = `
  FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
  WHERE c.relkind IN ('r', 'p') AND n.nspname !~ '^pg_' AND n.nspname <> 'information_schema'
    AND (NOT EXISTS (SELECT FROM pg_inherits WHERE inhrelid = c.oid)
      OR EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND attinhcount = 0 AND NOT attisdropped))`;

type Column = { name: string; category: string; kind: 'text' | 'integer' | 'decimal' | null };
/** `incarnation` changes with a restart of the server, and when the table or a partition is replaced. */
type Storage = { bytes: number; hasVersions: boolean; incarnation: string; oldestRunning: number };
type TableRow = [schema: string, table: string, columns: Column[] | null, storage: Storage];

const codeOf = (error: unknown): string => {
  const cause = causeOf(error);
  return cause instanceof pg.DatabaseError ? (cause.code ?? '') : '';
};
const [UNKNOWN_DATABASE, UNKNOWN_TABLE, NO_PRIVILEGE] = ['3D000', '42P01', '42501'];

function translate(error: unknown): Unreadable | null {
  const [code, message] = [codeOf(error), messageOf(error)];
  if (message.startsWith('SASL')) return LOGIN_REJECTED;
  if (code === '') return null;
  if (code === '28000' && message.includes('pg_hba.conf'))
    return new Unreadable('transport', 'its pg_hba.conf does not admit the user from another container');
  if (code.startsWith('28') || code === UNKNOWN_DATABASE) return LOGIN_REJECTED;
  if (code === NO_PRIVILEGE) return FORBIDDEN;
  if (code === '57014') return TOO_SLOW;
  if (code === '55P03') return LOCKED;
  if (code === '53300') return NO_CONNECTION_LEFT;
  if (code === '57P03') return NOT_READY;
  return /^(08|57)/.test(code) ? CONNECTION_LOST : serverError(code);
}

async function connect(server: StoreServer, database: string): Promise<pg.Client> {
  const { user = 'postgres', password = '' } = server.login;
  const client = new pg.Client({
    host: hostOf(server),
    port: server.port,
    user,
    password: () => password,
    database,
    // Unverified: the address comes from Docker, and no certificate is issued for it.
    ssl: server.tls === true && { rejectUnauthorized: false },
    application_name: 'orrery',
    connectionTimeoutMillis: GREETING_TIMEOUT_MS,
  });
  try {
    await client.on('error', () => undefined).connect();
    await client.query(SESSION);
    return client;
  } catch (error) {
    client.connection.stream.destroy();
    throw error;
  }
}

const pool = new ConnectionPool<pg.Client>(
  {
    async open(server, onClosed) {
      const { database, user = 'postgres' } = server.login;
      const client = await connect(server, database ?? 'postgres').catch((error: unknown) => {
        const hasNoAccess = [UNKNOWN_DATABASE, NO_PRIVILEGE].includes(codeOf(error));
        return database === undefined && hasNoAccess ? connect(server, user) : Promise.reject(error);
      });
      return client.on('error', onClosed).on('end', onClosed);
    },
    close: (client) => void client.end().catch(() => undefined),
    survives: (error) => translate(error)?.reach === 'place',
  },
  IDLE_TIMEOUT_MS,
);

async function select<Row extends unknown[]>(
  server: StoreServer,
  query: string | pg.QueryConfig,
  timeoutMs = RESPONSE_TIMEOUT_MS,
): Promise<Row[]> {
  const config = { ...(typeof query === 'string' ? { text: query } : query), rowMode: 'array' as const };
  return (await pool.use(server, timeoutMs, (client) => client.query<Row>(config))).rows;
}

const inDatabase = (server: StoreServer, database: string): StoreServer => ({
  ...server,
  login: { ...server.login, database },
});

/**
 * By table: a transaction id such that no older row has a mark. An unchanged row cannot gain one, and a changed row gets a
 * new `xmin`. So only the first search of a table has to look at the text of all rows.
 */
const horizons = new Map<string, { incarnation: string; xid: number }>();

/** The expression for a column's label, by its type's category: date, boolean, enum, string or number. */
function labelOf({ name, category }: Column): string {
  const column = pg.escapeIdentifier(name);
  if (category === 'E') return `'${DECLARED}' || ${column}::text COLLATE "C"`;
  const pattern = isStateName(name) ? `${LABEL}|${CODE}` : LABEL;
  const label = 'BSN'.includes(category)
    ? `WHEN left(${column}::text, 64) COLLATE "C" ~ ${pg.escapeLiteral(pattern)} THEN ${column}::text COLLATE "C"`
    : '';
  return `CASE WHEN ${column} IS NULL THEN NULL ${label} ELSE '${category === 'D' ? TIME : DATA}' END`;
}

/** `LIKE` picks the rows, because it is much quicker than a regular expression. */
async function marksIn(server: StoreServer, from: string, all: Column[], storage: Storage, search: MarkSearch) {
  const columns = all.filter(({ kind }) => kind === 'text');
  if (columns.length === 0) return { serials: [] };
  const labelled = all.filter(({ name }) => mayHoldState(name));
  const { hasVersions, incarnation, oldestRunning } = storage;
  const key = JSON.stringify([server.node, server.port, server.login.database, from, search.prefix]);
  const horizon = horizons.get(key);
  const isRecent =
    hasVersions && horizon?.incarnation === incarnation ? `age(xmin) <= age('${horizon.xid}'::xid)` : 'true';
  const texts = columns.map(({ name }) => `${pg.escapeIdentifier(name)}::text COLLATE "C"`);
  const needles = [search.prefix, ...search.encodedPrefixes].map((needle) => `'%${needle.toLowerCase()}%'`);
  const mayMatch = texts.map((text) => `lower(${text}) LIKE ANY (ARRAY[${needles.join(', ')}])`).join(' OR ');
  const matches = `regexp_matches(array_to_string(ARRAY[${texts.join(', ')}], ' '), '${search.pattern}', 'g')`;
  const rows = await select<[string[], string, (string | null)[]]>(
    server,
    `SELECT ARRAY(SELECT (${matches})[1]), ${hasVersions ? 'xmin' : '0'}::text, ARRAY[${labelled.map(labelOf).join(', ')}]::text[]
      FROM ${from} WHERE ${isRecent} AND (${mayMatch})`,
  );
  // The subtraction is modulo the range, as PostgreSQL compares transaction ids.
  const xid = rows.reduce(
    (oldest, [, xmin]) => (((Number(xmin) - oldest) | 0) < 0 ? Number(xmin) : oldest),
    oldestRunning,
  );
  horizons.set(key, { incarnation, xid });
  const marked = new MarkedRows();
  for (const [found, , labels] of rows)
    marked.add(search.serialsIn(found.join(' ')), () => labelled.map(({ name }, index) => [name, labels[index]]));
  return marked.found;
}

function tableOf(server: StoreServer, database: string, [schema, table, all, storage]: TableRow): Table {
  const from = `${pg.escapeIdentifier(schema)}.${pg.escapeIdentifier(table)}`;
  const summed = (all ?? []).filter(({ name, kind }) => kind !== null && kind !== 'text' && !isKeyName(name));
  // A sum of floating-point numbers would depend on the order of the rows.
  const valueOf = ({ name, kind }: Column) => `${pg.escapeIdentifier(name)}${kind === 'decimal' ? '::numeric' : ''}`;
  const values = new Map(summed.map((column) => [column.name, valueOf(column)]));
  const labels = new Map((all ?? []).map((column) => [column.name, labelOf(column)]));
  const read: Table['read'] = async (wanted) => {
    const { search } = wanted;
    const found = search ? await marksIn(server, from, all ?? [], storage, search) : { serials: [] };
    const query = (expressions: string, clauses = '') =>
      select(server, `SELECT ${expressions} FROM ${from} ${clauses}`);
    return { ...found, numbers: await sqlNumbers(wanted, { values, labels }, query), expires: false };
  };
  return {
    database,
    schema,
    table,
    bytes: storage.bytes,
    read: (wanted) =>
      read(wanted).catch((error: unknown) => (codeOf(error) === UNKNOWN_TABLE ? null : Promise.reject(error))),
  };
}

async function tablesIn(login: StoreServer, database: string, query: pg.QueryConfig): Promise<Table[]> {
  const server = inDatabase(login, database);
  const rows = await select<TableRow>(server, query).catch((error: unknown) => {
    if (codeOf(error) === UNKNOWN_DATABASE) return [];
    // The login works in another database, so pg_hba.conf closes only this one.
    throw error instanceof NotSent && codeOf(error).startsWith('28') ? FORBIDDEN : error;
  });
  return rows.map((row) => tableOf(server, database, row));
}

const LARGE_OBJECTS = new Unreadable('place', 'large objects are not searched');

/** Large objects, as of Hibernate's `@Lob`, lie outside the tables that refer to them. They are only listed as unread. */
async function largeObjectsIn(login: StoreServer, database: string): Promise<Table[]> {
  const found = await select(inDatabase(login, database), 'SELECT 1 FROM pg_largeobject_metadata LIMIT 1');
  const path = { database, schema: 'pg_catalog', table: 'pg_largeobject' };
  return found.map(() => ({ ...path, bytes: 0, read: () => Promise.reject(LARGE_OBJECTS) }));
}

const catalog: Catalog = {
  defaultSchema: 'public',
  translate,
  async databases(server) {
    const text = 'SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate ORDER BY 1';
    return (await select<[string]>(server, text)).flat();
  },
  async tables(server, database) {
    const text = `SELECT n.nspname, c.relname, (${COLUMNS}), (${STORAGE}) ${TABLES} ORDER BY 1, 2`;
    const tables = await tablesIn(server, database, { text });
    const largeObjects = tables.length === 0 ? [] : await largeObjectsIn(server, database);
    return { tables: [...tables, ...largeObjects], isComplete: true };
  },
  async table(server, { database, schema, table }) {
    const text = `SELECT n.nspname, c.relname, (${COLUMNS}), (${STORAGE}) ${TABLES} AND n.nspname = $1 AND c.relname = $2`;
    return (await tablesIn(server, database, { name: 'table', text, values: [schema, table] }))[0] ?? null;
  },
};

export const reader: StoreReader = {
  async role(server) {
    const text = `SELECT pg_is_in_recovery(), has_function_privilege('pg_control_system()', 'execute')`;
    const [[isReplica, mayIdentify] = []] = await select<[boolean, boolean]>(server, text, GREETING_TIMEOUT_MS);
    const identify = 'SELECT system_identifier::text FROM pg_control_system()';
    const cluster = mayIdentify ? ((await select<[string]>(server, identify))[0]?.[0] ?? null) : null;
    return { status: isReplica ? 'replica' : 'primary', cluster };
  },
  databases: catalog.databases,
  read: (request) => readTables(catalog, request),
  translate,
  closeIdle: () => pool.closeIdle(),
};
