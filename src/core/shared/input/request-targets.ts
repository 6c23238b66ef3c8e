/** Finds the service and port of the project that a request is for. */
import { isOwnHost } from '#protocol/own-addresses.ts';
import type { ServicePort } from '../services/project.ts';
import type { NodeSnapshot } from '../state/cluster-snapshot.ts';
import { splitAddress, type RequestSpec } from './request-spec.ts';

type ProjectNode = Pick<NodeSnapshot, 'node' | 'service'>;

/**
 * The service and container port that a request is for. If the target is a local port that the project does not
 * publish, `service` is null and `port` is that local port.
 */
export type RequestTarget = { service: string | null; port: number };

const nameOf = ({ node, service }: ProjectNode): string => service?.service || node;
const tcpPorts = ({ service }: ProjectNode) => (service?.ports ?? []).filter(({ protocol }) => protocol === 'tcp');

/** Whether users know a port by this host port. In a sandbox, the original's means the copy's. */
export const isPublishedAt = ({ host, original }: ServicePort, port: number): boolean =>
  port === host || port === original;

/** Whether the address names this machine rather than a service. */
export const isLocalAddress = (host: string): boolean => host === '' || host === '::1' || isOwnHost(host);

/** An IP address as the host of a URL. */
export const urlHostOf = (address: string): string => (address.includes(':') ? `[${address}]` : address);

/** Returns the target, or the reason why the request cannot be sent to the project. */
export function findTarget(
  request: Pick<RequestSpec, 'address' | 'source'>,
  nodes: readonly ProjectNode[],
): RequestTarget | { problem: string } {
  const { scheme, host, port: typedPort } = splitAddress(request.address);
  const port = Number(typedPort ?? (scheme === 'https' ? 443 : 80));
  const published = nodes.flatMap((node) => tcpPorts(node).map((mapping) => ({ ...mapping, node })));
  const choices = [...new Set(published.map(({ node, container }) => `${nameOf(node)}:${container}`))].join(', ');
  const hint = choices === '' ? 'the project publishes no port' : `the project publishes ${choices}`;
  // Several services can publish the same port number, each on another address.
  const isAtHost = ({ address = '127.0.0.1' }: ServicePort): boolean => [address, urlHostOf(address)].includes(host);
  if (isLocalAddress(host) || published.some(isAtHost)) {
    const samePort = published.filter((mapping) => isPublishedAt(mapping, port));
    const match = samePort.find(isAtHost) ?? samePort.find(({ address }) => address === undefined) ?? samePort[0];
    if (match !== undefined) return { service: match.node.node, port: match.container };
    // The project does not publish this port. Allow it if the user typed the address, because it may be a local
    // frontend that calls the project. Also allow it if a service uses the host's network, because such a service needs
    // no published port.
    const isAllowed = request.source === 'line' || nodes.some(({ service }) => service?.hostNetwork);
    return isAllowed && isLocalAddress(host)
      ? { service: null, port }
      : { problem: `port ${port} does not belong to the project; ${hint}` };
  }
  const isNamed = (node: ProjectNode): boolean =>
    [node.node, nameOf(node)].some((name) => name.toLowerCase() === host.toLowerCase());
  if (!nodes.some(isNamed)) return { problem: `${host} is not a service of the project; ${hint}` };
  const servicePorts = published.filter(({ node }) => isNamed(node));
  // Look for the container port first. Also accept the published host port, which users know from their browser.
  const match =
    servicePorts.find((mapping) => mapping.container === port) ??
    servicePorts.find((mapping) => isPublishedAt(mapping, port));
  if (match !== undefined) return { service: match.node.node, port: match.container };
  return {
    problem: `${typedPort === null ? `the port of ${host} is missing` : `${host} publishes no port ${port}`}; ${hint}`,
  };
}

/**
 * Returns why the service that an address names cannot be reached. Returns null if the service is reachable, or if the
 * address names no service.
 */
export function serviceAddressProblem(address: string, nodes: readonly ProjectNode[]): string | null {
  const { host } = splitAddress(address);
  if (!nodes.some((node) => node.service !== undefined && (node.node === host || nameOf(node) === host))) return null;
  const target = findTarget({ address, source: 'line' }, nodes);
  return 'problem' in target ? target.problem : null;
}

/**
 * Returns the host port at which a target is currently published; null while the target is down. The port can change on
 * a restart.
 */
export const hostPortOf = (target: RequestTarget, nodes: readonly ProjectNode[]): number | null =>
  target.service === null ? target.port : (mappingOf(target, nodes)?.host ?? null);

/** The host of a URL that reaches a target; null unless its port is published on another address than 127.0.0.1. */
export function publishedHostOf(target: RequestTarget, nodes: readonly ProjectNode[]): string | null {
  const address = mappingOf(target, nodes)?.address;
  return address === undefined ? null : urlHostOf(address);
}

export function mappingOf({ service, port }: RequestTarget, nodes: readonly ProjectNode[]): ServicePort | undefined {
  const replicas = nodes.filter((node) => node.node === service || nameOf(node) === service);
  return replicas.flatMap(tcpPorts).find(({ container }) => container === port);
}
