/** Test fixture: a headnode and its datanodes in the simulator, for scripted faults and requests. */
import type { RegisterOperation } from '../../shared/algorithms/register-history.ts';
import { shardOf } from '../algorithms/rendezvous.ts';
import { DATANODE_DEFAULTS, type DatanodeState } from '../datanode/types.ts';
import type { FrameHead } from '../kit/ports.ts';
import type { StoreResponse, ClientRequest } from '../protocol/store-messages.ts';
import type { MonitorEvent, ShardView } from '../../shared/protocol/stream.ts';
import { bootDatanode } from '../sim/adapters/datanode.ts';
import { Exchange } from '../sim/adapters/exchange.ts';
import { bootHeadnode } from '../sim/adapters/headnode.ts';
import type { Host } from '../sim/host.ts';
import { bootStoreClient } from '../sim/store-client.ts';
import { HEADNODE, type StoreObservation } from '../sim/store-invariants.ts';
import { World } from '../sim/world.ts';
import type { HeadnodeOptions } from './core.ts';
import type { HeadnodeEvent, HeadnodeState } from './types.ts';

export type StoreClusterOptions = {
  seed: number;
  datanodes: number;
  shards: number;
  datanode?: Partial<typeof DATANODE_DEFAULTS & { minInSync: number }>;
  headnode?: Partial<HeadnodeOptions>;
  /** Failure domain of a datanode. */
  domainOf?: (node: string) => string;
};

const TESTER = 'tester';
const REQUEST_TIMEOUT_MS = 60_000;
const ATTEMPT_MS = 600;
const HEARTBEAT_MS = 200;

export class StoreCluster {
  readonly world: World;
  readonly events: MonitorEvent[] = [];
  readonly datanodes = new Map<string, DatanodeState>();
  headnode: HeadnodeState | null = null;
  /** The latest announced view of each shard. */
  readonly views = new Map<number, ShardView>();
  readonly names: string[] = [];
  readonly #options: StoreClusterOptions;
  readonly #links = new Map<string, Exchange>();
  #tester: Host<never> | null = null;

  constructor(options: StoreClusterOptions) {
    this.#options = options;
    this.world = new World({
      seed: options.seed,
      network: { delayMsMin: 0.2, delayMsMean: 1, slowRatio: 0.01, slowMsMax: 100 },
      disk: { syncMsMin: 0.5, syncMsMean: 1.5 },
      skewMsMax: 0,
      driftPpmMax: 0,
      trace: null,
    });
    this.#addHeadnode();
    this.world.addNode<never>(TESTER, (host) => {
      this.#tester = host;
      return {};
    });
    for (const node of this.world.nodes.values()) node.start();
    for (let at = 1; at <= options.datanodes; at += 1) this.add(`datanode-${at}`);
  }

  /** Adds and starts a datanode. */
  add(node: string): void {
    const boot = bootDatanode({
      settings: { ...DATANODE_DEFAULTS, minInSync: 2, chunkBytes: 300, resendAfterMs: 100, ...this.#options.datanode },
      headnode: HEADNODE,
      ...(this.#options.domainOf && { domain: this.#options.domainOf(node) }),
      heartbeatIntervalMs: HEARTBEAT_MS,
      tickMs: 100,
      snapshotEntries: 1_000,
      observe: (observation) => this.#follow(observation),
    });
    this.world.addNode<Uint8Array>(node, boot).start();
    this.names.push(node);
    this.#tester?.keepDialled(node, {
      hello: () => ({ node: TESTER, role: 'master' }),
      onOpen: (end) => this.#links.set(node, new Exchange(end, (delayMs, run) => this.world.schedule(delayMs, run))),
    });
  }

  start(node: string): void {
    this.world.node(node).start();
  }

