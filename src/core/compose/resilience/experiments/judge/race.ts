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
    const cells = { ...first.find((change) => isSameRow(change, row))?.cells };
    for (const [name, cell] of Object.entries(row.cells)) {
      const earlier = cells[name]?.by;
      // No recorded value stands for the sum, so only its amount can match.
      cells[name] = earlier && cell.by ? { to: NaN, by: earlier + cell.by } : cell;
    }
    return { ...row, cells };
  });
  return [...first.filter((change) => !second.some((row) => isSameRow(change, row))), ...merged];
}

/** Whether a number has moved by the expected amount, or a new row only has the next number, such as `ORD-0042`. */
function addsUp(difference: Difference): boolean {
  if (difference.column === undefined || !difference.expected || !difference.seen) return false;
  if (difference.op === 'insert')
    return Boolean(difference.expected.isNumbered && difference.seen.isNumbered) && !isOtherState(difference);
  return Math.abs((difference.seen.by ?? NaN) - (difference.expected.by ?? NaN)) < EPSILON;
}

const acknowledgedIn = ({ sent, responses }: Experiment): number[] =>
  sent.filter((_, index) => responses[index]?.isAcknowledged);

/**
 * The closest comes first. Null until there is a run to compare with. Two equal requests may both succeed where a repeat is
 * refused, as two deletions do, unless they redeem a token.
 */
export function compareRace(index: ExperimentIndex, experiment: Experiment): Case['comparisons'] | null {
  const { write, sent } = experiment;
  const [normals, references] = [
    [...new Set(sent)].map((sentWrite) => index.normalOf(sentWrite)),
    index.referencesOf(experiment),
  ];
  const orders = Map.groupBy(references, (run) => String(run.sent));
  const volatile = new Set(
    [...orders.values()].flatMap((group) => volatileColumns(group.map((run) => outcomeOf(normals, run).changes))),
  );
  const outcomeIn = (run: Experiment): Outcome => outcomeOf(normals, run, volatile);
  const [seen, acknowledged] = [outcomeIn(experiment), acknowledgedIn(experiment)];
  const [first = [], second = []] = sent.map((sentWrite) =>
    (orders.get(String(sentWrite)) ?? []).slice(0, 1).flatMap((alone) => outcomeIn(alone).changes),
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
    acknowledged.every((ackedWrite) =>
      acknowledgedIn(reference).some((referenceWrite) => referenceWrite === ackedWrite || deleteOneRecord),
    );
  const sizeOf = (differences: readonly Difference[]): number =>
    differences.filter((difference) => normals.every((normal) => !isBookkeeping(normal, [], difference))).length;
  const nothing: Experiment = { ...experiment, sent: [], changes: [], expiring: [], calls: [] };
  const [closest, ...rest] = [...references, nothing]
    .filter(
      (run) =>
        run.sent.length >= acknowledged.length && acknowledged.every((ackedWrite) => run.sent.includes(ackedWrite)),
    )
    .map((reference) => ({
      expected: outcomeIn(reference).changes,
      isNothing: reference === nothing,
      differences: compare(outcomeIn(reference), seen),
      loose: looseDifferencesOf(normals, outcomeIn(reference), seen),
      isPossible: accepts(reference) && !exceedsLimit(reference),
    }))
    .toSorted((a, b) => Number(b.isPossible) - Number(a.isPossible) || sizeOf(a.differences) - sizeOf(b.differences));
  return closest ? [closest, ...rest] : null;
}
