/** Learns a write's normal outcome from plain repeats, and from a wait without any request. */
import { placeOf, tableOf } from '../../resilience/experiments/model/places.ts';
import { mayHaveExpired } from '../../resilience/experiments/noise/handovers.ts';
import {
  awaitingMs,
  expectedLateMs,
  feeds,
  hasJobWrites,
  hasMovedOn,
  LATE_MS_MAX,
  overdueIn,
  SLOW_PERIOD_MS,
  tableWrittenBy,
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
  ownTablesOf,
  sharedTimersAmong,
  timersBeside,
  timersIn,
} from '../../resilience/experiments/noise/stray-calls.ts';
import { varyingCallsOf } from '../../resilience/experiments/noise/varying-statements.ts';
import { listOf } from '../../resilience/experiments/model/names.ts';
import { message, type ResilienceMessage } from '../../resilience/message.ts';
import type { Experiment, ExperimentCall, ExperimentPlan } from '../../resilience/recording/experiment-events.ts';
import { pollsOf, watchSlowLoops } from '../lab/background.ts';
import { beginsAnew, type FreshCopy } from '../journey/fresh-copies.ts';
import { FreshIds } from './fresh-ids.ts';
import { HeadStarts } from '../lab/head-start.ts';
import { renewSession } from '../lab/logins.ts';
import { Schedules } from './schedules.ts';
import { findShortLived } from './short-lived-tables.ts';
import type { Context, Tester } from '../lab/tester.ts';
import { promptAmong } from './prompt-writes.ts';

/** The recording keeps every changed row of every experiment. */
const ROWS_MAX = 5_000;
const IDLE_MS_MIN = 150;
/** Long enough for a schedule that runs every minute. */
const TIMERS_MS = 62_000;
const RENEWALS_MAX = 3;
/** A job may also do something at random, such as a cleanup. */
const UNEVEN_MAX = 2;

const rejection = ({ responses: [response] }: Experiment): ResilienceMessage | null =>
  response?.isAcknowledged
    ? null
    : message('resilience.write.untested.rejected', { status: response?.status ?? 'none' });

export class Learner {
  readonly freshIds: FreshIds;
  readonly #context: Context;
  readonly #tester: Tester;
  /** By write, the fresh copies that have not been tried. */
  readonly #untried = new Map<number, Iterator<FreshCopy, void>>();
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
  #hasWatched = false;
  #longIdle: Experiment | undefined;
  /** How long a state is watched for pending jobs. A late one may wait in the state of any later write. */
  #idleMs = IDLE_MS_MIN;

