/** Builds a row for each write from its experiments. Pure. */
import { edgeText, serviceSubject } from '../edge.ts';
import { logLineOf, type Logged } from '../logs/log-index.ts';
import { formatRoundedMs, message, type ResilienceMessage } from '../message.ts';
import type { Change, Experiment, ExperimentPlan, Point, WriteFault } from '../recording/experiment-events.ts';
import { conditionsOf, coverageOf, requestsOf } from './conditions.ts';
import { columnOf, type Difference } from './differences.ts';
import { placeOf, tableOf } from './encode.ts';
import { planKey, type Experiments, type Recorded } from './experiments.ts';
import { isSurplus, scopeOf } from './judge.ts';
import { isWrite, type NormalOutcome } from './normal-outcome.ts';
import { comparesReads, isRace, meetsOutcome } from './points.ts';
import { remedyOf } from './remedy.ts';
import { readsShowing } from './stale-reads.ts';
import { varyingCallsOf } from './varying-statements.ts';
import {
  familyOf,
  isSameCause,
  isSameSighting,
  type Cause,
  type WriteCell,
  type WriteRow,
  type WriteWeakness,
} from './write-row.ts';

const DIFFERENCES_MAX = 12;
const NAMES_MAX = 4;

export const distinct = (names: readonly string[]): string[] => [...new Set(names)];

export function listOf(names: readonly string[], max = NAMES_MAX): string {
  const all = distinct(names);
  return (all.length > max ? [...all.slice(0, max - 1), `+${all.length - max + 1}`] : all).join(', ');
}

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
    const reason = experiments.untested.get(write);
    const normal = experiments.normalOf(write);
    const cells = faults.flatMap((fault) => {
      const own = (checks.get(`${write} ${fault}`) ?? []).map(({ one }) => one);
      return cellOf(experiments, { write, fault, own, runMs }) ?? [];
    });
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

/** A restart takes seconds, so a kill is not repeated if confirmed cuts of its write have left the same damage. */
export function repeatsCut(experiments: Experiments, experiment: Recorded): boolean {
  if (experiment.action?.type !== 'kill' || experiments.like(experiment).length > 1) return false;
  const known = experiments
    .from(experiment.write)
    .filter((one) => experiments.faultOf(one) === 'cut' && isConfirmed(experiments, one))
    .flatMap((one) => experiments.causesOf(one));
  return experiments.causesOf(experiment).every((cause) => known.some((one) => isSameCause(cause, one, false)));
}

/** A wrong outcome counts if one of its kind came again, and a run without the fault after it was normal. */
export function isConfirmed(experiments: Experiments, experiment: Recorded): boolean {
  const write = experiments.parentOf(experiment.write);
  const [family] = experiments.causesOf(experiment).map(familyOf);
  const wrong = experiments
    .like(experiment)
    .filter((one) => experiments.causesOf(one).some((cause) => familyOf(cause) === family));
  const control = experiments.like({ write, sent: [write] }).find(({ startMs }) => startMs > experiment.startMs);
  return (
    wrong.length > (repeatsCut(experiments, experiment) ? 0 : 1) &&
    control !== undefined &&
    control.responses.every(({ isAcknowledged }) => isAcknowledged) &&
    experiments.judge(control).kind === null
  );
}

/** Whether a repeat shows damage that the wrong outcomes before it lacked. Their longer wait may have seen it repaired. */
export function addsCause(experiments: Experiments, repeat: Experiment): boolean {
  const earlier = experiments.like(repeat).flatMap((one) => experiments.causesOf(one));
  const isNew = (cause: Cause): boolean => !earlier.some((one) => isSameCause(cause, one, true));
  return earlier.length > 0 && experiments.causesOf(repeat).some(isNew);
}

export const isServerError = (response?: Experiment['responses'][number]): boolean => (response?.status ?? 0) >= 500;
export const serverErrorsIn = ({ responses }: Experiment): string[] =>
  responses.filter(isServerError).map(({ status }) => String(status));

/** Equal for the experiments of which one wrong outcome stands for all. A cut of another connection meets other code. */
export function checkOf(experiments: Experiments, plan: ExperimentPlan): string {
  const fault = experiments.faultOf(plan);
  const edge = fault === 'cut' && plan.action ? edgeText(plan.action.point) : '';
  return `${experiments.writesIn(plan)} ${fault} ${edge}`;
}

