/** Logs in to PostgreSQL, and finds a server's role and databases. */
import pg from 'pg';
import { messageOf } from '../../../shared/protocol/errors.ts';
import type { StoreServer } from '../../../shared/protocol/store-client.ts';
import { causeOf, ConnectionPool, hostOf } from '../connections.ts';
import {
  CONNECTION_LOST,
  FORBIDDEN,
  GREETING_TIMEOUT_MS,
  IDLE_TIMEOUT_MS,
  LOCKED,
  LOGIN_REJECTED,
  NO_CONNECTION_LEFT,
  NOT_READY,
  RESPONSE_TIMEOUT_MS,
  serverError,
  TOO_SLOW,
  Unreadable,
  type StoreReader,
} from './reader.ts';

/** With this search path, no function of the user's can take the place of a built-in one. */
const SESSION = 'SET default_transaction_read_only = on; SET search_path = pg_catalog';

const codeOf = (error: unknown): string => {
  const cause = causeOf(error);
  return cause instanceof pg.DatabaseError ? (cause.code ?? '') : '';
};
const [UNKNOWN_DATABASE, NO_PRIVILEGE] = ['3D000', '42501'];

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
  text: string,
  timeoutMs = RESPONSE_TIMEOUT_MS,
): Promise<Row[]> {
  const config = { text, rowMode: 'array' as const };
  return (await pool.use(server, timeoutMs, (client) => client.query<Row>(config))).rows;
}

async function databases(server: StoreServer): Promise<string[]> {
  const text = 'SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate ORDER BY 1';
  return (await select<[string]>(server, text)).flat();
}

export const reader: StoreReader = {
  async role(server) {
    const text = `SELECT pg_is_in_recovery(), has_function_privilege('pg_control_system()', 'execute')`;
    const [[isReplica, mayIdentify] = []] = await select<[boolean, boolean]>(server, text, GREETING_TIMEOUT_MS);
    const identify = 'SELECT system_identifier::text FROM pg_control_system()';
    const cluster = mayIdentify ? ((await select<[string]>(server, identify))[0]?.[0] ?? null) : null;
    return { status: isReplica ? 'replica' : 'primary', cluster };
  },
  databases,
  translate,
  closeIdle: () => pool.closeIdle(),
};
