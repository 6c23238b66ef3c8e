/** The experiments that edit or delete a record while the job of an earlier write to it is running. Pure. */
import type { Action, Change, Experiment } from '../recording/experiment-events.ts';
import { columnOf, differencesOf, volatileColumns, type Difference } from './differences.ts';
import { placeOf, tableOf } from './encode.ts';
import { isJobRow, scopeOf, split, type Judgement } from './judge.ts';
import { isWrite, type NormalOutcome, type UsualCall } from './normal-outcome.ts';
import { hasJobs, holdsOf, meetsJob, uses } from './points.ts';

/** Where the write's job waits for `later`. Empty unless that changes or deletes a row in a table that the write changes. */
export function followUpHoldsOf(normal: NormalOutcome, later: NormalOutcome): Action[] {
  const changed = new Set(normal.effect.flatMap((change) => (normal.isInQueue(change) ? [] : placeOf(change))));
  if (!later.effect.some((change) => change.op !== 'insert' && changed.has(placeOf(change)))) return [];
  return holdsOf(normal, later)
    .filter((action) => meetsJob(normal, { action }))
    .map((action) => ({ ...action, type: 'follow-up' }));
}

/** Where `later` waits after it has read a row that it updates, while the write's job changes that table. */
export function staleEditsOf(normal: NormalOutcome, later: NormalOutcome): Action[] {
  const edited = new Set(later.effect.flatMap(({ op, table }) => (op === 'update' ? table : [])));
  const isEdited = (call: UsualCall): boolean => edited.has(tableOf(call));
  const [job] = followUpHoldsOf(normal, later);
  const isContested =
    normal.calls.some((call) => call.isJob && isWrite(call) && isEdited(call)) &&
    later.calls.some((call) => !call.isJob && call.role === 'read' && [...edited].some((table) => uses(call, table)));
  if (job === undefined || !isContested) return [];
  const edit = holdsOf(later, normal).find((action) => !meetsJob(later, { action }));
  return edit ? [{ type: 'stale-edit', point: edit.point, job: job.point }] : [];
}

/** Whether `later` sets a state in a table that the write's job updates. It may come too late once that job has ended. */
export const mayCancel = (normal: NormalOutcome, later: NormalOutcome): boolean =>
  !hasJobs(later) &&
  later.effect.some(
    ({ op, table, cells }) =>
      op === 'update' &&
      Object.values(cells).some(({ isLabel }) => isLabel) &&
      normal.calls.some((call) => call.isJob && isWrite(call) && tableOf(call) === table),
  );

const isAt = (one: Difference, other: Difference): boolean =>
  placeOf(one) === placeOf(other) && [undefined, other.column].includes(one.column);

/**
 * For a follow-up that is refused once the job has ended, such as a cancellation. If it is acknowledged, the job must not replace
 * its state with the usual one. `interim` are the changes at its response.
 */
function judgeCancellation(later: NormalOutcome, usual: Change[], interim: Change[], changes: Change[]): Judgement {
  const [scope, unusual] = [scopeOf(later.effect), differencesOf(usual, changes)];
  const judged = split(
    differencesOf(interim, changes),
    (one) =>
      one.column !== undefined &&
      one.expected?.isLabel === true &&
      scope.has(columnOf(one, one.column)) &&
      !unusual.some((other) => isAt(other, one)),
  );
  return { kind: judged.differences.length > 0 ? 'race' : null, differences: judged.differences, remarks: [] };
}

/**
 * `references` sent the follow-up after the job had ended. A job that starts after it may rightly do something else, so only
 * what was as in the references when the follow-up responded, and no longer is, counts: a column that the follow-up changes, or
 * a row for the record that it has deleted. If the job ended first, the other columns count.
 *
 * A follow-up may also ask for the job again, or add to a value that the job changes too. Then the held job's result must not stay as if it had never come.
 */
export function judgeFollowUp(
  [normal, later]: readonly [NormalOutcome, NormalOutcome],
  references: readonly Experiment[],
  { changes, interim, responses, action }: Experiment,
): Judgement {
  const volatile = new Set(volatileColumns(references.map((one) => later.compared(normal.compared(one.changes)))));
  const compared = (some: Change[]): Change[] => later.compared(normal.compared(some, volatile));
  const expected = compared(references[0]?.changes ?? changes);
  const haveSucceeded = responses.every(({ isAcknowledged }) => isAcknowledged);
  if (haveSucceeded && references[0]?.responses[1]?.isAcknowledged === false)
    return judgeCancellation(later, expected, compared(interim ?? changes), compared(changes));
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
  const wasRight = (difference: Difference): boolean => !early.some((one) => isAt(one, difference));
  const differsFrom = (some: Change[], difference: Difference): boolean =>
    differencesOf(compared(some), compared(changes)).some((one) => isAt(one, difference));
  // A count of builds is rightly lower if one build serves both. That takes a job of the follow-up in the same table.
  const mayBeShared = ({ table, column = '' }: Difference): boolean =>
    later.effect.some(({ cells }) => cells[column]?.by !== undefined) &&
    later.calls.some((call) => call.isJob && isWrite(call) && tableOf(call) === table);
  const isOutdated = (one: Difference): boolean =>
    (hasJobs(later) || (one.column !== undefined && !one.expected?.isLabel)) &&
    !mayBeShared(one) &&
    differsFrom(interim ?? changes, one) &&
    !differsFrom(normal.effect, one);
  const judged = split(
    haveSucceeded ? differencesOf(expected, compared(changes)) : [],
    (one) => isUndone(one) && (wasRight(one) || isOutdated(one)) && !normal.isInQueue(one) && !isJobRow(normal, one),
  );
  return { kind: judged.differences.length > 0 ? 'race' : null, ...judged };
}
