/**
 * The store adapter for PostgreSQL with streaming replication, with or without Patroni. Test values are written to a
 * single table.
 */
import pg from 'pg';
import { messageOf } from '../../shared/protocol/errors.ts';
import {
  TEST_NAMESPACE,
  type ClientOptions,
  type Identification,
  type StoreServer,
  type StoreTarget,
  type WriterSpec,
} from '../../shared/protocol/store-client.ts';
import {
  ADMIN_TIMEOUT_MS,
  CONNECT_TIMEOUT_MS,
  countOf,
  REQUEST_TIMEOUT_MS,
  type StoreAdapter,
  type Writer,
} from './adapter.ts';
import { leaderOf, memberAt } from './addresses.ts';
import { causeOf, ConnectionPool, hostOf, NotSent } from './connections.ts';
import { requestJson } from './http.ts';

type PatroniConfig = Partial<Record<'ttl' | 'loop_wait' | 'retry_timeout', number>> & {
  synchronous_mode?: boolean | string;
  synchronous_mode_strict?: boolean;
  pause?: boolean;
};
type PatroniCluster = { members: { name: string; role: string; state: string }[] };

/** How long to wait for a replica's promotion when no failover manager was found. */
const UNMANAGED_LIMIT_MS = 15_000;
/** How long to wait for a promotion by a failover manager whose timeouts are unknown. */
const OTHER_MANAGER_LIMIT_MS = 120_000;
const FAILOVER_MARGIN_MS = 20_000;

/**
 * SQLSTATE codes that can occur after a commit: connection loss (class 08), shutdown or cancellation (57), system
 * errors (58), internal errors (XX) and "statement completion unknown" (40003).
 */
const IN_DOUBT_CODES = /^(08|57|58|XX|40003)/;

/** Whether the statement was definitely not committed. */
const isRejection = (error: unknown): boolean =>
  error instanceof pg.DatabaseError && !IN_DOUBT_CODES.test(error.code ?? '');

/** The endpoints that accept only TLS: servers by their pg_hba.conf, and Patroni by `restapi.certfile`. */
const tlsEndpoints = new Set<string>();

/** Tries plain text and TLS, beginning with the one that worked last. `mayNeedOther` tells if an error calls for the other. */
async function withOrWithoutTls<Result>(
  server: StoreServer,
  mayNeedOther: (error: unknown) => boolean,
  attempt: (tls: boolean) => Promise<Result>,
): Promise<Result> {
  const endpoint = `${hostOf(server)}:${server.port}`;
  const tls = tlsEndpoints.has(endpoint);
  try {
    return await attempt(tls);
  } catch (error) {
    if (!mayNeedOther(error)) throw error;
    const result = await attempt(!tls).catch((other: unknown) => Promise.reject(mayNeedOther(other) ? error : other));
    if (tls) tlsEndpoints.delete(endpoint);
    else tlsEndpoints.add(endpoint);
    return result;
  }
}

async function connect(server: StoreServer, tls: boolean, options: ClientOptions): Promise<pg.Client> {
  const { user = 'postgres', password = '', database = 'postgres' } = server.login;
  const client = new pg.Client({
    host: hostOf(server),
    port: server.port,
    user,
    password: () => password,
    database,
    // Unverified, as with libpq's default: the address comes from Docker, and the certificate is usually self-signed.
    ssl: tls && { rejectUnauthorized: false },
    application_name: 'orrery',
    connectionTimeoutMillis: 2 * CONNECT_TIMEOUT_MS,
  });
  try {
    await client.on('error', () => undefined).connect();
    for (const option of Object.entries(options)) await client.query('SELECT set_config($1, $2, false)', option);
    return client;
  } catch (error) {
    client.connection.stream.destroy();
    throw error;
  }
}

const isWrongTransport = (error: unknown): boolean => /pg_hba\.conf|does not support SSL/.test(messageOf(error));

/** Creates a pool whose connections apply `options` as session settings. */
const createPool = (options: ClientOptions) =>
  new ConnectionPool<pg.Client>({
    async open(server, onClosed) {
      const client = await withOrWithoutTls(server, isWrongTransport, (tls) => connect(server, tls, options));
      return client.on('error', onClosed).on('end', onClosed);
    },
    close: (client) => void client.end().catch(() => undefined),
    survives: isRejection,
  });
const pool = createPool({});

async function query<Row>(server: StoreServer, text: string, timeoutMs = ADMIN_TIMEOUT_MS): Promise<Row[]> {
  return (await pool.use(server, timeoutMs, (client) => client.query(text))).rows as Row[];
}

