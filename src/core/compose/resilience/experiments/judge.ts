/** Decides whether the outcome of one experiment is among the right ones. Pure. */
import { EPSILON } from '../audit/counters.ts';
import type { ResilienceMessage } from '../message.ts';
import type { Change, Experiment, ExperimentCall } from '../recording/experiment-events.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import {
  columnOf,
  compareCounts,
  differencesOf,
  isOtherState,
  STAMP,
  volatileColumns,
  type Difference,
} from './differences.ts';
import { placeOf, tableOf } from './encode.ts';
import { isWithdrawn, recordsIn } from './failure-records.ts';
import { isBypassed, isMerged, isOnlyUnfinished, isSwept } from './job-entries.ts';
import { keepsAmount } from './kept-amounts.ts';
import { abandonedCallIn, lastingCallIn } from './lasting-calls.ts';
import { auditLogsIn, isLoggedDelivery, requestLogsIn } from './log-tables.ts';
import { callKey, unservedIn, type NormalOutcome, type UsualCall } from './normal-outcome.ts';
import { messageInDoubt, occurrencesOf } from './points.ts';
import type { Cause } from './write-row.ts';
import { transientIn } from './undone-steps.ts';
import { gapsIn } from './sequences.ts';
import { timesServed } from './served-calls.ts';
import { withoutVersions } from './versions.ts';

export type Judgement = {
  /** Null if the outcome is right. */
  kind: Extract<
    WeaknessKind,
    'false-success' | 'lost-work' | 'partial-write' | 'repeated-write' | 'race' | 'pool-leak'
  > | null;
  /** What makes it wrong. */
  differences: Difference[];
  /** What else differs, such as the record of a failed attempt. */
  remarks: Difference[];
  /** Set if a failed request has only added rows to these tables, to which reads add rows too. */
  logs?: string[];
  /** The fields of reads that show the defect, where `differences` only name its tables. */
  shown?: Difference[];
  /** Set if the experiment's action does not name the kind of defect. */
  trigger?: Cause['trigger'];
  /** The call that has taken effect although its response was lost, and beside which the request has recorded a failure. */
  inDoubt?: ExperimentCall;
  /** Set if both requests of a race have succeeded, although each order refuses one. */
  isImpossible?: true;
  /** Why an outcome that is not wrong is no pass either. */
  doubt?: ResilienceMessage;
};

/** What an experiment did: its compared changes, and how often each unreadable service has served each write. */
type Outcome = { changes: Change[]; served: Map<string, { store: string; table: string; count: number }> };

function outcomeOf(normals: readonly NormalOutcome[], experiment: Experiment, volatile?: Set<string>): Outcome {
  const changes = normals.reduce((left, normal) => normal.compared(left, volatile), experiment.changes);
  const usual = normals.flatMap((normal) => normal.counted);
  const served: Outcome['served'] = new Map();
  for (const [key, [first, ...same]] of Map.groupBy(usual, callKey)) {
    if (first === undefined) continue;
    const calls = experiment.calls.filter((call) => callKey(call) === key && !call.isUnserved);
    served.set(key, {
      store: first.to,
      table: first.command ?? '',
      count: timesServed(normals, [first, ...same], calls),
    });
  }
  return { changes, served };
}

const compare = (expected: Outcome, seen: Outcome): Difference[] => [
  ...differencesOf(expected.changes, seen.changes),
  ...[...expected.served].flatMap(([key, { count, ...table }]) =>
    compareCounts(table, 'call', count, seen.served.get(key)?.count ?? 0),
  ),
];

/** The tables, and the columns of existing rows, that are the business of these changes. */
export const scopeOf = (changes: readonly Change[]): Set<string> =>
  new Set(
    changes.flatMap((change) =>
      change.op === 'update' ? Object.keys(change.cells).map((column) => columnOf(change, column)) : placeOf(change),
    ),
  );

/** A list's item belongs to the scope if the one before it does, as `likes.1` does after `likes.0`. */
function isIn(scope: ReadonlySet<string>, difference: Difference): boolean {
  if (difference.op !== 'update') return difference.op === 'call' || scope.has(placeOf(difference));
  const previous = difference.column.replace(/(?<=\.)\d+(?=(?:\.\D[^.]*)*$)/, (index) => String(Number(index) - 1));
  return [difference.column, previous].some((column) => scope.has(columnOf(difference, column)));
}

