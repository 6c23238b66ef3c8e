/** Builds a row for each write from its experiments. Pure. */
import { edgeText, serviceSubject } from '../../edge.ts';
import { logLineOf, type Logged } from '../../logs/log-index.ts';
import { formatRoundedMs, message, type ResilienceMessage } from '../../message.ts';
import type { Change, Experiment, Point, WriteFault } from '../../recording/experiment-events.ts';
import { assumptionsOf, gapsOf } from './assumptions.ts';
import { checkOf, isConfirmed } from '../judge/confirmation.ts';
import { distinct, listOf } from '../model/names.ts';
import { conditionsOf, coverageOf, requestsOf } from './conditions.ts';
import { columnOf, isSurplus, scopeOf, type Difference } from '../model/differences.ts';
import { placeOf, tableOf } from '../model/places.ts';
import { planKey, type Recorded } from '../noise/experiment-index.ts';
import type { Experiments } from '../judge/experiments.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';
import { isInProcess, isWrite } from '../model/calls.ts';
import { meetsOutcome } from '../noise/steps.ts';
import { comparesReads, isRace } from '../model/plans.ts';
import { remedyOf } from './remedy.ts';
import { readsShowing } from '../cases/stale-reads.ts';
import { varyingCallsOf } from '../noise/varying-statements.ts';
import {
  isSameCause,
  isSameSighting,
  type Cause,
  type WriteCell,
  type WriteRow,
  type WriteWeakness,
} from '../model/write-row.ts';
import { holdsOf } from '../cases/hold-points.ts';
import { canInject } from '../cases/in-process.ts';
import { isOwnCheck, whyNotOwn } from '../model/shards.ts';
import { harmRankOf } from './harm.ts';
import { statementOrderOf } from './statement-order.ts';

const DIFFERENCES_MAX = 12;

const nameOf = (one: Difference): string => (one.column === undefined ? placeOf(one) : columnOf(one, one.column));

/** The tables and the calls to unreadable services that are compared. */
export const changesOf = (normal: NormalOutcome): string[] =>
  distinct([
    ...normal.effect.filter((row) => !normal.isInQueue(row)).map(placeOf),
    ...normal.counted.map(({ to, command }) => `${to}: ${command}`),
    ...normal.effect.flatMap((row) => (normal.isInQueue(row) ? row.store : [])),
  ]);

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

export const isServerError = (response?: Experiment['responses'][number]): boolean => (response?.status ?? 0) >= 500;
export const serverErrorsIn = ({ responses }: Experiment): string[] =>
  responses.filter(isServerError).map(({ status }) => String(status));

type Sighting = { one: Recorded; cause: Cause };
type Check = { write: number; fault: WriteFault; own: Recorded[]; runMs: number };

function weaknessesIn(experiments: Experiments, { own, runMs }: Check): WriteWeakness[] {
  const sightings = own
    .filter((one) => experiments.causesOf(one).length > 0 && isConfirmed(experiments, one))
    .flatMap((one) => experiments.causesOf(one).map((cause) => ({ one, cause })));
  const isAlike = (a: Sighting, b: Sighting): boolean =>
    isSameSighting(a.cause, b.cause) && checkOf(experiments, a.one) === checkOf(experiments, b.one);
  const rankOf = ({ one, cause }: Sighting): number =>
    harmRankOf(experiments.judge(one).differences.filter((difference) => cause.places.includes(placeOf(difference))));
  return sightings
    .filter((sighting) => sightings.find((other) => isAlike(sighting, other)) === sighting)
    .map((first) =>
      sightings.reduce((worst, one) => (isAlike(first, one) && rankOf(one) < rankOf(worst) ? one : worst), first),
    )
    .map(({ one, cause }) => weaknessOf(experiments, one, cause, runMs));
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
  if (weaknesses.length > 0) {
    const [doubt] = isTested ? doubts : [message('resilience.write.unfinished')];
    return { ...cell('weak'), ...(doubt && { doubt }) };
  }
  if (!isTested) return null;
  if (doubts.length > 0) return cell('unclear', ...doubts);
  if (plans.length === 0) return cell('none', message(`resilience.write.none.${fault}`));
  const reviews = [...reviewsIn(experiments, own), ...assumptionsOf(experiments, write, fault)];
  if (reviews.length > 0) return cell('review', ...reviews);
  const details = {
    unmet: String(unmet.length || ''),
    unfailed: listOf(coverage.unfailed ?? []),
    uncut: listOf(coverage.uncut ?? []),
    unsteady: listOf([...experiments.normalOf(write).unsteady]),
    errors: listOf(own.flatMap((one) => (isRace(one) ? serverErrorsIn(one) : []))),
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
      ? experiments.judge(one).reviews.map((review) => ({ one, ...review }))
      : [],
  );
  return [...Map.groupBy(all, ({ by }) => by)].flatMap(([by, same]) => [
    message(`resilience.write.review.${by}`, { names: listOf(same.map(({ difference }) => nameOf(difference))) }),
    ...same.slice(0, 1).map(({ one }) => whenOf(experiments, one)),
  ]);
}

