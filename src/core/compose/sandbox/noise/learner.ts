/** Learns a write's normal outcome from plain repeats, and from a wait without any request. */
import { placeOf } from '../../resilience/experiments/model/places.ts';
import { mayAwaitPoll, mayHaveExpired } from '../../resilience/experiments/noise/handovers.ts';
import {
  awaitingMs,
  expectedLateMs,
  feeds,
  hasJobWrites,
  hasMovedOn,
  LATE_MS_MAX,
  overdueIn,
  SLOW_PERIOD_MS,
} from '../../resilience/experiments/waiting/late-jobs.ts';
import { NormalOutcome, unservedIn } from '../../resilience/experiments/noise/normal-outcome.ts';
import { callKey, isWrite } from '../../resilience/experiments/model/calls.ts';
import { JOBS_MS_MAX } from '../../resilience/experiments/waiting/patience.ts';
import { POLL_PERIOD_MS } from '../../resilience/experiments/model/times.ts';
import { changesOf, hasJobs } from '../../resilience/experiments/noise/steps.ts';
import {
  hasRespelledCall,
  hasShorterJob,
  hasStrayCalls,
  mayBeTimer,
  timersBeside,
} from '../../resilience/experiments/noise/stray-calls.ts';
import { listOf } from '../../resilience/experiments/model/names.ts';
import { message, type ResilienceMessage } from '../../resilience/message.ts';
import type { Experiment, ExperimentCall, ExperimentPlan } from '../../resilience/recording/experiment-events.ts';
import { pollsOf } from '../lab/background.ts';
import { BackgroundCalls } from './background-calls.ts';
import { rejection, Repeatability } from './repeatability.ts';
import { FreshIds } from './fresh-ids.ts';
import { HeadStarts } from '../lab/head-start.ts';
import { Schedules } from './schedules.ts';
import { findShortLived } from './short-lived-tables.ts';
import type { Context, Tester } from '../lab/tester.ts';
import { promptAmong } from './prompt-writes.ts';

/** The recording keeps every changed row of every experiment. */
const ROWS_MAX = 5_000;
const IDLE_MS_MIN = 150;
const RENEWALS_MAX = 3;
/** A job may also do something at random, such as a cleanup. */
const UNEVEN_MAX = 2;

export class Learner {
  readonly freshIds: FreshIds;
  readonly #context: Context;
  readonly #tester: Tester;
  readonly #background: BackgroundCalls;
  readonly #repeats: Repeatability;
  /** The writes whose longer wait has caught only a timer. */
  readonly #prompt = new Set<number>();
  /** By write, the keys of the late calls that are known to be its own. */
  readonly #awaited = new Map<number, readonly string[]>();
  /** By write, how often its repeats had different calls. */
  readonly #uneven = new Map<number, number>();
  readonly #headStarts: HeadStarts;
  readonly #schedules: Schedules;
  /** The writes that the survey has found to have no job. */
  #jobless = new Set<number>();
  /** How long a state is watched for pending jobs. A late one may wait in the state of any later write. */
  #idleMs = IDLE_MS_MIN;

