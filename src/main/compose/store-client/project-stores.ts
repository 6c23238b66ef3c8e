/**
 * Access to the databases of an open project, through store clients (helper containers in the project's networks). One
 * shared client detects the databases, polls which members are leaders and followers, and runs single commands.
 * Partition faults do not apply to that client, so it can reach both sides of a partition. Credentials never leave this
 * object and the clients.
 */
import { isIPv4 } from 'node:net';
import { OrreryError } from '#protocol/errors.ts';
import type {
  CommandResult,
  Login,
  MemberStatus,
  StoreCommand,
  StoreServer,
  StoreTarget,
} from '#protocol/store-client.ts';
import type { ProjectContainer, ContainerLaunch } from '#core/shared/services/container.ts';
import { nodesOfStore } from '#core/compose/failover/choose-store.ts';
import { isLoginVariable, loginsFor } from '#core/compose/failover/launch.ts';
import type { Detection, ReplicatedStore, StoreEndpoint } from '#core/compose/failover/store.ts';
import type { DockerStoreClients, StoreClientUse } from '../../shared/engine/docker/docker-engine-store-clients.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import { EventQueue } from '../../shared/engine/event-queue.ts';
import { detectStores, type Candidate, type DetectOptions } from './detect-stores.ts';
import { StoreClient } from './store-client.ts';

/** The parts of a project session that `ProjectStores` needs. */
export type StoreProject = {
  /** `copy` is set if the containers are those of a disposable copy. */
  readonly project: { name: string; copy?: string | undefined };
  readonly engine: ContainerEngine;
  readonly containers: readonly { node: string; container: ProjectContainer }[];
  readonly taps: {
    listeningPorts(node: string): readonly number[] | null;
    ignoreAddresses(addresses: readonly string[]): void;
  };
};

export type RoleUpdate = { atMs: number; members: MemberStatus[] };

const POLL_INTERVAL_MS = 500;

const keyOf = ({ node, port }: StoreEndpoint): string => `${node}:${port}`;
const isUp = ({ state }: ProjectContainer): boolean => state === 'running' || state === 'paused';

export class ProjectStores {
  readonly #session: StoreProject;
  /** The login that each server accepted. */
  readonly #logins = new Map<string, Login>();
  /** The servers for which the user supplied a login. Background detection does not replace these logins. */
  readonly #serversWithUserLogin = new Set<string>();
  readonly #listings = new Map<string, { key: string; processes: string[] }>();
  readonly #clients = new Set<Promise<StoreClient>>();
  readonly #onContainersChanged = new Set<() => void>();
  /** The shared client, and the nodes that it has been asked to reach. */
  #shared: { client: Promise<StoreClient>; nodes: Set<string> } | null = null;
  #lastWatchId = 0;
  #isClosed = false;

  constructor(session: StoreProject) {
    this.#session = session;
  }

  /**
   * Detects stores by probing the running containers. A store client is started only if at least two containers run the
   * same database program.
   */
  async detect(options: DetectOptions = {}): Promise<Detection> {
    if (this.#session.engine.storeClients === undefined) return { stores: [], skipped: [] };
    const running = this.#session.containers.filter(
      ({ container }) => container.state === 'running' && !container.oneOff,
    );
    const candidates = running.map(async ({ node }): Promise<Candidate> => ({
      node,
      addresses: this.addressesOf(node),
      ports: this.#session.taps.listeningPorts(this.networkOwner(node)),
      processes: await this.#serverProcessesOf(node),
    }));
    const { servers, ...detection } = await detectStores(
      {
        candidates: await Promise.all(candidates),
        launchOf: (node) => this.launchOf(node),
        clientFor: (nodes) => this.sharedClient(nodes),
      },
      options,
    );
    const hasUserLogin = Object.keys(options.login ?? {}).length > 0;
    for (const server of servers) {
      if (hasUserLogin) this.#serversWithUserLogin.add(keyOf(server));
      const wouldReplaceUserLogin = !hasUserLogin && this.#serversWithUserLogin.has(keyOf(server));
      if (!wouldReplaceUserLogin) this.#logins.set(keyOf(server), server.login);
    }
    return detection;
  }

  /** Builds the `target` argument of store client calls: the store with its current addresses and credentials. */
  target({ system, group, manager, members, monitors }: ReplicatedStore): StoreTarget {
    const serverAt = (endpoint: StoreEndpoint): StoreServer => ({
      ...endpoint,
      addresses: this.addressesOf(endpoint.node),
      login: this.#logins.get(keyOf(endpoint)) ?? {},
    });
    return { system, group, manager, members: members.map(serverAt), monitors: monitors.map(serverAt) };
  }

