/** Any request may count itself, or note its address in the session. One that leaves or lacks only that has failed cleanly. Pure. */
import type { Change, Experiment } from '../recording/experiment-events.ts';
import { differencesOf } from './differences.ts';
import { placeOf, placeUsedBy } from './encode.ts';
import { lastingCallIn } from './lasting-calls.ts';
import { isShared } from './log-tables.ts';
import { isWrite, type NormalOutcome } from './normal-outcome.ts';
import { isOnlyStamped } from './stamps.ts';

/** Whether the request has failed, and has only updated rows, or only lacks some updates. */
export function mayBeBookkeeping(normal: NormalOutcome, experiment: Experiment): boolean {
  const left = normal.compared(experiment.changes);
  if (left.length === 0 || experiment.responses.some(({ isAcknowledged }) => isAcknowledged)) return false;
  const lacksUpdates = differencesOf(normal.effect, left).every(
    ({ op, type }) => op === 'update' && type === 'missing',
  );
  return (lacksUpdates || areUpdates(left)) && !lastingCallIn(normal, experiment);
}

const areUpdates = (changes: readonly Change[]): boolean => changes.every(({ op }) => op === 'update');

/** Whether the repeat has an effect of its own, or writes again to each table in which the first has left more than a stamp. */
function worksAgain(normal: NormalOutcome, { changes, calls }: Experiment): boolean {
  const writesIn = (some: Experiment['calls'], row: Change): number =>
    some.filter((call) => isWrite(call) && placeUsedBy(call) === placeOf(row)).length;
  const rows = normal.effect.filter((row) => !isOnlyStamped(row));
  return (
    differencesOf(normal.effect, normal.compared(changes)).some((one) => !isShared(normal.setting, placeOf(one))) ||
    (rows.length > 0 && rows.every((row) => writesIn(calls, row) > writesIn(normal.calls, row)))
  );
}

/** A timestamp may be the first use of a key. One such as `deleted_at` is none, because it keeps out the repeat in `inTurn`. */
export const leavesFirstUse = (
  normal: NormalOutcome,
  experiment: Experiment,
  inTurn: Experiment | undefined,
): boolean =>
  mayBeBookkeeping(normal, experiment) &&
  normal.compared(experiment.changes).every(isOnlyStamped) &&
  inTurn?.responses[1]?.isAcknowledged === true &&
  worksAgain(normal, inTurn);

/** It must leave or lack all that `read` leaves from the same state, because a read may also complete the write's work. */
export function failsAsRead(normal: NormalOutcome, experiment: Experiment, read: Experiment | undefined): boolean {
  if (read === undefined || !mayBeBookkeeping(normal, experiment)) return false;
  const [byRead, left] = [normal.compared(read.changes), normal.compared(experiment.changes)];
  const isCompleted = normal.counted.length === 0 && differencesOf(normal.effect, [...left, ...byRead]).length === 0;
  return byRead.length > 0 && areUpdates(byRead) && (isCompleted || differencesOf(byRead, left).length === 0);
}
