/** Describes one wrong outcome: what was seen and when, what was logged, and the advice. Pure. */
import { edgeText, serviceSubject } from '../../edge.ts';
import type { LogLine } from '../../logs/circumstances.ts';
import { logLineOf, type Logged } from '../../logs/log-index.ts';
import { formatRoundedMs, message, type ResilienceMessage } from '../../message.ts';
import type { Change, Experiment, Point } from '../../recording/experiment-events.ts';
import type { Experiments } from '../judge/experiments.ts';
import { isInProcess, isInsert, isWrite } from '../model/calls.ts';
import { columnOf, isSurplus, scopeOf, type Difference } from '../model/differences.ts';
import { distinct, listOf } from '../model/names.ts';
import { placeOf, placeUsedBy, tableOf } from '../model/places.ts';
import { comparesReads, isRace } from '../model/plans.ts';
import { isSameCause, type Cause, type WriteWeakness } from '../model/write-row.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';
import { changesOf } from '../noise/steps.ts';
import { conditionsOf, requestsOf } from './conditions.ts';
import { remedyOf, takenKeysIn } from './remedy.ts';
import { statementOrderOf } from './statement-order.ts';

const DIFFERENCES_MAX = 12;

export const nameOf = (difference: Difference): string =>
  difference.column === undefined ? placeOf(difference) : columnOf(difference, difference.column);

export const commandOf = ({ command, to }: Point): string => command ?? `a call to ${to}`;

export function whenOf(experiments: Experiments, { write, action, sent }: Experiment): ResilienceMessage {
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
  const isIntact = (place: string): boolean =>
    !wrong.some((wrongPlace) => wrongPlace === place || wrongPlace.startsWith(`${place}: `));
  const [intact, usual] = [changesOf(normal).filter(isIntact), scopeOf(normal.effect)];
  if (left.some(({ op }) => op !== 'update')) return intact;
  const columns = [...scopeOf(left)];
  return [
    ...columns.filter((name) => usual.has(name) && !wrongColumns.includes(name)),
    ...intact.filter((place) => !left.map(placeOf).includes(place)),
  ];
}

const deletedIn = (normal: NormalOutcome, experiment: Experiment): string[] => [
  ...normal.compared(experiment.changes).flatMap((row) => (row.op === 'delete' ? placeOf(row) : [])),
  ...takenKeysIn(normal, experiment),
];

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
      .filter((experiment) => experiment.action && experiment.waitedMs > waitedMs)
      .filter((experiment) =>
        experiments.causesOf(experiment).some((candidate) => isSameCause(cause, candidate, false)),
      )
      .map((experiment) => experiment.waitedMs),
  );

/** The warnings and errors that only this outcome has. */
export function logOf(experiments: Experiments, experiment: Experiment, runMs: number): LogLine[] {
  // Some of the reads ask for records that do not exist yet, and log errors of their own.
  if (comparesReads(experiment)) return [];
  const { repeats, calls } = experiments.normalOf(experiment.write);
  const first = experiment.action?.point ?? calls.find(isWrite);
  const services = distinct([first ?? [], ...experiment.calls].flat().map(({ from }) => from));
  const plain = [...repeats, ...experiments.referencesOf(experiment)];
  const isIn = (run: Experiment, { service, pattern }: Logged): boolean =>
    experiments.logs.during(service, run).some((line) => line.pattern.id === pattern.id);
  // A pool may notice an earlier experiment's cut only now.
  const again = isRace(experiment) ? experiments.like(experiment).filter((run) => experiments.judge(run).kind) : [];
  return experiments.logs
    .select({ services, range: experiment, wrong: [experiment], right: repeats, isStrict: true })
    .filter(
      (line) =>
        line.pattern.level !== 'info' && !plain.some((run) => isIn(run, line)) && again.every((run) => isIn(run, line)),
    )
    .map((line) => logLineOf(line, runMs, experiment.startMs));
}

/** Whether anything looks for rows there, or takes them, without a request. */
function holdsJobs(experiments: Experiments, places: readonly string[]): boolean {
  const jobs = experiments.all.flatMap(({ calls }) => calls.filter((call) => call.isJob && !isInsert(call)));
  const polls = experiments.setting.background.map(({ to, command = null }) => ({ to, command }));
  return [...jobs, ...polls].some((call) => places.includes(placeUsedBy(call)));
}

export function weaknessOf(
  experiments: Experiments,
  experiment: Experiment,
  cause: Cause,
  runMs: number,
): WriteWeakness {
  const { write, action, responses } = experiment;
  const normal = experiments.normalOf(write);
  const { differences: all, damage, shown } = experiments.judge(experiment);
  const logs = damage?.logs;
  // Two random ids prove nothing; the missing row to which one refers does.
  const isReference = (difference: Difference): number =>
    Number(difference.column !== undefined && difference.expected?.masked !== undefined);
  // A queue's own keys say nothing that the results of its job do not.
  const data = all.filter((difference) => !normal.isInQueue(difference));
  const ordered = (data.length > 0 ? data : all).toSorted((a, b) => isReference(a) - isReference(b));
  const { own = [], other = [] } = Object.groupBy(ordered, (difference) =>
    cause.places.includes(placeOf(difference)) ? 'own' : 'other',
  );
  const differences = cause.isShared && !logs ? own : [...own, ...other];
  const requests = requestsOf(experiments, experiment);
  const [differs, succeeds] = requests.length === 1 ? (['twice', 'both-twice'] as const) : (['pair', 'both'] as const);
  const race = cause.places.length > 0 ? differs : experiments.isLast(write) ? 'limit' : succeeds;
  const kind = cause.kind === 'repeated-write' && cause.isInJob ? 'repeated-job' : cause.kind;
  const variant = cause.trigger === 'delay' ? 'lost-work' : (cause.trigger ?? (kind === 'race' ? race : kind));
  const kept = logs ?? [...keptIn(normal, experiment, differences), ...takenKeysIn(normal, experiment)];
  // A table of which one column is kept and another is missing must not be named as a whole.
  const isSplit = (difference: Difference): boolean =>
    variant === 'partial-write' && kept.some((name) => name.startsWith(`${placeOf(difference)}.`));
  // A log in which it has left one of two rows must not be named as both kept and missing.
  const unlogged = differences.filter((difference) => !logs?.includes(placeOf(difference)));
  const named = unlogged.length > 0 ? unlogged : differences;
  const said = message(`resilience.write.seen.${variant}`, {
    request: requests[0] ?? '',
    other: requests.at(-1) ?? '',
    status: responses.map(({ status }) => status ?? '–').join(', '),
    places:
      listOf(named.map((difference) => (isSplit(difference) ? nameOf(difference) : placeOf(difference)))) || 'none',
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
  const order = statementOrderOf(experiment);
  const lost = cause.kind === 'partial-write' ? listOf(deletedIn(normal, experiment)) : '';
  return {
    ...cause,
    ...conditionsOf(experiments, experiment),
    ...(loser && { loser }),
    ...(leftover && { leftover }),
    ...(lost && { lost }),
    ...(cause.isShared && holdsJobs(experiments, cause.places) && { holdsJobs: true }),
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
    log: logOf(experiments, experiment, runMs),
  };
}
