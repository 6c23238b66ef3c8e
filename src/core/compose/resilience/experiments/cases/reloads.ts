/** Chooses the read before which a write waits, if it reads its row a second time before it saves it. Pure. */
import type { Action } from '../../recording/experiment-events.ts';
import { sharedRowsOf, tableOf } from '../model/places.ts';
import type { NormalOutcome, UsualCall } from '../noise/normal-outcome.ts';
import { isUpdate, isWrite } from '../model/calls.ts';
import { at } from '../noise/steps.ts';

/**
 * TypeORM's `save` and Hibernate's `merge` load the row again, and write whatever differs from it. They undo only a change that
 * has come between the two reads, which a hold before the write misses.
 */
export function reloadHoldsOf(normal: NormalOutcome, partner: NormalOutcome): Action[] {
  const calls = normal.calls.filter(({ isJob, role }) => !isJob && (role === 'read' || role === 'write'));
  const rowsOf = (call: UsualCall) => normal.effect.filter(({ table }) => table === tableOf(call));
  // A write to another row, such as the session's, may come first.
  const index = calls.findIndex((call) => isWrite(call) && sharedRowsOf(rowsOf(call), partner.effect) > 0);
  const save = calls[index];
  if (!save || !isUpdate(save)) return [];
  // A pool's ping, or the rows of a relation, may come between the second read and the write.
  const [reload, loaded] = calls
    .slice(0, index)
    .filter((call) => !isWrite(call) && tableOf(call) === tableOf(save))
    .toReversed();
  return reload && loaded ? [{ ...at(normal, 'hold', reload), isRead: true }] : [];
}