export const isSurplus = (difference: Difference): boolean =>
  difference.column === undefined
    ? difference.type === 'extra'
    : (difference.seen?.by ?? 0) / (difference.expected?.by ?? Infinity) > 1;

/** Whether only values of new rows are wrong. A few references may have agreed on a random one. */
export const mayDifferByChance = ({ differences }: Judgement): boolean =>
  differences.length > 0 && differences.every(({ op, type }) => op === 'insert' && type === 'value');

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

const isOneMore = (call: UsualCall | undefined, difference: Difference): boolean =>
  difference.op === 'call' &&
  placeOf(difference) === `${call?.to}: ${call?.command}` &&
  difference.seen === difference.expected + 1;

/** A file is as gone after two calls as after one. */
const isRepeatedDeletion = (one: Difference): boolean =>
  one.op === 'call' && one.table.startsWith('DELETE /') && one.expected > 0 && one.seen > one.expected;

export const isJobRow = ({ jobTables }: NormalOutcome, difference: Difference): boolean =>
  difference.op === 'insert' && jobTables.has(placeOf(difference));

export function split(all: Difference[], counts: (difference: Difference) => boolean): Omit<Judgement, 'kind'> {
  return { differences: all.filter(counts), remarks: all.filter((difference) => !counts(difference)) };
}

/** Judges one request, with or without a fault. If it is delivered again, the outcome must still be that of one. */
export function judgeSingle(normal: NormalOutcome, experiment: Experiment): Judgement {
  const [model = experiment] = normal.repeats.slice(0, 2).toReversed();
  const [expected, seen] = [outcomeOf([normal], model), outcomeOf([normal], experiment)];
  seen.changes = withoutVersions(normal, experiment, seen.changes);
  const [transient, unserved] = [transientIn(normal.calls, seen.changes), unservedIn(normal, experiment)];
  const scope = scopeOf([...expected.changes, ...transient]);
  const hasFailed = experiment.responses.every(({ isAcknowledged }) => !isAcknowledged);
  const logs = [
    ...requestLogsIn(seen.changes, expected.changes),
    ...auditLogsIn(normal, hasFailed ? seen.changes : []),
  ];
  for (const name of [...logs, ...gapsIn(normal, experiment)]) scope.delete(name);
  const halfway = scopeOf(transient.filter(({ table }) => unserved.some((call) => tableOf(call) === table)));
  const isCounter = (difference: Difference): boolean =>
    difference.op === 'insert' &&
    unserved.length === 0 &&
    normal.counters.has(columnOf(difference, difference.column ?? ''));
  const { differences, remarks } = split(compare(expected, seen), (difference) => {
    if (!isIn(scope, difference) || isOneMore(messageInDoubt(normal, experiment), difference)) return false;
    if (experiment.sent.length > 1 && isLoggedDelivery(normal, difference)) return false;
    // If every usual call was served, a queue's entries and the write's own new rows differ only by counting attempts.
    const isShort = unserved.some(({ to }) => to === difference.store);
    if (normal.isInQueue(difference))
      return isShort && difference.type === 'missing' && !isSwept(normal, unserved, difference);
    if (isBypassed(normal, unserved, difference)) return false;
    if (isJobRow(normal, difference))
      return difference.type === 'missing' && unserved.some(({ command }) => command === `INSERT ${difference.table}`);
    if (difference.type !== 'value' || difference.op !== 'insert') return true;
    return (
      isShort ||
      isCounter(difference) ||
      isOtherState(difference) ||
      ['delay', 'lag'].includes(experiment.action?.type ?? '')
    );
  });
  // A retry may also take a second free row.
  const isOnlyMore = differences.every(({ type }) => type === 'extra');
  const surplus = differences.filter(
    (one) => (isOnlyMore || isSurplus(one) || isCounter(one)) && !(one.op !== 'call' && isIn(halfway, one)),
  );
  if (surplus.length > 0)
    return { kind: 'repeated-write', ...split([...differences, ...remarks], (one) => surplus.includes(one)) };
  const excused: Judgement = { kind: null, differences: [], remarks: [...differences, ...remarks] };
  if (differences.length === 0 || isOnlyUnfinished(normal, unserved, { differences, remarks })) return excused;
  // A session that begins with the request is no part of what the request was sent for.
  const sessions = new Set(expected.changes.filter(({ isSession }) => isSession).map(placeOf));
  const kept = seen.changes.filter(
    (change) =>
      !normal.isInQueue(change) &&
      !sessions.has(placeOf(change)) &&
      [...scopeOf([change])].some((name) => scope.has(name)),
  );
  if (!hasFailed) {
    // A toggle that is sent again undoes itself.
    const isUndone =
      experiment.action?.type === 'cut-after' &&
      unserved.length === 0 &&
      occurrencesOf(experiment) > occurrencesOf(experiment, model.calls) &&
      differences.every(({ op }) => op === 'update');
    return {
      kind: isUndone ? 'repeated-write' : kept.length === 0 ? 'false-success' : 'lost-work',
      differences,
      remarks,
    };
  }
  // Its token would not have arrived either. A link that has been used up for it is lost, though.
  if (differences.every((one) => sessions.has(placeOf(one))) && kept.every(({ op }) => op === 'insert')) return excused;
  return judgeFailure(normal, experiment, kept, { differences, remarks });
}

