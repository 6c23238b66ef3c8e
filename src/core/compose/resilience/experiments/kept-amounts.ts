/** A row in another state records a failure. That does not excuse money or stock which nothing accounts for. Pure. */
import type { Change, Experiment } from '../recording/experiment-events.ts';
import { columnOf, isOtherState, type Difference } from './differences.ts';
import { placeOf, placeUsedBy } from './encode.ts';
import { isWrite, type UsualCall } from './normal-outcome.ts';
import { callsAfterFault } from './points.ts';

/** Whether the request has written to a record after its fault, and so has chosen the other state that it shows. */
export function givesUp(experiment: Experiment, differences: readonly Difference[]): boolean {
  const records = differences.filter(isOtherState).map(placeOf);
  return callsAfterFault(experiment).some(
    (call) => isWrite(call) && !call.isUnserved && !call.isJob && records.includes(placeUsedBy(call)),
  );
}

/**
 * Whether the failed request has `kept` one half of a transfer, or has given up after its fault and left an amount moved.
 * An order that stays in its first state may hold a reservation, unless only a job moves it on, and that job was never queued.
 */
export function keepsAmount(
  experiment: Experiment,
  unserved: readonly UsualCall[],
  kept: readonly Change[],
  differences: readonly Difference[],
): boolean {
  const records = differences.filter(isOtherState).map(placeOf);
  const hasGivenUp = givesUp(experiment, differences);
  const { job = [], request = [] } = Object.groupBy(unserved, ({ isJob }) => (isJob ? 'job' : 'request'));
  const movesOn = (call: UsualCall): boolean => records.includes(placeUsedBy(call));
  const hasLostJob = job.some(movesOn) && request.length > 0 && !request.some((call) => call.isHttp || movesOn(call));
  // A fee or an exchange rate makes the two halves unequal.
  const lacksOtherHalf = (column: string, by: number): boolean =>
    differences.some(
      (one) =>
        one.op === 'update' &&
        one.type === 'missing' &&
        columnOf(one, one.column) === column &&
        (one.expected?.by ?? 0) * by < 0,
    );
  // A version, or a count of attempts, rises by at most one with each write.
  const stepsOf = (row: Change): number =>
    Math.max(1, experiment.calls.filter((call) => isWrite(call) && placeUsedBy(call) === placeOf(row)).length);
  return kept
    .filter((row) => !records.includes(placeOf(row)))
    .some((row) =>
      Object.entries(row.cells).some(
        ([name, { by = 0, isTime }]) =>
          ((hasGivenUp || hasLostJob) && (by < 0 || (by > stepsOf(row) && !isTime))) ||
          lacksOtherHalf(columnOf(row, name), by),
      ),
    );
}
