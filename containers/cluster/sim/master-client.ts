/** Base class of clients that send requests to the master at random times. */
import type { SeededRandom } from '../../shared/algorithms/seeded-random.ts';
import type { SimMasterRequest } from './adapters/master.ts';
import { plainCopy } from './plain-copy.ts';
import type { World } from './world.ts';

export type ClientOptions = {
  world: World;
  name: string;
  master: string;
  untilMs: number;
  meanGapMs: number;
  /** Increments the named counter in the run's statistics. */
  count(what: string): void;
};

/** Result of a request. `unknown` means it was sent but got no response; `unreachable` means it never arrived. */
export type ClientResult =
  | { outcome: 'answered'; response: unknown }
  | { outcome: 'unknown' }
  | { outcome: 'unreachable' };

const TIMEOUT_MS = 1_500;

export abstract class MasterClient {
  readonly name: string;
  protected readonly random: SeededRandom;
  protected readonly count: ClientOptions['count'];
  readonly #options: ClientOptions;
  #inFlight = 0;

  constructor(options: ClientOptions) {
    const { world, name, count } = options;
    this.name = name;
    this.random = world.random.split(name);
    this.count = count;
    this.#options = options;
    this.#next();
  }

  /** Whether no request is in flight or waiting for a retry. */
  get isIdle(): boolean {
    return this.#inFlight === 0;
  }

  /**
   * Performs one action, such as a submission. Called at random intervals that average `meanGapMs`, until `untilMs`.
   */
  protected abstract act(): void;

  protected request(payload: SimMasterRequest, onResult: (response: ClientResult) => void): void {
    const { world, master } = this.#options;
    this.#inFlight += 1;
    sendRequest(world, { to: master, payload, timeoutMs: TIMEOUT_MS }, (response) => {
      this.#inFlight -= 1;
      onResult(response);
    });
  }

  /** Schedules a retry after a random backoff. */
  protected later(run: () => void): void {
    this.#inFlight += 1;
    this.#options.world.schedule(this.random.between(50, 500), () => {
      this.#inFlight -= 1;
      run();
    });
  }

  #next(): void {
    const { world, meanGapMs, untilMs } = this.#options;
    world.schedule(this.random.exponential(meanGapMs), () => {
      if (world.nowMs >= untilMs) return;
      this.act();
      this.#next();
    });
  }
}

/** Simulates an HTTP request on a new connection. Calls `done` exactly once, at the latest after `timeoutMs`. */
export function sendRequest(
  world: World,
  { to, payload, timeoutMs }: { to: string; payload: unknown; timeoutMs: number },
  done: (response: ClientResult) => void,
): void {
  const { network } = world;
  let isDone = false;
  let hangUp = (): void => undefined;
  const finish = (response: ClientResult) => {
    if (isDone) return;
    isDone = true;
    cancelTimeout();
    done(response);
  };
  const cancelTimeout = world.schedule(timeoutMs, () => {
    hangUp();
    finish({ outcome: 'unknown' });
  });
  world.schedule(network.delayMs('client', to), () => {
    const node = world.node(to);
    const process = node.processNumber;
    // The node is down.
    if (process === null) {
      finish({ outcome: 'unreachable' });
      return;
    }
    let onDisconnect: (() => void) | void;
    hangUp = () =>
      void world.schedule(network.delayMs('client', to), () => node.enter(process, () => onDisconnect?.()));
    // `enter` holds the callback while the node is paused, and drops it if the process has exited.
    node.enter(process, () => {
      onDisconnect = node.program?.request?.(plainCopy(payload), (response) => {
        const received = plainCopy(response);
        world.schedule(network.delayMs(to, 'client'), () => finish({ outcome: 'answered', response: received }));
      });
    });
  });
}
