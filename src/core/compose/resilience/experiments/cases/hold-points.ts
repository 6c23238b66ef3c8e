/** Chooses the calls at which a write waits, while another request or its own job runs. Pure. */
import type { Action } from '../../recording/experiment-events.ts';
import { placeUsedBy, sharedRowsOf, tableOf } from '../model/places.ts';
import type { NormalOutcome, UsualCall } from '../noise/normal-outcome.ts';
import { callKey, endsTransaction, isInsert, isWrite, pointKey, uses } from '../model/calls.ts';
import { at, hasJobs, isTried, isUpdatedByJob, matters, unitsOf, type Unit } from '../noise/steps.ts';

/** A key that expires counts too if the write has read it, and changes it before anything else. It may be what keeps a second request out. */
function heldUnitsOf(normal: NormalOutcome): Unit[] {
  const units = unitsOf(normal);
  const lasting = units.filter(
    (unit) => matters(normal, unit) && (!normal.isQueue(unit.last.to) || normal.mayWriteBesideQueue(unit.last)),
  );
  const followsRead = ({ last }: Unit): boolean =>
    normal.setting.keyStores.includes(last.to) &&
    normal.calls.slice(0, normal.calls.indexOf(last)).some(({ role, to }) => role === 'read' && to === last.to);
  const guard = normal.hasExpiring && units.slice(0, Math.max(0, units.indexOf(lasting[0] as Unit))).find(followsRead);
  return guard ? [guard, ...lasting] : lasting;
}

/**
 * Where the write waits while `partner` runs: before each unit's first write, and before a later one if the transaction has
 * just read a table that `partner` changes and it has not written itself. A later unit that only adds rows, of which `partner`
 * takes no notice, ends the same whenever it runs. It also waits before a commit, so that neither sees the other's rows in
 * what follows its first write, unless a row that two different writes both change makes them take turns. Beside its own kind
 * it does so after any read, because a lock around the check may end before the commit. If they share several rows, it waits
 * with the first one locked, which shows a deadlock.
 */
export function holdsOf(normal: NormalOutcome, partner = normal): Action[] {
  const changed = [...new Set(partner.effect.map(({ table }) => table))];
  const isNoticed = (table: string): boolean =>
    partner.calls.some((call) => uses(call, table) && !(isInsert(call) && tableOf(call) === table));
  const removes = partner.effect.some(({ op }) => op === 'delete');
  const isIndependent = ({ calls }: Unit): boolean =>
    partner !== normal &&
    !removes &&
    calls.every((call) => endsTransaction(call) || (isInsert(call) && !isNoticed(tableOf(call))));
  const firstAfterRead = (calls: UsualCall[], reads: typeof uses): UsualCall | undefined =>
    calls.find((call, index) => {
      const earlier = calls.slice(0, index);
      const unwritten = changed.filter((table) => !earlier.some((usual) => tableOf(usual) === table));
      return normal.calls
        .slice(normal.calls.indexOf(earlier.at(-1) ?? call), normal.calls.indexOf(call))
        .filter(({ role, connection }) => role === 'read' && connection === call.connection && !endsTransaction(call))
        .some((read) => unwritten.some((table) => reads(read, table)));
    });
  const sharedRows = partner === normal ? 0 : sharedRowsOf(normal.effect, partner.effect);
  const delayed = new Set(delaysOf(normal).map(({ point }) => pointKey(point)));
  const looksBeforeCommit = ({ calls, last }: Unit): boolean => {
    const [first] = calls;
    const connectionCalls = normal.calls
      .slice(0, normal.calls.indexOf(last))
      .filter((call) => call.connection === last.connection);
    const begun = connectionCalls.findLastIndex((call) => call.role === 'begin' || endsTransaction(call));
    const start = partner === normal ? begun : connectionCalls.indexOf(first ?? last);
    const looks = (call: UsualCall): boolean =>
      call.role !== 'setup' &&
      call !== first &&
      !isInsert(call) &&
      (partner === normal || changed.some((table) => uses(call, table)));
    // One that clears a default, and adds the new one, cannot clear a row that is not committed yet.
    const replaces = (call: UsualCall): boolean =>
      first !== undefined &&
      !isInsert(first) &&
      isInsert(call) &&
      tableOf(call) === tableOf(first) &&
      changed.includes(tableOf(call));
    return (
      endsTransaction(last) &&
      (calls.some(replaces) || connectionCalls.slice(start + 1).some(looks) || calls.some(({ readsToo }) => readsToo))
    );
  };
  return heldUnitsOf(normal)
    .filter((unit, index) => index === 0 || !isIndependent(unit))
    .flatMap((unit) => {
      const { calls, last } = unit;
      const waitsAtEnd = sharedRows === 0 && looksBeforeCommit(unit) && !delayed.has(pointKey(last));
      // A join may come first, and only decorate a row. It must not displace the hold after a read of the table itself.
      const later = [firstAfterRead(calls, (read, table) => tableOf(read) === table), firstAfterRead(calls, uses)];
      const secondLock =
        sharedRows > 1 && calls.filter((call) => !isInsert(call) && changed.includes(tableOf(call)))[1];
      return calls.filter(
        (call) => [calls[0], ...later, secondLock, waitsAtEnd && last].includes(call) && isTried(call),
      );
    })
    .map((call) => at(normal, 'hold', call));
}

