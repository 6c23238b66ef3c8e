/**
 * An in-memory engine for tests, with states, events, logs, volumes and published ports. Tests can crash nodes,
 * disconnect the engine, and make launches fail or run slowly.
 */
import { OrreryError } from '#protocol/errors.ts';
import { containerPort, ROLES_WITH_VOLUME } from '#protocol/roles.ts';
import type { PortName } from '#protocol/roles.ts';
import type {
  ClusterRef,
  ContainerEngine,
  EngineEvent,
  EngineInfo,
  EngineNode,
  ImageState,
  Leftovers,
  LogLine,
  LogOptions,
  NodeRef,
  NodeSpec,
  NodeStats,
  PrepareProgress,
} from './engine.ts';
import { checkName, checkNode, checkPort, keyOf, refOf } from './engine-names.ts';
import { EngineTime } from './engine-time.ts';
import { EventHub } from './event-queue.ts';
import { pause } from './concurrency.ts';

/** The handle through which a test program acts as a running fake node. */
export type FakeNode = {
  spec: NodeSpec;
  /** The content of the node's volume. For a role without a volume, it is empty at every start. */
  data: Map<string, string>;
  log(text: string, stream?: LogLine['stream']): void;
  exit(exitCode: number): void;
  /** Aborts when the node exits or is killed. */
  ended: AbortSignal;
};

export type FakeEngineOptions = {
  /** Runs when a node starts. */
  program?: (node: FakeNode) => void;
  /** Handles SIGTERM; without it the node exits with 0. */
  onTerminate?: (node: FakeNode) => void;
  nowMs?: () => number;
  /** How long a launch takes. */
  launchMs?: number;
  /** Interval of stats samples. The default is shorter than on real engines, to keep tests fast. */
  statsIntervalMs?: number;
};

type NodeEntry = {
  spec: NodeSpec;
  node: EngineNode;
  lines: LogLine[];
  spoke: PromiseWithResolvers<void>;
  running: AbortController;
};

const STATS_INTERVAL_MS = 10;

export class FakeEngine implements ContainerEngine {
  readonly kind = 'fake';
  /** Every call in order, e.g. `launch worker-1`, for assertions. */
  readonly calls: string[] = [];
  readonly time = new EngineTime();
  #options: FakeEngineOptions;
  #nodes = new Map<string, NodeEntry>();
  #prepared = false;
  #networks = new Set<string>();
  #volumes = new Map<string, { node: NodeRef; data: Map<string, string> }>();
  #hub = new EventHub<EngineEvent>();
  #lost = false;
  #launchErrors = new Map<string, OrreryError>();

  constructor(options: FakeEngineOptions = {}) {
    this.#options = options;
  }

  /** Makes the engine unavailable and fails its event streams. Nodes keep running. */
  lose(): void {
    this.#lost = true;
    this.#hub.fail(lostError());
  }

  restore(): void {
    this.#lost = false;
  }

  /** Makes the node's next launch fail with `error`. */
  failLaunch(node: string, error = new OrreryError('engine-failed', { reason: 'no space left' })): void {
    this.#launchErrors.set(node, error);
  }

  /** Simulates a crash of the node's process. */
  crash(node: { cluster: string; node: string }, exitCode = 1, outOfMemory = false): void {
    const entry = this.#nodes.get(keyOf(node));
    if (entry) this.#end(entry, exitCode, outOfMemory);
  }