type Sighting = { one: Recorded; cause: Cause };
type Check = { write: number; fault: WriteFault; own: Recorded[]; runMs: number };

function weaknessesIn(experiments: Experiments, { own, runMs }: Check): WriteWeakness[] {
  const sightings = own
    .filter((one) => experiments.causesOf(one).length > 0 && isConfirmed(experiments, one))
    .flatMap((one) => experiments.causesOf(one).map((cause) => ({ one, cause })));
  const isAlike = (a: Sighting, b: Sighting): boolean =>
    isSameSighting(a.cause, b.cause) && checkOf(experiments, a.one) === checkOf(experiments, b.one);
  return sightings
    .filter((sighting) => sightings.find((other) => isAlike(sighting, other)) === sighting)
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
  if (weaknesses.length > 0) return cell('weak');
  if (!experiments.isTested(write, fault)) return null;
  const suspect = own.find((one) => experiments.causesOf(one).length > 0);
  if (suspect !== undefined) {
    const places = listOf(experiments.causesOf(suspect).flatMap((cause) => cause.places));
    return cell('unclear', message('resilience.write.unconfirmed', { places }), whenOf(experiments, suspect));
  }
  const [doubt] = own.flatMap((one) => (one.isInForce && experiments.judge(one).doubt) || []);
  if (doubt !== undefined) return cell('unclear', doubt);
  const plans = [...Map.groupBy(own, planKey).values()];
  const unmet = plans.flatMap((same) => (same.some(({ isInForce }) => isInForce) ? [] : same.slice(0, 1)));
  const normal = experiments.normalOf(write);
  const varying = listOf(varyingCallsOf(normal).flatMap(({ command }) => command ?? []));
  if (varying) return cell('unclear', message('resilience.write.varying', { names: varying }));
  if (plans.length === 0) return cell('none', message(`resilience.write.none.${fault}`));
  if (unmet.length === plans.length)
    return cell('unclear', message(`resilience.write.unmet.${fault === 'pair' ? 'twice' : fault}`));
  // A hold is also unmet if the service makes the second request wait, which is a correct design.
  const missed = unmet.flatMap((one) =>
    one.action &&
    !isRace(one) &&
    !['write-during', 'error'].includes(one.action.type) &&
    (isMissedRead(experiments, one) || meetsOutcome(normal, one))
      ? commandOf(one.action.point)
      : [],
  );
  if (missed.length > 0) return cell('unclear', message('resilience.write.missed', { names: listOf(missed) }));
  const remarks = own.flatMap((one) => (one.isInForce ? experiments.judge(one).remarks : []));
  const details = {
    unmet: String(unmet.length || ''),
    unfailed: listOf(coverage.unfailed ?? []),
    uncut: listOf(coverage.uncut ?? []),
    remarks: listOf(remarks.map(nameOf)),
    unsteady: listOf([...normal.unsteady]),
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

const commandOf = ({ command, to }: Point): string => command ?? `a call to ${to}`;

function whenOf(experiments: Experiments, { write, action, sent }: Experiment): ResilienceMessage {
  if (experiments.isLate(write) && !experiments.hasIdentity(experiments.parentOf(write)))
    return message('resilience.write.when.deleted');
  if (action === undefined) return message(`resilience.write.when.${sent.length > 1 ? 'again' : 'late'}`);
  const { from, previous } = action.point;
  const lowered = experiments.loweredFor(write);
  const variant =
    (lowered && 'lowered') ??
    (action.isAtOnce && 'at-once') ??
    (action.holdsResponse && 'late-response') ??
    (action.isInRepeat && 'repeat') ??
    action.type;
  return message(`resilience.write.when.${variant}`, {
    edge: edgeText(action.point),
    service: from,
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
  const { differences: all, logs, shown } = experiments.judge(experiment);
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
      : loser
        ? 'transaction'
        : remedyOf(experiments, experiment, { ...cause, requests, differences });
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
    remedy: message(`resilience.write.fix.${remedy}`),
    edge: { from, to, port },
    differences: (shown ?? differences).slice(0, DIFFERENCES_MAX),
    runMs,
    // Some of the reads ask for records that do not exist yet, and log errors of their own.
    log: comparesReads(experiment) ? [] : logged.map((line) => logLineOf(line, runMs, startMs)),
  };
}
