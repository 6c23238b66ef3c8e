/** Builds a row for each write from its experiments. Pure. */
import { edgeText } from '../../edge.ts';
import { message, type ResilienceMessage } from '../../message.ts';
import type { Experiment, WriteFault } from '../../recording/experiment-events.ts';
import { cutsOf } from '../cases/cut-points.ts';
import { holdsOf } from '../cases/hold-points.ts';
import { canInject } from '../cases/in-process.ts';
import { readsShowing } from '../cases/stale-reads.ts';
import { checkOf, isConfirmed } from '../judge/confirmation.ts';
import type { Experiments } from '../judge/experiments.ts';
import { distinct, listOf } from '../model/names.ts';
import { placeOf } from '../model/places.ts';
import { isRace } from '../model/plans.ts';
import { isOwnCheck, whyNotOwn } from '../model/shards.ts';
import {
  isSameSighting,
  suspicionOf,
  UNFINISHED,
  type Cause,
  type WriteCell,
  type WriteRow,
  type WriteWeakness,
} from '../model/write-row.ts';
import { planKey, type Recorded } from '../noise/experiment-index.ts';
import { changesOf, meetsOutcome } from '../noise/steps.ts';
import { varyingCallsOf } from '../noise/varying-statements.ts';
import { assumptionsOf, gapsOf } from './assumptions.ts';
import { coverageOf } from './conditions.ts';
import { outcomeRankOf } from './harm.ts';
import { raceReviewsOf } from './race-reviews.ts';
import { commandOf, nameOf, weaknessOf, whenOf } from './weaknesses.ts';

/** `runMs` is when the run began. */
export function writeRowsOf(experiments: Experiments, runMs: number): WriteRow[] {
  const { writes, faults } = experiments.setting;
  const checks = Map.groupBy(
    experiments.all.flatMap((experiment) => experiments.writesIn(experiment).map((write) => ({ experiment, write }))),
    ({ experiment, write }) => `${write} ${experiments.faultOf(experiment)}`,
  );
  return writes.map(({ request, appended, reads }, write): WriteRow => {
    const foreign = whyNotOwn(request, experiments.setting);
    const reason = experiments.untested.get(write);
    const cells = faults.flatMap((fault): WriteCell | [] => {
      if (!isOwnCheck(request, fault, experiments.setting)) return [];
      const checkRuns = (checks.get(`${write} ${fault}`) ?? []).map(({ experiment }) => experiment);
      const cell = cellOf(experiments, { write, fault, own: checkRuns, runMs });
      // The row of the write's own copy replaces this one, so only a cell can keep the reason.
      return cell ?? (foreign && reason ? { fault, state: 'unclear', said: [reason], weaknesses: [] } : []);
    });
    if (foreign) return { request, changes: appended, cells, reason: foreign };
    const normal = experiments.normalOf(write);
    const changes = normal.repeats.length > 1 ? changesOf(normal) : appended;
    const raced = (checks.get(`${write} null`) ?? [])
      .flatMap(({ experiment }) => [
        ...readsShowing(experiment),
        ...(experiment.sent.length > 1 ? experiment.changes.map(placeOf) : []),
      ])
      .filter((place) => !changes.includes(place));
    const transient = normal.transient.filter((place) => !changes.includes(place));
    return {
      request,
      changes,
      ...(raced.length > 0 && { raced: distinct(raced) }),
      ...(transient.length > 0 && { transient: distinct(transient) }),
      ...(reads && { reads }),
      cells,
      ...(reason && { reason }),
    };
  });
}

type Sighting = { experiment: Recorded; cause: Cause };
type Check = { write: number; fault: WriteFault; own: Recorded[]; runMs: number };

function weaknessesIn(experiments: Experiments, { own, runMs }: Check): WriteWeakness[] {
  const all = own.flatMap((experiment) => experiments.causesOf(experiment).map((cause) => ({ experiment, cause })));
  const sightings = all.filter(({ experiment }) => isConfirmed(experiments, experiment));
  const isAlike = (a: Sighting, b: Sighting): boolean =>
    isSameSighting(a.cause, b.cause) && checkOf(experiments, a.experiment) === checkOf(experiments, b.experiment);
  const rankOf = ({ experiment, cause }: Sighting): number => outcomeRankOf(experiments.judge(experiment), cause);
  return sightings
    .filter((sighting) => sightings.find((candidate) => isAlike(sighting, candidate)) === sighting)
    .map((first) =>
      sightings.reduce(
        (worst, candidate) => (isAlike(first, candidate) && rankOf(candidate) < rankOf(worst) ? candidate : worst),
        first,
      ),
    )
    .map((sighting) => {
      const whens = all.flatMap((candidate) =>
        isAlike(sighting, candidate) ? whenOf(experiments, candidate.experiment) : [],
      );
      const points = [...new Map(whens.map((when) => [JSON.stringify(when), when])).values()];
      return {
        ...weaknessOf(experiments, sighting.experiment, sighting.cause, runMs),
        ...(points.length > 1 && { points }),
      };
    });
}

