/** The settings that fix a weak spot in well-known database drivers. */
import type { Text } from '../../../shared/texts.ts';
import { IN_EACH_CALL, IN_URL, JAVA, NODE, PYTHON, queryTimeout, timeout, type KnownCaller } from './settings-entry.ts';

const IN_JDBC_URL: Text = ['in the JDBC URL', 'dans l’URL JDBC', 'en la URL JDBC'];
const ASYNCPG_DOCS = 'https://magicstack.github.io/asyncpg/current/api/';
const PGX_DOCS = 'https://pkg.go.dev/github.com/jackc/pgx/v5/pgconn';
const PRISMA_DOCS = 'https://www.prisma.io/docs/orm/v6/overview/databases';
const NODE_POOL_DOCS = 'https://node-postgres.com/apis/pool';

const POSTGRES: KnownCaller[] = [
  {
    id: 'libpq',
    name: 'libpq (psycopg, pdo_pgsql, Ruby pg)',
    library: { file: /^libpq[.-]/ },
    settings: [
      timeout(
        ['postgres'],
        'connect_timeout={5 s to connect}&tcp_user_timeout=5000&keepalives_idle=5',
        'https://www.postgresql.org/docs/current/libpq-connect.html',
        [
          'a hung server also needs a request timeout',
          'un serveur bloqué demande aussi un timeout sur toute la requête',
          'un servidor bloqueado requiere además un timeout de toda la petición',
        ],
      ),
    ],
  },
  {
    id: 'asyncpg',
    name: 'asyncpg',
    process: PYTHON,
    library: { file: /^pgproto\./ },
    settings: [
      queryTimeout('postgres', 'timeout={5 s to connect}, command_timeout={5 s}', ASYNCPG_DOCS, [
        'in create_pool or SQLAlchemy’s connect_args',
        'dans create_pool ou connect_args de SQLAlchemy',
        'en create_pool o connect_args de SQLAlchemy',
      ]),
      timeout(['postgres'], 'except TimeoutError: connection.terminate(); raise', ASYNCPG_DOCS, [
        'inside the transaction, whose rollback would wait for the server; also give pool.acquire a timeout',
        'dans la transaction, dont le rollback attendrait le serveur ; donnez aussi un timeout à pool.acquire',
        'dentro de la transacción, cuyo rollback esperaría al servidor; dé también un timeout a pool.acquire',
      ]),
    ],
  },
  {
    id: 'pgx',
    name: 'pgx',
    library: { file: /^github\.com\/jackc\/pgx/ },
    rival: /^github\.com\/lib\/pq$/,
    settings: [
      queryTimeout('postgres', 'context.WithTimeout(ctx, {5 s}*time.Second)', PGX_DOCS, IN_EACH_CALL),
      timeout(['postgres'], 'connect_timeout={5 s to connect}', PGX_DOCS, [
        'in the connection URL, because the pool goes on connecting after a call’s deadline',
        'dans l’URL de connexion, car le pool continue de se connecter après l’échéance d’un appel',
        'en la URL de conexión, porque el pool sigue conectando tras el plazo de una llamada',
      ]),
    ],
  },
  {
    id: 'pgjdbc',
    name: 'PostgreSQL JDBC',
    process: JAVA,
    library: { file: /^(?:org\.postgresql\.)?postgresql(?:-[\d.]+)?\.jar$/, client: /^PostgreSQL JDBC/ },
    rival: /r2dbc-postgresql|vertx-pg-client/,
    settings: [
      queryTimeout('postgres', 'socketTimeout={5 s}', 'https://jdbc.postgresql.org/documentation/use/', IN_JDBC_URL),
    ],
  },
  {
    id: 'npgsql',
    name: 'Npgsql',
    library: { file: /^Npgsql\.dll$/ },
    settings: [
      queryTimeout(
        'postgres',
        'Timeout={5 s to connect};Command Timeout={5 s}',
        'https://npgsql.org/doc/connection-string-parameters.html',
        ['in the connection string', 'dans la chaîne de connexion', 'en la cadena de conexión'],
      ),
    ],
  },
  {
    id: 'postgrex',
    name: 'Postgrex (Ecto)',
    process: /^beam\.smp$/,
    library: { file: /^postgrex$/ },
    settings: [
      queryTimeout('postgres', 'timeout: {5000 ms}', 'https://hexdocs.pm/postgrex/Postgrex.html', [
        'in the Repo’s configuration',
        'dans la configuration du Repo',
        'en la configuración del Repo',
      ]),
    ],
  },
  {
    id: 'node-postgres',
    name: 'node-postgres',
    process: NODE,
    library: { file: /^node_modules\/pg$/ },
    settings: [
      queryTimeout(
        'postgres',
        'query_timeout: {5000 ms}, connectionTimeoutMillis: {5000 ms to connect}',
        'https://node-postgres.com/apis/client',
        [
          'in the client’s options, or Sequelize’s dialectOptions',
          'dans les options du client, ou dialectOptions de Sequelize',
          'en las opciones del cliente, o dialectOptions de Sequelize',
        ],
      ),
      {
        topics: ['timeout', 'no-recovery'],
        protocols: ['postgres'],
        isOfPool: true,
        code: 'client.release(error)',
        note: [
          'destroys a client from pool.connect() whose query failed: after a timeout it stays stuck. pool.query does this itself',
          'détruit un client de pool.connect() dont la requête a échoué : après un timeout, il reste bloqué. pool.query le fait lui-même',
          'destruye un cliente de pool.connect() cuya consulta falló: tras un timeout queda bloqueado. pool.query ya lo hace',
        ],
        docs: NODE_POOL_DOCS,
      },
      {
        topics: ['caller-ends'],
        protocols: ['postgres'],
        isOfPool: true,
        code: "pool.on('error', console.error); pool.on('connect', (client) => client.on('error', console.error))",
        note: [
          'the pool’s listener covers only idle clients. A Client without a pool must also be replaced after an error',
          'l’écouteur du pool ne couvre que les clients inactifs. Un Client sans pool doit aussi être remplacé après une erreur',
          'el listener del pool solo cubre los clientes inactivos. Un Client sin pool debe además reemplazarse tras un error',
        ],
        docs: NODE_POOL_DOCS,
      },
      {
        topics: ['subscription'],
        protocols: ['postgres'],
        code: "client.on('error', console.error).once('end', () => setTimeout(listen, 1000))",
        note: [
          'where listen() creates a Client, sends LISTEN and reads what it missed: node-postgres renews neither the connection nor LISTEN',
          'où listen() crée un Client, envoie LISTEN et lit ce qu’il a manqué : node-postgres ne renouvelle ni la connexion ni LISTEN',
          'donde listen() crea un Client, envía LISTEN y lee lo que se perdió: node-postgres no renueva ni la conexión ni LISTEN',
        ],
        docs: 'https://node-postgres.com/apis/client#events',
      },
    ],
  },
  {
    id: 'postgres-js',
    name: 'Postgres.js',
    process: NODE,
    library: { file: /^node_modules\/postgres$/, client: /^postgres\.js$/ },
    settings: [
      {
        topics: ['subscription'],
        protocols: ['postgres'],
        code: 'sql.listen(channel, onNotify, onListen)',
        note: [
          'version 3 renews LISTEN, and version 1 does not. onListen runs after each reconnect: read there what was missed',
          'la version 3 renouvelle LISTEN, pas la version 1. onListen s’exécute après chaque reconnexion : lisez-y ce qui a été manqué',
          'la versión 3 renueva LISTEN, y la 1 no. onListen se ejecuta tras cada reconexión: lea allí lo que se perdió',
        ],
        docs: 'https://github.com/porsager/postgres#listen--notify',
      },
    ],
  },
];

