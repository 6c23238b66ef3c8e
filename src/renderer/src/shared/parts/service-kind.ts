/** Guesses the kind of a Compose service from its image, its protocol or its name. Pure. */
import type { TapProtocol } from '#protocol/tap.ts';
import { imageName } from '#core/shared/services/image-name.ts';

export type ServiceKind = 'database' | 'queue' | 'web' | 'monitor';

/**
 * Patterns that identify a service's kind by its image. They are matched in order against the last path segment of the
 * image name, without its tag.
 */
const IMAGES: readonly [ServiceKind, RegExp][] = [
  // Admin tools come first, because their names contain the name of the server that they manage (`mongo-express`,
  // `pgadmin`).
  ['web', /postgrest|adminer|admin\d*$|[-_](express|commander|ui|console|dashboards?)$|insight$/],
  [
    'database',
    /postgres|postgis|timescale|mysql|mariadb|percona|mongo|redis|valkey|memcached|cassandra|scylla|couch|influx|elasticsearch|opensearch|clickhouse|cockroach|neo4j|minio|etcd/,
  ],
  ['queue', /rabbitmq|kafka|redpanda|nats|mosquitto|emqx|activemq|artemis|pulsar|zookeeper/],
  ['web', /nginx|httpd|apache|caddy|traefik|haproxy|envoy/],
];

const PROTOCOLS: Partial<Record<TapProtocol, ServiceKind>> = {
  postgres: 'database',
  mysql: 'database',
  mongodb: 'database',
  redis: 'database',
  memcached: 'database',
  amqp: 'queue',
  'amqp-1.0': 'queue',
  kafka: 'queue',
  nats: 'queue',
  mqtt: 'queue',
};

/** Matches the name of a service or an image that only watches other services. */
const MONITOR = /(^|[-_])(exporter|sentinel)([-_]|\d|$)/;

/**
 * Matches a name that ends in one of `words`, optionally followed by a number, a letter or a role: `db-1` and
 * `db-primary` match, but `db-backup` does not.
 */
const endingIn = (words: string): RegExp =>
  new RegExp(`(^|[-_])(${words})([-_]?\\d+|[-_]([a-z]|primary|replica|master|standby|server)\\d*)*$`);

/** Patterns for the service's name, used if neither its image nor its protocol identifies the kind. */
const NAMES: readonly [ServiceKind, RegExp][] = [
  ['database', endingIn('db|database|store|storage|cache|sql')],
  ['queue', endingIn('queue|broker|mq|bus')],
  ['web', endingIn('web|www|proxy|frontend|ingress')],
];

const kindBy = (kinds: readonly [ServiceKind, RegExp][], text: string): ServiceKind | undefined =>
  kinds.find(([, pattern]) => pattern.test(text))?.[0];

/** Returns the service's kind, or null if none matches. `served` lists the protocols that it was seen serving. */
export function serviceKind(
  { image, service }: { image: string; service: string },
  served: readonly TapProtocol[],
): ServiceKind | null {
  const name = imageName(image);
  if (MONITOR.test(name) || MONITOR.test(service.toLowerCase())) return 'monitor';
  const byProtocol = served.map((protocol) => PROTOCOLS[protocol]).find((kind) => kind !== undefined);
  return kindBy(IMAGES, name) ?? byProtocol ?? kindBy(NAMES, service.toLowerCase()) ?? null;
}
