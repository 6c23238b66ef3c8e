/** The settings that fix a weak spot in well-known database drivers and HTTP clients. */
import type { Text } from '../../texts.ts';
import { timeout, type KnownCaller } from './settings-entry.ts';

const IN_URL: Text = ['in the connection URL', 'dans l’URL de connexion', 'en la URL de conexión'];
const IN_EACH_CALL: Text = ['in each call', 'dans chaque appel', 'en cada llamada'];
const IN_OPTIONS: Text = ['in the client’s options', 'dans les options du client', 'en las opciones del cliente'];
const IN_JDBC_URL: Text = [
  'in the JDBC URL; with HikariCP, also lower connectionTimeout',
  'dans l’URL JDBC ; avec HikariCP, réduisez aussi connectionTimeout',
  'en la URL JDBC; con HikariCP, reduzca también connectionTimeout',
];

const PYTHON = /^(?:python[\d.]*|gunicorn|uvicorn|uwsgi|celery|flask)$/;
const NODE = /^(?:node|nodejs|bun|next-server)$/;
const JAVA = /^java$/;

const DATABASE_DRIVERS: KnownCaller[] = [
  {
    id: 'libpq',
    name: 'libpq (psycopg, pdo_pgsql, Ruby pg)',
    library: { file: /^libpq[.-]/ },
    settings: [
      timeout(['postgres'], 'connect_timeout={5 s}', 'https://www.postgresql.org/docs/current/libpq-connect.html', [
        'limits only connecting: libpq has no response timeout, so use a proxy that has one, such as PgBouncer',
        'ne limite que la connexion : libpq n’a pas de timeout de réponse, utilisez un proxy qui en a un, comme PgBouncer',
        'solo limita la conexión: libpq no tiene timeout de respuesta; use un proxy que lo tenga, como PgBouncer',
      ]),
    ],
  },
  {
    id: 'asyncpg',
    name: 'asyncpg',
    process: PYTHON,
    library: { file: /^pgproto\./ },
    settings: [
      timeout(['postgres'], 'command_timeout={5 s}', 'https://magicstack.github.io/asyncpg/current/api/', IN_OPTIONS),
    ],
  },
  {
    id: 'pgx',
    name: 'pgx',
    library: { file: /^github\.com\/jackc\/pgx/ },
    rival: /^github\.com\/lib\/pq$/,
    settings: [
      timeout(
        ['postgres'],
        'context.WithTimeout(ctx, {5 s}*time.Second)',
        'https://pkg.go.dev/github.com/jackc/pgx/v5/pgconn',
        IN_EACH_CALL,
      ),
    ],
  },
  {
    id: 'pgjdbc',
    name: 'PostgreSQL JDBC',
    process: JAVA,
    library: { file: /^(?:org\.postgresql\.)?postgresql(?:-[\d.]+)?\.jar$/, client: /^PostgreSQL JDBC/ },
    rival: /r2dbc-postgresql|vertx-pg-client/,
    settings: [
      timeout(['postgres'], 'socketTimeout={5 s}', 'https://jdbc.postgresql.org/documentation/use/', IN_JDBC_URL),
    ],
  },
  {
    id: 'node-postgres',
    name: 'node-postgres',
    process: NODE,
    library: { file: /^node_modules\/pg$/ },
    rival: /^node_modules\/postgres$/,
    settings: [
      timeout(
        ['postgres'],
        'query_timeout: {5000 ms}, connectionTimeoutMillis: {5000 ms}',
        'https://node-postgres.com/apis/client',
        IN_OPTIONS,
      ),
      {
        topics: ['caller-ends'],
        protocols: ['postgres'],
        code: "pool.on('error', console.error)",
        docs: 'https://node-postgres.com/apis/pool',
      },
    ],
  },
  {
    id: 'connector-j',
    name: 'MySQL Connector/J',
    process: JAVA,
    library: { file: /mysql-connector-j/, client: /^MySQL Connector\/J/ },
    rival: /mariadb-java-client|r2dbc-mysql/,
    settings: [
      timeout(
        ['mysql'],
        'socketTimeout={5000 ms}&connectTimeout={5000 ms}',
        'https://dev.mysql.com/doc/connector-j/en/connector-j-connp-props-networking.html',
        IN_JDBC_URL,
      ),
    ],
  },
  {
    id: 'go-mysql',
    name: 'go-sql-driver/mysql',
    library: { file: /^github\.com\/go-sql-driver\/mysql$/, client: /^Go-MySQL-Driver/ },
    settings: [timeout(['mysql'], 'readTimeout={5 s}s', 'https://github.com/go-sql-driver/mysql#readtimeout', IN_URL)],
  },
  {
    id: 'redis-py',
    name: 'redis-py',
    process: PYTHON,
    library: { client: /^redis-py/ },
    settings: [
      timeout(
        ['redis'],
        'socket_timeout={5 s}&socket_connect_timeout={5 s}',
        'https://redis.readthedocs.io/en/stable/connections.html',
        IN_URL,
      ),
    ],
  },
  {
    id: 'ioredis',
    name: 'ioredis',
    process: NODE,
    library: { file: /^node_modules\/ioredis$/, client: /^ioredis/ },
    rival: /^node_modules\/redis$/,
    settings: [
      timeout(
        ['redis'],
        'commandTimeout: {5000 ms}',
        'https://github.com/redis/ioredis/blob/main/lib/redis/RedisOptions.ts',
        IN_OPTIONS,
      ),
      {
        topics: ['no-recovery', 'retry-storm'],
        protocols: ['redis'],
        code: 'retryStrategy: (attempt) => Math.min(attempt * 200, 2000)',
        note: IN_OPTIONS,
        docs: 'https://github.com/redis/ioredis#auto-reconnect',
      },
      {
        topics: ['repeated-write'],
        protocols: ['redis'],
        code: 'autoResendUnfulfilledCommands: false',
        note: [
          'with commandTimeout, because the command then gets no response',
          'avec commandTimeout, car la commande ne reçoit alors aucune réponse',
          'con commandTimeout, porque el comando no recibe entonces respuesta',
        ],
        docs: 'https://github.com/redis/ioredis#auto-reconnect',
      },
    ],
  },
  {
    id: 'go-redis',
    name: 'go-redis',
    library: { file: /^github\.com\/(?:redis\/go-redis|go-redis\/redis)\b/, client: /^go-redis/ },
    rival: /\/(?:redigo|rueidis|valkey-go)$/,
    settings: [
      timeout(['redis'], 'read_timeout={3 s}s', 'https://pkg.go.dev/github.com/redis/go-redis/v9#ParseURL', IN_URL),
    ],
  },
  // All official MongoDB drivers use the same URL options, so the protocol alone identifies the setting.
  {
    id: 'mongodb',
    name: 'MongoDB drivers',
    settings: [
      timeout(
        ['mongodb'],
        'socketTimeoutMS={5000 ms}',
        'https://github.com/mongodb/specifications/blob/master/source/uri-options/uri-options.md',
        [
          'in the connection URL; newer drivers replace it with timeoutMS',
          'dans l’URL de connexion ; les pilotes récents le remplacent par timeoutMS',
          'en la URL de conexión; los drivers recientes lo sustituyen por timeoutMS',
        ],
      ),
    ],
  },
];

