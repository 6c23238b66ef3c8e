/** The call at which an experiment's action takes place. */
import type { GateVerdict } from '#protocol/call-gate.ts';
import { callKey } from '../../resilience/experiments/model/calls.ts';
import type { Point } from '../../resilience/recording/experiment-events.ts';
import type { SeenCall } from '../calls/gates.ts';

export class Hold {
  /** How many calls of its name have come after it. Negative until it has come itself. */
  later: number;
  isReleased = false;
  /** The call, once it has come, and the calls that have come while it was waiting. */
  held: SeenCall | undefined;
  readonly beside = new Set<SeenCall>();
  readonly #point: Point | undefined;
  readonly #reached = Promise.withResolvers<SeenCall>();
  readonly #verdict = Promise.withResolvers<GateVerdict>();
  readonly reached = this.#reached.promise;
  readonly verdict = this.#verdict.promise;

  constructor(point: Point | undefined) {
    [this.#point, this.later] = [point, -1 - (point?.nth ?? 0)];
  }

  /** Returns whether it is the call, or a later one of its name. */
  count(seen: SeenCall): boolean {
    if (this.held && !this.isReleased) this.beside.add(seen);
    if (this.#point === undefined || callKey(seen.call) !== callKey(this.#point)) return false;
    this.later += 1;
    if (this.later === 0) this.#reached.resolve((this.held = seen));
    return this.later >= 0;
  }

  /** Like `count`, but false for the later ones. */
  isCall(seen: SeenCall): boolean {
    return this.count(seen) && this.later === 0;
  }

  release(verdict: GateVerdict = 'pass'): void {
    this.isReleased = true;
    this.#verdict.resolve(verdict);
  }
}