const MYSQL: KnownCaller[] = [
  {
    id: 'connector-j',
    name: 'MySQL Connector/J',
    process: JAVA,
    library: { file: /mysql-connector-j/, client: /^MySQL Connector\/J/ },
    rival: /r2dbc-mysql/,
    settings: [
      queryTimeout(
        'mysql',
        'socketTimeout={5000 ms}&connectTimeout={5000 ms to connect}',
        'https://dev.mysql.com/doc/connector-j/en/connector-j-connp-props-networking.html',
        IN_JDBC_URL,
      ),
    ],
  },
  {
    id: 'mariadb-j',
    name: 'MariaDB Connector/J',
    process: JAVA,
    library: { file: /mariadb-java-client/, client: /^MariaDB Connector\/J/i },
    rival: /r2dbc-mariadb/,
    settings: [
      queryTimeout(
        'mysql',
        'socketTimeout={5000 ms}&connectTimeout={5000 ms to connect}',
        'https://mariadb.com/kb/en/about-mariadb-connector-j/',
        IN_JDBC_URL,
      ),
    ],
  },
  {
    id: 'ruby-mysql2',
    name: 'mysql2 (Rails)',
    library: { file: /^mysql2\.so$/ },
    settings: [
      queryTimeout(
        'mysql',
        'connect_timeout: {5 s to connect}, read_timeout: {5 s}, write_timeout: {5 s}',
        'https://github.com/brianmario/mysql2#connection-options',
        ['in database.yml, one on each line', 'dans database.yml, un par ligne', 'en database.yml, uno por línea'],
      ),
    ],
  },
  // Both drivers take the same options. Django is pure Python, so no loaded file tells it from SQLAlchemy.
  {
    id: 'python-mysql',
    name: 'mysqlclient or PyMySQL',
    process: PYTHON,
    library: { file: /^_mysql\.cpython/, client: /^pymysql$/ },
    settings: [
      queryTimeout(
        'mysql',
        "'connect_timeout': {5 s to connect}, 'read_timeout': {5 s}, 'write_timeout': {5 s}",
        'https://pymysql.readthedocs.io/en/latest/modules/connections.html',
        [
          'in Django’s OPTIONS or SQLAlchemy’s connect_args',
          'dans OPTIONS de Django ou connect_args de SQLAlchemy',
          'en OPTIONS de Django o connect_args de SQLAlchemy',
        ],
      ),
    ],
  },
  {
    id: 'go-mysql',
    name: 'go-sql-driver/mysql',
    library: { file: /^github\.com\/go-sql-driver\/mysql$/, client: /^Go-MySQL-Driver/ },
    settings: [
      queryTimeout('mysql', 'readTimeout={5 s}s', 'https://github.com/go-sql-driver/mysql#readtimeout', IN_URL),
    ],
  },
];

export const DATABASE_DRIVERS: readonly KnownCaller[] = [
  ...POSTGRES,
  ...MYSQL,
  // With a driver adapter, which version 7 requires, the driver's settings apply instead.
  {
    id: 'prisma',
    name: 'Prisma',
    process: NODE,
    library: { file: /^libquery_engine-/ },
    settings: [
      queryTimeout('postgres', 'socket_timeout={5 s}', `${PRISMA_DOCS}/postgresql`, IN_URL),
      queryTimeout('mysql', 'socket_timeout={5 s}', `${PRISMA_DOCS}/mysql`, IN_URL),
    ],
  },
  // All official MongoDB drivers use the same URL options, so the protocol alone identifies the setting.
  {
    id: 'mongodb',
    name: 'MongoDB drivers',
    settings: [
      queryTimeout(
        'mongodb',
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
