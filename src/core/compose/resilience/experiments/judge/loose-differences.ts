/**
 * Compares what cannot be compared by its value, or may be expendable: a value that varies by itself, a key or a session that
 * expires, and a call whose repeat its receiver may ignore. Such a difference takes the ✓ away, and is no weak spot by itself. Pure.
 */
import { compareCounts, differencesOf, subjectOf } from '../model/differences.ts';
import { placeOf } from '../model/places.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';
import { outcomeOf, type Outcome } from './outcome.ts';
import type { Review } from './verdict.ts';

function allBetween(expected: Outcome, seen: Outcome): Review[] {
  // The strict comparison counts the rows.
  const varying = differencesOf(expected.varying, seen.varying).filter(({ column }) => column !== undefined);
  const repeated = [...seen.served].flatMap(([key, { store, table, count, repeats }]) =>
    repeats > (expected.served.get(key)?.repeats ?? 0)
      ? compareCounts({ store, table }, 'call', count, count + repeats)
      : [],
  );
  return Object.entries({
    varying,
    expiring: differencesOf(expected.expiring, seen.expiring),
    repeat: repeated,
  }).flatMap(([by, differences]) => differences.map((difference) => ({ by, difference }) as Review));
}

const noise = new WeakMap<NormalOutcome, Set<string>>();

/** The subjects on which the plain repeats disagree even so, such as a time that is written only now and then. */
function noiseOf(normal: NormalOutcome): Set<string> {
  const known = noise.get(normal);
  if (known !== undefined) return known;
  const [first, ...laterOutcomes] = normal.completeRepeats.map((repeat) => outcomeOf([normal], repeat));
  const reviews = laterOutcomes.flatMap((repeat) => (first ? allBetween(first, repeat) : []));
  const subjects = new Set(reviews.map(({ difference }) => subjectOf(difference)));
  noise.set(normal, subjects);
  return subjects;
}

/**
 * A request that fails has used its session all the same. A column that also holds compared values is no time of last use. Nor is
 * a time in the future, which is compared strictly.
 */
function isLastUse(normals: readonly NormalOutcome[], { by, difference }: Review): boolean {
  const { op, type, seen, column = '' } = difference;
  const holdsData = ({ effect }: NormalOutcome): boolean =>
    effect.some((row) => placeOf(row) === placeOf(difference) && row.op === 'update' && column in row.cells);
  return by === 'varying' && op === 'update' && type === 'extra' && seen?.isTime === true && !normals.some(holdsData);
}

export const looseDifferencesOf = (normals: readonly NormalOutcome[], expected: Outcome, seen: Outcome): Review[] =>
  allBetween(expected, seen).filter(
    (review) =>
      !isLastUse(normals, review) && normals.every((normal) => !noiseOf(normal).has(subjectOf(review.difference))),
  );
