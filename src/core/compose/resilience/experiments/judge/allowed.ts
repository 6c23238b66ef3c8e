/** The allowed outcomes of an experiment: those of its requests in turn, in any order that has the acknowledged ones. Pure. */
import { formatRoundedMs, message } from '../../message.ts';
import type { Change, Experiment } from '../../recording/experiment-events.ts';
import { columnOf, differencesOf, subjectOf, type Difference } from '../model/differences.ts';
import { placeOf } from '../model/places.ts';
import type { ExperimentIndex } from '../noise/experiment-index.ts';
import { creatingCallsOf } from './lasting-calls.ts';
import { isLease } from './leftovers.ts';
import { unservedIn, type NormalOutcome } from '../noise/normal-outcome.ts';
import { comparesReads, isFollowUp, isInterruption, isRace } from '../model/plans.ts';
import { isBookkeeping, queuesJob } from '../noise/queue-entries.ts';
import { awaitsRedelivery } from '../cases/redeliveries.ts';
import { compareFollowUp } from './follow-up.ts';
import { compare, NOTHING, outcomeOf, type Outcome } from './outcome.ts';
import { compareRace } from './race.ts';
import { compareReads } from './reads.ts';
import type { Case, Comparison } from './verdict.ts';
import { looseDifferencesOf } from './loose-differences.ts';

type Comparisons = Case['comparisons'];

/** A probe, and a delivery whose repeat is judged in its place. */
const UNASKED: Comparisons = [{ expected: [], differences: [], isPossible: true }];
const UNCOMPARED: Comparisons = [{ ...UNASKED[0], doubt: message('resilience.write.no-reference') }];

const comparisonOf = (normal: NormalOutcome, expected: Outcome, seen: Outcome, isPossible = true): Comparison => ({
  expected: expected.changes,
  isNothing: expected === NOTHING,
  differences: compare(expected, seen),
  loose: looseDifferencesOf([normal], expected, seen),
  isPossible,
});

/** The columns in which a second request's new row differs from the first one's, such as a position. */
function orderedColumnsIn(normal: NormalOutcome, inTurn: readonly Change[]): Set<string> {
  const differencesIn = (row: Change): Difference[] =>
    differencesOf(
      normal.effect.filter((change) => change.op === 'insert' && placeOf(change) === placeOf(row)),
      [row],
    );
  const differences = inTurn.filter(({ op }) => op === 'insert').flatMap(differencesIn);
  const columns = differences.flatMap((difference) =>
    difference.column === undefined ? [] : columnOf(difference, difference.column),
  );
  return new Set(columns.filter((column) => !normal.counters.has(column)));
}

/**
 * A client's retry must leave the normal outcome. It may also follow a first request that has taken effect, unless that has
 * created something elsewhere, such as a charge.
 */
function compareRetry(index: ExperimentIndex, experiment: Experiment): Comparisons {
  const { write, sent, responses, waitedMs } = experiment;
  const normal = index.normalOf(write);
  const inTurn = index.hasIdentity(write) ? [] : index.like({ write, sent }).slice(0, 1);
  const volatile = new Set(inTurn.flatMap(({ changes }) => [...orderedColumnsIn(normal, normal.compared(changes))]));
  const outcomeIn = (run: Experiment): Outcome => outcomeOf([normal], run, volatile);
  const [seen, isRefused] = [outcomeIn(experiment), !responses[1]?.isAcknowledged];
  const once = comparisonOf(normal, outcomeIn(normal.model ?? experiment), seen);
  // What the first request has left must not keep out a second one that is accepted in turn.
  const isLockedOut = isRefused && once.differences.length > 0 && inTurn[0]?.responses[1]?.isAcknowledged === true;
  const isWrong = isLockedOut || once.differences.some(({ type }) => type === 'missing');
  const held = seen.expiring.find(({ op, store }) => op === 'insert' && normal.setting.keyStores.includes(store));
  const hasLost = seen.expiring.some(({ op }) => op === 'delete');
  const lease =
    isRefused && isWrong && (seen.changes.find((row) => isLease(normal, experiment, row)) ?? (!hasLost && held));
  const doubt = lease && message('resilience.write.lease', { places: placeOf(lease), time: formatRoundedMs(waitedMs) });
  const twice = creatingCallsOf(normal).length > 0 && !responses[0]?.isAcknowledged ? [] : inTurn;
  return [
    { ...once, isPossible: !isLockedOut, ...(doubt && { doubt }) },
    ...twice.map((run) => comparisonOf(normal, outcomeIn(run), seen, !isLockedOut)),
  ];
}

/** No call fails while a replica lags, so the request has no reason to fail, or to respond with something else. */
function respondsAsUsual({ repeats }: NormalOutcome, { responses }: Experiment): boolean {
  // The first repeat is compared with a single response, which cannot show what varies.
  const varies = repeats.slice(1).some((experiment) => experiment.responses.some(({ isUnusual }) => isUnusual));
  return responses.every(({ isAcknowledged, isUnusual }) => isAcknowledged && (varies || !isUnusual));
}

