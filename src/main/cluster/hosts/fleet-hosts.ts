/**
 * Manages the remote hosts listed in the data folder, each with its engine. The hosts and this machine form a Docker
 * Swarm, which provides the overlay network. Orrery removes a machine from the Swarm only if Orrery added it.
 * hosts.json therefore records whether Orrery created the Swarm (`isOwnSwarm`), and whether it added each host
 * (`hasJoined`).
 */
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { HostRequest, HostState, RemainingSwarmHost } from '#contract/inputs.ts';
import { findingInEnglish, type MachineCheck } from '#core/shared/doctor/findings.ts';
import { HOME_HOST } from '#core/shared/state/node-names.ts';
import { examineHost } from './examine-host.ts';
import { readHosts, writeHosts, type HostEntry, type HostFile } from './host-file.ts';
import {
  localAddressFor,
  containersDependingOnSwarm,
  ensureSwarm,
  removeMember,
  joinSwarm,
  leaveSwarm,
  swarmState,
} from './swarm.ts';
import { connectDocker, pingDocker, type DockerClient } from '../../shared/engine/docker/docker-engine-client.ts';
import { DockerEngine, type DockerEngineOptions } from '../../shared/engine/docker/docker-engine.ts';
import { LABEL_PREFIX } from '../../shared/engine/engine-names.ts';
import type { NodeRef, RemoteHosts } from '../../shared/engine/engine.ts';
import { FleetHost } from './fleet-host.ts';
import { addressOf, certificatesOf, dockerOf, engineIdOf, FIRST_RESPONSE_TIMEOUT_MS } from './host-docker.ts';

/** Ping timeout for a host that has responded before. */
const PING_LIMIT_MS = 3_000;

export type FleetHostsOptions = {
  /** Path of hosts.json, which lists the remote hosts. */
  file: string;
  /** Options of the panel's own engine. */
  docker: DockerEngineOptions;
  /** Builds the image on the local engine; resolves to its tag. */
  tag(): Promise<string>;
  /**
   * Returns the ids of this panel's clusters, including stopped ones. Only these clusters are ever removed from a host.
   */
  clusters(): string[];
};

export class FleetHosts implements RemoteHosts {
  /** Called when a host recovers. */
  onBack: (host: FleetHost) => Promise<void> = () => Promise.resolve();
  readonly #options: FleetHostsOptions;
  readonly #hosts = new Map<string, FleetHost>();
  readonly #addListeners = new Set<(host: FleetHost) => unknown>();
  readonly #lossListeners = new Set<(host: FleetHost) => unknown>();
  /** Client of the Docker engine on the panel's own machine. */
  readonly #home: DockerClient;
  /** The Docker engine ID of each host, by host name. Set once `#identify` has verified the host. */
  readonly #engineIds = new Map<string, string>();
  /**
   * Hosts that point to the same Docker engine as an earlier host. Maps each duplicate's name to the earlier host's
   * name.
   */
  readonly #duplicates = new Map<string, string>();
  #file: HostFile;

