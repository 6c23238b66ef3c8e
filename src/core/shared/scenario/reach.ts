/** Lists what a scenario starts and where it sends requests, so that the user can approve it. */
import { withRequests } from '../guarantees/built-in-guarantees.ts';
import { setupRequestsOf } from '../guarantees/guarantee.ts';
import { requestsOf } from '../guarantees/request-text.ts';
import { parseTargetAddress, protocolOfTarget } from '../guarantees/target-address.ts';
import { isDatabase } from '../guarantees/validate-requests.ts';
import { parseAddress, remoteHostOf } from '../load/remote-host.ts';
import { isRoleName } from '../faults/role-targets.ts';
import { isProject, targetOf, type Scenario } from './scenario-schema.ts';

/** A host (with its port) and the requests that the scenario sends to it, such as `PUT /settings/{key}`. */
export type Destination = { host: string; hostname: string; requests: string[] };

export type Reach = {
  /** The Compose project that the scenario starts, as named in the file; null for a built-in cluster. */
  project: string | null;
  /** Destinations on this machine that the scenario does not start itself. */
  local: Destination[];
  remote: Destination[];
};

export function scenarioTargetsOf({ open, load, expect }: Pick<Scenario, 'open' | 'load' | 'expect'>): Reach {
  const project = isProject(open) ? open.project : null;
  const outgoing = [...loadRequests(load), ...guaranteeRequests(expect)].flatMap(({ address, request }) => {
    const url = outsideUrl(address, project !== null);
    return url === null ? [] : [{ url, request }];
  });
  const byHost = [...Map.groupBy(outgoing, ({ url }) => new URL(url).host)];
  const destinations = (isRemote: boolean): Destination[] =>
    byHost
      .filter(([, hostRequests]) => hostRequests.some(({ url }) => remoteHostOf(url) !== null) === isRemote)
      .map(([host, hostRequests]) => ({
        host,
        hostname: host.replace(/:\d+$/, ''),
        requests: [...new Set(hostRequests.map(({ request }) => request))],
      }));
  return { project, local: destinations(false), remote: destinations(true) };
}

/**
 * Whether the user must approve the scenario before it runs. That is the case if it touches anything other than a
 * built-in cluster.
 */
export const needsConsent = ({ project, local, remote }: Reach): boolean =>
  project !== null || local.length + remote.length > 0;

/** Describes what the scenario does, as phrases that follow its file name: "starts the containers of …". */
export const describeReach = ({ project, local, remote }: Reach): string[] => [
  ...(project === null ? [] : [`starts the containers of the Compose project ${project}`]),
  ...local.map(({ host, requests }) => `sends ${requests.join(', ')} to ${host}, which it does not start itself`),
  ...remote.map(({ host, requests }) => `sends ${requests.join(', ')} to ${host}, another machine`),
];

type OutgoingRequest = { address: string; request: string };

function loadRequests(load: Scenario['load']): OutgoingRequest[] {
  const target = load === undefined ? null : targetOf(load);
  if (load === undefined || target?.kind !== 'http') return [];
  return [{ address: load.target, request: `${target.method} ${new URL(target.url).pathname}` }];
}

const guaranteeRequests = ({ guarantees, broken }: Scenario['expect']): OutgoingRequest[] =>
  [...guarantees, ...broken].flatMap((guarantee) => {
    const { write, read } = requestsOf(withRequests(guarantee));
    const requests = [...setupRequestsOf(guarantee), write.request, read.request];
    return [guarantee.target].flat().flatMap((address) => requests.map((request) => ({ address, request })));
  });

/**
 * Returns the URL of an address outside the system under test; null for the master, the headnode or a project service.
 * Service names are unknown until the project is open. A URL such as `http://web:8000` (with a port, and no dot in the
 * host name) is therefore assumed to name a service.
 */
function outsideUrl(address: string, isOfProject: boolean): string | null {
  // Database targets are never external, because they are called only from inside the project's network.
  if (isDatabase(protocolOfTarget(address))) return null;
  if (isOfProject && isRoleName(parseTargetAddress(address)?.host ?? '')) return null;
  const hasScheme = /^\w+:\/\//.test(address);
  const url = hasScheme ? address : parseAddress(address);
  if (url === null || !URL.canParse(url)) return null;
  const { hostname, port } = new URL(url);
  const isRemoteWithPort = port !== '' && remoteHostOf(url) !== null;
  // An address without a scheme, such as `my.app:8000`, may name a service even though it contains dots.
  const looksLikeServiceName = !hasScheme || !/[.:]/.test(hostname);
  const isService = isOfProject && isRemoteWithPort && looksLikeServiceName;
  return isService ? null : url;
}