  constructor(context: Context, tester: Tester) {
    [this.#context, this.#tester, this.#headStarts] = [context, tester, new HeadStarts(context)];
    [this.#schedules, this.freshIds] = [new Schedules(tester), new FreshIds(context, tester)];
    [this.#background, this.#repeats] = [new BackgroundCalls(context, tester), new Repeatability(context, tester)];
  }

  /** Before the first write is learned. */
  async survey(writes: readonly number[]): Promise<void> {
    // An error comes again when its write is learned, and then ends only that one's test.
    this.#jobless = new Set(await promptAmong(this.#context, this.#tester, writes).catch(() => []));
  }

  /** A worker that could find a pending job would have been seen to poll for it. */
  #hasNoJobs(write: number): boolean {
    return this.#jobless.has(write) && !this.#context.bench.gates.hasWorkedAlone;
  }

  /** Returns why the write cannot be tested, or null. */
  async learn(write: number): Promise<ResilienceMessage | null> {
    const { workers } = this.#tester;
    await workers.find();
    await workers.drain(write);
    const reason = await this.#learn(write);
    await workers.findCleanups((repeated) => this.#tester.attempt({ write: repeated, sent: [repeated] }, () => 0));
    return reason;
  }

  /** `drained` is the wait in which earlier jobs have ended. */
  async #learn(write: number, drained?: Experiment): Promise<ResilienceMessage | null> {
    const { experiments, bench } = this.#context;
    const { first, mayBeLate } = await this.#firstRepeat(write);
    if (this.#headStarts.needsRepeat(first)) return this.#learn(write, drained);
    if (!this.#repeats.isRepeated(first) && (await this.#repeats.findWay(write))) return this.#learn(write, drained);
    // A repeat that finds its record gone only reads.
    const mayWrite = (call: ExperimentCall): boolean => call.write !== undefined || rejection(first) !== null;
    const { service } =
      bench.stores.untracked.find((store) => first.calls.some((call) => mayWrite(call) && call.to === store.service)) ??
      {};
    if (service !== undefined) return message('resilience.write.untested.untracked', { service });
    if (rejection(first)) return rejection(first);
    if (first.changes.length > ROWS_MAX) return message('resilience.write.untested.large', { limit: ROWS_MAX });
    const alone = new NormalOutcome(experiments.setting, [first], []);
    const awaitsCleanup = !drained && mayHaveExpired(first.changes, pollsOf(bench));
    const jobsMs = hasJobs(alone) ? Math.max(POLL_PERIOD_MS, first.lateMs) : 0;
    const idleMs = Math.max(this.#hasNoJobs(write) ? 0 : this.#idleMs, jobsMs, awaitsCleanup ? SLOW_PERIOD_MS : 0);
    const idle = await this.#tester.attempt({ write, sent: [] }, (draft) =>
      Math.max(idleMs, mayAwaitPoll(alone, draft) ? POLL_PERIOD_MS : 0),
    );
    // An earlier write's job was still pending when the state was saved, or a row of it has expired since.
    const hasExpired = awaitsCleanup && (await bench.stores.changes()).some(({ after }) => after === null);
    if (hasExpired || (!drained && idle.lateMs > 0)) {
      bench.writes.drain(write, await bench.stores.save(), idle.lateMs);
      return this.#learn(write, idle);
    }
    if (drained && this.#background.addTimers(drained, idle)) return this.#learn(write, drained);
    let second = await this.#repeat(first, idle, mayBeLate);
    if (!this.#repeats.isRepeated(second) && (await this.#repeats.findWay(write))) return this.#learn(write, drained);
    await findShortLived(this.#context, idle);
    if (await this.#tester.workers.find()) return this.learn(write);
    if (this.#areUneven(first, second)) return this.#learn(write, drained);
    const outcome = (): NormalOutcome => new NormalOutcome(experiments.setting, [first, second], [idle]);
    const unscheduled = await this.#schedules.repeatWithout(write, outcome());
    if (unscheduled && this.#background.addScheduledWrites(unscheduled, this.#schedules.idle))
      return this.#learn(write, drained);
    second = unscheduled ?? second;
    const normal = outcome();
    if (await this.freshIds.bringJobBack(write, normal)) return this.#learn(write);
    if (this.#background.addVaryingStatements(normal)) return this.#learn(write, drained);
    // The job of a rare schedule has fallen into the first repeat by chance.
    const lacksJob = unservedIn(alone, second).some(({ isJob }) => isJob);
    if (mayBeLate && lacksJob && first.lateMs > POLL_PERIOD_MS && second.lateMs <= POLL_PERIOD_MS)
      return this.#learnAsPrompt(write, drained);
    if (hasStrayCalls(normal, [first, idle, second]) && (await this.#background.findSlowLoops()))
      return this.#learn(write, drained);
    if (this.#background.addSharedTimers(normal)) return this.#learn(write, drained);
    if (changesOf(normal).length === 0 && this.#readBack(write, normal)) return this.#learn(write, drained);
    if (normal.lateMs > (mayBeLate ? POLL_PERIOD_MS : SLOW_PERIOD_MS)) {
      this.#idleMs = Math.max(this.#idleMs, SLOW_PERIOD_MS, normal.lateMs);
      if (await this.#background.findRareTimers(second)) return this.#learn(write, drained);
      const { longIdle } = this.#background;
      if (longIdle) this.#tester.keep(timersBeside(second, longIdle, bench.setting.keyStores));
    }
    for (const experiment of [first, idle, second]) this.#tester.keep(experiment);
    return rejection(second) ?? (changesOf(normal).length > 0 ? null : this.#whyUnchanged(second));
  }

  #whyUnchanged(repeat: Experiment): ResilienceMessage {
    const { learned, queries } = this.#context.bench.writes;
    const captured = learned[repeat.write]?.template?.noted.captured;
    if (captured && queries.has(captured)) return message('resilience.write.untested.query');
    return this.#repeats.isRepeated(repeat)
      ? message('resilience.write.untested.nothing', { names: listOf(repeat.changes.map(placeOf)) || 'none' })
      : message('resilience.write.untested.ignored', { names: listOf(this.#repeats.changedBy(repeat.write)) });
  }

  /** Whether the write should be learned again, because its jobs have done less in one of the repeats, or a call had another form. */
  #areUneven(first: Experiment, second: Experiment): boolean {
    const { gates, setting, late } = this.#context.bench;
    const isOwn = (call: ExperimentCall): boolean =>
      !gates.background.has(callKey(call)) && !late.polls.has(callKey(call));
    const isWork = (call: ExperimentCall): boolean => isOwn(call) && !setting.keyStores.includes(call.to);
    const jobsIn = ({ calls }: Experiment): number =>
      calls.filter((call) => call.isJob && isWrite(call) && isWork(call)).length;
    const isShorter = hasShorterJob(first, second, isWork) || hasShorterJob(second, first, isWork);
    // A job that an earlier request has left in a broker falls into the first repeat.
    const hasLeftover = first.changes.length > second.changes.length && jobsIn(first) > jobsIn(second);
    if (!isShorter && !hasLeftover && !hasRespelledCall(first, second, isOwn)) return false;
    const count = (this.#uneven.get(first.write) ?? 0) + 1;
    this.#uneven.set(first.write, count);
    return count <= UNEVEN_MAX;
  }

  /** From now on, learning the write waits for these calls. */
  expect(write: number, keys: readonly string[]): void {
    this.#awaited.set(write, keys);
    this.#prompt.delete(write);
  }

  #learnAsPrompt(write: number, drained?: Experiment): Promise<ResilienceMessage | null> {
    this.#prompt.add(write);
    return this.#learn(write, drained);
  }

  /** Also waits for the poll of a slow queue, and for as long as a job took in the smoke test. */
  async #firstRepeat(write: number): Promise<{ first: Experiment; mayBeLate: boolean }> {
    const { setting, late, writes, gates } = this.#context.bench;
    const [isPrompt, awaited] = [this.#prompt.has(write), this.#awaited.get(write)];
    // The outcome right after the response, and at the end of the usual wait.
    let seen: { early?: Experiment; usual?: Experiment } = {};
    const first = await this.#tryNamed({ write, sent: [write] }, (draft) => {
      const hasEnded = this.#hasNoJobs(write) && draft.lateMs === 0;
      const usualMs = hasEnded || rejection(draft) ? 0 : Math.min(JOBS_MS_MAX, draft.lateMs + POLL_PERIOD_MS);
      if (isPrompt || usualMs === 0) return usualMs;
      if (awaited) return Math.max(usualMs, awaitingMs(draft, awaited));
      if (seen.early?.startMs !== draft.startMs) seen = { early: draft };
      if (draft.waitedMs >= usualMs) seen.usual ??= draft;
      const pollMs = feeds(setting, late.polls, draft) ? SLOW_PERIOD_MS : 0;
      const [sentMs, nextMs] = writes.spanOf(write);
      const expected = [...late.writes, ...overdueIn(late.jobs, sentMs, nextMs, draft)];
      const lateMs = expectedLateMs(setting, expected, sentMs, draft);
      return Math.max(usualMs, pollMs, lateMs + POLL_PERIOD_MS);
    });
    // This also keeps `#learnAsPrompt` from being called a second time.
    if (isPrompt || awaited) return { first, mayBeLate: !isPrompt };
    const { early = first, usual = first } = seen;
    const polls = new Set([...gates.background, ...late.polls.keys(), ...this.#schedules.calls]);
    const hasJob = hasMovedOn(early, first) || hasJobWrites(polls, first);
    // A slow poll may have come early by chance.
    if (first.lateMs === usual.lateMs) return { first, mayBeLate: feeds(setting, late.polls, first) && hasJob };
    if (hasMovedOn(usual, first)) return { first, mayBeLate: true };
    this.#prompt.add(write);
    return this.#firstRepeat(write);
  }

  /**
   * The second plain repeat. A timer or a poll has just fired when it ends, so one that is sent at once shows a job that is
   * too slow, or how late a polled job can be.
   */
  async #repeat(first: Experiment, idle: Experiment, mayBeLate: boolean): Promise<Experiment> {
    const { setting } = this.#context.experiments;
    const after = (normal: NormalOutcome, isPatient = mayBeLate): Promise<Experiment> => {
      const usualMs = Math.min(...normal.repeats.map(({ lateMs }) => lateMs)) + POLL_PERIOD_MS;
      return this.#tester.attempt({ write: first.write, sent: first.sent }, (draft) =>
        unservedIn(normal, draft).some(({ to, isJob }) => isJob && (hasJobs(normal) || !normal.isQueue(to)))
          ? Math.max(usualMs, isPatient ? LATE_MS_MAX : 0)
          : 0,
      );
    };
    const second = await after(new NormalOutcome(setting, [first], []));
    const normal = new NormalOutcome(setting, [first, second], [idle]);
    if (!mayBeTimer(normal) && !mayBeLate) {
      // A poll that is too slow for the idle watch may have come early twice.
      const again = hasJobs(normal) && second.lateMs > 0 ? await after(normal, true) : second;
      return again.lateMs > second.lateMs + POLL_PERIOD_MS && unservedIn(normal, again).length === 0 ? again : second;
    }
    const third = await after(normal);
    return (mayBeLate && third.lateMs > second.lateMs) || unservedIn(normal, third).length > 0 ? third : second;
  }

  /** A key that expires may be a cart, or only a rate limit. Returns whether the smoke test's reads now decide that. */
  #readBack(write: number, normal: NormalOutcome): boolean {
    const store = normal.calls.find((call) => isWrite(call) && normal.mayExpire(call))?.to;
    return store !== undefined && this.#context.bench.writes.readBack(write, store);
  }

  /**
   * A statement that was prepared before the gate opened has no text, and gets its name only when a cut has it prepared
   * again. So such connections are cut before anything is learned.
   */
  async #tryNamed(plain: ExperimentPlan, patience: (draft: Experiment) => number): Promise<Experiment> {
    const { background } = this.#context.bench.gates;
    for (let cuts = 0; ; cuts += 1) {
      const experiment = await this.#tester.attempt(plain, patience);
      const unnamed = experiment.calls.find(
        (call) => isWrite(call) && call.command === '?' && !background.has(callKey(call)),
      );
      if (unnamed === undefined || cuts === RENEWALS_MAX) return experiment;
      const action = { type: 'cut-before', point: { ...unnamed, nth: 0, previous: null } } as const;
      await this.#tester.attempt({ ...plain, action }, () => 0);
    }
  }
}
