/** Compares what a follow-up has achieved while the job of an earlier write was running. Pure. */
import type { Change, Experiment } from '../../recording/experiment-events.ts';
import { columnOf, differencesOf, scopeOf, volatileColumns, type Difference } from '../model/differences.ts';
import { placeOf, tableOf } from '../model/places.ts';
import type { ExperimentIndex } from '../noise/experiment-index.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';
import { isWrite } from '../model/calls.ts';
import { hasJobs } from '../noise/steps.ts';
import type { Comparison } from './verdict.ts';

const isAt = (difference: Difference, counterpart: Difference): boolean =>
  placeOf(difference) === placeOf(counterpart) && [undefined, counterpart.column].includes(difference.column);

/**
 * For a follow-up that is refused once the job has ended, such as a cancellation. If it is acknowledged, the job must not replace
 * its state with the usual one. `interim` are the changes at its response.
 */
function replacedIn(later: NormalOutcome, usual: Change[], interim: Change[], changes: Change[]): Difference[] {
  const [scope, unusual] = [scopeOf(later.effect), differencesOf(usual, changes)];
  return differencesOf(interim, changes).filter(
    (difference) =>
      difference.column !== undefined &&
      difference.expected?.isLabel === true &&
      scope.has(columnOf(difference, difference.column)) &&
      !unusual.some((candidate) => isAt(candidate, difference)),
  );
}

/**
 * The references sent the follow-up after the job had ended. A job that starts after it may rightly do something else, so only
 * what was as in the references when the follow-up responded, and no longer is, counts: a column that the follow-up changes, or
 * a row for the record that it has deleted. If the job ended first, the other columns count.
 *
 * A follow-up may also ask for the job again, or add to a value that the job changes too. Then the held job's result must not stay as if it had never come.
 */
export function compareFollowUp(index: ExperimentIndex, experiment: Experiment): Comparison {
  const { write, sent, changes, interim, responses, action } = experiment;
  const [normal, later] = [index.normalOf(write), index.normalOf(sent[1] ?? write)];
  const references = index.like({ write, sent }).filter(({ isInForce }) => isInForce);
  const volatile = new Set(volatileColumns(references.map((run) => later.compared(normal.compared(run.changes)))));
  const compared = (rows: Change[]): Change[] => later.compared(normal.compared(rows, volatile));
  const expected = compared(references[0]?.changes ?? changes);
  const haveSucceeded = responses.every(({ isAcknowledged }) => isAcknowledged);
  if (haveSucceeded && references[0]?.responses[1]?.isAcknowledged === false)
    return {
      expected,
      isPossible: true,
      differences: replacedIn(later, expected, compared(interim ?? changes), compared(changes)),
    };
  const early = differencesOf(expected, compared(interim ?? changes));
  const scope = scopeOf(later.effect);
  const deleted = later.effect.filter(({ op }) => op === 'delete');
  const isGone = deleted.some(
    ({ table }) =>
      expected.every((change) => change.table !== table || change.op === 'delete') &&
      normal.calls.some((call) => isWrite(call) && !call.isJob && tableOf(call) === table),
  );
  const isUndone = (difference: Difference): boolean =>
    difference.column === undefined
      ? isGone && difference.type === 'extra' && deleted.map(placeOf).includes(placeOf(difference))
      : scope.has(columnOf(difference, difference.column)) === (action?.type === 'follow-up');
  const wasRight = (difference: Difference): boolean => !early.some((earlier) => isAt(earlier, difference));
  const differsFrom = (rows: Change[], difference: Difference): boolean =>
    differencesOf(compared(rows), compared(changes)).some((candidate) => isAt(candidate, difference));
  // A count of builds is rightly lower if one build serves both. That takes a job of the follow-up in the same table.
  const mayBeShared = ({ table, column = '' }: Difference): boolean =>
    later.effect.some(({ cells }) => cells[column]?.by !== undefined) &&
    later.calls.some((call) => call.isJob && isWrite(call) && tableOf(call) === table);
  const isOutdated = (difference: Difference): boolean =>
    (hasJobs(later) || (difference.column !== undefined && !difference.expected?.isLabel)) &&
    !mayBeShared(difference) &&
    differsFrom(interim ?? changes, difference) &&
    !differsFrom(normal.effect, difference);
  const differences = (haveSucceeded ? differencesOf(expected, compared(changes)) : []).filter(
    (difference) => isUndone(difference) && (wasRight(difference) || isOutdated(difference)),
  );
  return { expected, isPossible: true, differences };
}