/**
 * Sends a GET to Patroni's REST API, whose read-only endpoints need no authentication. Returns null if the request
 * fails.
 */
async function patroniGet<Body>(api: StoreServer | undefined, path: string): Promise<Body | null> {
  if (api === undefined) return null;
  const get = (tls: boolean) => requestJson<Body>(api, { path, timeoutMs: REQUEST_TIMEOUT_MS, tls });
  const response = await withOrWithoutTls(api, (error) => !(error instanceof NotSent), get).catch(() => null);
  return response?.body ?? null;
}

const isSynchronous = (config: PatroniConfig): boolean => /^(true|on|quorum)$/.test(String(config.synchronous_mode));

async function identify(server: StoreServer, otherPorts: readonly number[]): Promise<Identification> {
  const [row] = await query<{ version: string; id: string }>(
    server,
    `SELECT current_setting('server_version') AS version, system_identifier::text AS id FROM pg_control_system()`,
    REQUEST_TIMEOUT_MS,
  );
  const version = row?.version.split(' ')[0] ?? '';
  const identity = {
    product: 'PostgreSQL',
    version,
    clusterId: row?.id ?? null,
    group: null,
    manager: null,
    peers: [],
  };
  for (const port of otherPorts) {
    const status = await patroniGet<{ patroni?: { scope: string } }>({ ...server, port }, '/patroni');
    if (status?.patroni === undefined) continue;
    return {
      status: 'identified',
      identity: { ...identity, group: status.patroni.scope, manager: 'Patroni', monitorPort: port },
    };
  }
  return { status: 'identified', identity };
}

/** Why Patroni could not fail over right now; null if it could. */
async function patroniObstacle({ monitors: [api], members }: StoreTarget): Promise<string | null> {
  const [cluster, config] = [
    await patroniGet<PatroniCluster>(api, '/cluster'),
    await patroniGet<PatroniConfig>(api, '/config'),
  ];
  if (cluster?.members === undefined || config === null) return `Patroni in ${api?.node} does not respond`;
  const running = cluster.members.filter(({ state }) => state === 'running' || state === 'streaming');
  if (running.length < Math.max(members.length, cluster.members.length))
    return 'Patroni does not list every member as running';
  if (!running.some(({ role }) => role === 'leader')) return 'no member holds the leader lock of Patroni';
  const hasSynchronous = running.some(({ role }) => role === 'sync_standby' || role === 'quorum_standby');
  return isSynchronous(config) && !hasSynchronous ? 'Patroni has not chosen a synchronous standby' : null;
}

/**
 * Creates a writer that finds the primary itself, like libpq's `target_session_attrs=read-write`. The `pg` library
 * connects to only one host.
 */
function openWriter({ target, options }: WriterSpec): Writer {
  const connections = createPool(options);
  // The cached search for the primary. A failed write clears it, so that the next write searches again.
  let primary: Promise<StoreServer> | null = null;
  const ifPrimary = (member: StoreServer) =>
    connections
      .use(member, CONNECT_TIMEOUT_MS, async (client) => {
        const { rows } = await client.query<{ standby: boolean }>('SELECT pg_is_in_recovery() AS standby');
        return rows[0]?.standby === false;
      })
      .then((isPrimary) => (isPrimary ? member : Promise.reject(new Error('a standby'))));
  return {
    // Send one write at a time. A commit that waits for a standby occupies a connection, and `max_connections` is
    // limited.
    inFlightMax: 1,
    async write(value, onSent) {
      try {
        primary ??= Promise.any(target.members.map(ifPrimary));
        const server = await primary.catch(() => Promise.reject(new NotSent('no primary found')));
        await connections.use(server, REQUEST_TIMEOUT_MS, (client) => {
          onSent(server.node);
          return client.query(`INSERT INTO ${TEST_NAMESPACE} VALUES ($1)`, [value]);
        });
      } catch (error) {
        primary = null;
        throw error;
      }
    },
    close: () => connections.closeIdle(),
  };
}

