/**
 * Tells a queue from a table that is only cleaned up. In both, one service adds rows and another deletes rows, but only a queue
 * loses the row that has just been added. Pure.
 */
import type { Change, Experiment, ExperimentCall } from '../../recording/experiment-events.ts';
import { placeOf, placeUsedBy, tableOf } from '../model/places.ts';
import { callKey, endsTransaction, isDelete, isInsert, isUpdate, isWrite } from '../model/calls.ts';
import type { NormalOutcome } from './normal-outcome.ts';

const storedIn = (changes: readonly Change[], place: string): number =>
  changes.filter((row) => row.op !== 'delete' && placeOf(row) === place).length;

/** Whether none of the request's rows is left in the table, or fewer than in one of its plain repeats. */
export const hasLostRows = (repeats: readonly Experiment[], changes: readonly Change[], place: string): boolean =>
  storedIn(changes, place) < Math.max(1, ...repeats.map((experiment) => storedIn(experiment.changes, place)));

/** The tables from which another service's job has taken a new row. `repeats` are the plain ones of the writes that were sent. */
export function queuesIn(repeats: readonly Experiment[], { action, responses, calls, changes }: Experiment): string[] {
  const broken = new Set(calls.flatMap(({ isUnserved, connection }) => (isUnserved ? connection : [])));
  const hasSucceeded = responses.length === 1 && responses[0]?.isAcknowledged === true && action?.type !== 'error';
  // A usual row may also be missing because of the fault, or of a second request.
  const wasStored = (insert: ExperimentCall): boolean =>
    !broken.has(insert.connection) &&
    (hasSucceeded ||
      repeats.every((experiment) => experiment.calls.every((call) => callKey(call) !== callKey(insert))));
  const isHandedTo = (job: ExperimentCall, call: ExperimentCall): boolean =>
    isInsert(call) && call.from !== job.from && placeUsedBy(call) === placeUsedBy(job) && wasStored(call);
  // A worker that normally leaves the row, and deletes it after a failure of its own, takes the write back.
  const isCompensation = (job: ExperimentCall): boolean => {
    const usual = repeats.flatMap((experiment) =>
      experiment.calls.filter((call) => call.from === job.from && isWrite(call)),
    );
    return (
      usual.length > 0 &&
      !usual.some((call) => isDelete(call) && placeUsedBy(call) === placeUsedBy(job)) &&
      calls.slice(0, calls.indexOf(job)).some(({ from, isUnserved }) => from === job.from && isUnserved)
    );
  };
  return calls
    .filter((job) => job.isJob && isDelete(job) && !isCompensation(job) && calls.some((call) => isHandedTo(job, call)))
    .map(placeUsedBy)
    .filter((place) => hasLostRows(repeats, changes, place));
}

/** Whether a row is gone from a table that one of `polls` cleans up. */
export const mayHaveExpired = (changes: readonly Change[], polls: readonly ExperimentCall[]): boolean =>
  changes.some(
    (row) => row.op === 'delete' && polls.some((poll) => isDelete(poll) && placeUsedBy(poll) === placeOf(row)),
  );

/**
 * Leaves out the old rows that a cleanup has deleted. A restore brings them back, so they go again in any experiment that
 * the cleanup falls into, even one whose restore its call has waited for. `polls` are the writes that are made without any request.
 */
export function withoutExpired(
  changes: Change[],
  calls: readonly ExperimentCall[],
  polls: readonly ExperimentCall[],
): Change[] {
  const keys = new Set(polls.map(callKey));
  const writeCalls = calls.filter((call) => isWrite(call) && !keys.has(callKey(call)));
  // A deletion may cascade into the table, a function may do anything, and an update may mark a row for the cleanup.
  const removesNothing = (call: ExperimentCall, cleanup: ExperimentCall): boolean =>
    call.to !== cleanup.to ||
    isInsert(call) ||
    endsTransaction(call) ||
    (isUpdate(call) && tableOf(call) !== tableOf(cleanup));
  const cleaned = polls.filter((poll) => isDelete(poll) && writeCalls.every((call) => removesNothing(call, poll)));
  const places = new Set(cleaned.map(placeUsedBy));
  return changes.filter((row) => row.op !== 'delete' || !places.has(placeOf(row)));
}

/**
 * Whether the plain repeat has lost a key beside a queue that the idle project has not lost so far. It may be an entry of an earlier
 * write, which the next poll takes.
 */
export function mayAwaitPoll(normal: NormalOutcome, idle: Pick<Experiment, 'changes'>): boolean {
  const deletedIn = (changes: readonly Change[]): string[] =>
    changes.flatMap((row) => (row.op === 'delete' && normal.isQueue(row.store) ? placeOf(row) : []));
  return deletedIn(normal.model?.changes ?? []).some((place) => !deletedIn(idle.changes).includes(place));
}
