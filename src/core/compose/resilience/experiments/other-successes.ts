/** A second request may succeed with another response, such as `"created": false` or another slug. Its rows show that. Pure. */
import type { Experiment } from '../recording/experiment-events.ts';
import { differencesOf } from './differences.ts';
import { placeOf } from './encode.ts';
import { recordsFailure } from './failure-records.ts';
import type { NormalOutcome } from './normal-outcome.ts';

/** Whether the last request was taken for a failure without an error status, and has changed each usual table all the same. */
export function succeedsOtherwise(normal: NormalOutcome, { action, sent, responses, changes }: Experiment): boolean {
  const { status = null, isAcknowledged } = responses.at(-1) ?? {};
  if (action || isAcknowledged || status === null || status >= 400) return false;
  if (sent.length > 1 && sent.some((write) => write !== normal.repeats[0]?.write)) return false;
  const [usual, seen] = [normal.effect.filter((row) => !normal.isInQueue(row)), normal.compared(changes)];
  const changed = differencesOf(sent.length > 1 ? normal.effect : [], seen).map(placeOf);
  return (
    usual.length > 0 &&
    usual.every((row) => changed.includes(placeOf(row))) &&
    !seen.some((row) => recordsFailure(row, usual))
  );
}
