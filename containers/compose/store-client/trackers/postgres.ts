/** Tracks all databases of a PostgreSQL server. */
import pg from 'pg';
import type { Addition } from '../../../shared/protocol/store-changes.ts';
import type { StoreServer } from '../../../shared/protocol/store-client.ts';
import { causeOf, ConnectionPool, hostOf } from '../connections.ts';
import { GREETING_TIMEOUT_MS, IDLE_TIMEOUT_MS, Unreadable } from '../readers/reader.ts';
import { PostgresDatabase } from './postgres-database.ts';
import { codeOf, FAILURE, PAUSE, queryOn, TEXT_SETTINGS, WRITING_FUNCTIONS, type Query } from './postgres-schema.ts';
import {
  REPLICA_BEHIND,
  schemaChanged,
  WAIT_MS,
  waitUntil,
  WORK_TIMEOUT_MS,
  type ListedTable,
  type TableChange,
  type Target,
  type TrackedSystem,
  type Tracker,
} from './tracker.ts';

/**
 * The search path has the operators of extensions' types. The short deadlock timeout makes this session the victim.
 * The replication role turns off triggers and foreign keys. It is set once, because each change discards all cached plans.
 */
const SESSION = `
  ${TEXT_SETTINGS.join('; ')}; SET default_transaction_read_only = off; SET default_transaction_isolation = 'read committed';
  SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0; SET lock_timeout = ${WAIT_MS};
  SET synchronous_commit = local; SET row_security = off; SET client_min_messages = error;
  SELECT set_config('search_path', concat_ws(', ', 'pg_catalog', 'public', string_agg(DISTINCT extnamespace::regnamespace::text, ', ')), false) FROM pg_extension;
  SELECT set_config('jit', 'off', false) WHERE current_setting('jit', true) IS NOT NULL;
  SELECT set_config('deadlock_timeout', '20', false), set_config('session_replication_role', 'replica', false)
    WHERE current_setting('is_superuser') = 'on'`;

/** Each database, with the first of these users who may open it. */
const databasesOf = (users: readonly string[]): string => `SELECT DISTINCT ON (datname) oid, datname, position::int
  FROM pg_database, unnest(ARRAY[${users.map(pg.escapeLiteral).join(', ')}]::name[]) WITH ORDINALITY AS users (name, position)
  WHERE datallowconn AND NOT datistemplate AND has_database_privilege(name, oid, 'CONNECT') ORDER BY 2, 3`;
const UNKNOWN_DATABASE = '3D000';

const pool = new ConnectionPool<pg.Client>(
  {
    async open(server, onClosed) {
      const { user = 'postgres', password = '', database } = server.login;
      const client = new pg.Client({
        host: hostOf(server),
        port: server.port,
        database,
        user,
        password: () => password,
        // Unverified: the address comes from Docker, and no certificate is issued for it.
        ssl: server.tls === true && { rejectUnauthorized: false },
        connectionTimeoutMillis: GREETING_TIMEOUT_MS,
        application_name: 'orrery',
      });
      client.on('error', onClosed).on('end', onClosed);
      try {
        await client.connect();
        await client.query(SESSION);
        return client;
      } catch (error) {
        client.connection.stream.destroy();
        throw error;
      }
    },
    close: (client) => void client.end().catch(() => undefined),
    survives: (error) => error instanceof Unreadable,
  },
  IDLE_TIMEOUT_MS,
);

const using = <Result>(server: StoreServer, database: string, work: (query: Query) => Promise<Result>) =>
  pool.use({ ...server, login: { ...server.login, database } }, WORK_TIMEOUT_MS, (client) => work(queryOn(client)));

/** For what concerns the whole server. */
function select<Row extends unknown[]>(server: StoreServer, text: string): Promise<Row[]> {
  const { database, user = 'postgres' } = server.login;
  const selectIn = (name: string) => using(server, name, (query) => query<Row>(text));
  return selectIn(database ?? 'postgres').catch((error: unknown) =>
    database === undefined && [UNKNOWN_DATABASE, '42501'].includes(codeOf(causeOf(error)))
      ? selectIn(user)
      : Promise.reject(error),
  );
}

