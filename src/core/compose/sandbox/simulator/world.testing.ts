/** A simulated copy of a project. It is the second implementation of the sandbox's port. */
import type { Cell } from '#protocol/store-changes.ts';
import type { HttpResponse } from '../../resilience/recording/response-classifier.ts';
import { seededRandom } from '../../resilience/simulator/clock.testing.ts';
import type { Services, Stores } from '../host.ts';
import { VirtualClock } from './clock.testing.ts';
import { Database, DATABASE, type Tables } from './database.testing.ts';
import { SimulatedNetwork, type Caller } from './network.testing.ts';
import { Process, PROVIDER } from './process.testing.ts';
import { Redis, REDIS } from './redis.testing.ts';

export const WEB = 'web';
const START_MS = 800;

/** Responds with the returned status, with 200 if there is none, and with 500 if it throws. */
export type Handler = (process: Process) => Promise<number | void>;

export type Application = {
  tables: Tables;
  keys?: [key: string, value: Cell, ttlMs?: number][];
  /** By method and path, in the order of the smoke test. */
  routes: Record<string, Handler>;
  /** By service, what it runs from each start on. `web` also serves the routes. */
  loops?: Record<string, ((process: Process) => Promise<unknown>)[]>;
};

export class World {
  readonly clock = new VirtualClock();
  readonly database: Database;
  readonly redis = new Redis(this.clock);
  /** By idempotency key, what the provider has charged. No restore reaches it. */
  readonly charges = new Map<string, number>();
  readonly network: SimulatedNetwork;
  readonly stores: Stores;
  readonly services: Services;
  readonly #application: Application;
  readonly #random: () => number;
  readonly #processes = new Map<string, Process>();
  #lastPort = 10;

  constructor(application: Application, seed: number) {
    [this.#application, this.#random] = [application, seededRandom(seed)];
    this.database = new Database(this.clock, application.tables);
    for (const [key, value, ttlMs] of application.keys ?? []) this.redis.set(key, value, ttlMs);
    this.network = new SimulatedNetwork(this.clock, this.#random);
    for (const service of [WEB, PROVIDER, ...Object.keys(application.loops ?? {})]) this.#start(service);
    [this.stores, this.services] = [this.#storesPort(), this.#servicesPort()];
  }

  nextPort = (): number => (this.#lastPort += 1);

  uuid(): string {
    return '########-####-4###-8###-############'.replaceAll('#', () => Math.floor(16 * this.#random()).toString(16));
  }

  /** Null if the service is down, or exits meanwhile. */
  async request(route: string, callerPort = this.nextPort()): Promise<HttpResponse | null> {
    const [web, handler] = [this.#processes.get(WEB), this.#application.routes[route]];
    if (!web?.isAlive) return this.clock.sleep(1).then(() => null);
    const client: Caller = { service: null, isAlive: true, onExit: new Set() };
    const role = route.startsWith('GET ') ? 'read' : 'write';
    const exit = Promise.withResolvers<null>();
    const onExit = (): void => exit.resolve(null);
    web.onExit.add(onExit);
    const status = await this.network
      .call(client, { to: WEB, protocol: 'http', command: route, role, callerPort }, () =>
        Promise.race([
          exit.promise,
          handler
            ? handler(web).then(
                (chosen) => chosen ?? 200,
                () => 500,
              )
            : 404,
        ]),
      )
      .finally(() => web.onExit.delete(onExit));
    const body = JSON.stringify(status === 200 ? {} : { error: 'failed' });
    return status === null ? null : { status, headers: { 'content-type': 'application/json' }, body };
  }

  #start(service: string): void {
    if (this.#processes.get(service)?.isAlive) return;
    const process = new Process(this, service);
    this.#processes.set(service, process);
    for (const loop of this.#application.loops?.[service] ?? []) process.spawn(loop(process));
  }

  #storesPort(): Stores {
    const { database, redis, clock } = this;
    const snapshot = () => ({ tables: database.snapshot(), keys: redis.snapshot() });
    const states: ReturnType<typeof snapshot>[] = [];
    let base = snapshot();
    const nothing = async () => undefined;
    return {
      stores: [
        { name: DATABASE, system: 'postgres', nodes: [DATABASE] },
        { name: REDIS, system: 'redis', nodes: [REDIS] },
      ],
      files: {
        listing: { databases: [], tables: [], untracked: [], unmanaged: [] },
        call: nothing,
        steps: async () => [],
      },
      untracked: [],
      tables: database.tables.map((table) => ({ store: DATABASE, table, references: {} })),
      save: async () => states.push((base = snapshot())) - 1,
      async restore(state) {
        await clock.sleep(5);
        base = states[state] ?? base;
        database.state = database.snapshot(base.tables);
        redis.restore(base.keys);
      },
      changes: () =>
        clock.sleep(2).then(() => [...database.changesSince(base.tables), ...redis.changesSince(base.keys)]),
      rows: async (store, table) =>
        database.rowsOf(table).map((after) => ({ store, table, key: ['id'], before: null, after })),
      add: () => Promise.reject(new Error('not simulated')),
      spare: nothing,
      async skipIds(count) {
        for (const [table, id] of database.state.lastIds) database.state.lastIds.set(table, id + count);
      },
      pause: nothing,
      fail: async (_, ms) => void (database.failsUntilMs = clock.now() + ms),
      expire: async (ms) => redis.expire(ms),
      hasLockWait: async (name) => (name === DATABASE ? database.waiterCount > 0 : undefined),
    };
  }

  #servicesPort(): Services {
    let suspended: readonly string[] = [];
    const services: Services = {
      exits: [],
      hasRestarted: false,
      nodesOf: (service) => (this.#processes.has(service) ? [service] : []),
      awaitRunning: async () => {
        const exited = [...this.#processes].filter(([name, { isAlive }]) => !isAlive && !suspended.includes(name));
        if (exited.length > 0) await this.clock.sleep(START_MS);
        for (const [name] of exited) this.#start(name);
        services.hasRestarted ||= exited.length > 0;
      },
      noteWorking: () => undefined,
      endIfCrashed: async () => undefined,
      kill: async (node) => this.#processes.get(node)?.exit(),
      stop: (node, onSignal) => (onSignal(), services.kill(node)),
      restart: (service) => services.kill(service).then(services.awaitRunning),
      keepStopped: async () => undefined,
      async suspend(nodes) {
        for (const node of nodes.filter((name) => !suspended.includes(name))) await services.kill(node);
        suspended = [...nodes];
      },
      async without(names, work) {
        const before = suspended;
        await services.suspend([...before, ...names]);
        return work().finally(() => ((suspended = before), services.awaitRunning()));
      },
    };
    return services;
  }
}
