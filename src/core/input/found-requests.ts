/** Decides which ports and links are safe to request when the user has named no request. Pure. */
import { isOwnHost } from '#protocol/own-addresses.ts';
import type { Connection } from '../compose/traffic.ts';
import type { NodeSnapshot } from '../state/cluster-snapshot.ts';
import { parseHar } from './har-requests.ts';
import type { RequestSpec } from './request-spec.ts';

/** A published port. `port` is the container's, and `hostPort` this machine's. */
export type WebPort = { node: string; port: number; hostPort: number };
type Flow = Pick<Connection, 'to' | 'port' | 'protocol'>;

/** The default ports of databases (also those that speak HTTP), brokers, mail, SSH, TLS and debuggers. */
const OTHER_PORTS = new Set([
  21, 22, 25, 53, 389, 443, 465, 587, 1025, 1433, 1521, 1883, 2181, 2222, 2345, 2375, 2379, 2380, 3306, 3307, 4222,
  4317, 5005, 5432, 5433, 5671, 5672, 5678, 5984, 6333, 6379, 6380, 6432, 7474, 7687, 7700, 8086, 8123, 8443, 8529,
  9042, 9092, 9093, 9200, 9229, 9300, 11211, 15672, 26257, 26379, 27017, 27018, 27019, 28015, 29092, 33060, 50051,
]);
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
export function webPortsOf(
  nodes: readonly Pick<NodeSnapshot, 'node' | 'service'>[],
  connections: readonly Flow[],
): WebPort[] {
  const services = Map.groupBy(nodes, ({ node, service }) => service?.service || node);
  return [...services].flatMap(([name, [first]]) => {
    if (first?.service === undefined) return [];
    const { node, service } = first;
    // `tcp` stands for any protocol that is not decoded, and for a connection that has carried nothing yet.
    const speaksOther = (port: number): boolean =>
      connections.some((flow) => flow.to === node && flow.port === port && !['http', 'tcp'].includes(flow.protocol));
    const names = [name, service.image.replace(/@.*/, '').replace(/:[^/]*$/, '')];
    return service.ports.flatMap(({ container: port, host: hostPort, protocol }) =>
      protocol !== 'tcp' || OTHER_PORTS.has(port) || speaksOther(port) || mayBeStore(port, names)
        ? []
        : { node, port, hostPort },
    );
  });
}

/** Words that suggest that a GET changes something, or is expensive. */
const ACTIONS =
  'action|add|create|new|edit|update|save|set|delete|del|remove|destroy|drop|purge|flush|clear|reset|revoke|cancel|' +
  'confirm|approve|reject|accept|activate|deactivate|enable|disable|toggle|mark|done|complete|archive|move|vote|' +
  'upvote|like|star|follow|unfollow|subscribe|unsubscribe|buy|pay|checkout|send|submit|run|start|stop|restart|reload|' +
  'shutdown|quit|kill|crash|install|setup|upgrade|migrate|seed|sync|import|export|download|backup|restore|cron|' +
  'increment|decrement|token|nonce|wpnonce|csrf';
const ACTION = new RegExp(`(?:^|[^a-z])(?:${ACTIONS})(?:[^a-z]|$)`, 'i');

/**
 * Resolves a link or a redirect against its page. Returns null unless it stays on the page's port of this machine,
 * passes the exclusions of HAR files, and does not look like an action.
 */
export function safeTarget(href: string, page: URL): URL | null {
  const url = URL.parse(href, page.href);
  // An application may know itself as `localhost` and be reached as 127.0.0.1.
  if (url?.protocol !== 'http:' || !isOwnHost(url.hostname) || url.port !== page.port) return null;
  if (url.username !== '' || url.password !== '' || url.searchParams.size > 1) return null;
  url.hash = '';
  const words = (url.pathname + url.search).replaceAll(/%[\da-f]{2}/gi, ' ').replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ');
  return ACTION.test(words) || requestFor(url, 200, '') === null ? null : url;
}

/** The request that repeats a response; null if it would be skipped in a HAR file. */
export function requestFor(url: URL, status: number, mimeType: string): RequestSpec | null {
  const entry = { request: { method: 'GET', url: url.href }, response: { status, content: { mimeType } } };
  return parseHar(JSON.stringify({ log: { entries: [entry] } }), url.href).requests[0] ?? null;
}

/** Pages of one kind differ only in numbers, query values, or the last of several path segments. */
export const kindOf = ({ pathname, searchParams }: URL): string =>
  `${pathname.replace(/(?<=.\/)[^/]+\/?$/, '*').replaceAll(/\d+/g, '0')}?${[...searchParams.keys()].join()}`;

/** Frameworks mark the links that are not plain navigation with these attributes. */
const NOT_NAVIGATION = /\s(?:data-(?:turbo-)?(?:method|confirm)|hx-\w+|onclick|download)\b|\bnofollow\b/i;

/** The safe links of a page, in their order. */
export function linksIn(html: string, page: URL): URL[] {
  return [...html.matchAll(/<a\s[^<>]*>/gi)].flatMap(([tag]) => {
    const [, ...forms] = /\shref\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s>]+))/i.exec(tag) ?? [];
    const href = forms.find((form) => form !== undefined)?.replaceAll(/&(?:amp|#0*38|#x26);/gi, '&');
    return href === undefined || NOT_NAVIGATION.test(tag) ? [] : (safeTarget(href, page) ?? []);
  });
}