  /** Returns the shared store client, after connecting it to the networks of the store's nodes. */
  observer(store: ReplicatedStore): Promise<StoreClient> {
    return this.sharedClient(nodesOfStore(store));
  }

  /** Returns the reason why the store could not fail over from `leader` right now, or null if it could. */
  async failoverBlocker(store: ReplicatedStore, leader: string): Promise<string | null> {
    const client = await this.observer(store);
    return client.call('obstacle', { target: this.target(store), leader }).catch((error: unknown) => {
      if (error instanceof OrreryError && error.code === 'store-call-failed')
        return `a server does not respond (${error.details['reason']})`;
      throw error;
    });
  }

  /**
   * Yields the role (such as leader or follower) of every member whenever one changes. Continues when members restart.
   * Throws `store-client-failed` if the client dies.
   */
  async *watchRoles(
    store: ReplicatedStore,
    signal: AbortSignal,
    intervalMs = POLL_INTERVAL_MS,
  ): AsyncGenerator<RoleUpdate> {
    // The id under which the shared client polls this store and pushes its role updates.
    const watch = (this.#lastWatchId += 1);
    // A 'containers' item means that the container list has changed. If the members' addresses changed too, the watch
    // is restarted.
    const wakeUps = new EventQueue<RoleUpdate | 'containers'>();
    const onContainersChanged = () => wakeUps.push('containers');
    let current: { client: StoreClient; unsubscribe(): void } | null = null;
    // The addresses and logins that the client was last told to poll, as JSON.
    let sentTarget = '';
    this.#onContainersChanged.add(onContainersChanged);
    // Queue a first 'containers' item, which starts the watch.
    onContainersChanged();
    try {
      for await (const update of wakeUps.read(signal)) {
        if (update !== 'containers') {
          yield update;
          continue;
        }
        const target = this.target(store);
        if (JSON.stringify(target) === sentTarget) continue;
        sentTarget = JSON.stringify(target);
        current?.unsubscribe();
        // No member is running, so there is nothing to poll.
        if (target.members.every(({ addresses }) => addresses.length === 0)) {
          yield {
            atMs: Date.now(),
            members: target.members.map(({ node }) => ({ node, role: 'unreachable', upstream: null })),
          };
          continue;
        }
        const client = await this.observer(store);
        current = { client, unsubscribe: this.#forwardRoles(client, watch, wakeUps) };
        await client.call('watch', { watch, target, intervalMs });
      }
    } finally {
      this.#onContainersChanged.delete(onContainersChanged);
      current?.unsubscribe();
      // A null target ends the watch.
      current?.client.call('watch', { watch, target: null, intervalMs }).catch(() => undefined);
    }
  }

  /** Runs one command on any container's port. Credentials that `login` lacks are taken from the container. */
  async execute(
    { login: userLogin, ...endpoint }: StoreEndpoint & { login?: Login },
    command: StoreCommand,
    timeoutMs: number,
  ): Promise<CommandResult> {
    const addresses = this.addressesOf(endpoint.node);
    if (addresses.length === 0)
      return { status: 'not-sent', error: `${endpoint.node} is not running in a Docker network` };
    const client = await this.sharedClient([endpoint.node]);
    const { system } = command;
    const key = keyOf(endpoint);
    if (system !== 'http' && userLogin?.password === undefined && !this.#logins.has(key)) {
      const logins = loginsFor(system, [await this.launchOf(endpoint.node)]);
      const result = await client.call('identify', {
        system,
        address: addresses[0] ?? '',
        port: endpoint.port,
        otherPorts: [],
        logins,
      });
      // `result.login` is an index into `logins`.
      if (result.status !== 'unknown') this.#logins.set(key, logins[result.login] ?? {});
    }
    const login = { ...this.#logins.get(key), ...userLogin };
    return client.call('execute', { server: { ...endpoint, addresses, login }, command, timeoutMs });
  }

  /** Starts a dedicated client in the networks of these nodes. The caller must close it. */
  startClient(nodes: readonly string[], use: StoreClientUse = 'polling'): Promise<StoreClient> {
    const starting = this.#start(nodes, use);
    this.#clients.add(starting);
    const forget = () => this.#clients.delete(starting);
    starting.then(({ ended }) => ended).then(forget, forget);
    return starting;
  }

  /** The shared client, connected to the networks of these nodes. It is started on first use. */
  async sharedClient(nodes: readonly string[]): Promise<StoreClient> {
    if (this.#shared === null) {
      const shared = (this.#shared = { client: this.startClient(nodes), nodes: new Set<string>() });
      const forget = (): void => {
        if (this.#shared === shared) this.#shared = null;
      };
      shared.client.then(({ ended }) => ended).then(forget, forget);
    }
    for (const node of nodes) this.#shared.nodes.add(node);
    return this.connect(await this.#shared.client, nodes);
  }

  /** The command lines of a node's processes. Empty if they cannot be read, as when the container has just gone. */
  async processesOf(node: string): Promise<string[]> {
    const container = this.#find(node);
    return container === undefined ? [] : this.#host.processes(container.id).catch(() => []);
  }

  /** The engine starts two programs for each listing, so one is reused while the container listens on the same ports. */
  async #serverProcessesOf(node: string): Promise<string[]> {
    const ports = this.#session.taps.listeningPorts(this.networkOwner(node)) ?? [];
    const [key, known] = [`${this.#find(node)?.startedAtMs} ${ports}`, this.#listings.get(node)];
    if (known?.key === key) return known.processes;
    const processes = await this.processesOf(node);
    if (ports.length > 0 && processes.length > 0) this.#listings.set(node, { key, processes });
    return processes;
  }

  /** With `readsSecrets`, the environment includes the variables that `isSecret` accepts and that are passed as files. */
  launchOf(node: string, { readsSecrets = true, isSecret = isLoginVariable } = {}): Promise<ContainerLaunch> {
    const container = this.#find(node);
    if (container === undefined) throw new OrreryError('unknown-node', { node });
    return this.#host.launchOf(container.id, (name) => readsSecrets && isSecret(name));
  }

  /**
   * Returns the node that owns the network namespace of `node`. That is `node` itself, unless it has `network_mode:
   * service:…`.
   */
  networkOwner(node: string): string {
    const id = this.#find(node)?.networkOf;
    return this.#session.containers.find(({ container }) => container.id === id)?.node ?? node;
  }

  /**
   * Updates the role watches and closes the shared client if it is no longer needed. Call it after each listing of the
   * containers.
   */
  containersChanged(): void {
    for (const notify of this.#onContainersChanged) notify();
    const shared = this.#shared;
    if (shared === null) return;
    const isAnyNodeUp = [...shared.nodes].some((node) => this.addressesOf(node).length > 0);
    if (isAnyNodeUp) return;
    // Close the shared client once all of its nodes are down. Otherwise it would keep `docker compose down` from
    // removing the network.
    this.#shared = null;
    shared.client.then((client) => client.close()).catch(() => undefined);
  }

  /** Closes all store clients and removes their containers. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled([...this.#clients].map(async (client) => (await client).close()));
  }

  get #host(): DockerStoreClients {
    const host = this.#session.engine.storeClients;
    if (host !== undefined && !this.#isClosed) return host;
    throw new OrreryError('store-client-failed', {
      reason: this.#isClosed ? 'the project was closed' : 'it needs Docker',
    });
  }

  async #start(nodes: readonly string[], use: StoreClientUse): Promise<StoreClient> {
    const client = new StoreClient(
      await this.#host.start(this.#session.project.name, this.#networkContainers(nodes), use),
    );
    return this.connect(client, nodes).catch(async (error: unknown) => {
      await client.close();
      throw error;
    });
  }

  /** Joins the client to the networks of `nodes`, and tells the taps to ignore its traffic. */
  async connect(client: StoreClient, nodes: readonly string[]): Promise<StoreClient> {
    const before = client.addresses;
    await client.join(this.#networkContainers(nodes));
    if (client.addresses !== before) this.#session.taps.ignoreAddresses(client.addresses);
    return client;
  }

  /**
   * Forwards the role updates of one watch to `queue`, and fails the queue if the client dies. Returns a function that
   * stops both.
   */
  #forwardRoles(client: StoreClient, watch: number, queue: EventQueue<RoleUpdate | 'containers'>): () => void {
    let isSubscribed = true;
    const unsubscribe = client.subscribe((push) => {
      if (push.type === 'roles' && push.watch === watch) queue.push({ atMs: Date.now(), members: push.members });
    });
    client.ended.then((error) => isSubscribed && queue.fail(error)).catch(() => undefined);
    return () => {
      isSubscribed = false;
      unsubscribe();
    };
  }

  #find(node: string): ProjectContainer | undefined {
    return this.#session.containers.find((entry) => entry.node === node)?.container;
  }

  /** Returns the ids of the containers that own the network namespaces of `nodes`. Skips nodes that are not running. */
  #networkContainers(nodes: readonly string[]): string[] {
    return nodes.flatMap((node) =>
      this.addressesOf(node).length > 0 ? (this.#find(this.networkOwner(node))?.id ?? []) : [],
    );
  }

  /** Returns a node's IPv4 addresses. Empty if it is neither running nor paused, or has no such address. */
  addressesOf(node: string): string[] {
    const [container, owner] = [this.#find(node), this.#find(this.networkOwner(node))];
    return container !== undefined && isUp(container) ? (owner?.addresses ?? []).filter((entry) => isIPv4(entry)) : [];
  }
}
