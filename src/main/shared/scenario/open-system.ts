/** Opens and closes a scenario's cluster or project, and resolves addresses in it. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError } from '#protocol/errors.ts';
import type { Client, OpenProjectInput } from '#contract/contract.ts';
import { type ClusterSnapshot, isDown } from '#core/shared/state/cluster-snapshot.ts';
import { isPublishedAt, serviceAddressProblem } from '#core/shared/input/request-targets.ts';
import { containerRouteOf, nodeNamed } from '#core/shared/guarantees/container-route.ts';
import type { GuaranteeProtocol } from '#core/shared/guarantees/target-address.ts';
import { asLocalhost, parseAddress, remoteHostOf } from '#core/shared/load/remote-host.ts';
import { isProject, SERVICE_ADDRESS, type Scenario } from '#core/shared/scenario/scenario-schema.ts';
import type { ClusterSettings } from '#core/shared/scenario/step-schema.ts';
import { startAndWait } from '../system/wait-for.ts';
import { type Connection, containerConnection, hostConnection } from '../guarantees/connection.ts';
import { probe } from '../system/http-client.ts';

const READY_TIMEOUT_MS = 30_000;
const READY_POLL_MS = 100;
/** Statuses from a proxy whose backend is not up yet. */
const GATEWAY_ERRORS = [502, 503, 504];

/** Resolves when all nodes are ready. `folder` is the base for the scenario's relative paths; null if unknown. With `onCopy`, a copy of its project is opened. */
export async function openSystem(
  client: Client,
  open: Scenario['open'],
  { folder, signal, onCopy }: { folder: string | null; signal: AbortSignal; onCopy?: boolean | undefined },
): Promise<void> {
  if (isProject(open)) {
    const project = toOpenProjectInput(open.project, folder);
    await (onCopy
      ? client.call('copy.open', { project }, { signal })
      : client.call('projects.open', project, { signal }));
    return;
  }
  const { engine, workers, datanodes, store, autoscaler, ...settings } = open;
  const master = autoscaler === undefined ? {} : { master: { autoscaler } };
  await startAndWait(client, { engine, workers, datanodes, store, disposable: 'always', ...master }, signal);
  await applySettings(client, settings, signal);
}

export type ScenarioProjects = {
  /** Throws if the project is missing or its Compose file is invalid. */
  validate(client: Client, request: OpenProjectInput): Promise<void>;
  isRunning(client: Client, request: OpenProjectInput): Promise<boolean>;
  exampleFolder(name: string, home: string): string | null;
};

/** A project that the user is running has data that a scenario's writes and faults must not touch. */
export async function needsCopy(
  client: Client,
  open: Scenario['open'],
  folder: string | null,
  projects: ScenarioProjects,
): Promise<boolean> {
  try {
    return isProject(open) && (await projects.isRunning(client, toOpenProjectInput(open.project, folder)));
  } catch {
    // Opening the project reports that.
    return false;
  }
}

/** A dry run of `openSystem`: throws if the runtime or the project is missing, or the Compose file is invalid. */
export async function checkCanOpen(
  client: Client,
  open: Scenario['open'],
  folder: string | null,
  projects: ScenarioProjects,
): Promise<void> {
  if (!isProject(open)) {
    // The call's result is unused; it rejects if Docker is not available.
    if (open.engine === 'docker') await client.call('projects.list', undefined);
    return;
  }
  const request = toOpenProjectInput(open.project, folder);
  await projects.validate(client, request);
}

/**
 * Waits until a service responds over HTTP. This is needed because Compose returns as soon as the containers have
 * started. Returns normally on timeout, because the load test's own errors will explain the problem better.
 */
export async function waitForHttpResponse(url: string, signal: AbortSignal): Promise<void> {
  const { origin } = new URL(url);
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(READY_TIMEOUT_MS)]);
  while (!deadline.aborted) {
    const { status } = await probe(origin, 'GET', deadline);
    if (status !== null && !GATEWAY_ERRORS.includes(status)) return;
    await delay(READY_POLL_MS);
  }
}

/** Treats `project` as a path if that path exists, and otherwise as a project name. A relative path needs `folder`. */
export function toOpenProjectInput(project: string, folder: string | null): OpenProjectInput {
  if (folder === null && !path.isAbsolute(project)) {
    const looksLikePath = /^\.|[\\/]/.test(project);
    if (!looksLikePath) return { name: project };
    const reason = 'the folder of the scenario is not known, so the full path is needed';
    throw new OrreryError('project-not-found', { path: project, reason });
  }
  const location = path.resolve(folder ?? '', project);
  return existsSync(location) ? { path: location } : { name: project };
}

/**
 * Undoes `openSystem`: stops the built-in cluster, or returns the project to its earlier state. `keepAs` keeps the
 * built-in cluster's data under that name.
 */
export async function closeSystem(client: Client, { keepAs }: { keepAs?: string | null } = {}): Promise<void> {
  const { phase, project } = await client.call('cluster.picture', undefined);
  if (phase === 'none' || phase === 'stopped') return;
  if (project === null) await client.call('cluster.stop', { keepAs });
  else await client.call('projects.close', { then: 'as-before' });
}

