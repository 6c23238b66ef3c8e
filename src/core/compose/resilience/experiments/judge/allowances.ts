/**
 * The differences that a correct design may leave. An allowance covers one difference, never an outcome, and turns `weak` into
 * `review`, never into a pass. Pure.
 */
import type { Change, ExperimentCall } from '../../recording/experiment-events.ts';
import { columnOf, isOtherState, isSurplus, STAMP, type Difference } from '../model/differences.ts';
import { placeOf, placeUsedBy } from '../model/places.ts';
import { goesOnWithoutRead } from '../cases/failed-reads.ts';
import { returnsToSavepoint } from './failed-statements.ts';
import { isLasting } from './lasting-calls.ts';
import { holdsTime, isLockIn, reactionsIn, unfinishedIn, writesTo } from './leftovers.ts';
import { unservedIn } from '../noise/normal-outcome.ts';
import { isInsert, isUpdate, isWrite, setsExpiry } from '../model/calls.ts';
import { isUpdatedByJob, meetsJob, messageInDoubt } from '../noise/steps.ts';
import { isInterruption, isRace } from '../model/plans.ts';
import { isEntry } from '../noise/queue-entries.ts';
import { meaningOf } from '../noise/rising-numbers.ts';
import { gapsIn } from '../noise/sequences.ts';
import type { Reason } from '../model/write-row.ts';
import type { Case, Comparison } from './verdict.ts';
import { FILES } from '#protocol/file-client.ts';

type Covers = (difference: Difference, judged: Case, comparison: Comparison) => boolean;
type Cell = Extract<Difference, { column: string }>;

const hasFailure = ({ experiment }: Case): boolean => experiment.responses.some((response) => !response.isAcknowledged);
const hasSuccess = ({ experiment }: Case): boolean => experiment.responses.some((response) => response.isAcknowledged);
const rowsIn = (changes: readonly Change[], difference: Difference): Change[] =>
  changes.filter((row) => placeOf(row) === placeOf(difference));
const cellsIn = (changes: readonly Change[], difference: Cell): Change['cells'][string][] =>
  rowsIn(changes, difference).flatMap(({ cells }) => cells[difference.column] ?? []);
const callsTo = (calls: readonly ExperimentCall[], difference: Difference): ExperimentCall[] =>
  calls.filter((call) => placeUsedBy(call) === placeOf(difference));

/** A large write has thousands of differences, and each asks for this. */
function oncePerCase<Result>(compute: (judged: Case) => Result): (judged: Case) => Result {
  const results = new WeakMap<Case, Result>();
  return (judged) => results.get(judged) ?? (results.set(judged, compute(judged)).get(judged) as Result);
}
const usualIn = oncePerCase(({ normals, comparisons }) => [
  ...normals.flatMap(({ effect }) => effect),
  ...comparisons.flatMap(({ expected }) => expected),
]);
const unfinishedOf = oncePerCase((judged) => unfinishedIn(judged.seen, usualIn(judged)));
const callsIn = ({ normals }: Case): ExperimentCall[] => normals.flatMap(({ calls }) => calls);

/** What an error, a further delivery or any request notes: a row, a time, a count of requests, or a message to another service. */
const log: Covers = (difference, judged) => {
  const { experiment, normals, repeats, byReads } = judged;
  if (difference.op === 'call') {
    const storeCalls = normals.flatMap(({ counted }) => counted).filter(({ to }) => to === difference.store);
    return difference.expected === 0 && storeCalls.every((call) => call.isOneWay && call.command !== difference.table);
  }
  const [calls, usualRows] = [
    callsTo(callsIn(judged), difference),
    normals.flatMap(({ effect }) => rowsIn(effect, difference)),
  ];
  const isForeign = usualRows.length + calls.length === 0 && !writesTo(normals[0], callsIn(judged), difference);
  if (difference.op === 'update') {
    const { isTime, masked, wasNull } = difference.seen ?? difference.expected ?? {};
    const isRenewed = !wasNull && (isForeign ? isTime === true : repeats !== undefined && masked === STAMP);
    return isRenewed || cellsIn(byReads, difference).length > 0;
  }
  if (difference.op === 'delete' || difference.type === 'missing') return false;
  if (isForeign) return rowsIn(usualIn(judged), difference).length === 0;
  const hasStatus = ({ cells }: Change): boolean => Object.values(cells).some(({ isStatus }) => isStatus);
  const isOfServer = ({ from }: ExperimentCall): boolean =>
    callsIn(judged).some((call) => call.from === from && !call.isJob);
  return (
    (hasFailure(judged) || experiment.sent.length > 1 || repeats !== undefined) &&
    usualRows.length > 0 &&
    [...usualRows, ...rowsIn(judged.seen, difference)].every(hasStatus) &&
    calls.filter(isInsert).every(isOfServer)
  );
};

