/**
 * Recognises server programs in a container's process list. This only selects the containers to probe, so that other
 * services never receive database protocol messages. The server's response to the probe determines its type.
 */
import type { StoreSystem } from '#protocol/store-client.ts';
import { READABLE_SYSTEMS, type ReadableSystem } from '#protocol/store-reading.ts';
import { withoutEmulator } from '../project/emulator.ts';

type Program = { product: string; pattern: RegExp };

/** Matches a program at the start of a command line, with or without its folder. */
const programPattern = (names: string): RegExp => new RegExp(`^(\\S*/)?(${names})(:|\\s|$)`);

/** The server program of each supported system. `ports` are its default ports, which are probed first. */
export const STORE_PROGRAMS: Record<StoreSystem, Program & { ports: number[] }> = {
  redis: { product: 'Redis', pattern: programPattern('(redis|valkey)-(server|sentinel)'), ports: [6379, 26379] },
  etcd: { product: 'etcd', pattern: programPattern('etcd'), ports: [2379] },
  postgres: { product: 'PostgreSQL', pattern: programPattern('postgres|postmaster'), ports: [5432] },
  mongodb: { product: 'MongoDB', pattern: programPattern('mongod'), ports: [27017] },
};

const MYSQL = { product: 'MySQL or MariaDB', pattern: programPattern('mysqld|mariadbd'), ports: [3306] };

/** The server programs whose data Orrery can track. */
export const READABLE_PROGRAMS: Record<ReadableSystem, Program & { ports: number[] }> = {
  postgres: STORE_PROGRAMS.postgres,
  mysql: MYSQL,
  mongodb: STORE_PROGRAMS.mongodb,
  redis: STORE_PROGRAMS.redis,
};

const UNSUPPORTED_PROGRAMS: Program[] = [
  { product: 'NATS', pattern: programPattern('nats-server') },
  { product: 'RabbitMQ', pattern: /beam\.smp.*rabbit/ },
  { product: 'Kafka', pattern: /\bkafka\.Kafka\b/ },
  { product: 'Redpanda', pattern: programPattern('redpanda') },
  MYSQL,
  { product: 'CockroachDB', pattern: programPattern('cockroach') },
  { product: 'Cassandra', pattern: /\bCassandraDaemon\b/ },
  { product: 'ZooKeeper', pattern: /\bQuorumPeerMain\b/ },
  { product: 'Consul', pattern: programPattern('consul') },
];

/** Stores that may hold a write, and for which Orrery has no tracker. */
const UNREADABLE_PROGRAMS: Program[] = [
  { product: 'ClickHouse', pattern: programPattern('clickhouse(-server)?') },
  { product: 'Dragonfly', pattern: programPattern('dragonfly') },
  { product: 'KeyDB', pattern: programPattern('keydb-server') },
  { product: 'SQL Server', pattern: programPattern('sqlservr') },
  { product: 'Oracle Database', pattern: /^(?:ora|xe|db)_pmon_/ },
  { product: 'Neo4j', pattern: /\borg\.neo4j\.server\./ },
  ...UNSUPPORTED_PROGRAMS.filter(({ product }) => product === 'CockroachDB' || product === 'Cassandra'),
];

/** Object stores and search indexes. Their served calls are counted, as those of any other service are. */
const COUNTED_PROGRAMS: Program[] = [
  { product: 'an object store or a search index', pattern: programPattern('minio|weed|meilisearch|typesense-server') },
  { product: 'Elasticsearch or OpenSearch', pattern: /\borg\.(elastic|open)search\.bootstrap\b/ },
];

const POSTGRES_MANAGERS: Program[] = [
  { product: 'Patroni', pattern: /^(\S*python[\d.]* +(-\S+ +)*)?(\S*\/)?patroni(\.py)?(\s|$)/ },
  { product: 'repmgr', pattern: programPattern('repmgrd') },
  { product: 'pg_auto_failover', pattern: programPattern('pg_autoctl') },
  { product: 'Stolon', pattern: programPattern('stolon-keeper') },
];

const PROXIES: Program[] = [
  { product: 'HAProxy', pattern: programPattern('haproxy') },
  { product: 'PgBouncer', pattern: programPattern('pgbouncer') },
  { product: 'Pgpool-II', pattern: programPattern('pgpool') },
  { product: 'PgCat', pattern: programPattern('pgcat') },
  { product: 'Stolon proxy', pattern: programPattern('stolon-proxy') },
  { product: 'twemproxy', pattern: programPattern('nutcracker') },
  { product: 'Predixy', pattern: programPattern('predixy') },
  { product: 'Envoy', pattern: programPattern('envoy') },
];

const runs = (processes: readonly string[], { pattern }: Program): boolean =>
  processes.some((line) => pattern.test(withoutEmulator(line)));

export const runsSystem = (processes: readonly string[], system: StoreSystem): boolean =>
  runs(processes, STORE_PROGRAMS[system]);

export const readableSystemsIn = (processes: readonly string[]): ReadableSystem[] =>
  READABLE_SYSTEMS.filter((system) => runs(processes, READABLE_PROGRAMS[system]));

/** The ports in Redis's process titles, such as `redis-server *:6379`. */
export const redisPortsIn = (processes: readonly string[]): number[] =>
  processes.flatMap((line) => /-(?:server|sentinel) \S*:(\d+)/.exec(line)?.[1] ?? []).map(Number);

export const unsupportedProductIn = (processes: readonly string[]): string | null =>
  UNSUPPORTED_PROGRAMS.find((program) => runs(processes, program))?.product ?? null;

export const unreadableProductIn = (processes: readonly string[]): string | null =>
  UNREADABLE_PROGRAMS.find((program) => runs(processes, program))?.product ?? null;

/** Whether it is a server whose files are no outcome of a write, and must not be restored while it runs. */
export const keepsOwnFiles = (processes: readonly string[]): boolean =>
  [...Object.values(STORE_PROGRAMS), ...UNSUPPORTED_PROGRAMS, ...UNREADABLE_PROGRAMS, ...COUNTED_PROGRAMS].some(
    (program) => runs(processes, program),
  );

export const postgresManagerIn = (processes: readonly string[]): string | null =>
  POSTGRES_MANAGERS.find((program) => runs(processes, program))?.product ?? null;

export const proxyIn = (processes: readonly string[]): string | null =>
  PROXIES.find((program) => runs(processes, program))?.product ?? null;

/** Whether a server of the system is about to run. A PostgreSQL standby starts only after it has copied its primary. */
export const preparesSystem = (processes: readonly string[], system: StoreSystem): boolean =>
  system === 'postgres' &&
  (postgresManagerIn(processes) !== null ||
    runs(processes, { product: 'PostgreSQL', pattern: programPattern('initdb|pg_basebackup') }));

/** Whether a Redis container's server on this port is a Sentinel, judged by its process title or the default port. */
export const isSentinelPort = (processes: readonly string[], port: number): boolean =>
  port === 26379 || processes.some((line) => line.includes(`:${port} [sentinel]`));
