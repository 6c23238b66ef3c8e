/**
 * A machine in the simulated cluster. Its clock and disk outlive its processes. `start` takes it from `down` to `up`,
 * `pause` and `resume` switch between `up` and `paused`, and `kill` takes it back to `down`.
 */
import type { SeededRandom } from '../../shared/algorithms/seeded-random.ts';
import type { Host } from './host.ts';
import type { ConnectionEnd } from './network.ts';
import type { VirtualLog } from './virtual-log.ts';
import type { World } from './world.ts';

/** Entry points of a running process. */
export type SimProcess = {
  /** Handles a peer's `hello`. Returns the welcome, or null to refuse. */
  accept?(end: ConnectionEnd, hello: unknown): unknown;
  /**
   * Handles a client's HTTP request; call `respond` at most once. May return a callback for when the client disconnects
   * first.
   */
  request?(request: unknown, respond: (response: unknown) => void): void | (() => void);
  /** Handles the container engine's report that another node's process has started or exited. */
  engineEvent?(node: string, type: 'exited' | 'started', atMs: number): void;
  /** Responds to a liveness probe. */
  probe?(): { incarnation: number };
};

export type Boot<Entry> = (host: Host<Entry>) => SimProcess;

const WORLD_EPOCH_MS = 1_800_000_000_000;

/** A node's local clock: the world's true time with skew and drift. */
export function virtualClock(trueNowMs: () => number, { skewMs, driftPpm }: { skewMs: number; driftPpm: number }) {
  /** Local milliseconds per true millisecond; 1.0001 gains 0.1 ms a second. */
  const rate = 1 + driftPpm / 1_000_000;
  return {
    /** Wall-clock time in whole milliseconds, like `Date.now()`. */
    wallMs: () => Math.floor(WORLD_EPOCH_MS + skewMs + trueNowMs() * rate),
    /** Monotonic local time since the start of the simulation. */
    monotonicMs: () => trueNowMs() * rate,
    /** Converts a duration on this node's clock to true simulation time. */
    toTrueMs: (localMs: number) => localMs / rate,
  };
}

type NodeParts = {
  name: string;
  clock: ReturnType<typeof virtualClock>;
  disk: Pick<VirtualLog<never>, 'isFull' | 'stall' | 'crash' | 'wipe'>;
  random: SeededRandom;
  startProcess(node: SimNode, process: number): SimProcess;
};

export class SimNode {
  readonly name: string;
  readonly clock: NodeParts['clock'];
  readonly random: SeededRandom;
  readonly disk: NodeParts['disk'];
  /** The process state. Only this class may change `state`, `program` and `incarnation`. */
  state: 'down' | 'up' | 'paused' = 'down';
  program: SimProcess | null = null;
  /** Start time of the latest process on the node's clock. It increases with every start. */
  incarnation = 0;
  /** Called when the process ends, whether it was killed or exited on its own. */
  onExit: (reason: string) => void = () => undefined;
  /**
   * Hooks for the `second-dial` fault, by peer name. Each opens a duplicate connection to that peer and keeps it for
   * `forMs`.
   */
  readonly secondDials = new Map<string, (forMs: number) => void>();
  readonly #world: World;
  readonly #startProcess: NodeParts['startProcess'];
  #processNumber = 0;
  #backlog: { process: number; run: () => void }[] = [];

  constructor(world: World, { name, clock, disk, random, startProcess }: NodeParts) {
    this.name = name;
    this.clock = clock;
    this.disk = disk;
    this.random = random;
    this.#world = world;
    this.#startProcess = startProcess;
  }

  /** The sequence number of the running process, which increases with every start. Null while the node is down. */
  get processNumber(): number | null {
    return this.state === 'down' ? null : this.#processNumber;
  }

  /** Starts a new process, which recovers its state from the node's disk. Does nothing unless the node is down. */
  start(): void {
    if (this.state !== 'down') return;
    this.state = 'up';
    this.#processNumber += 1;
    this.secondDials.clear();
    this.incarnation = Math.max(this.incarnation + 1, this.clock.wallMs());
    this.#world.record(this.name, 'start');
    this.#world.network.startProcess(this.name);
    this.program = this.#startProcess(this, this.#processNumber);
  }

  /**
   * Ends the process, as after SIGKILL or an exit. Memory is lost. The disk keeps all synced entries and possibly some
   * unsynced ones. With `isSilent`, peers take several seconds to notice that their connections are gone.
   */
  kill({ isSilent, reason }: { isSilent: boolean; reason: string }): void {
    if (this.state === 'down') return;
    this.state = 'down';
    this.program = null;
    this.#backlog = [];
    this.disk.crash();
    this.#world.record(this.name, `end: ${reason}`);
    this.#world.network.endProcess(this.name, isSilent);
    this.onExit(reason);
  }

  /** SIGSTOP: messages and timers queue up, while disk writes continue. */
  pause(): void {
    if (this.state !== 'up') return;
    this.state = 'paused';
    this.#world.record(this.name, 'pause');
  }

  /** SIGCONT: runs everything that queued up, in order. */
  resume(): void {
    if (this.state !== 'paused') return;
    this.state = 'up';
    this.#world.record(this.name, 'resume');
    const backlog = this.#backlog;
    this.#backlog = [];
    for (const { process, run } of backlog) this.enter(process, run);
  }

  /** Runs a callback in the given process: immediately, on resume if it is paused, or never if it has ended. */
  enter(process: number, run: () => void): void {
    if (this.state === 'down' || process !== this.#processNumber) return;
    if (this.state === 'paused') this.#backlog.push({ process, run });
    else run();
  }
}
