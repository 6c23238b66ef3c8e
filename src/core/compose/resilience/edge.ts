/** Connections between services, and their names. */
import { OUTSIDE } from '../../shared/services/traffic.ts';

/** A connection: the traffic from a caller service (`from`) to one port of a callee service (`to`). */
export type ServiceEdge = { from: string; to: string; port: number };

/** The application that runs on the host and calls the project's published ports. Not a valid service name. */
export const HOST = '(host)';

/** The subject of a service's own checks. It has the shape of a connection, because scripts read `edge` in the JSON. */
export const serviceSubject = (service: string): ServiceEdge => ({ from: service, to: service, port: 0 });
export const isService = ({ port }: ServiceEdge): boolean => port === 0;

export const edgeOf = ({ from, to, port }: ServiceEdge): ServiceEdge => ({ from, to, port });
export const isOnEdge = ({ from, to, port }: ServiceEdge, other: ServiceEdge): boolean =>
  other.from === from && other.to === to && other.port === port;

export const connectionKey = ({ from, to, port }: ServiceEdge): string => `${from} → ${to}:${port}`;
export const edgeText = ({ from, to, port }: Pick<ServiceEdge, 'from' | 'to'> & { port?: number }): string =>
  port === 0 ? from : `${from} → ${to}`;

/** Normalizes a connection's name, so that `api->store`, `api → store` and `API -> Store` compare equal. */
export const normalizeEdge = (text: string): string =>
  text
    .toLowerCase()
    .replaceAll(/[()]/g, '')
    .replace(/\s*(?:->|→)\s*/, '→')
    .trim();

/**
 * Matches what the user named: a connection (`api -> store`, `api -> store:9000`), or a service with all of its
 * connections (`api`). A service's own checks go with any of its connections. An empty list matches all.
 */
export function edgeFilter(names: readonly string[]): (edge: ServiceEdge) => boolean {
  const selected = new Set(names.map(normalizeEdge));
  const callers = new Set([...selected].map((name) => name.replace(/→.*/, '')));
  return (edge) =>
    selected.size === 0 ||
    (isService(edge) && callers.has(normalizeEdge(edge.from))) ||
    [edgeText(edge), connectionKey(edge), ...(edge.to === OUTSIDE ? [] : [edge.from])].some((name) =>
      selected.has(normalizeEdge(name)),
    );
}
