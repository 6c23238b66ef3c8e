/** Chooses the calls of a write at which each fault is tried. Pure. */
import { ANY_TABLE } from '#protocol/call-gate.ts';
import type { Action, Experiment, ExperimentCall, ExperimentPlan, Point } from '../recording/experiment-events.ts';
import { placeOf, placeUsedBy, sharedRowsOf, tableOf } from './encode.ts';
import { callKey, isWrite, pointKey, type NormalOutcome, type UsualCall } from './normal-outcome.ts';

/** The write calls that become permanent together: a transaction, or a single call. */
export type Unit = { calls: UsualCall[]; last: UsualCall };

const ENDS_TRANSACTION = /^(?:COMMIT|END|EXEC|ROLLBACK|DISCARD|commit|abortTransaction)/;
/** A call in a loop is sampled: only its first occurrences are tested. */
const LOOP_ITEMS_MAX = 2;

export const endsTransaction = ({ command }: Pick<UsualCall, 'command'>): boolean =>
  ENDS_TRANSACTION.test(command ?? '');
export const createsKey = ({ command }: UsualCall): boolean =>
  /^(?:SET|H?SETNX|INCR|H?INCRBY|SADD|EVAL|EVALSHA)$/.test(command ?? '');
export const setsExpiry = ({ command }: ExperimentCall): boolean => /^P?EXPIRE(?:AT)?$/.test(command ?? '');
export const isInsert = ({ command }: ExperimentCall): boolean => /^insert /i.test(command ?? '');
export const isUpdate = ({ command }: ExperimentCall): boolean => /^(?:update|findAndModify) /i.test(command ?? '');
export const isDelete = ({ command }: ExperimentCall): boolean => /^delete /i.test(command ?? '');
/** Whether the call may use the table, also through a join, a subquery or a view. */
export const uses = (call: ExperimentCall, table: string): boolean =>
  tableOf(call) === table || call.joins?.some((name) => name === table || name === ANY_TABLE) === true;
export const opensTransaction = ({ role, isInTransaction }: ExperimentCall): boolean =>
  role === 'begin' || isInTransaction === true;

/** A hold follows the read that may be stale by then, and any other fault the write that has already been made. */
export function at(normal: NormalOutcome, type: Action['type'], call: UsualCall): Action {
  const { from, to, port, name, nth, command, isJob } = call;
  const earlier = normal.calls
    .slice(0, normal.calls.indexOf(call))
    .filter((one) => one.from === from && (isJob || !one.isJob) && one.role === (type === 'hold' ? 'read' : 'write'));
  const previous = (type === 'hold' && earlier.findLast((one) => tableOf(one) === tableOf(call))) || earlier.at(-1);
  const point: Point = { from, to, port, name, nth, command, previous: previous?.command ?? null };
  return { type, point };
}

export const isFaulted = ({ action }: Pick<ExperimentPlan, 'action'>, call: UsualCall): boolean =>
  action?.point.nth === call.nth && callKey(call) === callKey(action.point);

export const isTried = ({ nth }: UsualCall): boolean => nth < LOOP_ITEMS_MAX;

/** In the order in which they become permanent. */
export function unitsOf({ calls }: NormalOutcome): Unit[] {
  const [units, open] = [[] as Unit[], new Map<number, UsualCall[]>()];
  const savepoints = new Map<number, number>();
  for (const call of calls) {
    const depth = savepoints.get(call.connection) ?? 0;
    // Both kinds of rollback have one name. Without a fault, one after a savepoint only returns to that.
    const leavesSavepoint = depth > 0 && /^(?:ROLLBACK|RELEASE)$/.test(call.command ?? '');
    if (opensTransaction(call)) open.set(call.connection, open.get(call.connection) ?? []);
    const ends = endsTransaction(call) && !leavesSavepoint;
    savepoints.set(call.connection, ends ? 0 : depth + Number(call.command === 'SAVEPOINT') - Number(leavesSavepoint));
    const transaction = open.get(call.connection);
    const written = [...(transaction ?? []), ...(isWrite(call) ? [call] : [])];
    if (transaction !== undefined && !ends) open.set(call.connection, written);
    else if (written.length > 0) units.push({ calls: written, last: written.at(-1) ?? call });
    if (ends) open.delete(call.connection);
  }
  const unfinished = [...open.values()].flatMap((written) =>
    written.slice(-1).map((last) => ({ calls: written, last })),
  );
  return [...units, ...unfinished];
}