export async function applySettings(
  client: Client,
  { balancer, detector, autoscaler }: ClusterSettings,
  signal: AbortSignal,
): Promise<void> {
  if (balancer !== undefined) await client.call('balancer.set', { policy: balancer }, { signal });
  if (detector !== undefined) await client.call('detector.set', detector, { signal });
  if (autoscaler !== undefined) await client.call('autoscaler.set', autoscaler, { signal });
}

/**
 * Resolves an address in a scenario to a URL. The address is `master` or `headnode` of the built-in cluster, a project
 * service with its port (`web:8000/path`), or a plain URL or host. Throws `bad-usage` if the service does not publish
 * that port, and `remote-target` for a remote host that is not in `allowed`.
 */
export function resolveUrl(snapshot: ClusterSnapshot, address: string, allowed: AllowedHosts = []): string {
  const url = findUrl(snapshot, address);
  const host = URL.canParse(url) ? remoteHostOf(url) : null;
  if (host !== null) requireAllowedHosts([host], allowed);
  return onCopy(url, snapshot);
}

/** While a copy is open, a local URL with the original's port must not reach the original. */
function onCopy(address: string, { nodes }: ClusterSnapshot): string {
  const url = URL.parse(address);
  const port = Number(url?.port || (url?.protocol === 'https:' ? 443 : 80));
  const relayed = nodes.flatMap(({ service }) => service?.ports ?? []).find(({ original }) => original === port);
  if (url === null || relayed === undefined || remoteHostOf(address) !== null) return address;
  url.port = String(relayed.host);
  return url.href;
}

/**
 * Connects a client of a guarantee test to its target. Throws `bad-usage` or `remote-target` for an unusable address,
 * and `role-unresolved` if no node has the store role that the target names.
 */
export async function connectToTarget(
  client: Client,
  { target, protocol, connectedTo }: { target: string; protocol: GuaranteeProtocol; connectedTo: string | null },
  allowed: AllowedHosts = [],
): Promise<Connection> {
  const snapshot = await client.call('cluster.picture', undefined);
  const route = containerRouteOf(snapshot, target, protocol, connectedTo);
  return route === null ? hostConnection(resolveUrl(snapshot, target, allowed)) : containerConnection(client, route);
}

/** Extracts the service or container names from addresses such as `web:8000`. Skips plain URLs and hosts. */
export const containerNamesIn = (addresses: readonly string[]): string[] =>
  addresses.flatMap((address) => (parseAddress(address) === null ? (SERVICE_ADDRESS.exec(address)?.[1] ?? []) : []));

export type AllowedHosts = readonly string[] | 'all';

/** Throws `remote-target` if one of the remote `hosts` is not allowed. */
export function requireAllowedHosts(hosts: readonly string[], allowed: AllowedHosts): void {
  const host = allowed === 'all' ? undefined : hosts.find((candidate) => !allowed.includes(candidate));
  if (host !== undefined) throw new OrreryError('remote-target', { host });
}

/** Tries, in order: a monitor of the built-in cluster, a service's published port, and a plain URL or host. */
function findUrl({ endpoints, nodes, project }: ClusterSnapshot, address: string): string {
  if (project === null && endpoints !== null && (address === 'master' || address === 'headnode'))
    return endpoints[address];
  // For example, `redis://user:pass@cache:6379/0` has the scheme `redis`, the credentials `user:pass@`, and the rest
  // `cache:6379/0`, which holds a service name, a port and a path.
  const [, scheme, credentials = '', rest = ''] = /^(?:(\w+):\/\/([^/]*@)?)?(.*)$/.exec(address) ?? [];
  const [, name, port, urlPath = ''] = SERVICE_ADDRESS.exec(rest) ?? [];
  const node = name === undefined ? undefined : nodeNamed(nodes, name);
  const ports = node?.service?.ports ?? [];
  // Also accept the published host port, which users know from their browser.
  const published =
    ports.find(({ container }) => container === Number(port)) ?? ports.find((one) => isPublishedAt(one, Number(port)));
  if (published !== undefined) return `${scheme ?? 'http'}://${credentials}127.0.0.1:${published.host}${urlPath}`;
  // No published port matches. If the address names a service, throw the reason why it is unusable. Otherwise treat it
  // as a plain URL or host.
  if (node !== undefined && isDown(node)) throw new OrreryError('bad-usage', { reason: `${name} is down` });
  const problem = serviceAddressProblem(address, nodes);
  if (problem !== null) throw new OrreryError('bad-usage', { reason: problem });
  if (scheme !== undefined) return asLocalhost(address);
  const parsedUrl = node === undefined ? parseAddress(address) : null;
  if (parsedUrl !== null) return parsedUrl;
  const unreachable = (reason: string): OrreryError =>
    new OrreryError('bad-usage', { reason: `${address} cannot be reached: ${reason}` });
  if (name === undefined) throw unreachable('write it like web:8000/orders');
  if (node === undefined) throw unreachable(`there is no service ${name}`);
  throw unreachable(`${name} publishes no port ${port}`);
}
