/**
 * Maintains the live summary of a running test. Seconds that can no longer change are merged into one row, so that
 * computing the summary takes constant time.
 */
import { populationOf } from './latency-counts.ts';
import type { Interruptions } from './load-coverage.ts';
import type { LoadPlan } from './load-plan.ts';
import { mergeSeconds, type LoadSecond } from './load-second.ts';
import { measured, summarise, type LoadSummary } from './load-summary.ts';
import { unsettledSeconds } from './second-recorder.ts';

/** Per-second rows that can no longer change are merged into one once about this many have accumulated. */
const SETTLED_MAX = 60;

export class RunningSummary {
  readonly #plan: LoadPlan;
  /** Rows that are not part of `#merged` yet, by second. */
  readonly #recent = new Map<number, LoadSecond>();
  #merged: LoadSecond | null = null;
  /**
   * Rows before this second have been merged into `#merged`, except warm-up rows and rows with requests still in
   * flight, which stay in `#recent`.
   */
  #settledTo = 0;

  constructor(plan: LoadPlan) {
    this.#plan = plan;
  }

  /** Adds a new row or replaces an updated one. Ignores rows that have already been merged. */
  upsert(row: LoadSecond): void {
    if (row.second < this.#settledTo && !this.#recent.has(row.second)) return;
    this.#recent.set(row.second, row);
    if (this.#recent.size > SETTLED_MAX + unsettledSeconds(this.#plan.timeoutMs)) this.#settle(row.second);
  }

  make(interruptions?: Interruptions): LoadSummary {
    const recent = [...this.#recent.values()].sort((a, b) => a.second - b.second);
    return summarise(this.#plan, this.#merged === null ? recent : [this.#merged, ...recent], interruptions);
  }

  #settle(newest: number): void {
    this.#settledTo = Math.max(this.#settledTo, newest - unsettledSeconds(this.#plan.timeoutMs));
    const rows = measured([...this.#recent.values()], this.#plan);
    const settled = rows.filter((row) => row.second < this.#settledTo && !hasRequestsInFlight(row));
    const [first, ...later] = this.#merged === null ? settled : [this.#merged, ...settled];
    if (first !== undefined) this.#merged = mergeSeconds(first, later);
    for (const { second } of settled) this.#recent.delete(second);
  }
}

/**
 * Whether requests that were due in this second are still in flight. If the generator stalls, they can be in flight for
 * longer than their timeout.
 */
const hasRequestsInFlight = ({ offered, failed, intended }: LoadSecond): boolean =>
  populationOf([intended]).succeeded + failed < offered;
