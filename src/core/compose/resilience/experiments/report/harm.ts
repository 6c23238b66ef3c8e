/** What the application's user loses through a weak spot, by the worst of its differences. Pure. */
import { message, type ResilienceMessage } from '../../message.ts';
import type { Judgement } from '../judge/experiments.ts';
import { columnOf, type Difference } from '../model/differences.ts';
import { placeOf } from '../model/places.ts';
import type { Cause, WriteWeakness } from '../model/write-row.ts';

/** By how much a number has moved further than it should. 0 for any other difference. */
function excessOf(difference: Difference): number {
  const cells = difference.op === 'update' ? [difference.expected, difference.seen] : [];
  const isAmount = cells.length > 0 && cells.every((cell) => cell === null || (cell.by !== undefined && !cell.isTime));
  // The precision drops the error of a binary fraction.
  return isAmount ? Number(((cells[1]?.by ?? 0) - (cells[0]?.by ?? 0)).toPrecision(12)) : 0;
}

/** The worst is 0: a wrong amount or a repeated call, such as a charge. Wrong rows follow, and then other values. */
const rankOf = (difference: Difference): number =>
  excessOf(difference) !== 0 || (difference.op === 'call' && difference.type !== 'missing')
    ? 0
    : difference.column === undefined
      ? 1
      : 2;

export const harmRankOf = (differences: readonly Difference[]): number => Math.min(3, ...differences.map(rankOf));

/** A failed request may do everything or nothing, so its outcome is only as bad as the lesser departure from those. */
export const outcomeRankOf = ({ differences, kept }: Judgement, { places }: Cause): number =>
  Math.max(
    harmRankOf(differences.filter((difference) => places.includes(placeOf(difference)))),
    kept ? harmRankOf(kept) : 0,
  );

/** Undefined if only the responses were wrong. */
export function harmOf({ kind, places, differences, lost }: WriteWeakness): ResilienceMessage | undefined {
  if (lost !== undefined && harmRankOf(differences) > 0) return message('resilience.write.harm.lost', { name: lost });
  const [worst] = differences
    .filter((difference) => places.includes(placeOf(difference)))
    .toSorted((a, b) => rankOf(a) - rankOf(b));
  if (worst === undefined) return undefined;
  const told =
    kind === 'partial-write' ? 'error' : kind === 'lost-work' || kind === 'false-success' ? 'success' : 'other';
  const excess = worst.column === undefined ? worst.seen - worst.expected : excessOf(worst);
  const damage = worst.column === undefined ? (excess === 0 ? 'body' : worst.op) : excess === 0 ? 'value' : 'amount';
  return message(`resilience.write.harm.${damage}`, {
    told,
    name: worst.column === undefined ? placeOf(worst) : columnOf(worst, worst.column),
    side: excess > 0 ? 'more' : 'less',
    count: Math.abs(excess),
  });
}
