/** The experiments that edit or delete a record while the job of an earlier write to it is running. Pure. */
import type { Action } from '../../recording/experiment-events.ts';
import { placeOf, tableOf } from '../model/places.ts';
import type { NormalOutcome, UsualCall } from '../noise/normal-outcome.ts';
import { isWrite, uses } from '../model/calls.ts';
import { holdsOf } from './hold-points.ts';
import { hasJobs, meetsJob } from '../noise/steps.ts';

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