  isPaused(name: string): boolean {
    return [...this.#nodes.values()].some(({ node }) => node.node === name && node.state === 'paused');
  }

  info(): Promise<EngineInfo> {
    return this.#respond('info', () => ({
      kind: 'fake' as const,
      title: 'Fake engine',
      cpus: 4,
      cpuQuota: true,
      memoryBytes: 8 * 1024 ** 3,
    }));
  }

  image(): Promise<ImageState> {
    return this.#respond('image', () => ({ present: this.#prepared, bytes: 1 }));
  }

  prepare(onProgress: (progress: PrepareProgress) => void): Promise<string> {
    return this.#respond('prepare', () => {
      onProgress({ step: 'check', done: 0, total: null });
      onProgress({ step: 'ready', done: 1, total: 1 });
      this.#prepared = true;
      return 'orrery:fake';
    });
  }

  createCluster({ cluster }: ClusterRef): Promise<void> {
    return this.#respond(`createCluster ${cluster}`, () => {
      this.#networks.add(checkName('cluster', cluster));
    });
  }

  address(node: NodeRef, port: PortName): Promise<string> {
    return this.#respond(
      `address ${node.node}`,
      () => `${checkPort(node, port).node}:${containerPort(node.role, port)}`,
    );
  }

  async launch(spec: NodeSpec): Promise<void> {
    this.#check(`launch ${checkNode(spec).node}`);
    if (this.#options.launchMs !== undefined) await pause(this.#options.launchMs);
    await this.#respond(null, () => {
      const launchError = this.#launchErrors.get(spec.node);
      this.#launchErrors.delete(spec.node);
      if (launchError) throw launchError;
      const before = this.#nodes.get(keyOf(spec));
      if (before && before.node.state !== 'exited') return;
      this.#checkPublished(spec);
      this.#start(spec, before);
    });
  }

  #checkPublished({ publish = {} }: NodeSpec): void {
    const running = [...this.#nodes.values()].filter(({ node }) => node.state !== 'exited');
    const taken = running.flatMap(({ spec }) => Object.values(spec.publish ?? {}));
    for (const port of Object.values(publish)) if (taken.includes(port)) throw new OrreryError('port-taken', { port });
  }

  #start(spec: NodeSpec, before: NodeEntry | undefined): void {
    const ref = refOf(spec);
    const startedAtMs = this.#nowMs();
    const entry: NodeEntry = {
      spec,
      node: { ...ref, state: 'running', exitCode: null, startedAtMs },
      lines: before?.lines ?? [],
      spoke: Promise.withResolvers(),
      running: new AbortController(),
    };
    this.#nodes.set(keyOf(spec), entry);
    let data = new Map<string, string>();
    if (ROLES_WITH_VOLUME.includes(spec.role)) {
      data = this.#volumes.get(keyOf(spec))?.data ?? data;
      this.#volumes.set(keyOf(spec), { node: ref, data });
    }
    this.#hub.publish({ ...ref, type: 'started', atMs: startedAtMs });
    this.#options.program?.(this.#handle(entry, data));
  }

  #handle(entry: NodeEntry, data: Map<string, string>): FakeNode {
    return {
      spec: entry.spec,
      data,
      log: (text, stream = 'stdout') => {
        const line: LogLine = { atMs: this.#nowMs(), stream, text };
        entry.lines.push(line);
        wake(entry);
      },
      exit: (exitCode) => this.#end(entry, exitCode, false),
      ended: entry.running.signal,
    };
  }

  #end(entry: NodeEntry, exitCode: number, outOfMemory: boolean): void {
    if (entry.node.state === 'exited') return;
    entry.node = { ...entry.node, state: 'exited', exitCode };
    entry.running.abort();
    this.#hub.publish({ ...refOf(entry.node), type: 'exited', atMs: this.#nowMs(), exitCode, outOfMemory });
    wake(entry);
  }

  kill(node: NodeRef): Promise<void> {
    return this.#respond(`kill ${node.node}`, () => this.#end(this.#require(node), 137, false));
  }

  async stop(node: NodeRef, graceMs: number): Promise<void> {
    const entry = await this.#respond(`stop ${node.node}`, () => this.#require(node));
    if (entry.node.state === 'exited') return;
    const data = this.#volumes.get(keyOf(node))?.data ?? new Map<string, string>();
    if (this.#options.onTerminate) this.#options.onTerminate(this.#handle(entry, data));
    else this.#end(entry, 0, false);
    await pause(graceMs, entry.running.signal);
    this.#end(entry, 137, false);
  }

  pause(node: NodeRef): Promise<void> {
    return this.#respond(`pause ${node.node}`, () => this.#transition(node, 'running', 'paused'));
  }

  unpause(node: NodeRef): Promise<void> {
    return this.#respond(`unpause ${node.node}`, () => this.#transition(node, 'paused', 'running'));
  }

  #transition(node: NodeRef, from: 'running' | 'paused', to: 'running' | 'paused'): void {
    const entry = this.#require(node);
    if (entry.node.state === to) return;
    if (entry.node.state !== from) throw new OrreryError('engine-failed', { reason: `${node.node} does not run` });
    entry.node = { ...entry.node, state: to };
    const type = to === 'paused' ? 'paused' : 'unpaused';
    this.#hub.publish({ ...refOf(entry.node), type, atMs: this.#nowMs() });
  }

  remove(node: NodeRef, { keepVolume }: { keepVolume: boolean }): Promise<void> {
    return this.#respond(`remove ${node.node}`, () => this.#remove(keyOf(checkNode(node)), keepVolume));
  }

  #remove(key: string, keepVolume: boolean): void {
    const entry = this.#nodes.get(key);
    if (entry) {
      this.#end(entry, 137, false);
      this.#nodes.delete(key);
      this.#hub.publish({ ...refOf(entry.node), type: 'removed', atMs: this.#nowMs() });
    }
    if (!keepVolume) this.#volumes.delete(key);
  }

  async *logs(node: NodeRef, options: LogOptions): AsyncGenerator<LogLine> {
    const entry = await this.#respond(`logs ${node.node}`, () => this.#require(node));
    options.signal.addEventListener('abort', () => wake(entry), { once: true });
    let at = Math.max(0, entry.lines.length - options.tailLines);
    while (!options.signal.aborted) {
      const line = entry.lines[at];
      if (line !== undefined) {
        at += 1;
        yield line;
      } else if (options.follow && entry.node.state !== 'exited') {
        await entry.spoke.promise;
      } else return;
    }
  }

  async *events(signal: AbortSignal, onListening?: () => void): AsyncGenerator<EngineEvent> {
    this.#check('events');
    yield* this.#hub.listen(signal, onListening);
  }

  async *stats(node: NodeRef, signal: AbortSignal): AsyncGenerator<NodeStats> {
    const entry = await this.#respond(`stats ${node.node}`, () => this.#require(node));
    while (!signal.aborted && entry.node.state !== 'exited') {
      yield { atMs: this.#nowMs(), cpuShare: 0.01, memoryBytes: 12 * 1024 ** 2 };
      await pause(this.#options.statsIntervalMs ?? STATS_INTERVAL_MS, AbortSignal.any([signal, entry.running.signal]));
    }
  }

  list(): Promise<EngineNode[]> {
    return this.#respond('list', () => [...this.#nodes.values()].map(({ node }) => node));
  }

  removeCluster(cluster: string, { keepVolumes }: { keepVolumes: boolean }): Promise<void> {
    return this.#respond(`removeCluster ${cluster}`, () => {
      const of = (key: string) => key.startsWith(`${checkName('cluster', cluster)}/`);
      for (const key of [...this.#nodes.keys(), ...this.#volumes.keys()].filter(of)) this.#remove(key, keepVolumes);
      this.#networks.delete(cluster);
    });
  }

  leftovers(cluster?: string): Promise<Leftovers> {
    return this.#respond('leftovers', () => this.#count(cluster));
  }

  volumeBytes(): Promise<Map<string, number>> {
    const sizes = new Map<string, number>();
    for (const { node, data } of this.#volumes.values())
      sizes.set(node.cluster, (sizes.get(node.cluster) ?? 0) + [...data.values()].join('').length);
    return Promise.resolve(sizes);
  }

  clean(clusters?: readonly string[]): Promise<Leftovers> {
    return this.#respond('clean', () => {
      const before = this.#count();
      const isSelected = (cluster: string) => clusters?.includes(cluster) ?? true;
      for (const key of [...this.#nodes.keys(), ...this.#volumes.keys()])
        if (isSelected(key.slice(0, key.indexOf('/')))) this.#remove(key, false);
      for (const cluster of [...this.#networks].filter(isSelected)) this.#networks.delete(cluster);
      const { nodes, networks, volumes } = this.#count();
      return {
        nodes: before.nodes - nodes,
        networks: before.networks - networks,
        volumes: before.volumes - volumes,
      };
    });
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  #count(cluster?: string): Leftovers {
    const of = (key: string) => cluster === undefined || key.startsWith(`${cluster}/`);
    return {
      nodes: [...this.#nodes.keys()].filter(of).length,
      networks: [...this.#networks].filter((name) => of(`${name}/`)).length,
      volumes: [...this.#volumes.keys()].filter(of).length,
    };
  }

  #require(node: NodeRef): NodeEntry {
    const entry = this.#nodes.get(keyOf(checkNode(node)));
    if (!entry) throw new OrreryError('unknown-node', { node: node.node });
    return entry;
  }

  #check(call: string | null): void {
    if (call !== null) this.calls.push(call);
    if (this.#lost) throw lostError();
  }

  // Asynchronous, like a real engine.
  async #respond<T>(call: string | null, work: () => T): Promise<T> {
    this.#check(call);
    await Promise.resolve();
    return work();
  }

  #nowMs(): number {
    return this.#options.nowMs?.() ?? Date.now();
  }
}

/** Wakes the readers that are following the node's log. */
function wake(entry: NodeEntry): void {
  entry.spoke.resolve();
  entry.spoke = Promise.withResolvers();
}

function lostError(): OrreryError {
  return new OrreryError('engine-unavailable', { reason: 'it was lost' });
}