/**
 * Inside a transaction, a lost response rolls back just as a lost request does. Where keys are written that are not
 * compared, only the failure counts, and that is the same for all calls in a row.
 */
export function cutsOf(normal: NormalOutcome): Action[] {
  const isAside = (unit: Unit): boolean =>
    normal.mayExpire(unit.calls[0] ?? unit.last) &&
    !matters(normal, unit) &&
    !normal.effect.some(({ store }) => store === unit.last.to && normal.setting.keyStores.includes(store));
  // The response to a worker's last wait would come in the next experiment, and take that one's job with it.
  const staysOpen = (call: UsualCall): boolean =>
    call.isBlocking === true && normal.calls.findLast((one) => one.from === call.from && isWrite(one)) === call;
  return unitsOf(normal).flatMap((unit, index, { [index - 1]: previous }) => {
    const { calls, last } = unit;
    if (isAside(unit)) return previous && isAside(previous) ? [] : at(normal, 'cut-before', last);
    return [
      ...calls.filter(isTried).map((call) => at(normal, 'cut-before', call)),
      ...(isTried(last) && !last.isOneWay && !staysOpen(last) ? [at(normal, 'cut-after', last)] : []),
    ];
  });
}

/**
 * Whether the write's response waits for the call. A provider that calls back later makes a request of its own. If that follows
 * the response at once, it may look like a part of the write in some repeats.
 */
function isAwaited({ calls, repeats }: NormalOutcome, call: UsualCall): boolean {
  const isJobIn = (usual: UsualCall, repeat: Experiment): boolean =>
    repeat.calls.some((one) => one.isJob && callKey(one) === callKey(usual));
  const callbacks = calls.slice(0, calls.indexOf(call)).filter((one) => isWrite(one) && one.to === call.from);
  return !call.isJob && !callbacks.some((one) => repeats.slice(0, 2).some((repeat) => isJobIn(one, repeat)));
}

/** The SQL statements that change rows inside the request's transactions. Outside of one, an error does what a cut does. */
export function errorsOf(normal: NormalOutcome): Action[] {
  const places = new Set([...normal.effect.map(placeOf), ...normal.transient]);
  const changesRows = (call: UsualCall): boolean => places.has(placeUsedBy(call)) || normal.touched.has(tableOf(call));
  return unitsOf(normal)
    .filter(({ last }) => /^(?:COMMIT|END)/.test(last.command ?? '') && isAwaited(normal, last))
    .filter((unit) => matters(normal, unit))
    .flatMap(({ calls }) => calls.filter((call) => isTried(call) && changesRows(call)))
    .map((call) => at(normal, 'error', call));
}

export const isInterruption = ({ action }: Pick<ExperimentPlan, 'action'>): boolean =>
  action !== undefined && (['kill', 'error'].includes(action.type) || action.type.startsWith('cut'));

/** Whether a later write is sent while the job of the first is running. */
export const isFollowUp = ({ action }: Pick<ExperimentPlan, 'action'>): boolean =>
  action?.type === 'follow-up' || action?.type === 'stale-edit';

/** Whether a second write is sent while the first is in flight. */
export const isRace = (plan: Pick<ExperimentPlan, 'action'>): boolean =>
  plan.action?.type === 'hold' || plan.action?.type === 'overlap' || isFollowUp(plan);

/** Whether the smoke test's reads, and not the rows, are its outcome. */
export const comparesReads = ({ action }: Pick<ExperimentPlan, 'action'>): boolean =>
  action?.hasReads ?? ['read-during', 'read-around', 'write-during'].includes(action?.type ?? '');

/** How often the call that meets the experiment's fault occurs in it, or else in `calls`. */
export const occurrencesOf = (experiment: Experiment, calls: readonly ExperimentCall[] = experiment.calls): number =>
  calls.filter((call) => experiment.action && callKey(call) === callKey(experiment.action.point)).length;

/** Empty after a kill, to which no request reacts. */
export function callsAfterFault({ action, calls }: Experiment): ExperimentCall[] {
  const faulted = action && calls.filter((call) => callKey(call) === callKey(action.point))[action.point.nth];
  return faulted && action.type !== 'kill' ? calls.slice(calls.indexOf(faulted) + 1) : [];
}

