/** The call at which an experiment's action takes place. */
import type { GateVerdict } from '#protocol/call-gate.ts';
import { callKey } from '#core/compose/resilience/experiments/normal-outcome.ts';
import type { Point } from '#core/compose/resilience/recording/experiment-events.ts';
import type { SeenCall } from './gates.ts';

export class Hold {
  /** How many calls of its name have come after it. Negative until it has come itself. */
  later: number;
  isReleased = false;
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
    if (this.#point === undefined || callKey(seen.call) !== callKey(this.#point)) return false;
    this.later += 1;
    if (this.later === 0) this.#reached.resolve(seen);
    return this.later >= 0;
  }

  release(verdict: GateVerdict = 'pass'): void {
    this.isReleased = true;
    this.#verdict.resolve(verdict);
  }
}
