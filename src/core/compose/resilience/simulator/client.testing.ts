/** The client library of a simulated process: its connection pool, retries and circuit breaker. */
import type { Task } from './clock.testing.ts';
import type { Step } from './model.testing.ts';
import type { Cause, Reply, Socket } from './network.testing.ts';
import type { Process } from './process.testing.ts';
import type { World } from './world.testing.ts';

/** How many connections to each dependency were opened before the capture began. */
const WARM_SOCKETS = 4;

export const isServed = ({ outcome, status = 200 }: Reply): boolean =>
  outcome === 'sent' || (outcome === 'answered' && status < 400);

export class Client {
  isClosed = false;
  readonly #world: World;
  readonly #process: Process;
  readonly #idle = new Map<string, Socket[]>();
  #leaked = 0;
  #failuresInARow = 0;
  #pausedUntilMs = 0;

  /** `warm` names the services to which it is already connected. */
  constructor(world: World, process: Process, warm: readonly string[]) {
    [this.#world, this.#process] = [world, process];
    for (const to of new Set(warm))
      this.#idle.set(
        to,
        Array.from({ length: WARM_SOCKETS }, () => world.network.open({ from: process.service, to }, true)),
      );
  }

  /** Makes the call with its retries, and returns whether it succeeded as far as the application can tell. */
  *perform(step: Step, cause?: Cause): Task<boolean> {
    const { clock, machine } = this.#world;
    const { leakyPool = Infinity, givesUpAfter = Infinity, breakerMs = 0 } = this.#process.model;
    for (let attempt = 1; ; attempt += 1) {
      if (this.#leaked >= leakyPool) yield* clock.sleep(step.timeoutMs);
      const isBlocked = this.isClosed || this.#leaked >= leakyPool || this.#failuresInARow >= givesUpAfter;
      if (isBlocked || clock.nowMs < this.#pausedUntilMs) return false;
      const reply = yield* this.attempt(step, cause);
      this.#failuresInARow = isServed(reply) && this.#failuresInARow < givesUpAfter ? 0 : this.#failuresInARow + 1;
      if (isServed(reply)) return true;
      if (reply.outcome !== 'refused') this.#leaked += 1;
      if (this.#failuresInARow >= 3) this.#pausedUntilMs = clock.nowMs + breakerMs;
      const isRetried = reply.outcome === 'refused' || (reply.outcome === 'reset' && step.retriesResets);
      if (attempt >= (step.attempts ?? 1) || !isRetried) return false;
      yield* clock.sleep(machine.jitter(Math.min(2_000, (step.backoffMs ?? 0) * 2 ** (attempt - 1)) + 1));
    }
  }

  /** Makes the call once. A connection goes back to the pool only if nothing failed on it. */
  *attempt(step: Step, cause?: Cause): Task<Reply> {
    const { network } = this.#world;
    const { to } = step;
    const socket = this.#checkOut(to);
    const reply = yield* network.call(this.#process, { from: this.#process.service, step, socket, cause });
    if (!isServed(reply)) network.close(socket);
    else if (this.#isPooled(to)) this.#idle.set(to, [...(this.#idle.get(to) ?? []), socket]);
    return reply;
  }

  #isPooled(to: string): boolean {
    return (this.#world.modelOf(to).protocol ?? 'http') !== 'http';
  }

  #checkOut(to: string): Socket {
    const { network } = this.#world;
    if (!this.#isPooled(to)) return network.open();
    const idle = this.#idle.get(to)?.filter(({ isClosed }) => !isClosed) ?? [];
    this.#idle.set(to, idle);
    return idle.pop() ?? network.open({ from: this.#process.service, to });
  }
}
