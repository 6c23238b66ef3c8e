/** Learns what each write does without a fault, and notes what Orrery cannot see of it. */
import { listOf } from '../../resilience/experiments/model/names.ts';
import { gapProbeOf } from '../../resilience/experiments/noise/sequences.ts';
import { mayFollow, type TimedCall } from '../../resilience/experiments/waiting/late-jobs.ts';
import { message, type ResilienceMessage } from '../../resilience/message.ts';
import { blindSpotOf } from '../journey/blind-spots.ts';
import type { Context, Tester } from '../lab/tester.ts';
import { whyBlocked } from '../noise/blocked-writes.ts';
import { LateJobSearch } from '../noise/late-job-search.ts';
import { Learner } from '../noise/learner.ts';
import { ReplicaCheck } from '../noise/replica-check.ts';

const COUNTER_REPEATS = 6;

const namesOf = (calls: readonly TimedCall[]): string =>
  listOf(calls.map(({ call }) => `${call.from}: ${call.command}`));

export class Learning {
  readonly replicas: ReplicaCheck;
  readonly #context: Context;
  readonly #tester: Tester;
  readonly #learner: Learner;
  #search: LateJobSearch | undefined;

  constructor(context: Context, tester: Tester) {
    [this.#context, this.#tester, this.#learner] = [context, tester, new Learner(context, tester)];
    this.replicas = new ReplicaCheck(context, tester, this.#learner);
  }

  /** Before the first write is learned. */
  survey(writes: readonly number[]): Promise<void> {
    return this.#learner.survey(writes);
  }

  async learn(write: number): Promise<void> {
    const { experiments, bench, record } = this.#context;
    const earlier = bench.blocked.list;
    const unlearned = await this.replicas.learn(write);
    const reason =
      (await whyBlocked(this.#context, this.#tester, { write, earlier })) ?? this.#whyOnlyRead(write) ?? unlearned;
    if (reason !== null) return record({ type: 'write-untested', write, reason });
    const { gates, late, stores, writes } = bench;
    const foreign = new Set([...gates.background, ...gates.jobs.keys(), ...late.polls.keys()]);
    const evidence = { original: writes.learned[write], tables: stores.tables, foreign };
    const blindSpot = blindSpotOf(experiments.normalOf(write), evidence);
    if (blindSpot !== null) record({ type: 'write-unclear', write, reason: blindSpot });
    if (!experiments.hasIdentity(write)) await this.#learnCounters(write);
    const action = gapProbeOf(experiments.normalOf(write));
    if (action !== undefined) await this.#tester.refer({ write, sent: [write, write], action });
    await this.#tester.settle();
  }

  /** A GET that only counts itself, or adds a row to a log, is no write. */
  #whyOnlyRead(write: number): ResilienceMessage | null {
    const { recordTables } = this.#context.bench.writes.learned[write] ?? {};
    const { effect } = this.#context.experiments.normalOf(write);
    const isWrite = effect.some(
      ({ op, store, table }) => op !== 'update' && recordTables?.includes(`${store}: ${table}`),
    );
    return recordTables === undefined || isWrite ? null : message('resilience.write.untested.read');
  }

  /**
   * Two requests in turn show the counters among a write's new rows. A value that varies by chance, such as a compressed
   * size, looks like one if the first two repeats agreed on it.
   */
  async #learnCounters(write: number): Promise<void> {
    const hasCounters = (): boolean => this.#context.experiments.normalOf(write).counters.size > 0;
    await this.#tester.refer({ write, sent: [write, write] });
    for (let repeats = 0; repeats < COUNTER_REPEATS && hasCounters(); repeats += 1)
      await this.#tester.refer({ write, sent: [write] });
  }

  /** The calls of a job that the write's repeats have missed. Best asked once the other writes have been learned. */
  lateCallsOf(write: number): Promise<string[]> {
    this.#search ??= new LateJobSearch(this.#context, this.#tester);
    return this.#search.callsAfter(write);
  }

  /** Its earlier experiments no longer count. */
  learnWith(write: number, lateCalls: readonly string[]): Promise<void> {
    this.#tester.forget(write);
    this.#learner.expect(write, lateCalls);
    return this.learn(write);
  }

  /** Once all writes have been learned. The job of a write that was not tested is left out, because its row already says so. */
  noteMissedJobs(): void {
    const { experiments, bench, record } = this.#context;
    for (const [write, calls] of this.#learner.freshIds.unexplained)
      record({
        type: 'write-unclear',
        write,
        reason: message('resilience.write.blind.job', { names: namesOf(calls) }),
      });
    const skippedMs = [...experiments.untested.keys()].map((write) => bench.writes.learned[write]?.sentMs ?? 0);
    const late = this.#search?.unexplained.filter((call) => !skippedMs.some((sentMs) => mayFollow(sentMs, call))) ?? [];
    if (late.length > 0) record({ type: 'note', note: message('resilience.write.late', { names: namesOf(late) }) });
  }
}
