/**
 * Finds a project's stores and reaches their primaries, through a store client of its own. A store is a primary with its
 * replicas. It keeps the name of the service that was its primary at first.
 */
import { OrreryError } from '#protocol/errors.ts';
import type { Login, StoreServer } from '#protocol/store-client.ts';
import type { ReadableSystem, ReadFailure, ServerProbe } from '#protocol/store-reading.ts';
import type { ProjectContainer } from '#core/shared/services/container.ts';
import { ReadableServers, type ReadableProject, type ReadableServer } from './readable-servers.ts';
import type { StoreClient } from './store-client.ts';

type StoreKind = 'table' | 'collection' | 'keys';

const KINDS: Record<ReadableSystem, StoreKind> = {
  postgres: 'table',
  mysql: 'table',
  mongodb: 'collection',
  redis: 'keys',
};

const LOGIN_HINT = 'give a login in ORRERY_STORE_USER and ORRERY_STORE_PASSWORD';

/** How to reach a server that has accepted a login. */
type Access = Omit<Extract<ServerProbe, { login: number }>, 'login'> & { port: number; login: Login };
type Probed = { server: ReadableServer; result: Access | ReadFailure | { status: 'no-data' } };
type Member = { server: ReadableServer; access: Access };
export type Store = {
  name: string;
  kind: StoreKind;
  home: string | null;
  primary: Member;
  members: ReadableServer[];
};

const failed = (cause: string): ReadFailure => ({ status: 'failed', cause });
const isSame = (a: ReadableServer, b: ReadableServer): boolean => a.node === b.node && a.system === b.system;
const membersOf = (probed: readonly Probed[], status: Access['status']): Member[] =>
  probed.flatMap(({ server, result }) =>
    'port' in result && result.status === status ? { server, access: result } : [],
  );

export class StoreDirectory {
  readonly #project: ReadableProject;
  readonly #given: Login;
  readonly #servers: ReadableServers;
  readonly #stores: Store[] = [];
  /** Sentinels and arbiters. */
  readonly #withoutData: ReadableServer[] = [];
  #problems = new Map<string, string>();
  /** The servers that rejected every login, by container start. More attempts could get an account locked. */
  readonly #denied = new Set<string>();
  #searching: Promise<void> | null = null;
  #client: Promise<StoreClient> | null = null;
  #isClosed = false;

  constructor(project: ReadableProject, given: Login) {
    this.#project = project;
    this.#given = given;
    this.#servers = new ReadableServers(project, given);
  }

  get stores(): readonly Store[] {
    return this.#stores;
  }

  /** Why each service that is in no store could not be reached, as of the last search. */
  get problems(): ReadonlyMap<string, string> {
    return this.#problems;
  }

