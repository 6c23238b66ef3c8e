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
import { harmRankOf } from './harm.ts';
import { raceReviewsOf } from './race-reviews.ts';
import { commandOf, nameOf, weaknessOf, whenOf } from './weaknesses.ts';

/** `runMs` is when the run began. */
export function writeRowsOf(experiments: Experiments, runMs: number): WriteRow[] {
  const { writes, faults } = experiments.setting;
  const checks = Map.groupBy(
    experiments.all.flatMap((one) => experiments.writesIn(one).map((write) => ({ one, write }))),
    ({ one, write }) => `${write} ${experiments.faultOf(one)}`,
  );
  return writes.map(({ request, appended, reads }, write): WriteRow => {
    const foreign = whyNotOwn(request, experiments.setting);
    const reason = experiments.untested.get(write);
    const cells = faults.flatMap((fault): WriteCell | [] => {
      if (!isOwnCheck(request, fault, experiments.setting)) return [];
      const own = (checks.get(`${write} ${fault}`) ?? []).map(({ one }) => one);
      const cell = cellOf(experiments, { write, fault, own, runMs });
      // The row of the write's own copy replaces this one, so only a cell can keep the reason.
      return cell ?? (foreign && reason ? { fault, state: 'unclear', said: [reason], weaknesses: [] } : []);
    });
    if (foreign) return { request, changes: appended, cells, reason: foreign };
    const normal = experiments.normalOf(write);
    const changes = normal.repeats.length > 1 ? changesOf(normal) : appended;
    const raced = (checks.get(`${write} null`) ?? [])
      .flatMap(({ one }) => [...readsShowing(one), ...(one.sent.length > 1 ? one.changes.map(placeOf) : [])])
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

type Sighting = { one: Recorded; cause: Cause };
type Check = { write: number; fault: WriteFault; own: Recorded[]; runMs: number };

function weaknessesIn(experiments: Experiments, { own, runMs }: Check): WriteWeakness[] {
  const all = own.flatMap((one) => experiments.causesOf(one).map((cause) => ({ one, cause })));
  const sightings = all.filter(({ one }) => isConfirmed(experiments, one));
  const isAlike = (a: Sighting, b: Sighting): boolean =>
    isSameSighting(a.cause, b.cause) && checkOf(experiments, a.one) === checkOf(experiments, b.one);
  const rankOf = ({ one, cause }: Sighting): number =>
    harmRankOf(experiments.judge(one).differences.filter((difference) => cause.places.includes(placeOf(difference))));
  return sightings
    .filter((sighting) => sightings.find((other) => isAlike(sighting, other)) === sighting)
    .map((first) =>
      sightings.reduce((worst, one) => (isAlike(first, one) && rankOf(one) < rankOf(worst) ? one : worst), first),
    )
    .map((sighting) => {
      const whens = all.flatMap((other) => (isAlike(sighting, other) ? whenOf(experiments, other.one) : []));
      const points = [...new Map(whens.map((when) => [JSON.stringify(when), when])).values()];
      return { ...weaknessOf(experiments, sighting.one, sighting.cause, runMs), ...(points.length > 1 && { points }) };
    });
}

/** What a check that has not ended suspects, beyond its weak spots. One outcome stands for those of its connection with the same damage. */
function provisionalIn(experiments: Experiments, { write, fault, own, runMs }: Check): WriteWeakness[] {
  const pending = experiments.provisional.filter(
    (one) =>
      one.write === write && experiments.faultOf(one) === fault && own.every((done) => planKey(done) !== planKey(one)),
  );
  const sightings = pending.flatMap((one) => experiments.causesOf(one).map((cause) => ({ one, cause })));
  const keyOf = ({ one, cause }: (typeof sightings)[0]): string =>
    `${checkOf(experiments, one)} ${JSON.stringify(cause)}`;
  return [...Map.groupBy(sightings, keyOf).values()].flatMap(([first]) =>
    first ? weaknessOf(experiments, first.one, first.cause, runMs) : [],
  );
}

function unfinishedOf(experiments: Experiments, { write, fault, own }: Check): ResilienceMessage {
  const edgesOf = (plans: readonly Pick<Experiment, 'action'>[]): string[] =>
    plans.flatMap(({ action }) => (action ? edgeText(action.point) : []));
  const planned = edgesOf(fault === 'cut' ? cutsOf(experiments.normalOf(write)).map((action) => ({ action })) : []);
  const tried = edgesOf([...own, ...experiments.provisional.filter((one) => one.write === write)]);
  const names = listOf(planned.filter((edge) => !tried.includes(edge)));
  return names ? message(`${UNFINISHED}.cut`, { names }) : message(UNFINISHED);
}

/** What was found without the write's late job stands until the check has been completed with it. */
function earlierWeaknessesIn(experiments: Experiments, check: Check): WriteWeakness[] {
  const { write, fault } = check;
  const earlier = experiments.superseded.get(write);
  if (earlier === undefined || experiments.isTested(write, fault)) return [];
  const own = earlier.all.filter((one) => earlier.writesIn(one).includes(write) && earlier.faultOf(one) === fault);
  return weaknessesIn(earlier, { ...check, own });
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
  const isUnlisted = (cause: Cause): boolean => !weaknesses.some((one) => isSameSighting(cause, one));
  const suspect = own.find((one) => experiments.causesOf(one).some(isUnlisted));
  if (suspect !== undefined) {
    const places = listOf(experiments.causesOf(suspect).flatMap((cause) => cause.places));
    return [message('resilience.write.unconfirmed', { places }), whenOf(experiments, suspect)];
  }
  const [doubt] = own.flatMap((one) => (one.isInForce && experiments.judge(one).doubt) || []);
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
  const missed = unmet.flatMap((one) =>
    one.action &&
    !isRace(one) &&
    !['write-during', 'error'].includes(one.action.type) &&
    (isMissedRead(experiments, one) || meetsOutcome(normal, one))
      ? commandOf(one.action.point)
      : [],
  );
  return missed.length > 0 ? [message('resilience.write.missed', { names: listOf(missed) })] : [];
}

function cellOf(experiments: Experiments, check: Check): WriteCell | null {
  const { write, fault, own } = check;
  const earlier = earlierWeaknessesIn(experiments, check);
  const found = weaknessesIn(experiments, check).filter((one) => !earlier.some((other) => isSameSighting(one, other)));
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
  const unmet = plans.flatMap((same) => (same.some(({ isInForce }) => isInForce) ? [] : same.slice(0, 1)));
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
function reviewsIn(experiments: Experiments, own: readonly Recorded[]): ResilienceMessage[] {
  const all = own.flatMap((one) =>
    one.isInForce && experiments.judge(one).state === 'review'
      ? [...experiments.judge(one).reviews, ...experiments.judge(one).loose].map((review) => ({ one, ...review }))
      : [],
  );
  return [...Map.groupBy(all, ({ by }) => by)].flatMap(([by, same]) => [
    message(`resilience.write.review.${by}`, { names: listOf(same.map(({ difference }) => nameOf(difference))) }),
    ...same.slice(0, 1).map(({ one }) => whenOf(experiments, one)),
  ]);
}