/** `kept` is the part of its outcome that a failed request has left. */
function judgeFailure(
  normal: NormalOutcome,
  experiment: Experiment,
  kept: readonly Change[],
  { differences, remarks }: Omit<Judgement, 'kind'>,
): Judgement {
  const wrong: Judgement = { kind: 'partial-write', differences, remarks };
  const right: Judgement = { kind: null, differences: [], remarks };
  if (kept.every((change) => isWithdrawn(change, normal.effect)))
    return lastingCallIn(normal, experiment) ? wrong : right;
  // A row in another state than usual, such as an unpaid order, records the failure honestly.
  if (differences.some(isOtherState) && !keepsAmount(experiment, unservedIn(normal, experiment), kept, differences)) {
    const abandoned = abandonedCallIn(normal, experiment, differences);
    if (abandoned === undefined) return right;
    return abandoned.isInDoubt ? { ...right, inDoubt: abandoned.call } : wrong;
  }
  const isLogged = kept.every((change) => change.op === 'insert' && normal.setting.logs?.includes(placeOf(change)));
  return { ...wrong, ...(isLogged && { logs: [...new Set(kept.map(placeOf))] }) };
}

/** A date that is counted from now moves with every delivery. */
const isRenewal = (one: Difference): boolean => one.op === 'update' && one.seen?.masked === STAMP && !one.seen.wasNull;

/** Judges a request that has already taken effect, and is delivered again after later writes. It must not undo them. */
export function judgeLate(normal: NormalOutcome, { calls, changes }: Experiment): Judgement {
  const scope = scopeOf(normal.effect);
  for (const name of gapsIn(normal, { calls, changes })) scope.delete(name);
  const judged = split(
    differencesOf([], normal.compared(changes)),
    (difference) =>
      isIn(scope, difference) &&
      !normal.isInQueue(difference) &&
      !isJobRow(normal, difference) &&
      !isRenewal(difference) &&
      !isLoggedDelivery(normal, difference),
  );
  return { kind: judged.differences.length > 0 ? 'repeated-write' : null, ...judged };
}

/**
 * Judges two requests that ran at once. `references` sent one of them, or both in turn, from the same state. The outcome
 * must be that of a reference which has every acknowledged request. `isLast`: a client that began after the first one had
 * finished was refused in an earlier step, so the second must not simply succeed too. Two equal requests may both succeed where
 * a repeat is refused, as two deletions do, unless the write `isSingleUse`. If they `areDeletions` of one record, they may also
 * come from two users.
 */
