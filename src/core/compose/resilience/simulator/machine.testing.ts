/** How long work takes on the simulated machine. */
import { seededRandom, type Clock, type Task } from './clock.testing.ts';
import type { Overload } from './model.testing.ts';

export class Machine {
  readonly random: () => number;
  readonly overload: Overload | undefined;
  readonly #clock: Clock;

  constructor(clock: Clock, seed: number, overload?: Overload) {
    [this.#clock, this.random, this.overload] = [clock, seededRandom(seed), overload];
  }

  jitter(ms: number): number {
    return ms * (0.8 + 0.4 * this.random());
  }

  /** The duration of work that needs `ms` of CPU time. */
  workMs(ms: number): number {
    return this.jitter(ms) * (this.overload ? this.overload.slowdown ** this.random() : 1);
  }

  /** The latency that a request gains because its service started at `startedMs`, and has cold caches. */
  coldMs(startedMs: number): number {
    const { coldMs = 0, warmsUpMs = 1 } = this.overload ?? {};
    return coldMs * Math.max(0, 1 - (this.#clock.nowMs - startedMs) / warmsUpMs);
  }

  /** Acts at an interval with jitter, from a random phase. */
  *repeat(everyMs: () => number, act: () => void): Task {
    yield* this.#clock.sleep(this.random() * everyMs());
    for (; ; yield* this.#clock.sleep(this.jitter(everyMs()))) act();
  }
}
