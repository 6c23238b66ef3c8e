/** Logs in to MySQL and MariaDB, and finds a server's role and databases. */
import { createConnection, type Connection } from 'mysql2';
import type { StoreServer } from '../../../shared/protocol/store-client.ts';
import { ConnectionPool, hostOf } from '../connections.ts';
import {
  CONNECTION_LOST,
  FORBIDDEN,
  GREETING_TIMEOUT_MS,
  IDLE_TIMEOUT_MS,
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

const SYSTEM_DATABASES = new Set(['information_schema', 'performance_schema', 'mysql', 'sys']);

const UNKNOWN_SETTING = 1193;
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

const databases = async (server: StoreServer): Promise<string[]> =>
  (await select<[string]>(server, 'SELECT schema_name FROM information_schema.schemata ORDER BY 1'))
    .flat()
    .filter((name) => !SYSTEM_DATABASES.has(name) && !isTrackingName(name) && !name.startsWith('#mysql50#'));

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
  databases,
  translate,
  closeIdle: () => pool.closeIdle(),
  hidesTlsRequirement: true,
};
