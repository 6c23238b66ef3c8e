/**
 * A broker may drop a message whose id it has seen, as JetStream does for two minutes. A restore brings back the ids, but does not
 * reach the broker, so the job would be missing from the normal outcome. Such a write gets new ids in each experiment.
 */
import { madeIn, tableWrittenBy, type TimedCall } from '../../resilience/experiments/waiting/late-jobs.ts';
import type { NormalOutcome } from '../../resilience/experiments/noise/normal-outcome.ts';
import { callKey, isWrite } from '../../resilience/experiments/model/calls.ts';
import { JOBS_MS_MAX } from '../../resilience/experiments/waiting/patience.ts';
import { POLL_PERIOD_MS } from '../../resilience/experiments/model/times.ts';
import type { Context, Tester } from '../lab/tester.ts';

/** The message may be named after a record of an earlier step, which is then repeated too. */
const COPIES_MAX = 2;

export class FreshIds {
  readonly #context: Context;
  readonly #tester: Pick<Tester, 'attempt'>;
  /** By write, the calls of jobs that followed it in the smoke test, and not in its plain repeats. */
  readonly #missing = new Map<number, TimedCall[]>();

  constructor(context: Context, tester: Pick<Tester, 'attempt'>) {
    [this.#context, this.#tester] = [context, tester];
  }

  /** By write, those that are still part of no write's job. */
  get unexplained(): [write: number, calls: TimedCall[]][] {
    const { experiments } = this.#context;
    const usual = experiments.setting.writes.flatMap((_, write) => experiments.normalOf(write).calls);
    const tested = new Set(usual.filter(({ isJob }) => isJob).map(callKey));
    return [...this.#missing]
      .map(([write, calls]): [number, TimedCall[]] => [write, calls.filter(({ call }) => !tested.has(callKey(call)))])
      .filter(([, calls]) => calls.length > 0);
  }

  /** Returns whether new ids have brought back a job, so that the write should be learned again. */
  async bringJobBack(write: number, normal: NormalOutcome): Promise<boolean> {
    const { writes } = this.#context.bench;
    if (this.#missing.has(write)) return false;
    const missing = this.#missingIn(write, normal);
    this.#missing.set(write, missing);
    if (missing.length === 0) return false;
    const keys = missing.map(({ call }) => callKey(call));
    writes.withFreshIds.add(write);
    if (await this.#makesAny(write, keys)) return true;
    const copies = [...(writes.learned[write]?.freshCopies() ?? [])].filter(({ steps }) => steps.length > 0);
    for (const copy of writes.freshCopyOf(write) ? [] : copies.slice(0, COPIES_MAX)) {
      const undo = writes.useFreshCopy(write, copy);
      // The jobs of its steps must not be taken for its own.
      writes.drain(write, copy.state, POLL_PERIOD_MS / 2);
      if (await this.#makesAny(write, keys)) return true;
      undo();
    }
    writes.withFreshIds.delete(write);
    return false;
  }

  #missingIn(write: number, normal: NormalOutcome): TimedCall[] {
    const { gates, late, setting, writes } = this.#context.bench;
    const messages = normal.calls.filter((call) => isWrite(call) && !call.isHttp && normal.isUnreadable(call.to));
    // A mail starts no job.
    if (messages.every(({ command }) => command === 'message')) return [];
    const [sentMs, nextMs] = writes.spanOf(write);
    const known = new Set([...normal.calls.map(callKey), ...gates.background, ...late.polls.keys()]);
    return late.jobs
      .filter(({ atMs }) => atMs > sentMs && atMs < nextMs + POLL_PERIOD_MS)
      .filter(({ call }) => tableWrittenBy(setting, call) !== null && !known.has(callKey(call)));
  }

  /** Twice in a row, because the first id may only have left the broker's window. */
  async #makesAny(write: number, keys: readonly string[], times = 2): Promise<boolean> {
    const repeat = await this.#tester.attempt({ write, sent: [write] }, ({ lateMs }) =>
      Math.min(JOBS_MS_MAX, lateMs + POLL_PERIOD_MS),
    );
    const made = repeat.responses[0]?.isAcknowledged ? madeIn(repeat, keys) : [];
    return made.length > 0 && (times === 1 || this.#makesAny(write, made, times - 1));
  }
}