/**
 * Whether nothing will finish these rows: the request has marked them after its fault, or only a job moves them on, and it has not
 * queued that job. They must then hold nothing but the count of that attempt.
 */
function isAbandoned({ normals: [normal], experiment }: Case, unfinished: readonly Change[]): boolean {
  if (experiment.action?.isRetried) return false;
  const movesOn = (call: ExperimentCall): boolean =>
    isWrite(call) && unfinished.some((row) => placeOf(row) === placeUsedBy(call));
  const { job = [], request = [] } = Object.groupBy(unservedIn(normal, experiment), ({ isJob }) =>
    isJob ? 'job' : 'request',
  );
  const hasLostJob = job.some(movesOn) && request.length > 0 && !request.some((call) => call.isHttp || movesOn(call));
  return hasLostJob || reactionsIn(experiment).some((call) => !call.isJob && movesOn(call));
}

/** An unfinished row may hold an amount, as an unpaid order holds its stock. One half of a transfer is no such amount. */
function isReserved(difference: Cell, judged: Case, unfinished: readonly Change[]): boolean {
  const by = difference.seen?.by ?? 0;
  const isOtherHalf = (candidate: Difference): boolean =>
    candidate.op === 'update' &&
    candidate.type === 'missing' &&
    columnOf(candidate, candidate.column) === columnOf(difference, difference.column) &&
    (candidate.expected?.by ?? 0) * by < 0;
  return (
    by !== 0 &&
    (difference.type === 'extra' || isSurplus(difference)) &&
    unfinished.length > 0 &&
    hasFailure(judged) &&
    !isRace(judged.experiment) &&
    (by === 1 || !isAbandoned(judged, unfinished)) &&
    !judged.comparisons[0].differences.some(isOtherHalf)
  );
}

/** What says that a request has not finished: a marked row, a state in between, a lock, or the session that it has begun. */
const record: Covers = (difference, judged) => {
  const { experiment, normals, seen } = judged;
  const [normal, isRetry] = [normals[0], experiment.action?.isRetried === true];
  if (judged.repeats || (isRace(experiment) && !hasFailure(judged))) return false;
  const [usual, unfinished] = [usualIn(judged), unfinishedOf(judged)];
  if (isOtherState(difference)) return !hasSuccess(judged) && !isRetry && !isAbandoned(judged, unfinished);
  if (difference.op === 'insert' && difference.type === 'extra' && difference.column === undefined) {
    const lacksExpiry = unservedIn(normal, experiment).some((call) => setsExpiry(call) && call.to === difference.store);
    if (isLockIn(normal, difference)) return !(isRetry && lacksExpiry);
    const sessions = hasFailure(judged) ? rowsIn(normal.effect, difference).filter(({ isSession }) => isSession) : [];
    return difference.seen - difference.expected <= sessions.length + rowsIn(unfinished, difference).length;
  }
  if (difference.op !== 'update' || !difference.seen) return false;
  const { to, by, isLabel, wasNull, wasSet } = difference.seen;
  const normally = cellsIn(usual, difference);
  if (normally.length > 0 && !(isLabel && normally.every((cell) => cell.to !== to)))
    return isReserved(difference, judged, unfinished);
  const isTaken = !wasSet && Boolean(isLabel ?? wasNull ?? by === 1);
  return writesTo(normal, callsIn(judged), difference) && (isTaken || rowsIn(seen, difference).some(holdsTime));
};