const isAdministrator = async (server: StoreServer): Promise<boolean> =>
  (await select(server, 'SHOW is_superuser'))[0]?.[0] === 'on';

class PostgresTracker implements Tracker {
  readonly #target: Target;
  readonly #isSuperuser: boolean;
  /** By object id and name, including those that have been dropped. */
  readonly #databases = new Map<string, PostgresDatabase>();

  constructor(target: Target, isSuperuser: boolean) {
    this.#target = target;
    this.#isSuperuser = isSuperuser;
  }

  async start(): Promise<void> {
    await this.#each((database, query) => database.start(query));
  }

  async changes(): Promise<TableChange[]> {
    return [...(await this.#each((database, query) => database.changes(query))).values()].flat();
  }

  async save(state: number): Promise<void> {
    await this.#each((database, query) => database.save(query, state));
  }

  async restore(state: number): Promise<void> {
    const results = await this.#each((database, query) => database.restore(query, state));
    const { server } = this.#target;
    const [[position] = []] = await select<[string]>(
      server,
      'SELECT pg_current_wal_flush_lsn() FROM pg_stat_replication',
    );
    // A logical subscriber has a database, and may confirm its position only now and then.
    const behind = `SELECT FROM pg_stat_replication JOIN pg_stat_activity a USING (pid) WHERE a.datid IS NULL AND replay_lsn < '${position}'`;
    if (position !== undefined)
      await waitUntil(async () => (await select(server, behind)).length === 0, REPLICA_BEHIND);
    const lost = [...this.#databases.values()].flatMap(
      (database) => results.get(database) ?? database.tablesAt(state).map(([, name]) => name),
    );
    if (lost.length > 0) throw schemaChanged([...new Set(lost)]);
  }

  async rows(table: string): Promise<TableChange[]> {
    return [...(await this.#each((database, query) => database.rows(query, table))).values()].flat();
  }

  async add(addition: Addition): Promise<void> {
    await this.#each((database, query) => database.add(query, addition));
  }

  async skipIds(count: number): Promise<void> {
    await this.#each((database, query) => database.skipIds(query, count));
  }

  async pause(ms: number): Promise<void> {
    await this.#each((database, query) => database.setDeadline(query, PAUSE, ms));
  }

  async fail(ms: number): Promise<void> {
    await this.#each((database, query) => database.setDeadline(query, FAILURE, ms));
  }

  /** Only a superuser sees the ports of other users' sessions. */
  async lockWaits(ports?: readonly number[]): Promise<string[]> {
    const waits = await select<[string, number | null]>(
      this.#target.server,
      'SELECT virtualtransaction, client_port FROM pg_locks LEFT JOIN pg_stat_activity USING (pid) WHERE NOT granted',
    );
    return waits.flatMap(([wait, port]) => (port === null || (ports?.includes(Number(port)) ?? true) ? wait : []));
  }

  async writingFunctions(): Promise<string[]> {
    return [...(await this.#each((_, query) => query<[string]>(WRITING_FUNCTIONS))).values()].flat(2);
  }

  tables(): ListedTable[] {
    return [...this.#databases.values()].flatMap((database) => database.tables());
  }

  async #each<Result>(work: (database: PostgresDatabase, query: Query) => Promise<Result>) {
    const { server, others, home } = this.#target;
    const logins = [server.login, ...others];
    const listing = databasesOf(logins.map(({ user = 'postgres' }) => user));
    const results = new Map<PostgresDatabase, Result>();
    for (const [oid, name, position] of await select<[number, string, number]>(server, listing)) {
      const login = logins[Number(position) - 1] ?? server.login;
      const database = this.#databases.get(`${oid} ${name}`) ?? new PostgresDatabase(name, home, this.#isSuperuser);
      this.#databases.set(`${oid} ${name}`, database);
      results.set(database, await using({ ...server, login }, name, (query) => work(database, query)));
    }
    return results;
  }
}

export const system: TrackedSystem = {
  isAdministrator,
  async start(target) {
    const tracker = new PostgresTracker(target, await isAdministrator(target.server));
    await tracker.start();
    return tracker;
  },
  closeIdle: () => pool.closeIdle(),
};
