/** Chooses the calls of a write at which a cache can come to disagree with the database. Pure. */
import type { Action, Experiment } from '../../recording/experiment-events.ts';
import { tableOf } from '../model/places.ts';
import { unservedIn, type NormalOutcome, type UsualCall } from '../noise/normal-outcome.ts';
import { at, isTried, matters, unitsOf, type Unit } from '../noise/steps.ts';
import { isFaulted, occurrencesOf } from '../model/plans.ts';

const INVALIDATIONS_MAX = 3;

const mayBeCache = (normal: NormalOutcome, { last: { to } }: Unit): boolean =>
  normal.setting.keyStores.includes(to) || normal.isUnreadable(to);

const addsElement = ({ command }: UsualCall): boolean => /^(?:[LR]PUSH|SADD|XADD)$/.test(command ?? '');
const overwrites = ({ command }: UsualCall): boolean => /^(?:[HMP]*SET(?:EX)?|ZADD|PUT|POST)\b/i.test(command ?? '');
/** A counter may be the version in the keys of a cache. */
const clears = ({ command }: UsualCall): boolean => /^(?:H?DEL|UNLINK|INCR|EVAL|FLUSHDB)/.test(command ?? '');

/** The first commit that follows a write to a key store. If it fails, a cache may be ahead of the database. */
export function cacheCutsOf(normal: NormalOutcome): Action[] {
  const units = unitsOf(normal).filter(({ last }) => !last.isJob);
  const set = units.findIndex(
    ({ calls, last }) => normal.setting.keyStores.includes(last.to) && calls.some(overwrites),
  );
  const updates = (call: UsualCall): boolean =>
    normal.effect.some(({ op, table }) => op === 'update' && table === tableOf(call));
  const commit = set >= 0 && units.slice(set).find((unit) => !mayBeCache(normal, unit) && unit.calls.some(updates));
  return commit ? [{ ...at(normal, 'cut-before', commit.last), hasReads: true }] : [];
}

/**
 * The request's calls that may clear or replace an entry, in each key store whose failure it has survived in one of the `cuts`. If
 * it has retried that call, each retry is cut too. An entry that expires within `expiresMs` is no defect.
 */
export function invalidationCutsOf(normal: NormalOutcome, cuts: readonly Experiment[], expiresMs: number): Action[] {
  const survived = cuts.filter(
    ({ action, responses }) => action?.type === 'cut-before' && responses[0]?.isAcknowledged,
  );
  const cutOf = (store: string): Action['type'] | undefined => {
    const storeCuts = survived.filter(({ action }) => action?.point.to === store);
    if (storeCuts.some((cut) => unservedIn(normal, cut).some((call) => isFaulted(cut, call)))) return 'cut-before';
    return storeCuts.some((cut) => occurrencesOf(cut) > occurrencesOf(cut, normal.calls)) ? 'cut-always' : undefined;
  };
  return unitsOf(normal)
    .filter(({ last }) => !last.isJob && normal.setting.keyStores.includes(last.to))
    .filter(({ calls }) => calls.some((call) => overwrites(call) || clears(call)))
    .flatMap(({ last }): Action | [] => {
      const type = cutOf(last.to);
      return type ? { ...at(normal, type, last), hasReads: true, expiresMs } : [];
    })
    .slice(0, INVALIDATIONS_MAX);
}

/**
 * Where a request that has committed an update, and so released its lock, may copy the row to a cache or an index. Requests often
 * share one connection to that, on which none can overtake another, so the response to the commit is held first.
 */
export function cacheHoldsOf(normal: NormalOutcome): Action[] {
  const units = unitsOf(normal).filter(({ last }) => !last.isJob);
  const isCommit = (unit: Unit): boolean => !mayBeCache(normal, unit) && matters(normal, unit);
  const commit = units.findIndex(isCommit);
  if (commit < 0 || !normal.effect.some(({ op }) => op === 'update')) return [];
  const copies = units
    .slice(commit)
    .filter((unit) => mayBeCache(normal, unit) && unit.calls.some(overwrites) && isTried(unit.last));
  const [first] = copies;
  const committed = first && units.slice(0, units.indexOf(first)).findLast(isCommit);
  if (!committed) return [];
  const holdAt = ({ last }: Unit): Action => at(normal, 'write-during', last);
  return [{ ...holdAt(committed), holdsResponse: true }, ...copies.map(holdAt)];
}

/**
 * Where a change becomes visible, after the request has written to what may be a cache. If it writes there only afterwards,
 * its last commit is tried, which confirms that fix. A job that is queued afterwards is no such write.
 */
export function readHoldsOf(normal: NormalOutcome): Action[] {
  const isCache = (unit: Unit): boolean => mayBeCache(normal, unit);
  const units = unitsOf(normal).filter((unit) => !unit.last.isJob && (isCache(unit) || matters(normal, unit)));
  const commits = units.filter((unit) => !isCache(unit) && isTried(unit.last));
  const late = commits.filter((unit) =>
    [units[units.indexOf(unit) - 1]].some((previous) => previous && isCache(previous)),
  );
  const mayClear = (unit: Unit): boolean => isCache(unit) && !unit.calls.every(addsElement);
  const chosen = late.length === 0 && units.some(mayClear) ? commits.slice(-1) : late;
  return chosen.map((unit) => at(normal, 'read-during', unit.last));
}
