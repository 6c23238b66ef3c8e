/**
 * The deterministic simulator, used only by tests and benchmarks: one thread, one event queue, one seed. All randomness
 * comes from streams split off the seed, and every event feeds `hash`, so equal seeds on the same build must produce
 * equal hashes.
 */
import { createHash } from 'node:crypto';
import { createRandom } from '../../shared/algorithms/seeded-random.ts';
import type { SeededRandom } from '../../shared/algorithms/seeded-random.ts';
import { SimEventQueue } from './event-queue.ts';
import { Host } from './host.ts';
import { Network } from './network.ts';
import type { NetworkOptions } from './network.ts';
import { SimNode, virtualClock, type Boot } from './sim-node.ts';
import { VirtualLog } from './virtual-log.ts';
import type { DiskOptions } from './virtual-log.ts';

export type WorldOptions = {
  seed: number;
  network: NetworkOptions;
  disk: DiskOptions;
  /** Limits on each node's initial clock skew and its drift rate. */
  skewMsMax: number;
  driftPpmMax: number;
  /** Receives one line per event; null disables tracing. */
  trace: ((line: string) => void) | null;
};

/**
 * Limits on the total events in a run and on the pending events. They stop an event storm before memory runs out, and
 * are far above what any scenario needs.
 */
const EVENTS_MAX = 1_000_000;
const PENDING_MAX = 20_000;

/** Thrown when an invariant is violated. The message gives the time, the invariant's name and what was observed. */
export class InvariantViolation extends Error {
  readonly invariant: string;

  constructor(invariant: string, atMs: number, what: string) {
    super(`violated at ${atMs.toFixed(3)} ms: ${invariant}: ${what}`);
    this.name = 'Violation';
    this.invariant = invariant;
  }
}

/** Hooks to observe a node's disk independently of its process. */
type DiskWatch<Entry> = { onDurable?: (entries: readonly Entry[]) => void; onWiped?: () => void };

export class World {
  readonly options: WorldOptions;
  readonly random: SeededRandom;
  readonly network: Network;
  readonly nodes = new Map<string, SimNode>();
  readonly #hash = createHash('sha256');
  readonly #queue = new SimEventQueue();
  nowMs = 0;
  events = 0;

  constructor(options: WorldOptions) {
    this.options = options;
    this.random = createRandom(options.seed);
    this.network = new Network(this, this.random.split('network'), options.network);
  }

  /** Hash over all events in their order. */
  get hash(): string {
    return this.#hash.copy().digest('hex').slice(0, 16);
  }

  /** Schedules `run` after `delayMs` of simulation time. Returns a function that cancels it. */
  schedule(delayMs: number, run: () => void): () => void {
    const event = this.#queue.add(this.nowMs + Math.max(0, delayMs), run);
    return () => {
      event.cancelled = true;
    };
  }

  /** Adds a stopped node; `boot` creates its process at each start. */
  addNode<Entry>(name: string, boot: Boot<Entry>, watch: DiskWatch<Entry> = {}): SimNode {
    const random = this.random.split(`node ${name}`);
    const clock = virtualClock(() => this.nowMs, {
      skewMs: random.between(-this.options.skewMsMax, this.options.skewMsMax),
      driftPpm: random.between(-this.options.driftPpmMax, this.options.driftPpmMax),
    });
    const log = Object.assign(new VirtualLog<Entry>(this, random.split('disk'), this.options.disk), watch);
    const startProcess = (node: SimNode, process: number) => boot(new Host(node, this, process, log));
    const node = new SimNode(this, { name, clock, disk: log, random, startProcess });
    this.nodes.set(name, node);
    return node;
  }

  node(name: string): SimNode {
    const node = this.nodes.get(name);
    if (node === undefined) throw new Error(`the world has no node ${name}`);
    return node;
  }

  /** Records an event in the hash and the trace. */
  record(node: string, what: string, detail?: () => string): void {
    this.events += 1;
    if (this.events > EVENTS_MAX || this.#queue.size > PENDING_MAX) {
      throw new InvariantViolation(
        'bounded work',
        this.nowMs,
        `${this.events} events processed, ${this.#queue.size} pending`,
      );
    }
    this.#hash.update(`${this.nowMs} ${node} ${what}\n`);
    if (this.options.trace !== null) {
      const suffix = detail === undefined ? '' : ` ${detail()}`;
      this.options.trace(`${this.nowMs.toFixed(3).padStart(10)} ${node.padEnd(11)} ${what}${suffix}`);
    }
  }

  /** Runs all events due by `untilMs`. Throws on a violation or a bug in a core. */
  runUntil(untilMs: number): void {
    this.#queue.play(
      (nextMs) => nextMs > untilMs,
      (atMs) => (this.nowMs = atMs),
    );
    this.nowMs = Math.max(this.nowMs, untilMs);
  }
}
