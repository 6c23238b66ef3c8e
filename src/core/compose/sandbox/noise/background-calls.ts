/** Finds the calls that timers make, so that they are not taken for a write's jobs. Each method returns whether it has found a new call. */
import { tableOf } from '../../resilience/experiments/model/places.ts';
import { LATE_MS_MAX, tableWrittenBy } from '../../resilience/experiments/waiting/late-jobs.ts';
import { NormalOutcome } from '../../resilience/experiments/noise/normal-outcome.ts';
import { callKey, isWrite } from '../../resilience/experiments/model/calls.ts';
import {
  ownTablesOf,
  sharedTimersAmong,
  timersBeside,
  timersIn,
} from '../../resilience/experiments/noise/stray-calls.ts';
import { varyingCallsOf } from '../../resilience/experiments/noise/varying-statements.ts';
import type { Experiment, ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import { pollsOf, watchSlowLoops } from '../lab/background.ts';
import type { Context, Tester } from '../lab/tester.ts';

/** Long enough for a schedule that runs every minute. */
const TIMERS_MS = 62_000;

export class BackgroundCalls {
  /** The watch for rare timers, once it has run. */
  longIdle: Experiment | undefined;
  readonly #context: Context;
  readonly #tester: Tester;
  #hasWatched = false;

  constructor(context: Context, tester: Tester) {
    [this.#context, this.#tester] = [context, tester];
  }

  /** The experiments of a late job are so long that even an infrequent timer fires during several. Watches for those, once in a run. */
  async findRareTimers(repeat: Experiment): Promise<boolean> {
    const { gates, setting, stores, writes } = this.#context.bench;
    const writeTables = ownTablesOf(repeat);
    const isSuspect = (call: ExperimentCall): boolean =>
      tableWrittenBy(setting, call) !== null && !writeTables.has(tableOf(call)) && !gates.background.has(callKey(call));
    if (this.longIdle || ![...gates.jobs.values()].some(isSuspect)) return false;
    // Pending jobs end first.
    await this.#tester.attempt({ write: repeat.write, sent: [] }, () => LATE_MS_MAX);
    this.longIdle = await this.#tester.attempt(
      { write: writes.addState(await stores.save()), sent: [] },
      () => TIMERS_MS,
    );
    const timers = timersBeside(repeat, this.longIdle, setting.keyStores).calls.filter(isSuspect);
    for (const call of timers) gates.background.add(callKey(call));
    return timers.length > 0;
  }

  /** Watches the idle project for slow loops, once in a run. */
  async findSlowLoops(): Promise<boolean> {
    if (this.#hasWatched) return false;
    this.#hasWatched = true;
    return this.#addBackground(await watchSlowLoops(this.#context.bench, this.#usualWrites));
  }

  /** A timer that counts as a job prolongs every wait. Returns whether there is a new one. */
  addTimers(early: Experiment, late: Experiment, writeCalls: readonly ExperimentCall[] = []): boolean {
    const { gates, setting, writes } = this.#context.bench;
    // The steps of a fresh copy start the same jobs each time.
    if (writes.freshCopyOf(late.write)?.steps.length) return false;
    // A call to any other service may be a job's result that no row shows.
    const isToDatabase = ({ to }: ExperimentCall): boolean =>
      setting.stores.includes(to) && !setting.keyStores.includes(to);
    const timers = timersIn(early, late, [...this.#usualWrites, ...writeCalls]).filter(
      (call) => isToDatabase(call) && !gates.background.has(callKey(call)),
    );
    return this.#addBackground(timers);
  }

  addSharedTimers({ calls }: NormalOutcome): boolean {
    const { gates, late, setting } = this.#context.bench;
    const known = new Set([...gates.background, ...late.polls.keys(), ...this.#usualWrites.map(callKey)]);
    const jobs = calls.filter((call) => call.isJob && tableWrittenBy(setting, call) && !known.has(callKey(call)));
    return this.#addBackground(sharedTimersAmong(jobs, pollsOf(this.#context.bench)));
  }

  /** Where rows have changed, the job may also be one that an earlier write has left. */
  addScheduledWrites({ calls }: Experiment, idle: Experiment | undefined): boolean {
    const { keyStores } = this.#context.bench.setting;
    return (
      idle !== undefined &&
      idle.changes.every(({ store }) => keyStores.includes(store)) &&
      this.addTimers(idle, idle, calls)
    );
  }

  addVaryingStatements(normal: NormalOutcome): boolean {
    const { gates, late } = this.#context.bench;
    const usual = [...normal.calls, ...this.#usualWrites].map(callKey);
    return gates.varying.add(varyingCallsOf(normal), new Set([...usual, ...gates.background, ...late.polls.keys()]));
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
}
