/**
 * Records why tasks were dispatched to their workers. Only a sample of dispatches is explained, to keep the cost low.
 */
import { ChurnMap } from '../../algorithms/churn-map.ts';
import type { DispatchExplanation } from '../../../shared/protocol/balancing.ts';
import { TRACES_PER_SAMPLE } from '../../../shared/protocol/stream.ts';

/** Maximum number of explanations stored for unfinished tasks. */
const EXPLANATIONS_MAX = 1_000;

export class Explanations {
  readonly #byTask = new ChurnMap<string, DispatchExplanation>();
  #sampleEvery = 1;
  #sinceExplained = 0;
  #sinceAdapted = 0;

  /**
   * Counts a dispatch. Returns true if it is sampled, in which case the caller should record why its worker was
   * selected.
   */
  countDispatch(): boolean {
    this.#sinceAdapted++;
    if (++this.#sinceExplained < this.#sampleEvery || this.#byTask.size >= EXPLANATIONS_MAX) return false;
    this.#sinceExplained = 0;
    return true;
  }

  /** Adjusts the sampling rate to the number of dispatches since the last call. */
  adaptSampleRate(): void {
    this.#sampleEvery = Math.max(1, Math.floor(this.#sinceAdapted / TRACES_PER_SAMPLE));
    this.#sinceAdapted = 0;
  }

  keep(task: string, explanation: DispatchExplanation): void {
    this.#byTask.set(task, explanation);
  }

  /** Removes and returns the explanation of a task's last dispatch. */
  take(task: string): DispatchExplanation | undefined {
    if (this.#byTask.size === 0) return undefined;
    const explanation = this.#byTask.get(task);
    if (explanation !== undefined) this.#byTask.delete(task);
    return explanation;
  }
}
