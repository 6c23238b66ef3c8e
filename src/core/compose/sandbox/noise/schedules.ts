/** Tells a scheduled job from a write's own. A restore makes a schedule in a queue overdue, so it follows every request. */
import { LATE_MS_MAX } from '../../resilience/experiments/waiting/late-jobs.ts';
import { unservedIn, type NormalOutcome } from '../../resilience/experiments/noise/normal-outcome.ts';
import { callKey } from '../../resilience/experiments/model/calls.ts';
import { POLL_PERIOD_MS } from '../../resilience/experiments/model/times.ts';
import { resultlessCallsAfter } from '../../resilience/experiments/noise/stray-calls.ts';
import type { Experiment } from '../../resilience/recording/experiment-events.ts';
import type { Tester } from '../lab/tester.ts';

export class Schedules {
  /** The keys of the calls that have followed a restore without any request. A worker acknowledges its other jobs with the same ones. */
  readonly calls = new Set<string>();
  /** The latest wait in which they have done so. */
  idle: Experiment | undefined;
  readonly #tester: Pick<Tester, 'attempt'>;

  constructor(tester: Pick<Tester, 'attempt'>) {
    this.#tester = tester;
  }

  /**
   * A plain repeat that ends before the schedule runs. Null if `normal` has none. It must be sent right after a repeat that has
   * waited for all of these jobs, so that the worker has just gone back to sleep.
   */
  async repeatWithout(write: number, normal: NormalOutcome): Promise<Experiment | null> {
    if (!normal.calls.some(({ isJob, to }) => isJob && normal.isQueue(to))) return null;
    let early: Experiment | undefined;
    const lateKeys = (): string[] => (early ? resultlessCallsAfter(early, normal).map(callKey) : []);
    const areScheduled = (): boolean => lateKeys().length > 0 && lateKeys().every((key) => this.calls.has(key));
    await this.#tester.attempt({ write, sent: [write] }, (draft) => {
      if (draft.waitedMs >= draft.lateMs + POLL_PERIOD_MS) early ??= draft;
      return areScheduled() || !unservedIn(normal, draft).some(({ isJob }) => isJob) ? 0 : LATE_MS_MAX;
    });
    if (lateKeys().length > 0 && !areScheduled()) {
      this.idle = await this.#tester.attempt({ write, sent: [] }, () => LATE_MS_MAX + POLL_PERIOD_MS);
      for (const call of this.idle.calls) this.calls.add(callKey(call));
    }
    return early && areScheduled() ? early : null;
  }
}
