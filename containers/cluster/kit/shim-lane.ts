/**
 * Applies injected faults to one direction of a connection. Frames pass through a FIFO queue, so that delayed frames
 * keep their order.
 */
import { PASS, type FrameDirection, type FaultShim } from './fault-shim.ts';
import type { Clock } from './ports.ts';

export class ShimLane {
  readonly #shim: FaultShim;
  readonly #clock: Clock;
  readonly #direction: FrameDirection;
  #delayed: { dueMs: number; peer: string; pass: () => void }[] = [];
  #cancelTimer: (() => void) | null = null;

  constructor(shim: FaultShim, clock: Clock, direction: FrameDirection) {
    this.#shim = shim;
    this.#clock = clock;
    this.#direction = direction;
  }

  /** True if a frame can bypass the queue: no fault rule applies, and no earlier frame is delayed. */
  get clear(): boolean {
    return this.#shim.idle && this.#delayed.length === 0;
  }

  /**
   * Passes one frame through the fault rules, and calls `deliver` now or after the injected delay. `deliver` is never
   * called for a dropped frame, and is called more than once for a duplicated one.
   */
  enter(peer: string, deliver: () => void): void {
    const delivery = this.#shim.admit(peer, this.#direction);
    if (delivery.copies === 0) return;
    if (delivery === PASS) {
      // No fault applies any more. Deliver the delayed frames before this one, to keep their order.
      this.#release(Number.POSITIVE_INFINITY);
      return deliver();
    }
    const lastDueMs = this.#delayed.at(-1)?.dueMs ?? 0;
    const dueMs = Math.max(this.#clock.monotonicMs() + delivery.delayMs, lastDueMs);
    const isFirst = this.#delayed.length === 0;
    for (let copy = 0; copy < delivery.copies; copy += 1) this.#delayed.push({ dueMs, peer, pass: deliver });
    if (isFirst) this.#schedule();
  }

  /** Discards all delayed frames. */
  clearAll(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
    this.#delayed = [];
  }

  #schedule(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
    const [first] = this.#delayed;
    if (first === undefined) return;
    const delayMs = Math.max(0, first.dueMs - this.#clock.monotonicMs());
    this.#cancelTimer = this.#clock.after(delayMs, () => this.#release(this.#clock.monotonicMs()));
  }

  #release(untilMs: number): void {
    while (this.#delayed[0] !== undefined && this.#delayed[0].dueMs <= untilMs) {
      const first = this.#delayed.shift();
      // Drop the frame if a network partition began while it was delayed.
      if (first !== undefined && !this.#shim.isCut(first.peer, this.#direction)) first.pass();
    }
    this.#schedule();
  }
}
