/** Recognizes a version column, which a failed request moves on although it takes its change back. Pure. */
import type { Change, Experiment, ExperimentCall } from '../recording/experiment-events.ts';
import { placeOf } from './encode.ts';
import type { NormalOutcome } from './normal-outcome.ts';

const updatesOf = ({ store, table }: Change, calls: readonly ExperimentCall[]): number =>
  calls.filter(
    ({ to, command, isUnserved }) => to === store && !isUnserved && /^update (.+)/i.exec(command ?? '')?.[1] === table,
  ).length;

/**
 * Leaves out of a failed request's `changes` each number that has risen by one with every update of its table, as it normally
 * does. Another column that the write normally changes must be as before; otherwise the number may be a count that was repeated.
 */
export function withoutVersions(normal: NormalOutcome, { responses, calls }: Experiment, changes: Change[]): Change[] {
  if (responses.some(({ isAcknowledged }) => isAcknowledged)) return changes;
  return changes.flatMap((change) => {
    const usual = normal.effect.find(
      (one) => one.op === 'update' && placeOf(one) === placeOf(change) && one.key === change.key,
    );
    const [made, normally] = [updatesOf(change, calls), updatesOf(change, normal.calls)];
    if (!usual || made < 2 || Object.keys(usual.cells).every((name) => name in change.cells)) return change;
    const cells = Object.entries(change.cells).filter(
      ([name, { by }]) => by !== made || usual.cells[name]?.by !== normally,
    );
    return cells.length === 0 && change.op === 'update' ? [] : { ...change, cells: Object.fromEntries(cells) };
  });
}
