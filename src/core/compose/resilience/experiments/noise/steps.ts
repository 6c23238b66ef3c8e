/** The steps of a write without a fault: its transactions, its single calls, and those of its jobs. Pure. */
import type { Action, Experiment, ExperimentPlan, Point } from '../../recording/experiment-events.ts';
import { distinct } from '../model/names.ts';
import { placeOf, tableOf } from '../model/places.ts';
import type { NormalOutcome, UsualCall } from './normal-outcome.ts';
import { callKey, endsTransaction, isWrite, opensTransaction } from '../model/calls.ts';
import { endsCaller, isFaulted } from '../model/plans.ts';
import { FILES } from '#protocol/file-client.ts';

/** The write calls that become permanent together: a transaction, or a single call. */
export type Unit = { calls: UsualCall[]; last: UsualCall };

/** A call in a loop is sampled: only its first occurrences are tested. */
const LOOP_ITEMS_MAX = 2;

/** A hold follows the read that may be stale by then, and any other fault the write that has already been made. */
export function at(normal: NormalOutcome, type: Action['type'], call: UsualCall): Action {
  const { from, to, port, name, nth, command, isJob } = call;
  const earlier = normal.calls
    .slice(0, normal.calls.indexOf(call))
    .filter(
      (usual) =>
        usual.from === from &&
        usual.to !== FILES &&
        (isJob || !usual.isJob) &&
        usual.role === (type === 'hold' ? 'read' : 'write'),
    );
  const previous = (type === 'hold' && earlier.findLast((usual) => tableOf(usual) === tableOf(call))) || earlier.at(-1);
  const point: Point = { from, to, port, name, nth, command, previous: previous?.command ?? null };
  return { type, point };
}

export const isTried = ({ nth }: UsualCall): boolean => nth < LOOP_ITEMS_MAX;

/** In the order in which they become permanent. No fault can meet a change of files, so that is none. */
export function unitsOf({ calls }: NormalOutcome): Unit[] {
  const [units, open] = [[] as Unit[], new Map<number, UsualCall[]>()];
  const savepoints = new Map<number, number>();
  for (const call of calls.filter(({ to }) => to !== FILES)) {
    const depth = savepoints.get(call.connection) ?? 0;
    // Both kinds of rollback have one name. Without a fault, one after a savepoint only returns to that.
    const leavesSavepoint = depth > 0 && /^(?:ROLLBACK|RELEASE)$/.test(call.command ?? '');
    if (opensTransaction(call)) open.set(call.connection, open.get(call.connection) ?? []);
    const ends = endsTransaction(call) && !leavesSavepoint;
    savepoints.set(call.connection, ends ? 0 : depth + Number(call.command === 'SAVEPOINT') - Number(leavesSavepoint));
    const transaction = open.get(call.connection);
    const written = [...(transaction ?? []), ...(isWrite(call) ? [call] : [])];
    if (transaction !== undefined && !ends) open.set(call.connection, written);
    else if (written.length > 0) units.push({ calls: written, last: written.at(-1) ?? call });
    if (ends) open.delete(call.connection);
  }
  const unfinished = [...open.values()].flatMap((written) =>
    written.slice(-1).map((last) => ({ calls: written, last })),
  );
  return [...units, ...unfinished];
}

/**
 * Whether the write's response waits for the call. A provider that calls back later makes a request of its own. If that follows
 * the response at once, it may look like a part of the write in some repeats.
 */
export function isAwaited({ calls, repeats }: NormalOutcome, call: UsualCall): boolean {
  const isJobIn = (usual: UsualCall, repeat: Experiment): boolean =>
    repeat.calls.some((made) => made.isJob && callKey(made) === callKey(usual));
  const callbacks = calls.slice(0, calls.indexOf(call)).filter((usual) => isWrite(usual) && usual.to === call.from);
  return !call.isJob && !callbacks.some((usual) => repeats.slice(0, 2).some((repeat) => isJobIn(usual, repeat)));
}

/**
 * The message that was sent just before the faulted call. Unless that call succeeds, nothing records it, so every design
 * either sends it once more or risks never sending it. If only the next message is cut, the sender can still record it.
 */
export function messageInDoubt(normal: NormalOutcome, experiment: Experiment): UsualCall | undefined {
  const units = unitsOf(normal).filter(({ last }) => last.from === experiment.action?.point.from);
  const position = normal.calls.findIndex((call) => isFaulted(experiment, call));
  if (normal.calls[position]?.command === 'message' && !endsCaller(experiment)) return undefined;
  // A read belongs to the unit that it leads up to.
  const index = units.findIndex(({ calls, last }) =>
    experiment.action?.isRead
      ? normal.calls.indexOf(last) > position
      : calls.some((call) => isFaulted(experiment, call)),
  );
  return [units[index - 1]?.last].find((call) => call?.isOneWay);
}

/** Whether the unit may hold a part of the outcome. A cache does not, nor does a time of last use. */
export function matters(normal: NormalOutcome, { calls, last }: Unit): boolean {
  const { effect, touched, setting } = normal;
  if (!setting.stores.includes(last.to)) return normal.isUnreadable(last.to, normal.calls.indexOf(last));
  if (normal.isQueue(last.to)) return hasJobs(normal) || normal.mayWriteBesideQueue(last);
  // Reads cannot say in which store the outcome lies that they stand for.
  if (normal.repeats[1]?.shown && calls.some((call) => normal.mayExpire(call))) return true;
  const isTouch = (call: UsualCall): boolean => endsTransaction(call) || touched.has(tableOf(call));
  return effect.some(({ store }) => store === last.to) && !calls.every(isTouch);
}

/** Whether the experiment's fault is at a call that may hold a part of the outcome. */
export const meetsOutcome = (normal: NormalOutcome, plan: ExperimentPlan): boolean =>
  unitsOf(normal).some((unit) => unit.calls.some((call) => isFaulted(plan, call)) && matters(normal, unit));

/** Whether work that no request waits for writes to anything but its queue. */
export const hasJobs = (normal: NormalOutcome): boolean =>
  normal.calls.some((call) => call.isJob && isWrite(call) && !normal.isQueue(call.to));

/** Such a table may be a queue whose jobs stay as rows with a state. */
export const isUpdatedByJob = ({ calls }: NormalOutcome, table: string): boolean =>
  calls.some(({ isJob, command }) => isJob && command === `UPDATE ${table}`);

/** Whether the experiment's fault meets a call of a job, or of a later callback. */
export const meetsJob = (normal: NormalOutcome, plan: Pick<ExperimentPlan, 'action'>): boolean =>
  normal.calls.some((call) => isFaulted(plan, call) && !isAwaited(normal, call));

/** The tables and the calls to unreadable services that are compared. */
export const changesOf = (normal: NormalOutcome): string[] =>
  distinct([
    ...normal.effect.filter((row) => !normal.isInQueue(row)).map(placeOf),
    ...normal.counted.map(({ to, command }) => `${to}: ${command}`),
    ...normal.effect.flatMap((row) => (normal.isInQueue(row) ? row.store : [])),
  ]);