/** What a check that has not ended suspects, beyond its weak spots. One outcome stands for those of its connection with the same damage. */
function provisionalIn(experiments: Experiments, { write, fault, own, runMs }: Check): WriteWeakness[] {
  const pending = experiments.provisional.filter(
    (experiment) =>
      experiment.write === write &&
      experiments.faultOf(experiment) === fault &&
      own.every((done) => planKey(done) !== planKey(experiment)),
  );
  const sightings = pending.flatMap((experiment) =>
    experiments.causesOf(experiment).map((cause) => ({ experiment, cause })),
  );
  const keyOf = ({ experiment, cause }: (typeof sightings)[0]): string =>
    `${checkOf(experiments, experiment)} ${JSON.stringify(cause)}`;
  return [...Map.groupBy(sightings, keyOf).values()].flatMap(([first]) =>
    first ? weaknessOf(experiments, first.experiment, first.cause, runMs) : [],
  );
}

function unfinishedOf(experiments: Experiments, { write, fault, own }: Check): ResilienceMessage {
  const edgesOf = (plans: readonly Pick<Experiment, 'action'>[]): string[] =>
    plans.flatMap(({ action }) => (action ? edgeText(action.point) : []));
  const planned = edgesOf(fault === 'cut' ? cutsOf(experiments.normalOf(write)).map((action) => ({ action })) : []);
  const tried = edgesOf([...own, ...experiments.provisional.filter((experiment) => experiment.write === write)]);
  const names = listOf(planned.filter((edge) => !tried.includes(edge)));
  return names ? message(`${UNFINISHED}.cut`, { names }) : message(UNFINISHED);
}

/** What was found without the write's late job stands until the check has been completed with it. */
function earlierWeaknessesIn(experiments: Experiments, check: Check): WriteWeakness[] {
  const { write, fault } = check;
  const earlier = experiments.superseded.get(write);
  if (earlier === undefined || experiments.isTested(write, fault)) return [];
  const checkRuns = earlier.all.filter(
    (experiment) => earlier.writesIn(experiment).includes(write) && earlier.faultOf(experiment) === fault,
  );
  return weaknessesIn(earlier, { ...check, own: checkRuns });
}

/** A second delivery may rightly stop before a read, because it has been recognized. */
const isMissedRead = (experiments: Experiments, { write, action }: Experiment): boolean =>
  action?.isRead === true && !(action.isInRepeat && experiments.hasIdentity(write));

/** `unmet` has an experiment of each plan whose fault was never in force. */
type Results = { weaknesses: readonly WriteWeakness[]; unmet: readonly Recorded[]; planCount: number };

/** Why the check cannot vouch for the outcomes that are no weak spots. Empty if it can. */
function doubtsOf(
  experiments: Experiments,
  { write, fault, own }: Check,
  { weaknesses, unmet, planCount }: Results,
): ResilienceMessage[] {
  const isUnlisted = (cause: Cause): boolean => !weaknesses.some((weakness) => isSameSighting(cause, weakness));
  const suspect = own.find((experiment) => experiments.causesOf(experiment).some(isUnlisted));
  if (suspect !== undefined) {
    const places = listOf(experiments.causesOf(suspect).flatMap((cause) => cause.places));
    return [message('resilience.write.unconfirmed', { places }), whenOf(experiments, suspect)];
  }
  const [doubt] = own.flatMap((experiment) => (experiment.isInForce && experiments.judge(experiment).doubt) || []);
  if (doubt !== undefined) return [doubt];
  const { action: hang } = own.find(({ isStillWaiting }) => isStillWaiting) ?? {};
  if (hang) return [message('resilience.write.still-waiting', { edge: edgeText(hang.point) })];
  const normal = experiments.normalOf(write);
  const varying = listOf(varyingCallsOf(normal).flatMap(({ command }) => command ?? []));
  if (varying) return [message('resilience.write.varying', { names: varying })];
  const gaps = gapsOf(experiments, write);
  if (gaps.length > 0) return gaps;
  if (planCount === 0) {
    const isUnheld = fault === 'twice' && holdsOf(normal).some((hold) => !canInject(normal, hold));
    return isUnheld ? [message('resilience.write.unheld')] : [];
  }
  if (unmet.length === planCount) return [message(`resilience.write.unmet.${fault === 'pair' ? 'twice' : fault}`)];
  // A hold is also unmet if the service makes the second request wait, which is a correct design.
  const missed = unmet.flatMap((experiment) =>
    experiment.action &&
    !isRace(experiment) &&
    !['write-during', 'error'].includes(experiment.action.type) &&
    (isMissedRead(experiments, experiment) || meetsOutcome(normal, experiment))
      ? commandOf(experiment.action.point)
      : [],
  );
  return missed.length > 0 ? [message('resilience.write.missed', { names: listOf(missed) })] : [];
}