/** A single retry hides what a request does when the call keeps failing. Null unless the experiment has made it again. */
export function repeatedCutOf(normal: NormalOutcome, experiment: Experiment): Action | null {
  const { action, responses } = experiment;
  if (action?.type !== 'cut-before' || !responses[0]?.isAcknowledged) return null;
  const unit = unitsOf(normal).find(({ last }) => pointKey(last) === pointKey(action.point));
  const isRetried =
    unit &&
    isAwaited(normal, unit.last) &&
    matters(normal, unit) &&
    occurrencesOf(experiment) > occurrencesOf(experiment, normal.calls);
  return isRetried ? { ...action, type: 'cut-always' } : null;
}

/**
 * The message that was sent just before the faulted call. Unless that call succeeds, nothing records it, so every design
 * either sends it once more or risks never sending it. If only the next message is cut, the sender can still record it.
 */
export function messageInDoubt(normal: NormalOutcome, experiment: Experiment): UsualCall | undefined {
  const units = unitsOf(normal).filter(({ last }) => last.from === experiment.action?.point.from);
  const position = normal.calls.findIndex((call) => isFaulted(experiment, call));
  if (normal.calls[position]?.command === 'message' && experiment.action?.type !== 'kill') return undefined;
  // A read belongs to the unit that it leads up to.
  const index = units.findIndex(({ calls, last }) =>
    experiment.action?.isRead
      ? normal.calls.indexOf(last) > position
      : calls.some((call) => isFaulted(experiment, call)),
  );
  return [units[index - 1]?.last].find((call) => call?.isOneWay);
}

/** Whether the unit may hold a part of the outcome. A cache does not, nor does a time of last use. */
export function matters(normal: NormalOutcome, { calls, last }: Unit): boolean {
  const { effect, touched, setting } = normal;
  if (!setting.stores.includes(last.to)) return normal.isUnreadable(last.to, normal.calls.indexOf(last));
  if (normal.isQueue(last.to)) return hasJobs(normal) || normal.mayWriteBesideQueue(last);
  // Reads cannot say in which store the outcome lies that they stand for.
  if (normal.repeats[1]?.shown && calls.some((call) => normal.mayExpire(call))) return true;
  const isTouch = (call: UsualCall): boolean => endsTransaction(call) || touched.has(tableOf(call));
  return effect.some(({ store }) => store === last.to) && !calls.every(isTouch);
}

/** Whether the experiment's fault is at a call that may hold a part of the outcome. */
export const meetsOutcome = (normal: NormalOutcome, plan: ExperimentPlan): boolean =>
  unitsOf(normal).some((unit) => unit.calls.some((call) => isFaulted(plan, call)) && matters(normal, unit));

/** Whether work that no request waits for writes to anything but its queue. */
export const hasJobs = (normal: NormalOutcome): boolean =>
  normal.calls.some((call) => call.isJob && isWrite(call) && !normal.isQueue(call.to));

/** Such a table may be a queue whose jobs stay as rows with a state. */
export const isUpdatedByJob = ({ calls }: NormalOutcome, table: string): boolean =>
  calls.some(({ isJob, command }) => isJob && command === `UPDATE ${table}`);

/** Whether the experiment's fault meets a call of a job, or of a later callback. */
export const meetsJob = (normal: NormalOutcome, plan: Pick<ExperimentPlan, 'action'>): boolean =>
  normal.calls.some((call) => isFaulted(plan, call) && !isAwaited(normal, call));

/**
 * Where the write waits while `other` runs: before each unit's first write, and before a later one if the transaction has
 * just read a table that `other` changes and it has not written itself. A later unit that only adds rows, of which `other`
 * takes no notice, ends the same whenever it runs. It also waits before a commit, so that neither sees the other's rows in
 * what follows its first write, unless a row that two different writes both change makes them take turns. Beside its own kind
 * it does so after any read, because a lock around the check may end before the commit. If they share several rows, it waits
 * with the first one locked, which shows a deadlock.
 */