  search(): Promise<void> {
    return (this.#searching ??= this.#search().finally(() => (this.#searching = null)));
  }

  /** Runs `work` on the store's primary. If that is `denied` or has `failed`, searches for the primary and tries once more. */
  async onPrimary<Result extends { status: string }>(
    store: Store,
    work: (client: StoreClient, server: StoreServer) => Promise<Result>,
  ): Promise<Result | ReadFailure> {
    const attempt = () => {
      const { server, access } = store.primary;
      const { port, login, tls } = access;
      return this.#reach(server, (client, address) =>
        work(client, { node: server.node, addresses: [address], port, login, tls }),
      );
    };
    const result = await attempt();
    if (result.status !== 'denied' && result.status !== 'failed') return result;
    // The store may have a new address, a new login or a new primary.
    await this.#project.refresh();
    const members = (await this.#servers.list()).filter((server) =>
      store.members.some((other) => isSame(server, other)),
    );
    const probed = await Promise.all(members.map((server) => this.#probe(server)));
    const [primary] = membersOf(probed, 'primary');
    if (primary === undefined) {
      const own = probed.find(({ server }) => isSame(server, store.primary.server))?.result;
      return own !== undefined && 'cause' in own ? own : result;
    }
    store.primary = primary;
    return attempt();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await (await this.#client?.catch(() => null))?.close();
  }

  /** Probes the servers that belong to no store yet. */
  async #search(): Promise<void> {
    if (this.#project.engine.storeClients === undefined) return;
    const known = [...this.#stores.flatMap(({ members }) => members), ...this.#withoutData];
    const fresh = (await this.#servers.list()).filter((server) => !known.some((other) => isSame(server, other)));
    const probed = this.#withGivenPassword(await Promise.all(fresh.map((server) => this.#probe(server))));
    this.#problems = new Map(this.#servers.unreadable);
    for (const { server, result } of probed) {
      if (result.status === 'no-data') this.#withoutData.push(server);
      if ('cause' in result) this.#problems.set(server.service, result.cause);
    }
    for (const primary of membersOf(probed, 'primary')) {
      const { server, access } = primary;
      const kind = KINDS[server.system];
      const isTaken = this.#stores.some((store) => store.name === server.service && store.kind === kind);
      const name = isTaken ? `${server.node}:${access.port}` : server.service;
      this.#stores.push({ name, kind, home: access.home, primary, members: [server] });
    }
    for (const { server, access } of membersOf(probed, 'replica')) {
      const alike = this.#stores.filter(({ primary }) => primary.server.system === server.system);
      const related = alike.find(({ primary }) => access.cluster !== null && primary.access.cluster === access.cluster);
      // Without an id, a replica could belong to any of several stores. It must never be read in place of the wrong one.
      (related ?? (access.cluster === null && alike.length === 1 ? alike[0] : undefined))?.members.push(server);
      if (alike.length === 0) this.#problems.set(server.service, 'it is a replica, and its primary was not found');
    }
    // A service whose primary was found can be read, even if another of its containers is down.
    for (const { server } of probed)
      if (this.#stores.some(({ name, kind }) => name === server.service && kind === KINDS[server.system]))
        this.#problems.delete(server.service);
  }

  /** A given password that fits no store is a mistake, even if the containers' own passwords are accepted. */
  #withGivenPassword(probed: Probed[]): Probed[] {
    const { password } = this.#given;
    const accepted = [...membersOf(probed, 'primary'), ...this.#stores.map(({ primary }) => primary)];
    if (password === undefined || accepted.some(({ access }) => access.login.password === password)) return probed;
    return probed.map(({ server, result }) =>
      'port' in result && result.login.password !== undefined
        ? { server, result: this.#denial(server) }
        : { server, result },
    );
  }

  #denial({ logins }: ReadableServer): ReadFailure {
    const hasPassword = logins.some(({ password }) => password !== undefined);
    const found = hasPassword
      ? "it rejected the passwords in the project's environment"
      : "the project's environment has no password for it";
    return {
      status: 'denied',
      cause: `${Object.keys(this.#given).length > 0 ? 'it rejected the given login' : found}; ${LOGIN_HINT}`,
    };
  }

  async #probe(server: ReadableServer): Promise<Probed> {
    const { node, system, logins } = server;
    const start = `${node} ${system} ${this.#containerOf(node)?.startedAtMs}`;
    if (this.#denied.has(start)) return { server, result: this.#denial(server) };
    const result = await this.#reach(server, async (client, address): Promise<Probed['result']> => {
      const others: Exclude<Probed['result'], Access>[] = [];
      for (const port of this.#servers.portsOf(server)) {
        const probe = await client.call('probe', { system, address, port, logins });
        if ('login' in probe) return { ...probe, port, login: logins[probe.login] ?? {} };
        others.push(probe.status === 'denied' ? this.#denial(server) : probe);
      }
      return others.find((other) => 'cause' in other) ?? { status: 'no-data' };
    });
    if (result.status === 'denied') this.#denied.add(start);
    return { server, result };
  }

  /** Runs `work` with a client that can reach the server, or returns why there is none. */
  async #reach<Result>(
    { node }: ReadableServer,
    work: (client: StoreClient, address: string) => Promise<Result>,
  ): Promise<Result | ReadFailure> {
    const { stores } = this.#project;
    const state = this.#containerOf(node)?.state;
    if (state !== 'running') return failed(state === 'paused' ? 'it is paused' : 'it is not running');
    const [address] = stores.addressesOf(node);
    if (address === undefined) return failed('it has no IPv4 address in a Docker network');
    try {
      return await work(await stores.connect(await this.#clientFor(node), [node]), address);
    } catch (error) {
      if (this.#isClosed || !(error instanceof OrreryError)) throw error;
      return failed(`Orrery's store client failed (${error.code})`);
    }
  }

  #containerOf(node: string): ProjectContainer | undefined {
    return this.#project.containers.find((entry) => entry.node === node)?.container;
  }

  /** The client stays until `close`: a new one could take the address of a service that a fault has stopped. */
  #clientFor(node: string): Promise<StoreClient> {
    if (this.#isClosed) throw new OrreryError('store-client-failed', { reason: 'the reader was closed' });
    if (this.#client === null) {
      const forget = () => (this.#client = null);
      this.#client = this.#project.stores.startClient([node], 'scanning');
      this.#client.then(({ ended }) => ended).then(forget, forget);
    }
    return this.#client;
  }
}
