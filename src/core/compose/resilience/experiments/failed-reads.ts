/** Finds the writes that take a failed read for an empty result, and go on. Pure. */
import { isKeyName } from '#protocol/store-reading.ts';
import type { Action, Experiment } from '../recording/experiment-events.ts';
import { isOtherState, type Difference } from './differences.ts';
import { isJobRow, isSurplus, judgeSingle, split, type Judgement } from './judge.ts';
import { callKey, isWrite, type NormalOutcome, type UsualCall } from './normal-outcome.ts';
import { placeOf, tableOf } from './encode.ts';
import { at, endsTransaction, meetsJob, occurrencesOf, opensTransaction } from './points.ts';

/** A request may make dozens of reads, and each cut is an experiment. */
const READS_MAX = 3;
/** A query without a table, with which a pool tests its connection. */
const PING = 'SELECT';

/** A cut inside a transaction also fails its next write, which has a cut of its own. */
function outsideTransactions(calls: readonly UsualCall[]): UsualCall[] {
  const open = new Set<number>();
  return calls.filter((call) => {
    if (opensTransaction(call)) open.add(call.connection);
    return endsTransaction(call) ? (open.delete(call.connection), false) : !open.has(call.connection);
  });
}

/**
 * The reads on which a later write may depend, the likeliest first: those of another service, then those of what it changes,
 * then those that come just before a write.
 */
export function decisiveReadsOf(normal: NormalOutcome): UsualCall[] {
  const { calls, effect, repeats, setting } = normal;
  const isUsual = (read: UsualCall): boolean =>
    repeats.slice(0, 2).every((repeat) => repeat.calls.some((call) => callKey(call) === callKey(read)));
  const rankOf = (read: UsualCall): number => {
    if (!setting.stores.includes(read.to)) return 0;
    const isKey = setting.keyStores.includes(read.to);
    if (effect.some(({ store, table }) => store === read.to && (isKey || table === tableOf(read)))) return 1;
    return isKey ? 3 : 2;
  };
  return outsideTransactions(calls)
    .filter((call) => call.role === 'read' && call.nth === 0 && isUsual(call))
    .map((read) => ({
      read,
      distance: calls.slice(calls.indexOf(read)).findIndex((call) => isWrite(call) && call.from === read.from),
    }))
    .filter(({ distance }) => distance > 0)
    .toSorted((a, b) => rankOf(a.read) - rankOf(b.read) || a.distance - b.distance)
    .map(({ read }) => read);
}

/**
 * `background` has the key of each poll. `isDeliveredAgain`: the check for a duplicate finds nothing in the first delivery anyway,
 * so the second one's reads fail too.
 */
export function readCutsOf(
  normal: NormalOutcome,
  background: ReadonlySet<string>,
  isDeliveredAgain: boolean,
): Action[] {
  const reads = decisiveReadsOf(normal).filter((read) => !background.has(callKey(read)));
  const chosen = [...Map.groupBy(reads, ({ isJob }) => isJob).values()].flatMap((same) => same.slice(0, READS_MAX));
  return chosen.flatMap((read) => {
    const action: Action = { ...at(normal, 'cut-before', read), isRead: true };
    const nth = normal.calls.filter((call) => callKey(call) === callKey(read)).length;
    const mayCheck = isDeliveredAgain && !read.isJob && normal.setting.stores.includes(read.to);
    return mayCheck ? [action, { ...action, point: { ...action.point, nth }, isInRepeat: true }] : action;
  });
}

/**
 * A check for a duplicate finds nothing in a plain run, so its failure shows only in a repeat. `inTurn` sent the write twice. If the
 * second was refused, its last read of a database has decided that.
 */
export function checkCutOf(
  normal: NormalOutcome,
  inTurn: Experiment | undefined,
  background: ReadonlySet<string>,
): Action | null {
  const { stores, keyStores } = normal.setting;
  if (inTurn?.responses[1]?.isAcknowledged !== false || normal.effect.some(({ op }) => op === 'delete')) return null;
  // A poll of the same service may fall into the request.
  const own = inTurn.calls.filter((call) => !background.has(callKey(call)));
  const read = own.findLast(
    ({ role, isJob, to, command }) =>
      role === 'read' && command !== PING && !isJob && stores.includes(to) && !keyStores.includes(to),
  );
  const [usual = [], seen = []] = [normal.calls, inTurn.calls].map((calls) =>
    calls.filter((call) => read && callKey(call) === callKey(read)),
  );
  if (!read || usual.length === 0 || seen.length <= usual.length) return null;
  const { from, to, port, name, command } = read;
  const point = { from, to, port, name, command, nth: seen.length - 1, previous: null };
  return { type: 'cut-before', point, isRead: true, isInRepeat: true };
}