/**
 * A job that polls a table, and never writes to it, remembers how far it has come. If a commit waits while the job serves a
 * second request, its row appears behind that position. `background` has the key of each poll.
 */
export function cursorHoldsOf(normal: NormalOutcome, background: ReadonlySet<string>): Action[] {
  const isFollowed = (call: UsualCall): boolean => {
    const [jobs, table] = [normal.calls.filter(({ isJob }) => isJob), tableOf(call)];
    const isPolled = jobs.some((usual) => uses(usual, table) && background.has(callKey(usual)));
    return isInsert(call) && isPolled && !jobs.some((usual) => isWrite(usual) && tableOf(usual) === table);
  };
  return unitsOf(normal)
    .filter(({ calls, last }) => hasJobs(normal) && !last.isJob && endsTransaction(last) && calls.some(isFollowed))
    .slice(0, 1)
    .map(({ last }) => ({ ...at(normal, 'hold', last), awaitsJobs: true }));
}

/** A statement that checks and commits by itself leaves no call at which to wait, so two of them have to run at once. */
export const overlapsOf = (normal: NormalOutcome, partner = normal): Action[] =>
  unitsOf(normal)
    .filter((unit) => partner === normal && unit.last.readsToo && unit.last.nth === 0 && matters(normal, unit))
    .map(({ last }) => at(normal, 'overlap', last));

/**
 * A hold keeps the second request out if it comes after a lock in a key store, or blocks the one connection that both use to
 * reach that store. Then both must get there together.
 */
export function holdsAtOnceOf(normal: NormalOutcome, partner = normal): Action[] {
  const [first] = holdsOf(normal, partner);
  const index = normal.calls.findIndex((call) => first && pointKey(call) === pointKey(first.point));
  const guards = normal.calls.slice(partner === normal ? 0 : index, index + 1);
  const isGuarded = guards.some((call) => isWrite(call) && !call.isJob && normal.setting.keyStores.includes(call.to));
  return first && isGuarded ? [{ ...first, isAtOnce: true }] : [];
}

/**
 * The writes that a job could overtake: a commit, if the request writes elsewhere while that transaction is open, and what
 * the request stores after it has handed work over, also to a service that calls back.
 */
function overtakableOf(normal: NormalOutcome): { call: UsualCall; unit: Unit }[] {
  const goesOn = ({ from, to }: UsualCall): boolean =>
    normal.isQueue(to) ||
    normal.calls.some((call) => call.from === to && call.to === from && call.isJob && isWrite(call));
  const units = unitsOf(normal).filter((unit) => !unit.last.isJob && (matters(normal, unit) || goesOn(unit.last)));
  const indexOf = (call: UsualCall | undefined): number => normal.calls.indexOf(call as UsualCall);
  const encloses = ({ calls: [first], last }: Unit, inner: Unit): boolean =>
    indexOf(first) < indexOf(inner.last) && indexOf(inner.last) < indexOf(last);
  const isTaken = (call: UsualCall): boolean => isInsert(call) && isUpdatedByJob(normal, tableOf(call));
  const handsOver = ({ calls, last, last: { to } }: Unit): boolean =>
    goesOn(last) ||
    normal.isUnreadable(to) ||
    calls.some((call) => normal.jobTables.has(placeUsedBy(call)) || isTaken(call));
  const handedOverAt = Math.min(...units.filter(handsOver).map(({ last }) => indexOf(last)));
  return units.flatMap((unit) => {
    const [first = unit.last] = unit.calls;
    // A delayed commit keeps its locks, which would make the job wait.
    const isLate = !handsOver(unit) && indexOf(first) > handedOverAt && isTried(first);
    const calls = [
      ...(isLate ? [first] : []),
      ...(units.some((candidate) => encloses(unit, candidate)) ? [unit.last] : []),
    ];
    return calls.map((call) => ({ call, unit }));
  });
}

export const delaysOf = (normal: NormalOutcome): Action[] =>
  hasJobs(normal) ? overtakableOf(normal).map(({ call }) => at(normal, 'delay', call)) : [];

/** The calls in which another service's job uses a table of such a write. It may have found nothing there, and then done nothing. */
export function overtakersOf(normal: NormalOutcome): UsualCall[] {
  const written = overtakableOf(normal).flatMap(({ unit }) => unit.calls.filter((call) => !endsTransaction(call)));
  return normal.calls.filter(
    (job) =>
      job.isJob && written.some((call) => call.to === job.to && call.from !== job.from && uses(job, tableOf(call))),
  );
}
