/** Compares what the smoke test's reads show after a write, to find a cache that keeps an old or a rolled-back value. Pure. */
import { message } from '../../message.ts';
import type { Change, Experiment } from '../../recording/experiment-events.ts';
import { differencesOf, type Difference } from '../model/differences.ts';
import { placeOf } from '../model/places.ts';
import type { ExperimentIndex } from '../noise/experiment-index.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';
import { readsShowing, STATUS } from '../cases/stale-reads.ts';
import type { Comparison } from './verdict.ts';

const FRESH: Comparison = { expected: [], differences: [], isPossible: true };

export function compareReads(index: ExperimentIndex, experiment: Experiment): Comparison {
  const { write, action } = experiment;
  const [normal, references] = [index.normalOf(write), index.readsAround(experiment)];
  if (action?.type === 'write-during')
    return staleAfterWrite(normal, index.readsAround({ write, sent: [write] }), references, experiment);
  const isCut = action?.hasReads && action.expiresMs === undefined;
  return isCut ? shownAfterRollback(normal, experiment) : staleAfterReads(references, experiment);
}

/**
 * A field is stale if it still has its value from before the write, although it has another in each of the `references`, whose
 * reads came only before and after the write. So a cache that is never cleared passes, and so does a clock or a counter.
 */
function staleAfterReads(references: readonly Experiment[], experiment: Experiment): Comparison {
  const { shown = [] } = experiment;
  const stale = references.map((reference) => {
    const expected = reference.shown ?? [];
    // An error lacks the new fields too.
    const failed = failedIn(experiment, reference);
    const answered = shown.filter((read) => !failed.includes(read));
    const keys = new Set(answered.map(({ key }) => key));
    const compared = expected.filter(({ key }) => keys.has(key));
    return differencesOf(compared, answered).filter(({ type }) => type === 'missing');
  });
  return staleByAll(stale, references, experiment);
}

/** A list has the entries of two writes in the order of their commits or their jobs. A text that has only changed places is not stale. */
const withoutReordered = (fields: readonly Difference[]): Difference[] =>
  fields.filter(
    (difference) =>
      difference.op !== 'update' ||
      difference.expected?.by !== undefined ||
      !fields.some(
        (candidate) =>
          candidate.op === 'update' &&
          placeOf(candidate) === placeOf(difference) &&
          candidate.seen &&
          candidate.seen.to === difference.expected?.to,
      ),
  );

/**
 * A field is stale if the rows are those of both writes `inTurn`, and it still shows what the first write leaves `alone`. Other
 * rows mean another order, or a race that `twice` reports.
 */
function staleAfterWrite(
  normal: NormalOutcome,
  [alone]: readonly Experiment[],
  inTurn: readonly Experiment[],
  experiment: Experiment,
): Comparison {
  const { shown = [], changes } = experiment;
  const moved = differencesOf(alone?.shown ?? [], shown);
  const stale = inTurn.map((reference) =>
    differencesOf(normal.compared(reference.changes), normal.compared(changes)).some(
      ({ store, op }) => op === 'update' && !normal.setting.keyStores.includes(store),
    )
      ? []
      : withoutReordered(differencesOf(reference.shown ?? [], shown)).filter(
          (difference) => !hasField(moved, difference),
        ),
  );
  return staleByAll(stale, inTurn, experiment);
}

/**
 * Takes the updates that a failed request has not stored, and that a read shows all the same. A field has to go from the column's
 * old value to its new one, which a clock does not.
 */
function shownAfterRollback(normal: NormalOutcome, { responses, changes, shown = [] }: Experiment): Comparison {
  const undone = differencesOf(normal.effect, normal.compared(changes)).filter(
    ({ op, type }) => op === 'update' && type === 'missing',
  );
  if (responses[0]?.isAcknowledged || undone.length === 0) return unlessFailed([]);
  const fields = differencesOf([], shown).filter((field) => undone.some((update) => shows(field, update)));
  if (fields.length === 0) return unlessFailed(shown.filter(({ cells }) => STATUS in cells));
  const differences = undone.filter((update) => fields.some((field) => shows(field, update)));
  return { ...FRESH, differences, shown: fields };
}

function shows(field: Difference, update: Difference): boolean {
  if (field.op !== 'update' || update.op !== 'update' || field.column === STATUS) return false;
  const [{ seen }, { expected }] = [field, update];
  if (seen?.edit !== undefined) return seen.edit === expected?.edit;
  return seen?.from === expected?.from && seen?.to === expected?.to;
}

/** Passes, unless there are reads that have failed. They say nothing about their cache. */
function unlessFailed(reads: readonly Change[]): Comparison {
  const names = [...new Set(reads.map(placeOf))].join(', ');
  const doubt = message('resilience.write.unread', { names });
  return { ...FRESH, ...(names && { doubt }) };
}

/** The reads whose status is neither that from before the write, nor that of the reference. */
function failedIn({ shown = [] }: Experiment, reference: Experiment): Change[] {
  const usualOf = (key: number): number | undefined =>
    reference.shown?.find((change) => change.key === key)?.cells[STATUS]?.to;
  return shown.filter(({ key, cells }) => ![undefined, usualOf(key)].includes(cells[STATUS]?.to));
}

const hasField = (candidates: readonly Difference[], difference: Difference): boolean =>
  candidates.some((candidate) => placeOf(candidate) === placeOf(difference) && candidate.column === difference.column);

/** Takes the fields that are stale by each reference. */
function staleByAll(
  [first = [], ...laterRepeats]: readonly Difference[][],
  [reference]: readonly Experiment[],
  experiment: Experiment,
): Comparison {
  if (!reference || !experiment.responses.every(({ isAcknowledged }) => isAcknowledged)) return unlessFailed([]);
  const differences = first.filter((difference) => laterRepeats.every((stale) => hasField(stale, difference)));
  if (differences.length > 0) return { ...FRESH, differences };
  return unlessFailed(
    failedIn(experiment, reference).filter((change) => readsShowing(reference).includes(placeOf(change))),
  );
}
