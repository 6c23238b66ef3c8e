/** The tracker's connections to MySQL and MariaDB. */
import { createConnection, type Connection } from 'mysql2';
import type { StoreServer } from '../../../shared/protocol/store-client.ts';
import { ConnectionPool, hostOf } from '../connections.ts';
import { GREETING_TIMEOUT_MS, IDLE_TIMEOUT_MS } from '../readers/reader.ts';
import type { Query } from './mysql-tables.ts';
import { RESTORING } from './mysql-triggers.ts';
import { WAIT_MS, WORK_TIMEOUT_MS } from './tracker.ts';

/** The SQL mode accepts every value that a table may hold. The comments are read only by MySQL 8 or by MariaDB. */
const SESSION = `
  SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED;
  SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', time_zone = '+00:00', autocommit = 1, foreign_key_checks = 0,
    sql_safe_updates = 0, sql_select_limit = 18446744073709551615, ${RESTORING},
    lock_wait_timeout = ${WAIT_MS / 1_000}, innodb_lock_wait_timeout = ${WAIT_MS / 1_000}
    /*!80003 , information_schema_stats_expiry = 0, max_execution_time = 0 */ /*M! , max_statement_time = 0, check_constraint_checks = 0 */`;

const queryOn =
  (connection: Connection): Query =>
  (sql) =>
    new Promise((resolve, reject) => {
      // The loss of the connection is reported to the connection, and not to its query.
      connection.once('error', reject);
      let rows: never[] = [];
      connection
        .query({ sql, rowsAsArray: true, typeCast: (field) => field.string('utf8') })
        .on('fields', () => (rows = []))
        .on('result', (row) => Array.isArray(row) && rows.push(row as never))
        .on('error', reject)
        .on('end', () => {
          connection.off('error', reject);
          resolve(rows);
        });
    });

/** A failure closes the connection, which ends its transaction and its locks. */
export const pool = new ConnectionPool<Connection>(
  {
    async open(server, onClosed) {
      const connection = createConnection({
        host: hostOf(server),
        port: server.port,
        user: server.login.user ?? 'root',
        password: server.login.password ?? '',
        multipleStatements: true,
        connectTimeout: GREETING_TIMEOUT_MS,
        connectAttributes: { program_name: 'orrery' },
        flags: ['-LOCAL_FILES'],
        // As in the reader, neither a certificate nor the server's key can be verified.
        allowPublicKeyRetrieval: true,
        ...(server.tls === true && { ssl: { rejectUnauthorized: false } }),
      });
      await queryOn(connection.on('error', onClosed).on('end', onClosed))(SESSION).catch((error: unknown) => {
        connection.destroy();
        throw error;
      });
      return connection;
    },
    close: (connection) => connection.end(() => connection.destroy()),
    survives: () => false,
  },
  IDLE_TIMEOUT_MS,
);

export const using = <Result>(server: StoreServer, work: (query: Query) => Promise<Result>): Promise<Result> =>
  pool.use(server, WORK_TIMEOUT_MS, (connection) => work(queryOn(connection)));