export const adapter: StoreAdapter = {
  identify: (server, otherPorts) =>
    identify(server, otherPorts).catch((error: unknown): Identification => {
      const { code = '' } = (causeOf(error) ?? {}) as { code?: string };
      const message = messageOf(error);
      if (message.includes('pg_hba.conf'))
        return { status: 'unsupported', reason: 'a pg_hba.conf that rejects other containers' };
      // Wrong password or role (class 28), unknown database (3D000), missing privilege (42501), or no password where
      // one is needed (SASL).
      if (/^(28|3D000|42501)/.test(code) || message.startsWith('SASL')) return { status: 'denied' };
      throw error;
    }),
  async status(server, target) {
    // Count a null `status` as streaming. Unless the user has the role pg_read_all_stats, pg_stat_wal_receiver shows
    // only `pid`.
    const [row] = await query<{ standby: boolean; streaming: boolean; host: string | null }>(
      server,
      `SELECT pg_is_in_recovery() AS standby, pid IS NOT NULL AND coalesce(status = 'streaming', true) AS streaming,
         sender_host AS host FROM (SELECT) AS one LEFT JOIN pg_stat_wal_receiver ON true`,
      REQUEST_TIMEOUT_MS,
    );
    if (row?.standby === false) return { role: 'leader', upstream: null };
    return { role: row?.streaming ? 'replica' : 'syncing', upstream: await memberAt(target, row?.host) };
  },
  obstacle: async ({ target }) => (target.monitors.length > 0 ? patroniObstacle(target) : null),
  async settings(input) {
    const { manager, monitors } = input.target;
    const [row] = await query<{ commit: string; standbys: string }>(
      leaderOf(input),
      `SELECT current_setting('synchronous_commit') AS commit, current_setting('synchronous_standby_names') AS standbys`,
    );
    const { commit: commitMode, standbys } = row ?? { commit: '', standbys: '' };
    const patroni = await patroniGet<PatroniConfig>(monitors[0], '/config');
    // Patroni's timeouts, in seconds. `ttl` is the lifetime of the leader lock, `loop_wait` the pause between two
    // checks of the cluster, and `retry_timeout` how long a failed operation is retried.
    const { ttl = 30, loop_wait: loopWait = 10, retry_timeout: retryTimeout = 10 } = patroni ?? {};
    const patroniLimitMs = (Number(ttl) + 2 * Number(loopWait) + Number(retryTimeout)) * 1_000 + FAILOVER_MARGIN_MS;
    const limitWithoutPatroniMs = manager === null ? UNMANAGED_LIMIT_MS : OTHER_MANAGER_LIMIT_MS;
    return {
      values: {
        synchronous_commit: commitMode,
        synchronous_standby_names: standbys,
        ...(patroni && {
          synchronous_mode: isSynchronous(patroni) ? 'on' : 'off',
          synchronous_mode_strict: patroni.synchronous_mode_strict === true ? 'on' : 'off',
          pause: String(patroni.pause === true),
          ttl: String(ttl),
        }),
      },
      failoverLimitMs: patroni ? patroniLimitMs : limitWithoutPatroniMs,
      restartsEmpty: false,
    };
  },
  async checkOptions(input) {
    const connections = createPool(input.options);
    try {
      await connections.use(leaderOf(input), ADMIN_TIMEOUT_MS, () => Promise.resolve());
      return null;
    } catch (error) {
      if (!isRejection(causeOf(error))) throw error;
      return `options are session settings, such as synchronous_commit=off (${messageOf(error)})`;
    } finally {
      connections.closeIdle();
    }
  },
  async userData(leader) {
    let tables = 0;
    const databases = await query<{ name: string }>(
      leader,
      'SELECT datname AS name FROM pg_database WHERE NOT datistemplate',
    );
    for (const { name } of databases) {
      const found = await query(
        { ...leader, login: { ...leader.login, database: name } },
        `SELECT FROM pg_tables WHERE schemaname NOT IN ('pg_catalog', 'information_schema') AND tablename <> '${TEST_NAMESPACE}'`,
      ).catch(() => null);
      if (found === null) return `the database ${name}, which Orrery cannot read`;
      tables += found.length;
    }
    return tables > 0 ? countOf(tables, 'table') : null;
  },
  prepare: (leader) => query(leader, `CREATE TABLE IF NOT EXISTS ${TEST_NAMESPACE} (value text PRIMARY KEY)`),
  openWriter,
  readAll: async (leader) =>
    (await query<{ value: string }>(leader, `SELECT value FROM ${TEST_NAMESPACE}`)).map(({ value }) => value),
  cleanUp: (leader) => query(leader, `DROP TABLE IF EXISTS ${TEST_NAMESPACE}`),
  async execute(server, command, timeoutMs) {
    if (command.system !== 'postgres') throw new Error('not an SQL statement');
    const { text, values = [] } = command;
    const result = await pool.use(server, timeoutMs, (client) => client.query({ text, values, rowMode: 'array' }));
    // A query with several statements returns one result per statement. Use the last.
    return [result].flat().at(-1)?.rows ?? [];
  },
  isRejection,
};
