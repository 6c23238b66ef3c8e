/** Which of two requests has made each call of a race, and in which order those were served. */
import { isWrite, uses } from '../../resilience/experiments/model/calls.ts';
import type { Change, Experiment } from '../../resilience/recording/experiment-events.ts';
import type { SeenCall } from '../calls/gates.ts';
import type { Trial } from './trial.ts';

type Race = Pick<Trial, 'plan' | 'hold' | 'log' | 'isBlocked'>;

/** Undefined unless one request has waited at a call of its own while the other was sent. */
export function orderOf(
  { plan, hold, log, isBlocked }: Race,
  changes: readonly Change[],
  background: (seen: SeenCall) => boolean,
): Experiment['order'] {
  const { held, beside } = hold;
  if (plan.action?.type !== 'hold' || plan.action.isAtOnce || held === undefined || held.call.isJob) return undefined;
  const shown = log.seen
    // A statement that is first prepared would seem to run twice.
    .filter((seen) => seen === held || !(seen.call.isJob || seen.call.role === 'setup' || background(seen)))
    .filter(({ call }) => isWrite(call) || changes.some(({ table }) => uses(call, table)))
    .toSorted((a, b) => a.atMs - b.atMs);
  const [before, later] = [shown.slice(0, shown.indexOf(held)), shown.slice(shown.indexOf(held) + 1)];
  const stepsOf = (seenCalls: SeenCall[], side?: 1 | 2) =>
    seenCalls.flatMap(({ call: { to, command } }) => (command === null ? [] : { to, command, ...(side && { side }) }));
  return [
    ...stepsOf(before, 1),
    ...stepsOf(
      later.filter((seen) => beside.has(seen)),
      2,
    ),
    ...stepsOf([held], 1),
    ...stepsOf(
      later.filter((seen) => !beside.has(seen)),
      isBlocked ? undefined : 1,
    ),
  ];
}