const commandOf = ({ command, to }: Point): string => command ?? `a call to ${to}`;

function whenOf(experiments: Experiments, { write, action, sent }: Experiment): ResilienceMessage {
  if (experiments.isLate(write) && !experiments.hasIdentity(experiments.parentOf(write)))
    return message('resilience.write.when.deleted');
  if (action === undefined) return message(`resilience.write.when.${sent.length > 1 ? 'again' : 'late'}`);
  const { from, to, previous } = action.point;
  const lowered = experiments.loweredFor(write);
  const variant =
    (isInProcess(action.point) && action.type.startsWith('cut') ? 'sqlite' : undefined) ??
    (lowered && 'lowered') ??
    (action.isAtOnce && 'at-once') ??
    (action.holdsResponse && 'late-response') ??
    (action.isInRepeat && 'repeat') ??
    (action.isBusy && 'busy') ??
    action.type;
  return message(`resilience.write.when.${variant}`, {
    edge: edgeText(action.point),
    service: from,
    callee: to,
    command: commandOf(action.point),
    previous: previous ?? 'none',
    ...(lowered && { lowered: listOf(lowered) }),
    again: String(sent.length > 1),
  });
}

/** What a failed request has left. If that is only some columns, such as a counter, their table would not show the damage. */
function keptIn(normal: NormalOutcome, { changes }: Experiment, differences: readonly Difference[]): string[] {
  const [wrong, wrongColumns] = [differences.map(placeOf), differences.map(nameOf)];
  const left = normal.compared(changes).filter((row) => !normal.isInQueue(row));
  // A queue is listed by its store alone.
  const isIntact = (place: string): boolean => !wrong.some((one) => one === place || one.startsWith(`${place}: `));
  const [intact, usual] = [changesOf(normal).filter(isIntact), scopeOf(normal.effect)];
  if (left.some(({ op }) => op !== 'update')) return intact;
  const columns = [...scopeOf(left)];
  return [
    ...columns.filter((name) => usual.has(name) && !wrongColumns.includes(name)),
    ...intact.filter((place) => !left.map(placeOf).includes(place)),
  ];
}

function leftoverIn(normal: NormalOutcome, { changes, calls }: Experiment): string | undefined {
  const places = changesOf(normal);
  const left = normal.compared(changes).filter((row) => places.includes(placeOf(row)));
  const cut = calls.findIndex(({ isUnserved }) => isUnserved);
  const isLate = ({ table }: Change): boolean =>
    calls.findIndex((call) => isWrite(call) && tableOf(call) === table) > cut;
  return cut >= 0 && left.length > 0 && left.every(isLate) ? [...scopeOf(left)].toSorted().join(', ') : undefined;
}

/** A cause gets its full wait only once. */
const longestWaitMs = (experiments: Experiments, { write, waitedMs }: Experiment, cause: Cause): number =>
  Math.max(
    waitedMs,
    ...experiments
      .from(write)
      .filter((one) => one.action && one.waitedMs > waitedMs)
      .filter((one) => experiments.causesOf(one).some((other) => isSameCause(cause, other, false)))
      .map((one) => one.waitedMs),
  );