/** One request leaves everything or, if it has failed, no more than a read does. A further delivery adds nothing. */
function compareSingle(index: ExperimentIndex, experiment: Experiment): Comparisons {
  const { write, sent, action, responses, isLeftOpen } = experiment;
  const normal = index.normalOf(write);
  const seen = outcomeOf([normal], experiment);
  const isPossible = !isLeftOpen && (action?.type !== 'lag' || respondsAsUsual(normal, experiment));
  const against = (run: Experiment): Comparison => comparisonOf(normal, outcomeOf([normal], run), seen, isPossible);
  const everything = against(normal.model ?? experiment);
  if (responses.every(({ isAcknowledged }) => !isAcknowledged))
    return [everything, comparisonOf(normal, NOTHING, seen, isPossible), ...index.readsInPlaceOf(write).map(against)];
  const isSentAgain = action !== undefined && sent.length > 1 && !index.hasIdentity(write);
  const [twice] = isSentAgain ? index.like({ write, sent }).slice(0, 1).map(against) : [];
  return twice === undefined ? [everything] : action?.isBusy ? [twice] : [everything, twice];
}

/**
 * A request that has taken effect adds nothing when it comes again. No restore reaches a provider, so a receiver that asks one
 * for its state copies what another experiment has left there.
 */
function compareLate(index: ExperimentIndex, experiment: Experiment): Comparison {
  const normal = index.normalOf(experiment.write);
  const late = comparisonOf(normal, NOTHING, outcomeOf([normal], experiment));
  const changed = index.setting.writes.flatMap((_, write) => index.normalOf(write).counted.map(({ to }) => to));
  const service = experiment.calls.find(({ role, to }) => role === 'read' && changed.includes(to))?.to;
  const isCopy = (difference: Difference): boolean => difference.op === 'update' && difference.seen?.by === undefined;
  const mayCopy = service !== undefined && late.differences.length > 0 && late.differences.every(isCopy);
  return mayCopy ? { ...late, doubt: message('resilience.write.refetched', { service }) } : late;
}

function comparisonsOf(index: ExperimentIndex, experiment: Experiment): Comparisons {
  const { write, action } = experiment;
  if (index.isLate(write)) return [compareLate(index, experiment)];
  if (isFollowUp(experiment)) return [compareFollowUp(index, experiment)];
  if (isRace(experiment)) return compareRace(index, experiment) ?? UNCOMPARED;
  if (comparesReads(experiment)) return [compareReads(index, experiment)];
  if (action?.isProbe || (action && index.hasIdentity(write) && awaitsRedelivery(experiment))) return UNASKED;
  return action?.isRetried ? compareRetry(index, experiment) : compareSingle(index, experiment);
}

/**
 * Slow workers are stopped while the normal outcome is learned, so that lacks the results of the write's jobs. If they have
 * run in this experiment, only what differed before them, and still does, can be compared.
 */
function comparisonsAfterWorkers(index: ExperimentIndex, experiment: Experiment): Comparisons {
  const { beforeWorkers, write } = experiment;
  const after = comparisonsOf(index, experiment);
  if (beforeWorkers === undefined || (isInterruption(experiment) && !queuesJob(index.normalOf(write)))) return after;
  const left = new Set(after.flatMap(({ differences }) => differences.map(subjectOf)));
  const stillIn = (comparison: Comparison): Comparison => ({
    ...comparison,
    differences: comparison.differences.filter((difference) => left.has(subjectOf(difference))),
  });
  const [first, ...rest] = comparisonsOf(index, { ...experiment, ...beforeWorkers });
  return [stillIn(first), ...rest.map(stillIn), ...after];
}

export function caseOf(index: ExperimentIndex, experiment: Experiment): Case {
  const { write, sent } = experiment;
  const normal = index.normalOf(write);
  const normals: Case['normals'] = [normal, ...new Set(sent.map((sentWrite) => index.normalOf(sentWrite)))];
  const unserved = isRace(experiment) ? [] : unservedIn(normal, experiment);
  const isNoise = (difference: Difference): boolean =>
    normals.some((sentNormal) => isBookkeeping(sentNormal, unserved, difference));
  const withoutNoise = (comparison: Comparison): Comparison => ({
    ...comparison,
    differences: comparison.differences.filter((difference) => !isNoise(difference)),
  });
  const [first, ...rest] = comparisonsAfterWorkers(index, experiment);
  const repeats = index.repeatOf(write);
  const byReads = index.readsInPlaceOf(write).flatMap(({ changes }) => normal.compared(changes));
  return {
    experiment,
    normals,
    seen: outcomeOf(normals, experiment).changes,
    comparisons: [withoutNoise(first), ...rest.map(withoutNoise)],
    byReads: byReads.every(({ op }) => op === 'update') ? byReads : [],
    pending: first.differences.filter(isNoise),
    ...(repeats && { repeats }),
  };
}
