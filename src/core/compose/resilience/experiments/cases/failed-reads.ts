/** Finds the writes that take a failed read for an empty result, and go on. Pure. */
import type { Action, Experiment } from '../../recording/experiment-events.ts';
import type { NormalOutcome, UsualCall } from '../noise/normal-outcome.ts';
import { callKey, endsTransaction, isWrite, opensTransaction } from '../model/calls.ts';
import { tableOf } from '../model/places.ts';
import { at, meetsJob } from '../noise/steps.ts';
import { occurrencesOf } from '../model/plans.ts';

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
  const chosen = [...Map.groupBy(reads, ({ isJob }) => isJob).values()].flatMap((group) => group.slice(0, READS_MAX));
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
  const foreground = inTurn.calls.filter((call) => !background.has(callKey(call)));
  const read = foreground.findLast(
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
