/** Finds the containers of a project that run a database which Orrery can track, with the ports and logins to try. */
import type { Login } from '#protocol/store-client.ts';
import type { ReadableSystem } from '#protocol/store-reading.ts';
import type { ProjectContainer, ContainerLaunch } from '#core/shared/services/container.ts';
import { isLoginVariable } from '#core/compose/failover/launch.ts';
import {
  READABLE_PROGRAMS,
  readableSystemsIn,
  redisPortsIn,
  unreadableProductIn,
} from '#core/compose/failover/programs.ts';
import { storeLogins, isStoreVariable, systemExpectedAt } from '#core/compose/failover/store-logins.ts';
import type { ProjectStores, StoreProject } from './project-stores.ts';

export type ReadableProject = StoreProject & { readonly stores: ProjectStores; refresh(): Promise<void> };

export type ReadableServer = {
  node: string;
  service: string;
  system: ReadableSystem;
  logins: Login[];
  titlePorts: number[];
};

type Inspected = { node: string; container: ProjectContainer; launch: ContainerLaunch; processes: string[] };

/** A container that has run this long without a database is not searched again. */
const STARTUP_MS = 60_000;

const isSecret = (variable: string): boolean => isLoginVariable(variable) || isStoreVariable(variable);

const isSentinel = (line: string): boolean => /\[sentinel\]|--sentinel\b|(redis|valkey)-sentinel/.test(line);

export class ReadableServers {
  /** By service, the stores without a reader that `list` has come across. */
  readonly unreadable = new Map<string, string>();
  readonly #project: ReadableProject;
  readonly #given: Login;
  /** By container id. */
  readonly #launches = new Map<string, Promise<ContainerLaunch | null>>();
  readonly #settledProcesses = new Map<string, string[]>();

  constructor(project: ReadableProject, given: Login) {
    this.#project = project;
    this.#given = given;
  }

  /** Includes the servers that are down, as far as their command or their callers reveal them. */
  async list(): Promise<ReadableServer[]> {
    const services = this.#project.containers.filter(({ container }) => !container.oneOff);
    const all = (await Promise.all(services.map((entry) => this.#inspect(entry)))).flat();
    for (const { node, container, processes } of all) {
      const product = unreadableProductIn(processes);
      if (product !== null && readableSystemsIn(processes).length === 0)
        this.unreadable.set(container.service || node, `${product} is not supported`);
    }
    const launches = all.map(({ launch }) => launch);
    const servers = all.flatMap((entry) => this.#systemsOf(entry, launches).map((system) => ({ ...entry, system })));
    return servers.map((server) => {
      const { node, container, system, launch: own, processes } = server;
      const peers = servers.filter((other) => other !== server && other.system === system).map(({ launch }) => launch);
      const others = launches.filter((launch) => launch !== own && !peers.includes(launch));
      const titles = servers.flatMap((one) => (one === server || peers.includes(one.launch) ? one.processes : []));
      const sources = { hosts: this.#hostsOf(server), own, peers, others, processes: titles };
      const logins = storeLogins(system, sources, this.#given);
      const titlePorts = system === 'redis' ? redisPortsIn(processes.filter((line) => !isSentinel(line))) : [];
      return { node, service: container.service || node, system, logins, titlePorts };
    });
  }

  /** The default port if the container listens on it. Only otherwise do its other ports get the system's messages. */
  portsOf({ node, system, titlePorts }: ReadableServer): number[] {
    if (titlePorts.some((port) => port > 0)) return [...new Set(titlePorts)];
    const { taps, stores } = this.#project;
    const listening = taps.listeningPorts(stores.networkOwner(node)) ?? [];
    const [usual = 0] = READABLE_PROGRAMS[system].ports;
    return listening.length === 0 || listening.includes(usual) ? [usual] : listening.toSorted((a, b) => a - b);
  }

  #systemsOf(entry: Inspected, launches: readonly ContainerLaunch[]): ReadableSystem[] {
    const { container, launch, processes } = entry;
    if (container.state === 'running' || container.state === 'paused')
      return readableSystemsIn(processes.filter((line) => !isSentinel(line)));
    if (launch.command.some(isSentinel)) return [];
    // The program is the command itself, or the argument of an entrypoint script.
    const [first = '', second = ''] = launch.command;
    const named = readableSystemsIn(/entrypoint/.test(first) ? [second] : [first]);
    return named.length > 0 ? named : [systemExpectedAt(this.#hostsOf(entry), launches) ?? []].flat();
  }

  #hostsOf({ container, launch }: Inspected): string[] {
    return [container.service, container.containerName, ...container.addresses, ...(launch.aliases ?? [])];
  }

  /** Empty if the container has just been removed. */
  async #inspect({ node, container }: StoreProject['containers'][number]): Promise<Inspected[]> {
    const { stores } = this.#project;
    const { id, state, startedAtMs } = container;
    if (!this.#launches.has(id))
      this.#launches.set(
        id,
        stores.launchOf(node, { isSecret }).catch(() => null),
      );
    const isUp = state === 'running' || state === 'paused';
    const processes = this.#settledProcesses.get(id) ?? (isUp ? await stores.processesOf(node) : []);
    const isSettled = readableSystemsIn(processes).length > 0 || Date.now() - startedAtMs > STARTUP_MS;
    if (processes.length > 0 && isSettled) this.#settledProcesses.set(id, processes);
    const launch = await this.#launches.get(id);
    if (!launch) this.#launches.delete(id);
    return launch ? [{ node, container, launch, processes }] : [];
  }
}
