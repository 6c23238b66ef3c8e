/** Chooses the read before which a write waits, if it reads its row a second time just before it saves it. Pure. */
import type { Action } from '../recording/experiment-events.ts';
import { sharedRowsOf, tableOf } from './encode.ts';
import type { NormalOutcome } from './normal-outcome.ts';
import { at, isUpdate } from './points.ts';

/**
 * TypeORM's `save` and Hibernate's `merge` load the row again, and write whatever differs from it. They undo only a change that
 * has come between the two reads, which a hold before the write misses.
 */
export function reloadHoldsOf(normal: NormalOutcome, other: NormalOutcome): Action[] {
  if (sharedRowsOf(normal.effect, other.effect) === 0) return [];
  const calls = normal.calls.filter(({ isJob, role }) => !isJob && (role === 'read' || role === 'write'));
  const index = calls.findIndex(({ role }) => role === 'write');
  const [save, reload] = [calls[index], calls[index - 1]];
  if (!save || !reload || !isUpdate(save) || tableOf(reload) !== tableOf(save)) return [];
  const isLoaded = calls.slice(0, index - 1).some((call) => tableOf(call) === tableOf(save));
  return isLoaded ? [{ ...at(normal, 'hold', reload), isRead: true }] : [];
}
