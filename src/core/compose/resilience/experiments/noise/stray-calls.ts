/** Notices background work that is too slow to show in a short idle period, such as a cleanup every 5 s. Pure. */
import { edgeText } from '../../edge.ts';
import type { Experiment, ExperimentCall } from '../../recording/experiment-events.ts';
import { differencesOf } from '../model/differences.ts';
import { placeOf, tableOf } from '../model/places.ts';
import { unservedIn, type NormalOutcome } from './normal-outcome.ts';
import { callKey, endsTransaction, isWrite } from '../model/calls.ts';
import { hasJobs } from './steps.ts';

/** Equal for one statement on a table, whichever service sends it. */
const statementKey = (call: ExperimentCall): string =>
  callKey(tableOf(call) === (call.command ?? '') ? call : { ...call, from: '' });

/**
 * The calls that two idle periods both have; the last write's jobs run only in the first. A `usual` call of a write is left out,
 * because a job that has failed may be retried without end.
 */
export function recurringCalls(
  early: readonly ExperimentCall[],
  late: readonly ExperimentCall[],
  usual: readonly ExperimentCall[],
): ExperimentCall[] {
  const [seen, known] = [new Set(early.map(statementKey)), new Set(usual.map(callKey))];
  return [...Map.groupBy(late, callKey)].flatMap(([key, [call]]) =>
    call && seen.has(statementKey(call)) && !known.has(key) ? call : [],
  );
}

/**
 * Services that run one scheduler take turns with its timers, so the idle project shows those of only one. Returns the `jobs` whose
 * statement is among the `timers` of another service, if both have another of those in common.
 */
export function sharedTimersAmong(
  jobs: readonly ExperimentCall[],
  timers: readonly ExperimentCall[],
): ExperimentCall[] {
  const byService = Map.groupBy(timers, ({ from }) => from);
  const statements = new Map(
    [...byService].map(([service, serviceCalls]) => [service, serviceCalls.map(statementKey)]),
  );
  return jobs.filter((call) =>
    [...statements.values()].some(
      (serviceStatements) =>
        serviceStatements.includes(statementKey(call)) &&
        statements.get(call.from)?.some((key) => serviceStatements.includes(key)),
    ),
  );
}

/** The writes of two idle experiments in a row. A backlog of jobs changes other rows each time, and a timer none or the same. */
export function timersIn(early: Experiment, late: Experiment, usual: readonly ExperimentCall[]): ExperimentCall[] {
  const [before = [], after = []] = [early, late].map(({ changes }) =>
    changes.map((change) => `${placeOf(change)} ${change.key}`),
  );
  return String(before) === String(after) ? recurringCalls(early.calls, late.calls, usual).filter(isWrite) : [];
}

/** Whether a job in these experiments has written to a table that the write neither changes nor queries. */
export function hasStrayCalls({ setting, effect, calls }: NormalOutcome, plain: readonly Experiment[]): boolean {
  const { stores, keyStores, background } = setting;
  const polls = new Set(background.map(callKey));
  const usualKeys = new Set([
    ...effect.map(({ table }) => table),
    ...calls.flatMap((call) => (call.isJob ? [] : tableOf(call))),
  ]);
  return plain
    .flatMap((experiment) => experiment.calls)
    .filter((call) => call.isJob && isWrite(call) && !endsTransaction(call) && !polls.has(callKey(call)))
    .some((call) => stores.includes(call.to) && !keyStores.includes(call.to) && !usualKeys.has(tableOf(call)));
}

/** Whether no job takes its work from a store. It may then be a timer, which has fallen into both repeats by chance. */
export function mayBeTimer(normal: NormalOutcome): boolean {
  const { job = [], request = [] } = Object.groupBy(
    normal.calls.filter((call) => isWrite(call) && !endsTransaction(call) && tableOf(call) !== call.command),
    ({ isJob }) => (isJob ? 'job' : 'request'),
  );
  const stored = new Set(request.map(tableOf));
  return (
    hasJobs(normal) &&
    !normal.calls.some(({ to }) => normal.isQueue(to)) &&
    !job.some((call) => stored.has(tableOf(call)))
  );
}

/**
 * Whether a job has run in both repeats, and has left out in `poorer` a write that it made in `fuller`. It may have overtaken
 * its commit by chance, and that outcome must not pass for a normal one. `isOwn` leaves out the polls.
 */
export function hasShorterJob(
  poorer: Experiment,
  fuller: Experiment,
  isOwn: (call: ExperimentCall) => boolean,
): boolean {
  const [made = [], all = []] = [poorer, fuller].map(({ calls }) => calls.filter((call) => call.isJob && isOwn(call)));
  const keys = new Set(poorer.calls.map(callKey));
  const hasRun = made.some((call) => !endsTransaction(call) && all.some((usual) => callKey(usual) === callKey(call)));
  return hasRun && all.some((call) => isWrite(call) && !keys.has(callKey(call)));
}

/**
 * Whether each repeat has a write to the same service that the other lacks. A client may spell a call differently on a new
 * connection, as with `EVAL` for `EVALSHA`. Neither would count as usual, and no fault would meet it.
 */
export function hasRespelledCall(
  first: Experiment,
  second: Experiment,
  isOwn: (call: ExperimentCall) => boolean,
): boolean {
  const edgesOnlyIn = (experiment: Experiment, counterpart: Experiment): string[] => {
    const keys = new Set(counterpart.calls.map(callKey));
    return experiment.calls.filter((call) => isWrite(call) && isOwn(call) && !keys.has(callKey(call))).map(edgeText);
  };
  const dropped = edgesOnlyIn(first, second);
  return edgesOnlyIn(second, first).some((edge) => dropped.includes(edge));
}

/** The usual calls of jobs that an `early` outcome still lacks, if they add nothing to it but the keys of a queue. */
export function resultlessCallsAfter(early: Experiment, normal: NormalOutcome): ExperimentCall[] {
  const late = unservedIn(normal, early).filter(({ isJob }) => isJob);
  const hasResult =
    normal.counted.some((call) => late.includes(call)) ||
    differencesOf(normal.effect, normal.compared(early.changes)).some((difference) => !normal.isInQueue(difference));
  return hasResult ? [] : late;
}

/** The tables that the request writes itself. Its job may poll them, so nothing there is taken for a timer. */
export const ownTablesOf = ({ calls }: Experiment): Set<string> =>
  new Set(calls.filter((call) => isWrite(call) && !call.isJob).map(tableOf));

/** What a long `idle` experiment has changed in the other tables, as an idle experiment of the repeat's write. */
export function timersBeside(repeat: Experiment, idle: Experiment, keyStores: readonly string[]): Experiment {
  const writeTables = ownTablesOf(repeat);
  const changes = idle.changes.filter(({ store, table }) => !writeTables.has(table) && !keyStores.includes(store));
  const calls = idle.calls.filter((call) => isWrite(call) && changes.some(({ table }) => table === tableOf(call)));
  return { ...idle, write: repeat.write, changes, calls };
}