/** A version rises with each update of its row, also with one that takes the row's other columns back. */
function isVersion(difference: Cell, judged: Case, { differences }: Comparison): boolean {
  const updates = callsTo(judged.experiment.calls, difference).filter((call) => isUpdate(call) && !call.isUnserved);
  const rises = (by = 0): boolean => by > 0 && by <= updates.length;
  const changesMore = ({ cells }: Change): boolean =>
    rises(cells[difference.column]?.by) && Object.keys(cells).length > 1;
  return (
    hasFailure(judged) &&
    updates.length > 1 &&
    rises(difference.seen?.by) &&
    rowsIn(judged.normals[0].effect, difference).some(changesMore) &&
    differences.every((sibling) => placeOf(sibling) !== placeOf(difference) || sibling.column === difference.column)
  );
}

/** A request or a job that has tried again, and made all its calls, may say so in a row of its own. */
function isAttempt(difference: Cell, { normals: [normal], experiment }: Case): boolean {
  const { expected, seen, column } = difference;
  const isOfJob = meetsJob(normal, experiment) && isUpdatedByJob(normal, difference.table);
  return (
    isInterruption(experiment) &&
    unservedIn(normal, experiment).length === 0 &&
    !normal.counters.has(columnOf(difference, column)) &&
    !seen?.isEmpty &&
    (isOfJob || Boolean(expected?.isZero ?? expected?.isNext))
  );
}

/** A number that counts attempts or updates, or is drawn from a sequence, and that no rollback takes back. */
const count: Covers = (difference, judged, comparison) => {
  const { experiment, normals, repeats } = judged;
  const [normal, column] = [normals[0], columnOf(difference, difference.column ?? '')];
  // Another kind of write may change the counter's row without drawing a number.
  const mayDraw = hasFailure(judged) || new Set(normals).size === 1;
  const gaps = mayDraw ? normals.flatMap((sentNormal) => gapsIn(sentNormal, experiment)) : [];
  if (gaps.includes(column) || gaps.includes(placeOf(difference))) return true;
  if (difference.column === undefined || !difference.seen || isOtherState(difference)) return false;
  const { expected, seen } = difference;
  if (expected?.isNumbered && seen.isNumbered && expected.masked === undefined)
    return isInterruption(experiment) || hasFailure(judged);
  if (difference.op === 'insert') return isAttempt(difference, judged);
  if (repeats === undefined) return isVersion(difference, judged, comparison);
  const isOwn = cellsIn(normal.effect, difference).length > 0;
  return seen.by === 1 && (repeats === 'amount' ? meaningOf(normal.setting, column) !== 'stock' : !isOwn);
};

/** A step that the write does without: one after a savepoint, a value from a read that has failed, or the session of a lost response. */
const optional: Covers = (difference, judged, { expected }) => {
  const { experiment, normals } = judged;
  if (difference.type === 'missing') {
    const skipped = returnsToSavepoint(experiment) ? callsTo(unservedIn(normals[0], experiment), difference) : [];
    const isSkipped = skipped.some((call) => isInsert(call) === (difference.op === 'insert'));
    const isSession = rowsIn(expected, difference).some((row) => row.isSession);
    // A link that has been used up for that session is lost.
    return isSkipped || (isSession && !hasSuccess(judged) && judged.seen.every(({ op }) => op === 'insert'));
  }
  const isUnknown =
    difference.op === 'insert' &&
    difference.column !== undefined &&
    (difference.seen?.isEmpty ?? (isOtherState(difference) && !meetsJob(normals[0], experiment)));
  const stores = (call: ExperimentCall): boolean => isInsert(call) && call.from === experiment.action?.point.from;
  return (
    isUnknown && goesOnWithoutRead(normals[0], experiment) && callsTo(reactionsIn(experiment), difference).some(stores)
  );
};

