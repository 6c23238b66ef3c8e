/** A second request may succeed with another response, such as `"created": false` or another slug. Its rows show that. Pure. */
import type { Experiment } from '../../recording/experiment-events.ts';
import { columnOf, differencesOf, scopeOf } from '../model/differences.ts';
import { placeOf } from '../model/places.ts';
import { isMarked } from './leftovers.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';

/** Whether the last request was taken for a failure without an error status, and has changed each usual table and column all the same. */
export function succeedsOtherwise(normal: NormalOutcome, { action, sent, responses, changes }: Experiment): boolean {
  const { status = null, isAcknowledged } = responses.at(-1) ?? {};
  if (action || isAcknowledged || status === null || status >= 400) return false;
  if (sent.length > 1 && sent.some((write) => write !== normal.repeats[0]?.write)) return false;
  const [usual, seen] = [normal.effect.filter((row) => !normal.isInQueue(row)), normal.compared(changes)];
  const changed = differencesOf(sent.length > 1 ? normal.effect : [], seen).flatMap((difference) => [
    placeOf(difference),
    columnOf(difference, difference.column ?? ''),
  ]);
  return (
    usual.length > 0 &&
    [...scopeOf(usual)].every((name) => changed.includes(name)) &&
    !seen.some((row) => isMarked(row, usual))
  );
}