const HTTP_CLIENTS: KnownCaller[] = [
  {
    id: 'grpc',
    name: 'gRPC',
    library: { file: /^cygrpc\.|^google\.golang\.org\/grpc$|grpc-core-|^node_modules\/@grpc$/, client: /\bgrpc-/ },
    settings: [timeout(['http2'], 'deadline', 'https://grpc.io/docs/guides/deadlines/', IN_EACH_CALL)],
  },
  {
    id: 'requests',
    name: 'Requests',
    process: PYTHON,
    library: { client: /^python-requests\b/ },
    settings: [
      timeout(
        ['http'],
        'timeout={5 s}',
        'https://requests.readthedocs.io/en/latest/user/advanced/#timeouts',
        IN_EACH_CALL,
      ),
    ],
  },
  {
    id: 'aiohttp',
    name: 'aiohttp',
    process: PYTHON,
    // aiohttp's User-Agent is `Python/3.12 aiohttp/3.9`, but only the first product name is captured.
    library: { client: /^Python$/ },
    settings: [
      timeout(
        ['http'],
        'timeout=aiohttp.ClientTimeout(total={5 s})',
        'https://docs.aiohttp.org/en/stable/client_quickstart.html#timeouts',
        IN_OPTIONS,
      ),
    ],
  },
  {
    id: 'axios',
    name: 'Axios',
    process: NODE,
    library: { client: /^axios\b/ },
    settings: [
      timeout(['http'], 'timeout: {5000 ms}', 'https://github.com/axios/axios#request-config', IN_OPTIONS),
      {
        topics: ['repeated-write'],
        protocols: ['http'],
        code: 'retryCondition: axiosRetry.isIdempotentRequestError',
        note: [
          'if axios-retry is used: by default it also repeats a POST after a network error',
          'si axios-retry est utilisé : par défaut, il répète aussi un POST après une erreur réseau',
          'si se usa axios-retry: por defecto también repite un POST tras un error de red',
        ],
        docs: 'https://github.com/softonic/axios-retry#options',
      },
    ],
  },
  {
    id: 'node-fetch',
    name: 'Node.js fetch',
    process: NODE,
    library: { client: /^(?:node|undici)$/ },
    settings: [
      timeout(
        ['http'],
        'signal: AbortSignal.timeout({5000 ms})',
        'https://nodejs.org/api/globals.html#static-method-abortsignaltimeoutdelay',
        IN_EACH_CALL,
      ),
    ],
  },
  {
    id: 'go-http',
    name: 'Go net/http',
    library: { client: /^Go-http-client\b/ },
    settings: [timeout(['http'], 'http.Client{Timeout: {5 s} * time.Second}', 'https://pkg.go.dev/net/http#Client')],
  },
];

export const LIBRARIES: readonly KnownCaller[] = [...DATABASE_DRIVERS, ...HTTP_CLIENTS];
