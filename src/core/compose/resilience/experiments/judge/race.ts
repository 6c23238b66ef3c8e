/** Compares two requests that ran at once with the same requests in turn, and with each alone. Pure. */
import { EPSILON } from '../../epsilon.ts';
import type { Change, Experiment } from '../../recording/experiment-events.ts';
import { differencesOf, isOtherState, volatileColumns, type Difference } from '../model/differences.ts';
import { placeOf } from '../model/places.ts';
import type { ExperimentIndex } from '../noise/experiment-index.ts';
import { isBookkeeping } from '../noise/queue-entries.ts';
import { compare, outcomeOf, type Outcome } from './outcome.ts';
import type { Case } from './verdict.ts';
import { looseDifferencesOf } from './loose-differences.ts';

/** What two writes change if neither affects the other. A row that both update shows as one change. */
function sumOf(first: readonly Change[], second: readonly Change[]): Change[] {
  const isSameRow = (a: Change, b: Change): boolean =>
    a.op === 'update' && b.op === 'update' && placeOf(a) === placeOf(b) && a.key === b.key;
  const merged = second.map((row) => {
    const cells = { ...first.find((one) => isSameRow(one, row))?.cells };
    for (const [name, cell] of Object.entries(row.cells)) {
      const earlier = cells[name]?.by;
      // No recorded value stands for the sum, so only its amount can match.
      cells[name] = earlier && cell.by ? { to: NaN, by: earlier + cell.by } : cell;
    }
    return { ...row, cells };
  });
  return [...first.filter((one) => !second.some((row) => isSameRow(one, row))), ...merged];
}

/** Whether a number has moved by the expected amount, or a new row only has the next number, such as `ORD-0042`. */
function addsUp(one: Difference): boolean {
  if (one.column === undefined || !one.expected || !one.seen) return false;
  if (one.op === 'insert') return Boolean(one.expected.isNumbered && one.seen.isNumbered) && !isOtherState(one);
  return Math.abs((one.seen.by ?? NaN) - (one.expected.by ?? NaN)) < EPSILON;
}

const acknowledgedIn = ({ sent, responses }: Experiment): number[] =>
  sent.filter((_, index) => responses[index]?.isAcknowledged);

/**
 * The closest comes first. Null until there is a run to compare with. Two equal requests may both succeed where a repeat is
 * refused, as two deletions do, unless they redeem a token.
 */
export function compareRace(index: ExperimentIndex, experiment: Experiment): Case['comparisons'] | null {
  const { write, sent } = experiment;
  const [normals, references] = [[...new Set(sent)].map((one) => index.normalOf(one)), index.referencesOf(experiment)];
  const orders = Map.groupBy(references, (one) => String(one.sent));
  const volatile = new Set(
    [...orders.values()].flatMap((same) => volatileColumns(same.map((one) => outcomeOf(normals, one).changes))),
  );
  const outcomeIn = (one: Experiment): Outcome => outcomeOf(normals, one, volatile);
  const [seen, acknowledged] = [outcomeIn(experiment), acknowledgedIn(experiment)];
  const [first = [], second = []] = sent.map((one) =>
    (orders.get(String(one)) ?? []).slice(0, 1).flatMap((alone) => outcomeIn(alone).changes),
  );
  // A client that began after the first one had finished was refused in an earlier step, so both must not simply succeed.
  const exceedsLimit = (reference: Experiment): boolean =>
    (index.isSingleUse(write) && acknowledged.length > acknowledgedIn(reference).length) ||
    (index.isLast(write) &&
      acknowledged.length > 1 &&
      differencesOf(sumOf(first, second), outcomeIn(reference).changes).every(addsUp));
  const deleteOneRecord =
    index.areDeletions(experiment) && differencesOf(first, second).every(({ type }) => type === 'value');
  const accepts = (reference: Experiment): boolean =>
    acknowledged.every((own) => acknowledgedIn(reference).some((one) => one === own || deleteOneRecord));
  const sizeOf = (differences: readonly Difference[]): number =>
    differences.filter((one) => normals.every((normal) => !isBookkeeping(normal, [], one))).length;
  const nothing: Experiment = { ...experiment, sent: [], changes: [], expiring: [], calls: [] };
  const [closest, ...others] = [...references, nothing]
    .filter((one) => one.sent.length >= acknowledged.length && acknowledged.every((own) => one.sent.includes(own)))
    .map((reference) => ({
      expected: outcomeIn(reference).changes,
      isNothing: reference === nothing,
      differences: compare(outcomeIn(reference), seen),
      loose: looseDifferencesOf(normals, outcomeIn(reference), seen),
      isPossible: accepts(reference) && !exceedsLimit(reference),
    }))
    .toSorted((a, b) => Number(b.isPossible) - Number(a.isPossible) || sizeOf(a.differences) - sizeOf(b.differences));
  return closest ? [closest, ...others] : null;
}