function weaknessOf(experiments: Experiments, experiment: Recorded, cause: Cause, runMs: number): WriteWeakness {
  const { write, action, responses, startMs } = experiment;
  const normal = experiments.normalOf(write);
  const { differences: all, damage, shown } = experiments.judge(experiment);
  const logs = damage?.logs;
  // Two random ids prove nothing; the missing row to which one refers does.
  const isReference = (one: Difference): number =>
    Number(one.column !== undefined && one.expected?.masked !== undefined);
  const ordered = all.toSorted((a, b) => isReference(a) - isReference(b));
  const { own = [], other = [] } = Object.groupBy(ordered, (one) =>
    cause.places.includes(placeOf(one)) ? 'own' : 'other',
  );
  const differences = cause.isShared && !logs ? own : [...own, ...other];
  const requests = requestsOf(experiments, experiment);
  const [differs, succeeds] = requests.length === 1 ? (['twice', 'both-twice'] as const) : (['pair', 'both'] as const);
  const race = cause.places.length > 0 ? differs : experiments.isLast(write) ? 'limit' : succeeds;
  const kind = cause.kind === 'repeated-write' && cause.isInJob ? 'repeated-job' : cause.kind;
  const variant = cause.trigger === 'delay' ? 'lost-work' : (cause.trigger ?? (kind === 'race' ? race : kind));
  const kept = logs ?? keptIn(normal, experiment, differences);
  // A table of which one column is kept and another is missing must not be named as a whole.
  const isSplit = (one: Difference): boolean =>
    variant === 'partial-write' && kept.some((name) => name.startsWith(`${placeOf(one)}.`));
  // A log in which it has left one of two rows must not be named as both kept and missing.
  const unlogged = differences.filter((one) => !logs?.includes(placeOf(one)));
  const named = unlogged.length > 0 ? unlogged : differences;
  const said = message(`resilience.write.seen.${variant}`, {
    request: requests[0] ?? '',
    other: requests.at(-1) ?? '',
    status: responses.map(({ status }) => status ?? '–').join(', '),
    places: listOf(named.map((one) => (isSplit(one) ? nameOf(one) : placeOf(one)))) || 'none',
    ...(shown && { reads: listOf(shown.map(placeOf)) }),
    kept: listOf(kept) || 'none',
    time: formatRoundedMs(longestWaitMs(experiments, experiment, cause)),
  });
  const failed = experiment.sent.filter((_, index) => !responses[index]?.isAcknowledged);
  const keepsHalf = isRace(experiment) && failed.length === 1 && all.every(isSurplus);
  const [loser] = keepsHalf ? requestsOf(experiments, { ...experiment, sent: failed }) : [];
  const remedy =
    variant === 'limit'
      ? variant
      : remedyOf(experiments, experiment, { ...cause, requests, differences, ...(loser && { loser }) });
  const leftover = cause.kind === 'partial-write' ? leftoverIn(normal, experiment) : undefined;
  const first = normal.calls.find(isWrite);
  const { from, to, port } = action?.point ?? first ?? serviceSubject('');
  const services = distinct([from, ...experiment.calls.map((call) => call.from)]);
  const plain = [...normal.repeats, ...experiments.referencesOf(experiment)];
  const isIn = (one: Experiment, { service, pattern }: Logged): boolean =>
    experiments.logs.during(service, one).some((line) => line.pattern.id === pattern.id);
  // A pool may notice an earlier experiment's cut only now.
  const again = isRace(experiment) ? experiments.like(experiment).filter((one) => experiments.judge(one).kind) : [];
  const isOwn = (line: Logged): boolean =>
    !plain.some((one) => isIn(one, line)) && again.every((one) => isIn(one, line));
  const order = statementOrderOf(experiment);
  const logged = experiments.logs
    .select({ services, range: experiment, wrong: [experiment], right: normal.repeats, isStrict: true })
    .filter((line) => line.pattern.level !== 'info' && isOwn(line));
  return {
    ...cause,
    ...conditionsOf(experiments, experiment),
    ...(loser && { loser }),
    ...(leftover && { leftover }),
    ...(cause.kind === 'false-success' &&
      responses[0]?.isAcknowledged &&
      responses[0].isUnusual && { isUnusual: true }),
    said,
    when: whenOf(experiments, experiment),
    ...(order.length > 0 && { order }),
    remedy: message(`resilience.write.fix.${remedy}`),
    edge: { from, to, port },
    differences: (shown ?? differences).slice(0, DIFFERENCES_MAX),
    runMs,
    // Some of the reads ask for records that do not exist yet, and log errors of their own.
    log: comparesReads(experiment) ? [] : logged.map((line) => logLineOf(line, runMs, startMs)),
  };
}