  constructor(context: Context, tester: Tester) {
    [this.#context, this.#tester, this.#headStarts] = [context, tester, new HeadStarts(context)];
    [this.#schedules, this.freshIds] = [new Schedules(tester), new FreshIds(context, tester)];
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
    await workers.findCleanups((one) => this.#tester.attempt({ write: one, sent: [one] }, () => 0));
    return reason;
  }

  /** `drained` is the wait in which earlier jobs have ended. */
  async #learn(write: number, drained?: Experiment): Promise<ResilienceMessage | null> {
    const { experiments, bench } = this.#context;
    const { first, mayBeLate } = await this.#firstRepeat(write);
    if (this.#headStarts.needsRepeat(first)) return this.#learn(write, drained);
    if (!this.#isRepeated(first) && (await this.#findWay(write))) return this.#learn(write, drained);
    // A repeat that finds its record gone only reads.
    const mayWrite = (call: ExperimentCall): boolean => call.write !== undefined || rejection(first) !== null;
    const { service } =
      bench.stores.untracked.find((one) => first.calls.some((call) => mayWrite(call) && call.to === one.service)) ?? {};
    if (service !== undefined) return message('resilience.write.untested.untracked', { service });
    if (rejection(first)) return rejection(first);
    if (first.changes.length > ROWS_MAX) return message('resilience.write.untested.large', { limit: ROWS_MAX });
    const alone = new NormalOutcome(experiments.setting, [first], []);
    const awaitsCleanup = !drained && mayHaveExpired(first.changes, pollsOf(bench));
    const jobsMs = hasJobs(alone) ? Math.max(POLL_PERIOD_MS, first.lateMs) : 0;
    const idleMs = Math.max(this.#hasNoJobs(write) ? 0 : this.#idleMs, jobsMs, awaitsCleanup ? SLOW_PERIOD_MS : 0);
    const idle = await this.#tester.attempt({ write, sent: [] }, () => idleMs);
    // An earlier write's job was still pending when the state was saved, or a row of it has expired since.
    const hasExpired = awaitsCleanup && (await bench.stores.changes()).some(({ after }) => after === null);
    if (hasExpired || (!drained && idle.lateMs > 0)) {
      bench.writes.drain(write, await bench.stores.save(), idle.lateMs);
      return this.#learn(write, idle);
    }
    if (drained && this.#addTimers(drained, idle)) return this.#learn(write, drained);
    let second = await this.#repeat(first, idle, mayBeLate);
    if (!this.#isRepeated(second) && (await this.#findWay(write))) return this.#learn(write, drained);
    await findShortLived(this.#context, idle);
    if (await this.#tester.workers.find()) return this.learn(write);
    if (this.#areUneven(first, second)) return this.#learn(write, drained);
    const outcome = (): NormalOutcome => new NormalOutcome(experiments.setting, [first, second], [idle]);
    const unscheduled = await this.#schedules.repeatWithout(write, outcome());
    if (unscheduled && this.#addScheduledWrites(unscheduled)) return this.#learn(write, drained);
    second = unscheduled ?? second;
    const normal = outcome();
    if (await this.freshIds.bringJobBack(write, normal)) return this.#learn(write);
    if (this.#addVarying(normal)) return this.#learn(write, drained);
    // The job of a rare schedule has fallen into the first repeat by chance.
    const lacksJob = unservedIn(alone, second).some(({ isJob }) => isJob);
    if (mayBeLate && lacksJob && first.lateMs > POLL_PERIOD_MS && second.lateMs <= POLL_PERIOD_MS)
      return this.#learnAsPrompt(write, drained);
    if (hasStrayCalls(normal, [first, idle, second]) && (await this.#findsBackground()))
      return this.#learn(write, drained);
    if (this.#addSharedTimers(normal)) return this.#learn(write, drained);
    if (changesOf(normal).length === 0 && this.#readBack(write, normal)) return this.#learn(write, drained);
    if (normal.lateMs > (mayBeLate ? POLL_PERIOD_MS : SLOW_PERIOD_MS)) {
      this.#idleMs = Math.max(this.#idleMs, SLOW_PERIOD_MS, normal.lateMs);
      if (await this.#findsRareTimers(second)) return this.#learn(write, drained);
      if (this.#longIdle) this.#tester.keep(timersBeside(second, this.#longIdle, bench.setting.keyStores));
    }
    for (const experiment of [first, idle, second]) this.#tester.keep(experiment);
    return rejection(second) ?? (changesOf(normal).length > 0 ? null : this.#whyUnchanged(second));
  }

  #whyUnchanged(repeat: Experiment): ResilienceMessage {
    const { learned, queries } = this.#context.bench.writes;
    const captured = learned[repeat.write]?.template?.noted.captured;
    if (captured && queries.has(captured)) return message('resilience.write.untested.query');
    return this.#isRepeated(repeat)
      ? message('resilience.write.untested.nothing', { names: listOf(repeat.changes.map(placeOf)) || 'none' })
      : message('resilience.write.untested.ignored', { names: listOf(this.#changedBy(repeat.write)) });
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

  #addVarying(normal: NormalOutcome): boolean {
    const { gates, late } = this.#context.bench;
    const usual = [...normal.calls, ...this.#usualWrites].map(callKey);
    return gates.varying.add(varyingCallsOf(normal), new Set([...usual, ...gates.background, ...late.polls.keys()]));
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

  /** The experiments of a late job are so long that even an infrequent timer fires during several. Watches for those, once in a run. */
  async #findsRareTimers(repeat: Experiment): Promise<boolean> {
    const { gates, setting, stores, writes } = this.#context.bench;
    const own = ownTablesOf(repeat);
    const isSuspect = (call: ExperimentCall): boolean =>
      tableWrittenBy(setting, call) !== null && !own.has(tableOf(call)) && !gates.background.has(callKey(call));
    if (this.#longIdle || ![...gates.jobs.values()].some(isSuspect)) return false;
    // Pending jobs end first.
    await this.#tester.attempt({ write: repeat.write, sent: [] }, () => LATE_MS_MAX);
    this.#longIdle = await this.#tester.attempt(
      { write: writes.addState(await stores.save()), sent: [] },
      () => TIMERS_MS,
    );
    const timers = timersBeside(repeat, this.#longIdle, setting.keyStores).calls.filter(isSuspect);
    for (const call of timers) gates.background.add(callKey(call));
    return timers.length > 0;
  }

  /** Watches the idle project for slow loops, once in a run. */
  async #findsBackground(): Promise<boolean> {
    if (this.#hasWatched) return false;
    this.#hasWatched = true;
    return this.#addBackground(await watchSlowLoops(this.#context.bench, this.#usualWrites));
  }

  /** A timer that counts as a job prolongs every wait. Returns whether there is a new one. */
  #addTimers(early: Experiment, late: Experiment, own: readonly ExperimentCall[] = []): boolean {
    const { gates, setting, writes } = this.#context.bench;
    // The steps of a fresh copy start the same jobs each time.
    if (writes.freshCopyOf(late.write)?.steps.length) return false;
    // A call to any other service may be a job's result that no row shows.
    const isToDatabase = ({ to }: ExperimentCall): boolean =>
      setting.stores.includes(to) && !setting.keyStores.includes(to);
    const timers = timersIn(early, late, [...this.#usualWrites, ...own]).filter(
      (call) => isToDatabase(call) && !gates.background.has(callKey(call)),
    );
    return this.#addBackground(timers);
  }

  #addSharedTimers({ calls }: NormalOutcome): boolean {
    const { gates, late, setting } = this.#context.bench;
    const known = new Set([...gates.background, ...late.polls.keys(), ...this.#usualWrites.map(callKey)]);
    const jobs = calls.filter((call) => call.isJob && tableWrittenBy(setting, call) && !known.has(callKey(call)));
    return this.#addBackground(sharedTimersAmong(jobs, pollsOf(this.#context.bench)));
  }

  /** Where rows have changed, the job may also be one that an earlier write has left. */
  #addScheduledWrites({ calls }: Experiment): boolean {
    const [{ idle }, { keyStores }] = [this.#schedules, this.#context.bench.setting];
    return (
      idle !== undefined &&
      idle.changes.every(({ store }) => keyStores.includes(store)) &&
      this.#addTimers(idle, idle, calls)
    );
  }

  get #usualWrites(): ExperimentCall[] {
    const { experiments } = this.#context;
    return experiments.setting.writes.flatMap((_, write) => experiments.normalOf(write).calls.filter(isWrite));
  }

  #addBackground(found: readonly ExperimentCall[]): boolean {
    const { bench, record } = this.#context;
    for (const call of found) bench.gates.background.add(callKey(call));
    const calls = found
      .filter(({ to }) => !bench.setting.keyStores.includes(to))
      .map(({ from, to, port, name, command }) => ({ from, to, port, name, command }));
    if (calls.length > 0) record({ type: 'background', calls });
    return calls.length > 0;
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

  /** An application may also ignore a request that it remembers, or begin anew because it has forgotten a record. */
  #isRepeated(plain: Experiment): boolean {
    const learned = this.#context.bench.writes.learned[plain.write];
    if (rejection(plain) !== null || (learned && beginsAnew(learned, plain))) return false;
    return plain.changes.length > 0 || this.#changedBy(plain.write).length === 0;
  }

  /** The tables that the write has changed in the smoke test. */
  #changedBy(write: number): string[] {
    return this.#context.bench.writes.learned[write]?.changed ?? [];
  }

  /** Returns whether a write that cannot be repeated works as a fresh copy, or in a new session. It gets only one of those. */
  async #findWay(write: number): Promise<boolean> {
    const { bench } = this.#context;
    const { sessions } = bench.writes;
    // Once a session has ended, a login is likelier to help, and leaves the write its races with other records.
    if (sessions.length === 0 && (await this.#findFreshCopy(write))) return true;
    const worksInIt = async (): Promise<boolean> => {
      this.#untried.delete(write);
      return (await this.#works(write)) || this.#findFreshCopy(write);
    };
    const mayLogIn = sessions.every((one) => one.write !== write);
    return (mayLogIn && (await renewSession(bench, write, worksInIt))) || this.#findFreshCopy(write);
  }

  async #works(write: number): Promise<boolean> {
    return this.#isRepeated(await this.#tester.attempt({ write, sent: [write] }, () => 0));
  }

  /** Returns whether a kind of fresh copy works where the write itself cannot be repeated. */
  async #findFreshCopy(write: number): Promise<boolean> {
    const { writes } = this.#context.bench;
    const untried = this.#untried.get(write) ?? writes.learned[write]?.freshCopies() ?? [].values();
    this.#untried.set(write, untried);
    for (let next = untried.next(); !next.done; next = untried.next()) {
      const undo = writes.useFreshCopy(write, next.value);
      if (await this.#works(write)) return true;
      undo();
    }
    return false;
  }
}