export function judgeRace(
  normals: readonly NormalOutcome[],
  references: readonly Experiment[],
  experiment: Experiment,
  { isLast = false, isSingleUse = false, areDeletions = false } = {},
): Judgement {
  const orders = [...Map.groupBy(references, ({ sent }) => sent.join()).values()];
  const volatile = new Set(
    orders.flatMap((same) => volatileColumns(same.map((one) => outcomeOf(normals, one).changes))),
  );
  const outcomeIn = (one: Experiment): Outcome => outcomeOf(normals, one, volatile);
  const acknowledgedIn = ({ sent, responses }: Experiment): number[] =>
    sent.filter((_, index) => responses[index]?.isAcknowledged);
  const [seen, acknowledged] = [outcomeIn(experiment), acknowledgedIn(experiment)];
  const usual = references.flatMap((reference) => outcomeIn(reference).changes);
  const scope = scopeOf([...usual, ...normals.flatMap(({ calls }) => transientIn(calls, seen.changes))]);
  for (const log of requestLogsIn(seen.changes, usual)) scope.delete(log);
  const hasLoser = acknowledged.length < experiment.sent.length;
  // Another kind of write may change the counter's row without drawing a number.
  const gaps = hasLoser || new Set(normals).size === 1 ? normals.flatMap((one) => gapsIn(one, experiment)) : [];
  for (const name of gaps) scope.delete(name);
  const isRecord = recordsIn(hasLoser ? seen.changes : [], usual);
  // A rare timer may have fallen into a reference, and so put its time into the scope.
  const isTimer = (one: Difference): boolean =>
    one.op === 'update' &&
    [one.expected ?? one.seen].some((cell) => cell?.isTime && !cell.wasNull && typeof cell.outline !== 'object') &&
    normals.every(({ effect }) => effect.every(({ table }) => table !== one.table));
  const nothing = { ...experiment, sent: [], changes: [], calls: [] };
  const [first = [], second = []] = experiment.sent.map((write) =>
    references
      .filter(({ sent }) => String(sent) === String(write))
      .slice(0, 1)
      .flatMap((one) => outcomeIn(one).changes),
  );
  const exceedsLimit = (reference: Experiment): boolean =>
    (isSingleUse && acknowledged.length > acknowledgedIn(reference).length) ||
    (isLast &&
      acknowledged.length > 1 &&
      differencesOf(sumOf(first, second), outcomeIn(reference).changes).every(addsUp));
  const deleteOneRecord = areDeletions && differencesOf(first, second).every(({ type }) => type === 'value');
  const accepts = (reference: Experiment): boolean =>
    acknowledged.every((write) => acknowledgedIn(reference).some((one) => one === write || deleteOneRecord));
  const results = [...references, nothing]
    .filter(({ sent }) => sent.length >= acknowledged.length && acknowledged.every((write) => sent.includes(write)))
    .map((reference) => ({
      // A request that is rejected in this order cannot be acknowledged.
      isPossible: accepts(reference) && !exceedsLimit(reference),
      hasSameWinner: hasLoser && String(acknowledgedIn(reference)) === String(acknowledged),
      ...split(
        compare(outcomeIn(reference), seen),
        (difference) =>
          isIn(scope, difference) &&
          !gaps.includes(columnOf(difference, difference.column ?? '')) &&
          !isRecord(difference) &&
          !isTimer(difference) &&
          !(deleteOneRecord && isRepeatedDeletion(difference)) &&
          !normals.some(
            (normal) => normal.isInQueue(difference) || isJobRow(normal, difference) || isMerged(normal, difference),
          ),
      ),
    }))
    .toSorted((a, b) => Number(b.isPossible) - Number(a.isPossible) || a.differences.length - b.differences.length);
  const [{ isPossible, differences, remarks } = { isPossible: true, differences: [], remarks: [] }] = results;
  if (isPossible && (differences.length === 0 || leavesNoMore(results.filter(({ hasSameWinner }) => hasSameWinner))))
    return { kind: null, differences: [], remarks: [...differences, ...remarks] };
  const isRetried = !hasLoser && retriesHeldCall(normals, experiment, differences);
  const kind = isRetried ? 'repeated-write' : 'race';
  return { kind, differences, remarks, ...(!isPossible && { isImpossible: true }) };
}

/**
 * Whether the loser has left only some of the rows that it also leaves when it is refused in turn. `results` compare the race
 * with its winner alone, and with both in turn.
 */
function leavesNoMore(results: readonly Pick<Judgement, 'differences'>[]): boolean {
  const areAll = (type: Difference['type']) =>
    results.filter(({ differences }) => differences.every((one) => one.op === 'insert' && one.type === type));
  return areAll('extra').length > 0 && areAll('missing').length > 0;
}

/** A caller that times out during the hold, and sends its call again, needs no second request to store it twice. */
function retriesHeldCall(normals: readonly NormalOutcome[], race: Experiment, differences: Difference[]): boolean {
  const perRequest = Math.max(
    ...normals.flatMap(({ repeats }) => repeats.map(({ calls }) => occurrencesOf(race, calls))),
  );
  return (
    occurrencesOf(race) > race.sent.length * perRequest &&
    differences.some(isSurplus) &&
    differences.every(({ type }) => type !== 'missing')
  );
}
