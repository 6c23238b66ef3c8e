/**
 * The environment of one simulated process: clock, timers, durable log and network. Each start of a node has a new
 * process number. Callbacks run through the node's `enter`, which holds them while the node is paused and drops them if
 * their process has exited.
 */
import type { Random } from '../../shared/protocol/step.ts';
import type { ConnectionEnd } from './network.ts';
import type { SimNode } from './sim-node.ts';
import type { VirtualLog } from './virtual-log.ts';
import type { World } from './world.ts';

/** Redial backoff, as in kit/frames/frame-dialer.ts. */
const REDIAL_MS_MIN = 50;
const REDIAL_MS_MAX = 2_000;

/** A `Host` without access to its log, for code that works with any type of log entry. */
export type AnyHost = Omit<Host<never>, 'log' | 'entries' | 'append'>;

export class Host<Entry> {
  readonly node: string;
  readonly incarnation: number;
  readonly random: Random;
  /** Direct access to the log, for adapters that write snapshots. */
  readonly log: VirtualLog<Entry>;
  readonly #node: SimNode;
  readonly #world: World;
  readonly #process: number;

  constructor(node: SimNode, world: World, process: number, log: VirtualLog<Entry>) {
    this.node = node.name;
    this.incarnation = node.incarnation;
    this.random = node.random.next;
    this.log = log;
    this.#node = node;
    this.#world = world;
    this.#process = process;
  }

  get isAlive(): boolean {
    return this.#node.processNumber === this.#process;
  }

  nowMs(): number {
    return this.#node.clock.wallMs();
  }

  monotonicMs(): number {
    return this.#node.clock.monotonicMs();
  }

  /** Returns the durable log entries after the latest snapshot, for replay at startup. */
  entries(): readonly Entry[] {
    return this.log.durable;
  }

  /** Appends, then calls `whenDurable` if this process is still alive. A full disk kills the process. */
  readonly append = (entries: readonly Entry[], whenDurable: () => void): void => {
    if (this.log.isFull && entries.length > 0) this.#node.kill({ isSilent: false, reason: 'disk-full' });
    else this.log.append(entries, () => this.#enter(whenDurable));
  };

  readonly after = (delayMs: number, callback: () => void): (() => void) => {
    let isCancelled = false;
    const cancel = this.#world.schedule(this.#node.clock.toTrueMs(delayMs), () => {
      // Check `isCancelled` at the last moment. While a node is paused, its due timers wait in a queue, and one may be
      // cancelled while it waits.
      this.#enter(() => {
        if (!isCancelled) callback();
      });
    });
    return () => {
      isCancelled = true;
      cancel();
    };
  };

  /** Fixed-rate timer, like the production clock: it does not drift, and skips missed ticks. */
  every(intervalMs: number, callback: () => void): () => void {
    let dueMs = this.monotonicMs() + intervalMs;
    let cancel = (): void => undefined;
    const scheduleNext = () => {
      cancel = this.after(dueMs - this.monotonicMs(), () => {
        dueMs += intervalMs * Math.max(1, Math.ceil((this.monotonicMs() - dueMs) / intervalMs));
        scheduleNext();
        callback();
      });
    };
    scheduleNext();
    return () => cancel();
  }

  /**
   * Keeps one connection to `to` open, reconnecting with backoff like kit/frames/frame-dialer.ts. `onOpen` must set
   * `onMessage` and `onClose` on each new connection.
   */
  keepDialled(
    to: string,
    handlers: { hello(): unknown; onOpen(end: ConnectionEnd): void },
  ): { end(): ConnectionEnd | null; close(): void } {
    let current: ConnectionEnd | null = null;
    let isClosed = false;
    let redialMs = REDIAL_MS_MIN;
    const redial = () => {
      if (isClosed) return;
      this.after(redialMs * (0.5 + this.random() / 2), dial);
      redialMs = Math.min(REDIAL_MS_MAX, redialMs * 2);
    };
    const dialOnce = (whenOpen: (end: ConnectionEnd) => void, failed: () => void) => {
      const hello = handlers.hello();
      const accept = (end: ConnectionEnd) => this.#world.node(to).program?.accept?.(end, hello) ?? null;
      this.#world.network.dial({ node: this.node, process: this.#process }, to, accept, whenOpen, failed);
    };
    const dial = () => {
      if (!isClosed) dialOnce(opened, redial);
    };
    // Register the action of the `second-dial` fault: open a duplicate connection and close it after `forMs`.
    this.#node.secondDials.set(to, (forMs) => {
      const ignore = () => undefined;
      dialOnce((end) => {
        end.onMessage = ignore;
        this.after(forMs, () => end.close());
      }, ignore);
    });
    const opened = (end: ConnectionEnd) => {
      if (isClosed) {
        end.close();
        return;
      }
      current = end;
      redialMs = REDIAL_MS_MIN;
      handlers.onOpen(end);
      const { onClose } = end;
      end.onClose = () => {
        current = null;
        onClose();
        redial();
      };
    };
    dial();
    return {
      end: () => current,
      close: () => {
        isClosed = true;
        current?.close();
        current = null;
      },
    };
  }

  /** Probes a node for liveness. `done` gets null if it does not respond in time. */
  probe(to: string, timeoutMs: number, done: (response: { incarnation: number } | null) => void): void {
    const { network } = this.#world;
    let isDone = false;
    const finish = (response: { incarnation: number } | null) => {
      if (isDone) return;
      isDone = true;
      done(response);
    };
    this.after(timeoutMs, () => finish(null));
    if (network.isCut(this.node, to)) return;
    this.#world.schedule(network.delayMs(this.node, to), () => {
      const node = this.#world.node(to);
      const backMs = network.delayMs(to, this.node);
      const respond = (probed: { incarnation: number } | null) =>
        void this.#world.schedule(backMs, () => this.#enter(() => finish(probed)));
      const process = node.processNumber;
      // If the node is down, fail without waiting for the timeout, as a refused connection would.
      if (process === null) respond(null);
      else node.enter(process, () => respond(node.program?.probe?.() ?? null));
    });
  }

  record(what: string, detail?: () => string): void {
    this.#world.record(this.node, what, detail);
  }

  #enter(run: () => void): void {
    this.#node.enter(this.#process, run);
  }
}