function cellOf(experiments: Experiments, check: Check): WriteCell | null {
  const { write, fault, own } = check;
  const earlier = earlierWeaknessesIn(experiments, check);
  const found = weaknessesIn(experiments, check).filter(
    (weakness) => !earlier.some((known) => isSameSighting(weakness, known)),
  );
  const weaknesses = [...earlier, ...found];
  const coverage = coverageOf(experiments, write, own);
  const cell = (state: WriteCell['state'], ...said: ResilienceMessage[]): WriteCell => ({
    fault,
    state,
    said,
    weaknesses,
    ...coverage,
  });
  const isTested = experiments.isTested(write, fault);
  const plans = [...Map.groupBy(own, planKey).values()];
  const unmet = plans.flatMap((group) => (group.some(({ isInForce }) => isInForce) ? [] : group.slice(0, 1)));
  const doubts = doubtsOf(experiments, check, { weaknesses, unmet, planCount: plans.length });
  if (!isTested) {
    const [provisional, doubt] = [provisionalIn(experiments, check), unfinishedOf(experiments, check)];
    const partial =
      weaknesses.length > 0
        ? cell('weak')
        : provisional.length > 0 && cell('unclear', ...provisional.slice(0, 1).flatMap(suspicionOf));
    return partial ? { ...partial, doubt, ...(provisional.length > 0 && { provisional }) } : null;
  }
  if (weaknesses.length > 0) return { ...cell('weak'), ...(doubts[0] && { doubt: doubts[0] }) };
  if (doubts.length > 0) return cell('unclear', ...doubts);
  if (plans.length === 0) return cell('none', message(`resilience.write.none.${fault}`));
  const { said, log } = raceReviewsOf(experiments, own, check.runMs);
  const reviews = [...reviewsIn(experiments, own), ...said, ...assumptionsOf(experiments, write, fault)];
  if (reviews.length > 0) return { ...cell('review', ...reviews), ...(log.length > 0 && { log }) };
  const details = {
    unmet: String(unmet.length || ''),
    unfailed: listOf(coverage.unfailed ?? []),
    uncut: listOf(coverage.uncut ?? []),
    unsteady: listOf([...experiments.normalOf(write).unsteady]),
  };
  return cell(
    'fine',
    message(`resilience.write.fine.${fault}`, { count: plans.length - unmet.length }),
    ...Object.entries(details).flatMap(([name, names]) =>
      names ? message(`resilience.write.${name}`, { names }) : [],
    ),
  );
}

/** For each reason, what the first experiment with it has left, and when. */
function reviewsIn(experiments: Experiments, checkRuns: readonly Recorded[]): ResilienceMessage[] {
  const all = checkRuns.flatMap((experiment) =>
    experiment.isInForce && experiments.judge(experiment).state === 'review'
      ? [...experiments.judge(experiment).reviews, ...experiments.judge(experiment).loose].map((review) => ({
          experiment,
          ...review,
        }))
      : [],
  );
  return [...Map.groupBy(all, ({ by }) => by)].flatMap(([by, group]) => [
    message(`resilience.write.review.${by}`, { names: listOf(group.map(({ difference }) => nameOf(difference))) }),
    ...group.slice(0, 1).map(({ experiment }) => whenOf(experiments, experiment)),
  ]);
}