/** A repeat that is still refused may log that, or count the attempt. */
export function judgeFailedCheck(normal: NormalOutcome, experiment: Experiment): Judgement {
  const { kind, differences, remarks } = judgeSingle(normal, experiment);
  return kind === 'repeated-write' && experiment.responses.every(({ isAcknowledged }) => isAcknowledged)
    ? { kind, differences, remarks }
    : { kind: null, differences: [], remarks: [...differences, ...remarks] };
}

/** A single retry hides what a request does when the read keeps failing. Null unless the experiment has made it again. */
export function repeatedReadCutOf(normal: NormalOutcome, experiment: Experiment): Action | null {
  const { action, responses } = experiment;
  const isRetried = occurrencesOf(experiment) > responses.length * occurrencesOf(experiment, normal.calls);
  return action?.isRead && isRetried && !meetsJob(normal, experiment) ? { ...action, type: 'cut-always' } : null;
}

/** Whether the write has succeeded without the read that was cut. Every delivery needs its own. */
export function goesOnWithoutRead(normal: NormalOutcome, experiment: Experiment): boolean {
  const { action, calls, responses } = experiment;
  if (!action?.isRead || !responses[action.isInRepeat ? 1 : 0]?.isAcknowledged) return false;
  const served = calls.filter(({ isUnserved }) => !isUnserved);
  return occurrencesOf(experiment, served) < responses.length * occurrencesOf(experiment, normal.calls);
}

/**
 * An empty result shows as a deletion, a second row where one was looked up, an overwritten value, a zero, or a lost
 * reference. A new row may lack what only decorates it, or say that this is unknown.
 */
export function judgeFailedRead(normal: NormalOutcome, experiment: Experiment): Judgement {
  const usual = judgeSingle(normal, experiment);
  const { action } = experiment;
  if (!action || action.isInRepeat || !goesOnWithoutRead(normal, experiment)) return usual;
  // A job that gives up leaves what its request has stored, which is no fallback.
  const later = experiment.calls
    .slice(experiment.calls.findIndex(({ isUnserved }) => isUnserved))
    .filter(({ from, isJob }) => isJob && from === action.point.from);
  const givesUp =
    meetsJob(normal, experiment) &&
    !later.some((call) => isWrite(call) && !endsTransaction(call) && !normal.isQueue(call.to));
  // The row of a job that has failed says so, and its progress of zero is no fallback.
  const failed = meetsJob(normal, experiment) ? usual.differences.filter(isOtherState).map(placeOf) : [];
  const isDamage = (one: Difference): boolean => {
    if (normal.isInQueue(one) || isJobRow(normal, one) || isOtherState(one) || failed.includes(placeOf(one)))
      return false;
    // The second delivery may move a number again, with or without that read.
    if (experiment.sent.length > 1 && one.op === 'update' && isSurplus(one)) return false;
    if (one.type === 'extra') return one.op === 'delete' || one.table === tableOf(action.point);
    if (one.type !== 'value' || one.column === undefined) return false;
    return one.op === 'update' || one.seen?.isZero === true || isKeyName(one.column);
  };
  // A job that gives up after one failure leaves its record in another state.
  const isExcused = (one: Difference): boolean =>
    isOtherState(one) ? !meetsJob(normal, experiment) : one.op === 'insert' && one.type === 'value';
  const all = [...usual.differences, ...usual.remarks];
  // Another service may only decorate a record, but a job cannot do without its own store.
  const dropsJob = givesUp && normal.setting.stores.includes(action.point.to);
  const isLost = usual.differences.some((one) => dropsJob || !isExcused(one));
  if (all.some(isDamage) && !(givesUp && isLost))
    return { kind: 'false-success', trigger: 'fallback', ...split(all, isDamage) };
  return isLost ? usual : { kind: null, differences: [], remarks: all };
}
