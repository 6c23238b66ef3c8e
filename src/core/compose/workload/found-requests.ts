/** Decides which ports and paths are requested when the user has named no request. Pure. */
import { isOwnHost } from '#protocol/own-addresses.ts';
import { imageName } from '../../shared/services/image-name.ts';
import type { Connection } from '../../shared/services/traffic.ts';
import type { NodeSnapshot } from '../../shared/state/cluster-snapshot.ts';
import { parseHar } from './har-requests.ts';

/** A published port. `port` is the container's, and `hostPort` this machine's. `address` and `original` are as in `ServicePort`. */
export type WebPort = {
  node: string;
  service: string;
  port: number;
  hostPort: number;
  address?: string | undefined;
  original?: number | undefined;
};
/** A line for `--request`, and the text of its link. Both are page content, so they are never stored. */
export type OfferedLink = { request: string; text: string };
type ProjectNode = Pick<NodeSnapshot, 'node' | 'service'>;
type Flow = Pick<Connection, 'to' | 'port' | 'protocol'>;

/** The default ports of databases (also those that speak HTTP), brokers, mail, SSH, TLS and debuggers. */
const OTHER_PORTS = new Set([
  21, 22, 25, 53, 389, 443, 465, 587, 1025, 1433, 1521, 1883, 2181, 2222, 2345, 2375, 2379, 2380, 3306, 3307, 4222,
  4317, 5005, 5432, 5433, 5671, 5672, 5678, 5984, 6333, 6379, 6380, 6432, 7474, 7687, 7700, 8086, 8123, 8443, 8529,
  9042, 9092, 9093, 9200, 9229, 9300, 11211, 15672, 26257, 26379, 27017, 27018, 27019, 28015, 29092, 33060, 50051,
]);
/** n8n serves HTTP on the port of Python's debugger. */
const isOtherPort = (port: number, names: readonly string[]): boolean =>
  OTHER_PORTS.has(port) && !(port === 5678 && names.some((name) => /n8n/i.test(name)));
const STORES =
  'db|database|cache|broker|postgres(?:ql)?|postgis|postmaster|pg(?:bouncer|pool|vector|admin)?|timescaledb|patroni|' +
  'mysqld?|mariadbd?|phpmyadmin|adminer|mssql|sqlservr|oracle|redis|valkey|keydb|dragonfly|memcached|mongo(?:d|s|db)?|' +
  'etcd|consul|zookeeper|kafka|redpanda|rabbitmq|nats|mosquitto|cassandra|scylla|cockroach|clickhouse|couchdb|' +
  'influx(?:d|db)|neo4j|elasticsearch|opensearch|minio';
const STORE_NAME = new RegExp(`(?:^|[^a-z])(?:${STORES})(?:[^a-z]|$)`, 'i');

/**
 * Whether a port may belong to a database or a broker, judged by the names of its service, image or processes. Port 80
 * does not, even in a container that also runs a database.
 */
export const mayBeStore = (port: number, names: readonly string[]): boolean =>
  port !== 80 && names.some((name) => STORE_NAME.test(name));

/** The published ports that probably serve plain HTTP, for the first replica of each service. */
export function webPortsOf(nodes: readonly ProjectNode[], connections: readonly Flow[]): WebPort[] {
  const services = Map.groupBy(nodes, ({ node, service }) => service?.service || node);
  return [...services].flatMap(([name, [first]]) => {
    if (first?.service === undefined) return [];
    const { node, service } = first;
    // `tcp` stands for any protocol that is not decoded, and for a connection that has carried nothing yet.
    const speaksOther = (port: number): boolean =>
      connections.some((flow) => flow.to === node && flow.port === port && !['http', 'tcp'].includes(flow.protocol));
    const names = [name, imageName(service.image)];
    return service.ports.flatMap(({ container: port, host: hostPort, protocol, address, original }) =>
      protocol !== 'tcp' || isOtherPort(port, names) || speaksOther(port) || mayBeStore(port, names)
        ? []
        : { node, service: name, port, hostPort, address, original },
    );
  });
}

/** The health paths of the release that followed links, in the order in which it tried them. */
export const USUAL_HEALTH_PATHS = [
  '/health',
  '/healthz',
  '/api/health',
  '/actuator/health',
  '/server/health',
  '/readyz',
];
const CHECKED_PATHS_MAX = 6;

/**
 * The paths of the health checks that may be served on a port: those of its own container, and of the services that
 * publish no port, for which it may be the proxy.
 */
export function checkedPathsOf({ node }: Pick<WebPort, 'node'>, nodes: readonly ProjectNode[]): string[] {
  const served = [
    ...nodes.filter((one) => one.node === node),
    ...nodes.filter((one) => one.service?.ports.length === 0),
  ];
  const paths = new Set(served.flatMap(({ service }) => service?.healthPaths ?? []));
  return [...paths].filter((path) => path !== '/').slice(0, CHECKED_PATHS_MAX);
}

/** The target of a link or a redirect, without its fragment; null unless it stays on the page's port. */
export function targetOnPort(url: URL | null, page: URL): URL | null {
  if (url?.protocol !== 'http:' || url.port !== page.port || url.username !== '' || url.password !== '') return null;
  // An application may know itself as `localhost` and be reached as 127.0.0.1.
  if (url.hostname !== page.hostname && !isOwnHost(url.hostname)) return null;
  return new URL(url.origin + url.pathname + url.search);
}

/** Whether a HAR file's GET of this address would be repeated. That of a static asset or a logout is not. */
export function isPage({ pathname, search }: URL): boolean {
  const entry = { request: { method: 'GET', url: `http://localhost${pathname}${search}` } };
  return parseHar(JSON.stringify({ log: { entries: [entry] } }), 'link').requests.length > 0;
}
