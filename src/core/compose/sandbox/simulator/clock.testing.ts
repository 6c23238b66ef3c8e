/** A clock that jumps to its next timer as soon as everything waits. */
import { setImmediate } from 'node:timers/promises';
import { Clock as Timers } from '../../resilience/simulator/clock.testing.ts';
import type { Clock } from '../host.ts';

const START_MS = Date.UTC(2027, 0, 4, 9);

export class VirtualClock implements Clock {
  readonly #timers = Object.assign(new Timers(), { nowMs: START_MS });

  now(): number {
    return Math.floor(this.#timers.nowMs);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.#timers.after(Math.max(0, ms), resolve));
  }

  after(ms: number, run: () => void): void {
    this.#timers.after(ms, run);
  }

  /** The clock of a run, which rejects once `signal` has aborted. */
  until(signal: AbortSignal): Clock {
    return { now: () => this.now(), sleep: (ms) => this.sleep(ms).then(() => signal.throwIfAborted()) };
  }

  /** Lets time pass until `work` has settled. */
  async run<Result>(work: Promise<Result>): Promise<Result> {
    const state = { isSettled: false };
    const settle = (): boolean => (state.isSettled = true);
    work.then(settle, settle);
    for (await setImmediate(); !state.isSettled; await setImmediate())
      if (!this.#timers.advanceToNext()) throw new Error('deadlock: nothing waits for a timer');
    return work;
  }
}