/** A call of a failed request that creates nothing, that another call may have undone, or that a key or an open row can find again. */
const call: Covers = (difference, judged, { differences, isNothing = false }) => {
  if (difference.op !== 'call' || difference.type !== 'extra' || !hasFailure(judged)) return false;
  const usualOf = ({ store, table }: Difference): ExperimentCall | undefined =>
    callsIn(judged).find(({ to, command }) => to === store && command === table);
  const { made = [], undoing = [] } = Object.groupBy(
    differences.filter(({ op, type, store }) => op === 'call' && type === 'extra' && store === difference.store),
    (candidate) => (usualOf(candidate) ? 'made' : 'undoing'),
  );
  const usual = usualOf(difference);
  if (usual === undefined) return made.length > 0 || isNothing;
  const hasOneKey = usual.write === 'idempotent' && usual.hash !== undefined && difference.seen === 1;
  const unfinished = unfinishedOf(judged);
  const isPending =
    difference.seen === 1 && !usual.isOneWay && unfinished.length > 0 && !isAbandoned(judged, unfinished);
  return undoing.length > 0 || hasOneKey || isPending || !isLasting(judged.normals, usual);
};

/** A call with other content may only name other ids, count its attempts, report a failure, or lack what could not be read. */
const content: Covers = ({ op, type, store }, judged, { expected }) => {
  if (op !== 'call' || type !== 'value') return false;
  const { experiment, normals, seen } = judged;
  const idsIn = (changes: readonly Change[]): string =>
    String(
      changes
        .flatMap((row) =>
          row.op === 'insert' && Object.values(row.cells).some(({ to }) => to === row.key)
            ? `${placeOf(row)} ${row.key}`
            : [],
        )
        .toSorted(),
    );
  const { action } = experiment;
  const mayExplain =
    hasFailure(judged) || action?.isRead || action?.point.to === store || meetsJob(normals[0], experiment);
  return !isInterruption(experiment) || mayExplain || idsIn(expected) !== idsIn(seen);
};

/** A message that was sent just before the fault. Nothing records it, so every design sends it again or risks never sending it. */
const message: Covers = (difference, { normals: [normal], experiment }) => {
  const sent = messageInDoubt(normal, experiment);
  const isOneMore = difference.op === 'call' && difference.expected > 0 && difference.seen === difference.expected + 1;
  return (
    isOneMore &&
    !isRace(experiment) &&
    !experiment.action?.isRetried &&
    placeOf(difference) === `${sent?.to}: ${sent?.command}`
  );
};

/** A queue's entry for a job that has had its results all the same, as through a sweep or together with another job. */
const queue: Covers = (difference, { normals, experiment }) =>
  difference.type === 'missing' &&
  normals.some((normal) => {
    const isOwn = (usual: ExperimentCall): boolean =>
      normal.isQueue(usual.to) || placeUsedBy(usual) === placeOf(difference);
    const work = normal.calls.filter((usual) => usual.isJob && isWrite(usual) && !isOwn(usual));
    // The write's only queue may be a table whose jobs stay as rows with a state.
    const takes = (usual: ExperimentCall): boolean => isUpdate(usual) && work.some(({ from }) => from === usual.from);
    const isJobRow =
      difference.op === 'insert' &&
      normal.calls.every((usual) => !normal.isQueue(usual.to) && !normal.jobTables.has(placeUsedBy(usual))) &&
      normal.repeats.some(({ calls }) => callsTo(calls, difference).some((usual) => usual.isJob && takes(usual)));
    const unserved = unservedIn(normal, experiment);
    return (
      (isEntry(normal, difference) || isJobRow) && work.length > 0 && work.every((usual) => !unserved.includes(usual))
    );
  });

/** A file too many. No transaction spans files and rows, so every design risks either that or a row without its file. */
const file: Covers = ({ store, op, type }) =>
  store === FILES && ((op === 'insert' && type === 'extra') || (op === 'delete' && type === 'missing'));

const ALLOWANCES = Object.entries({ file, content, log, record, count, optional, call, message, queue }) as [
  Reason,
  Covers,
][];

export const allowanceFor = (difference: Difference, judged: Case, comparison: Comparison): Reason | undefined =>
  ALLOWANCES.find(([, covers]) => covers(difference, judged, comparison))?.[0];