  /** Kills a node as with SIGKILL. `wipe` also erases its disk; `told` also reports the exit to the headnode. */
  crash(node: string, { wipe = false, told = false } = {}): void {
    this.world.node(node).kill({ isSilent: false, reason: 'killed' });
    if (wipe) this.world.node(node).disk.wipe();
    this.datanodes.delete(node);
    if (told) this.world.schedule(20, () => this.#program().engineEvent?.(node, 'exited', this.world.nowMs));
  }

  /** Sends an operator command. */
  command(event: HeadnodeEvent): void {
    this.#program().request?.(event, () => undefined);
  }

  /** Drops all messages between two nodes, or restores the link. */
  cut(one: string, other: string, isCut = true): void {
    const effects = isCut ? [{ kind: 'loss' as const, share: 1 }] : [];
    this.world.network.setFault(one, other, { effects });
    this.world.network.setFault(other, one, { effects });
  }

  run(forMs: number): void {
    this.world.runUntil(this.world.nowMs + forMs);
  }

  /** Runs until the condition holds; throws after `withinMs`. */
  runUntil(condition: () => boolean, withinMs: number): void {
    for (const endMs = this.world.nowMs + withinMs; !condition(); this.run(10)) {
      if (this.world.nowMs >= endMs) throw new Error(`not so after ${withinMs} ms`);
    }
  }

  /** Whether every shard is fully replicated and has a primary. */
  get isWhole(): boolean {
    return [...this.views.values()].every(({ members, primary }) => members.length === 3 && primary !== null);
  }

  /** Sends one request to a node; there may be no response. */
  request(node: string, request: ClientRequest, onResponse: (response: StoreResponse) => void): void {
    const answered = (head: FrameHead) => onResponse(head as unknown as StoreResponse);
    this.#links.get(node)?.request(request as FrameHead & ClientRequest, REQUEST_TIMEOUT_MS, answered, () => undefined);
  }

  /** Sends a request to a key's primary, retrying until the response is final. */
  requestPrimary(key: string, toRequest: (shard: number, epoch: number) => ClientRequest): StoreResponse {
    const shard = shardOf(key, this.#options.shards);
    for (const endMs = this.world.nowMs + REQUEST_TIMEOUT_MS; this.world.nowMs < endMs; this.run(10)) {
      const { primary = null, epoch = 0 } = this.views.get(shard) ?? {};
      if (primary === null) continue;
      let response: StoreResponse | null = null;
      this.request(primary, toRequest(shard, epoch), (received) => (response ??= received));
      for (let spentMs = 0; response === null && spentMs < ATTEMPT_MS; spentMs += 1) this.run(1);
      const received = response as StoreResponse | null;
      if (received !== null && received.t !== 'elsewhere' && received.t !== 'unsure') return received;
    }
    throw new Error(`nobody answered for ${key}`);
  }

  /** Starts clients that read and write until `stop`, and returns their history. */
  work(count: number): { history: RegisterOperation[]; stop(): void } {
    const { world } = this;
    const history: RegisterOperation[] = [];
    const options = {
      headnode: HEADNODE,
      shards: this.#options.shards,
      keys: Array.from({ length: 10 }, (_, at) => `key-${at}`),
      meanGapMs: 40,
      untilMs: Number.POSITIVE_INFINITY,
      nowMs: () => world.nowMs,
      history,
      count: () => undefined,
      wrong: (what: string) => {
        throw new Error(what);
      },
    };
    for (let at = 1; at <= count; at += 1) {
      const random = world.random.split(`client ${at}`);
      const boot = bootStoreClient(Object.assign(options, { random }));
      world.addNode<never>(`client-${at}`, boot).start();
    }
    const stop = (): void => {
      options.untilMs = world.nowMs;
      this.run(5_000);
    };
    return { history, stop };
  }

  #addHeadnode(): void {
    const boot = bootHeadnode({
      options: {
        node: HEADNODE,
        shards: this.#options.shards,
        replicas: 3,
        minInSync: 2,
        rereplicationDelayMs: 1_000,
        heartbeatIntervalMs: HEARTBEAT_MS,
        ...this.#options.headnode,
      },
      probeTimeoutMs: 50,
      snapshotEntries: 1_000,
      observe: (observation) => this.#follow(observation),
    });
    this.world.addNode(HEADNODE, boot);
  }

  #program() {
    const { program } = this.world.node(HEADNODE);
    if (program === null) throw new Error('the headnode does not run');
    return program;
  }

  #follow(observation: StoreObservation): void {
    if (observation.role === 'process') return;
    if (observation.role === 'datanode') {
      this.datanodes.set(observation.node, observation.state);
      return;
    }
    this.headnode = observation.state;
    if (observation.at !== 'effect') return;
    if (observation.effect.kind === 'publish') this.events.push(observation.effect.event);
    if (observation.effect.kind !== 'announce') return;
    for (const view of observation.effect.views)
      if (view.epoch > (this.views.get(view.shard)?.epoch ?? 0)) this.views.set(view.shard, structuredClone(view));
  }
}