  constructor(options: FleetHostsOptions) {
    this.#options = options;
    this.#home = connectDocker(options.docker.candidate.target);
    this.#file = readHosts(options.file);
    for (const entry of this.#file.hosts) this.#hosts.set(entry.name, this.#open(entry));
  }

  get all(): FleetHost[] {
    return [...this.#hosts.values()];
  }

  /** Names of the available hosts. */
  get ready(): string[] {
    return this.all.filter(({ trouble }) => trouble === null).map(({ name }) => name);
  }

  /** Returns the host with this name. Throws not-found if there is none. */
  get(name: string): FleetHost {
    return this.#hosts.get(name) ?? throwUnknownHost(name);
  }

  #entry(name: string): HostEntry {
    return this.#file.hosts.find((hostEntry) => hostEntry.name === name) ?? throwUnknownHost(name);
  }

  /** Returns a node's remote host, or null for a local node. Throws not-found if the host was removed. */
  of({ host }: NodeRef): FleetHost | null {
    return host === undefined || host === HOME_HOST ? null : this.get(host);
  }

  /** Calls `listener` for each added host. Returns a disposer. */
  onAdded(listener: (host: FleetHost) => unknown): () => void {
    this.#addListeners.add(listener);
    return () => this.#addListeners.delete(listener);
  }

  /** Calls `listener` when a host becomes unreachable. Returns a disposer. */
  onLost(listener: (host: FleetHost) => unknown): () => void {
    this.#lossListeners.add(listener);
    return () => this.#lossListeners.delete(listener);
  }

  async list(): Promise<HostState[]> {
    await Promise.all(this.all.map((host) => host.probe()));
    return this.#file.hosts.map(({ name, docker, address }) => ({
      name,
      docker,
      address,
      trouble: this.get(name).trouble,
    }));
  }

  /** Adds a host and joins it to the Swarm. On failure, rolls back and rejects with host-unfit or host-unavailable. */
  async add({ name, docker, address: requestedAddress }: HostRequest): Promise<MachineCheck[]> {
    const unfit = (reason: string) => new OrreryError('host-unfit', { host: name, reason });
    if (name === HOME_HOST || this.#hosts.has(name)) throw unfit('there is a host of that name already');
    const certificates = certificatesOf(process.env);
    const { url, target } = dockerOf({ name, docker, certificates });
    const client = connectDocker(target);
    let entry: HostEntry | null = null;
    let host: FleetHost | null = null;
    try {
      const engineId = await engineIdOf(client, name);
      const duplicate = await this.#duplicateOf(engineId);
      if (duplicate !== null) throw unfit(duplicateEngineReason(duplicate));
      const address = requestedAddress ?? (await addressOf(name, url));
      const isNewSwarm = await ensureSwarm(this.#home, await localAddressFor(address));
      if (isNewSwarm) this.#save({ ...this.#file, isOwnSwarm: true });
      entry = { name, docker, certificates, engine: engineId, address, hasJoined: false };
      entry.hasJoined = await joinSwarm(this.#home, client, name, address);
      host = this.#open(entry);
      await host.call((engine) => engine.prepare(() => undefined));
      const checks = await this.#examine(client, entry);
      const failedChecks = checks.filter(({ ok }) => ok === false);
      if (failedChecks.length > 0) {
        // With an empty list of clusters, `clean` removes only unused images, such as the one just copied.
        await host.call((engine) => engine.clean([]));
        throw unfit(failedChecks.map(describeFailedCheck).join(' '));
      }
      this.#save({ ...this.#file, hosts: [...this.#file.hosts, entry] });
      this.#hosts.set(name, host);
      for (const listener of this.#addListeners) listener(host);
      return checks;
    } catch (error) {
      await host?.engine.close();
      const joinedAddress = entry?.hasJoined === true ? entry.address : null;
      // `leaveSwarm` returns the containers that depend on the Swarm. If there are any, the host stays in it.
      const dependents = joinedAddress === null ? [] : await leaveSwarm(client).catch(() => []);
      await this.#endSwarm(dependents.length === 0 ? joinedAddress : null);
      throw error;
    } finally {
      client.close();
    }
  }

  /**
   * Returns the name of the host whose Docker engine has this ID, or null if there is none.
   * @param before a host name; if set, only hosts that were added before that host are considered
   */
  async #duplicateOf(engineId: string, before?: string): Promise<string | null> {
    if (engineId === (await engineIdOf(this.#home, HOME_HOST))) return HOME_HOST;
    for (const hostEntry of this.#file.hosts) {
      if (hostEntry.name === before) return null;
      await this.get(hostEntry.name).probe();
      // Prefer the ID that a probe has verified to the one saved in hosts.json.
      if (engineId === (this.#engineIds.get(hostEntry.name) ?? hostEntry.engine)) return hostEntry.name;
    }
    return null;
  }

  /**
   * Reads and records a host's engine ID. Rejects if an earlier host has the same engine. Otherwise that engine's nodes
   * would be listed twice, and Orrery would remove them as duplicates.
   */
  async #identify(entry: HostEntry): Promise<void> {
    const client = connectDocker(dockerOf(entry).target);
    try {
      const engineId = await engineIdOf(client, entry.name);
      this.#duplicates.delete(entry.name);
      const duplicate = await this.#duplicateOf(engineId, entry.name);
      if (duplicate !== null) {
        this.#duplicates.set(entry.name, duplicate);
        throw new OrreryError('host-unfit', { host: entry.name, reason: duplicateEngineReason(duplicate) });
      }
      this.#engineIds.set(entry.name, engineId);
    } finally {
      client.close();
    }
  }

  /**
   * Recreates the Swarm if this machine's address has changed. Call it only while no cluster is running. Does nothing
   * if Orrery did not create the Swarm, or if other containers depend on the Swarm.
   */
  async recreateSwarmIfMoved(): Promise<void> {
    const [first] = this.#file.hosts;
    if (first === undefined || !this.#file.isOwnSwarm) return;
    const address = await localAddressFor(first.address);
    if ((await swarmState(this.#home)).NodeAddr === address) return;
    if ((await containersDependingOnSwarm(this.#home)).length > 0) return;
    for (const entry of this.#file.hosts.filter(({ hasJoined }) => hasJoined)) await this.#atHost(entry, leaveSwarm);
    await leaveSwarm(this.#home);
    await ensureSwarm(this.#home, address);
    for (const entry of this.#file.hosts)
      await this.#atHost(entry, (client) => joinSwarm(this.#home, client, entry.name, entry.address));
  }

  /** Runs `work` on a host and ignores errors. If `work` fails, the problem surfaces when the host is next used. */
  async #atHost(entry: HostEntry, work: (client: DockerClient) => Promise<unknown>): Promise<void> {
    const client = connectDocker(dockerOf(entry).target);
    await work(client).catch(() => undefined);
    client.close();
  }

  async examine(name: string): Promise<MachineCheck[]> {
    const entry = this.#entry(name);
    const client = connectDocker(dockerOf(entry).target);
    try {
      await engineIdOf(client, name);
      return await this.#examine(client, entry);
    } finally {
      client.close();
    }
  }

  async #examine(client: DockerClient, { name, address }: HostEntry): Promise<MachineCheck[]> {
    const home = { client: this.#home, address: await localAddressFor(address) };
    const labels = { [`${this.#options.docker.labelPrefix ?? LABEL_PREFIX}.cluster`]: 'check' };
    return examineHost(home, { name, address, client }, { image: await this.#options.tag(), labels });
  }

  /**
   * Removes a host, and everything that this panel created on it. With `isForced`, does so even if the host has nodes
   * or volumes, or is unreachable. Resolves to the machines that must stay in the Docker Swarm because other containers
   * depend on it.
   */
  async remove(name: string, isForced: boolean): Promise<RemainingSwarmHost[]> {
    const entry = this.#entry(name);
    const host = this.get(name);
    await host.probe();
    // A duplicate host points to the same engine as a host that was added earlier. The engine's nodes belong to the
    // earlier host, so they do not block this removal.
    const isDuplicate = this.#duplicates.has(name);
    if (!isForced && !isDuplicate) await this.#checkEmpty(host);
    let dependents: string[] = [];
    if (host.trouble === null) {
      await host.call((engine) => engine.clean(this.#options.clusters()));
      if (entry.hasJoined) {
        const client = connectDocker(dockerOf(entry).target);
        dependents = await leaveSwarm(client).finally(() => client.close());
      }
    }
    this.#hosts.delete(name);
    await host.engine.close();
    this.#save({ ...this.#file, hosts: this.#file.hosts.filter((hostEntry) => hostEntry !== entry) });
    const hasLeft = entry.hasJoined && !isDuplicate && dependents.length === 0;
    const localDependents = await this.#endSwarm(hasLeft ? entry.address : null);
    const remaining = [
      { host: name, containers: dependents },
      { host: HOME_HOST, containers: localDependents },
    ];
    return remaining.filter(({ containers }) => containers.length > 0);
  }

  async close(): Promise<void> {
    this.#home.close();
    await Promise.all(this.all.map(({ engine }) => engine.close()));
  }

  async #checkEmpty(host: FleetHost): Promise<void> {
    let [nodes, volumes] = [0, 0];
    for (const cluster of this.#options.clusters()) {
      const left = await host.call((engine) => engine.leftovers(cluster));
      nodes += left.nodes;
      volumes += left.volumes;
    }
    if (nodes + volumes === 0) return;
    const reason = `${host.name} has ${nodes} nodes and ${volumes} volumes of clusters. Remove these first, or force it to lose them`;
    throw new OrreryError('node-busy', { reason });
  }

  /**
   * Makes this machine leave the Swarm, if Orrery created the Swarm and no remote host remains. If containers still
   * depend on the Swarm, the machine stays in it, and leaving is retried when the next host is removed.
   * @param gone address of a member that has left, to be removed from the Swarm
   * @returns the containers that prevent leaving
   */
  async #endSwarm(gone: string | null): Promise<string[]> {
    if (gone !== null) await removeMember(this.#home, gone);
    if (!this.#file.isOwnSwarm || this.#file.hosts.length > 0) return [];
    const dependents = await leaveSwarm(this.#home);
    if (dependents.length === 0) this.#save({ ...this.#file, isOwnSwarm: false });
    return dependents;
  }

  #save(file: HostFile): void {
    writeHosts(this.#options.file, file);
    this.#file = file;
  }

  #open(entry: HostEntry): FleetHost {
    const { name, docker } = entry;
    const imageFrom = { client: this.#home, tag: this.#options.tag };
    const open = (candidate: DockerEngineOptions['candidate']) =>
      new FleetHost({
        name,
        engine: new DockerEngine({ ...this.#options.docker, candidate, imageFrom }),
        ping: async () =>
          pingDocker(dockerOf(entry).target, this.#engineIds.has(name) ? PING_LIMIT_MS : FIRST_RESPONSE_TIMEOUT_MS),
        identify: () => this.#identify(entry),
        onLost: (lost) => this.#lossListeners.forEach((listener) => listener(lost)),
        onRecovered: (recovered) => void this.onBack(recovered).catch(() => undefined),
      });
    try {
      return open(dockerOf(entry));
    } catch (error) {
      // The host's address cannot be resolved, for example because its docker context was deleted. Mark the host as
      // lost instead of throwing, so that the other hosts stay usable.
      const because = String(toOrreryError(error).details['reason']);
      const host = open({ url: docker, because, target: { socketPath: docker } });
      host.markLost(because);
      return host;
    }
  }
}

/** What a failed check found, followed by its remedy if it has one. */
function describeFailedCheck({ found, fix }: MachineCheck): string {
  const finding = `${findingInEnglish(found)}.`;
  return fix ? `${finding} ${findingInEnglish(fix)}` : finding;
}

function duplicateEngineReason(duplicate: string): string {
  const location = duplicate === HOME_HOST ? 'this machine, which runs nodes anyway' : `the host ${duplicate}`;
  return (
    `its Docker engine is that of ${location}. If it is a copy of that machine, delete /var/lib/docker/engine-id on it ` +
    'and restart its Docker, to give it an ID of its own'
  );
}

function throwUnknownHost(name: string): never {
  throw new OrreryError('not-found', { what: `The host ${name}` });
}