export function holdsOf(normal: NormalOutcome, other = normal): Action[] {
  const changed = [...new Set(other.effect.map(({ table }) => table))];
  const isNoticed = (table: string): boolean =>
    other.calls.some((call) => uses(call, table) && !(isInsert(call) && tableOf(call) === table));
  const removes = other.effect.some(({ op }) => op === 'delete');
  const isIndependent = ({ calls }: Unit): boolean =>
    other !== normal &&
    !removes &&
    calls.every((call) => endsTransaction(call) || (isInsert(call) && !isNoticed(tableOf(call))));
  const firstAfterRead = (calls: UsualCall[], reads: typeof uses): UsualCall | undefined =>
    calls.find((call, index) => {
      const earlier = calls.slice(0, index);
      const unwritten = changed.filter((table) => !earlier.some((one) => tableOf(one) === table));
      return normal.calls
        .slice(normal.calls.indexOf(earlier.at(-1) ?? call), normal.calls.indexOf(call))
        .filter(({ role, connection }) => role === 'read' && connection === call.connection && !endsTransaction(call))
        .some((read) => unwritten.some((table) => reads(read, table)));
    });
  const sharedRows = other === normal ? 0 : sharedRowsOf(normal.effect, other.effect);
  const delayed = new Set(delaysOf(normal).map(({ point }) => pointKey(point)));
  const looksBeforeCommit = ({ calls, last }: Unit): boolean => {
    const [first] = calls;
    const own = normal.calls.slice(0, normal.calls.indexOf(last)).filter((one) => one.connection === last.connection);
    const begun = own.findLastIndex((call) => call.role === 'begin' || endsTransaction(call));
    const start = other === normal ? begun : own.indexOf(first ?? last);
    const looks = (call: UsualCall): boolean =>
      call.role !== 'setup' &&
      call !== first &&
      !isInsert(call) &&
      (other === normal || changed.some((table) => uses(call, table)));
    // One that clears a default, and adds the new one, cannot clear a row that is not committed yet.
    const replaces = (call: UsualCall): boolean =>
      first !== undefined &&
      !isInsert(first) &&
      isInsert(call) &&
      tableOf(call) === tableOf(first) &&
      changed.includes(tableOf(call));
    return (
      endsTransaction(last) &&
      (calls.some(replaces) || own.slice(start + 1).some(looks) || calls.some(({ readsToo }) => readsToo))
    );
  };
  return unitsOf(normal)
    .filter((unit) => matters(normal, unit) && (!normal.isQueue(unit.last.to) || normal.mayWriteBesideQueue(unit.last)))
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
    const isPolled = jobs.some((one) => uses(one, table) && background.has(callKey(one)));
    return isInsert(call) && isPolled && !jobs.some((one) => isWrite(one) && tableOf(one) === table);
  };
  return unitsOf(normal)
    .filter(({ calls, last }) => hasJobs(normal) && !last.isJob && endsTransaction(last) && calls.some(isFollowed))
    .slice(0, 1)
    .map(({ last }) => ({ ...at(normal, 'hold', last), awaitsJobs: true }));
}

/** A statement that checks and commits by itself leaves no call at which to wait, so two of them have to run at once. */
export const overlapsOf = (normal: NormalOutcome, other = normal): Action[] =>
  unitsOf(normal)
    .filter((unit) => other === normal && unit.last.readsToo && unit.last.nth === 0 && matters(normal, unit))
    .map(({ last }) => at(normal, 'overlap', last));

/**
 * A hold keeps the second request out if it comes after a lock in a key store, or blocks the one connection that both use to
 * reach that store. Then both must get there together.
 */
export function holdsAtOnceOf(normal: NormalOutcome, other = normal): Action[] {
  const [first] = holdsOf(normal, other);
  const index = normal.calls.findIndex((call) => first && pointKey(call) === pointKey(first.point));
  const guards = normal.calls.slice(other === normal ? 0 : index, index + 1);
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
    const calls = [...(isLate ? [first] : []), ...(units.some((other) => encloses(unit, other)) ? [unit.last] : [])];
    return calls.map((call) => ({ call, unit }));
  });
}

export const delaysOf = (normal: NormalOutcome): Action[] =>
  hasJobs(normal) ? overtakableOf(normal).map(({ call }) => at(normal, 'delay', call)) : [];

/** The calls in which another service's job uses a table of such a write. It may have found nothing there, and then done nothing. */
export function overtakersOf(normal: NormalOutcome): UsualCall[] {
  const written = overtakableOf(normal).flatMap(({ unit }) => unit.calls.filter((call) => !endsTransaction(call)));
  return normal.calls.filter(
    (job) => job.isJob && written.some((one) => one.to === job.to && one.from !== job.from && uses(job, tableOf(one))),
  );
}
