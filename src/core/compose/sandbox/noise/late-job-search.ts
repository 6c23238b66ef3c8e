/** Finds the write that has caused a background write of the smoke test, once no normal outcome has explained it. */
import {
  awaitingMs,
  LATE_MS_MAX,
  madeIn,
  mayFollow,
  untestedAmong,
  type TimedCall,
} from '../../resilience/experiments/waiting/late-jobs.ts';
import { callKey } from '../../resilience/experiments/model/calls.ts';
import { POLL_PERIOD_MS } from '../../resilience/experiments/model/times.ts';
import { tableOf } from '../../resilience/experiments/model/places.ts';
import type { Experiment, ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import type { Context, Tester } from '../lab/tester.ts';

export class LateJobSearch {
  readonly #context: Context;
  readonly #tester: Pick<Tester, 'attempt'>;
  /** Taken once, because several writes may start the same job. */
  readonly #late: TimedCall[];
  /** The calls that have also come without a request. */
  readonly #timers = new Set<string>();

  constructor(context: Context, tester: Pick<Tester, 'attempt'>) {
    [this.#context, this.#tester] = [context, tester];
    this.#late = this.#untested;
  }

  get #untested(): TimedCall[] {
    const { experiments, bench } = this.#context;
    const usual = experiments.setting.writes.flatMap((_, write) => experiments.normalOf(write).calls);
    return untestedAmong(bench.late.writes, usual);
  }

  /** The writes of jobs that still belong to no write. */
  get unexplained(): TimedCall[] {
    return this.#untested.filter(({ call }) => this.#context.bench.gates.jobs.has(callKey(call)));
  }

  /** A job that ran beside another request of its service looked like a part of that request. Its table still hints at it. */
  #suspectsOf(write: number): ExperimentCall[] {
    const { experiments, bench } = this.#context;
    const { jobs, background } = bench.gates;
    const sentMs = bench.writes.learned[write]?.sentMs ?? 0;
    const tables = new Set(experiments.normalOf(write).effect.map(({ table }) => table));
    return this.#late
      .flatMap((timed) => (mayFollow(sentMs, timed) ? timed.call : []))
      .filter((call) => jobs.has(callKey(call)) || tables.has(tableOf(call)))
      .filter((call) => !background.has(callKey(call)) && !this.#timers.has(callKey(call)));
  }

  /**
   * The keys of the calls that follow the write three times in a row, and do not come without it. A timer that is quick enough for the
   * repeats also fires during the idle wait.
   */
  async callsAfter(write: number): Promise<string[]> {
    const suspects = this.#suspectsOf(write);
    if (suspects.length === 0) return [];
    // The full wait also outlasts the jobs that earlier experiments have left in memory.
    const first = await this.#tester.attempt({ write, sent: [write] }, () => LATE_MS_MAX);
    const changed = new Set(first.changes.map(({ table }) => table));
    const caught = madeIn(first, suspects.filter((call) => changed.has(tableOf(call))).map(callKey));
    if (caught.length === 0) return [];
    const second = await this.#watch(write, caught);
    const caughtAgain = madeIn(second, caught);
    if (caughtAgain.length === 0) return [];
    const third = await this.#watch(write, caughtAgain);
    const repeated = madeIn(third, caughtAgain);
    if (repeated.length === 0 || third.lateMs <= POLL_PERIOD_MS) return [];
    const idle = await this.#tester.attempt({ write, sent: [] }, () => LATE_MS_MAX + POLL_PERIOD_MS);
    for (const key of madeIn(idle, repeated)) this.#timers.add(key);
    return repeated.filter((key) => !this.#timers.has(key));
  }

  #watch(write: number, keys: readonly string[]): Promise<Experiment> {
    return this.#tester.attempt({ write, sent: [write] }, (draft) => awaitingMs(draft, keys));
  }
}
