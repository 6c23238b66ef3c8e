/** The ways in which a job's entry in its queue may differ, although the job's work is done. Pure. */
import type { Difference } from './differences.ts';
import { placeUsedBy, tableOf } from './encode.ts';
import { callKey, isWrite, type NormalOutcome, type UsualCall } from './normal-outcome.ts';
import { hasJobs, isDelete, isInsert, isUpdatedByJob } from './points.ts';
import { mayMoveJob } from './queue-keys.ts';

/** Simultaneous requests may share one job, and so leave fewer finished ones. A job that is lost shows in its other results. */
export function isMerged(normal: NormalOutcome, { op, type, seen, table }: Difference): boolean {
  if (op !== 'insert' || type !== 'missing' || seen === 0 || !isUpdatedByJob(normal, table)) return false;
  const { calls, counted, effect, repeats } = normal;
  // A job of the same service may begin before the response.
  const jobs = new Set(repeats.flatMap((one) => one.calls.filter(({ isJob }) => isJob).map(callKey)));
  const isResult = (call: UsualCall): boolean =>
    counted.includes(call) || effect.some((one) => one.table !== table && one.table === tableOf(call));
  return calls.some((call) => jobs.has(callKey(call)) && isWrite(call) && isResult(call));
}

/** Whether it is the one row of a queue that workers poll, and its job has been done without it, as by a sweep. */
export function isBypassed(normal: NormalOutcome, unserved: readonly UsualCall[], one: Difference): boolean {
  if (one.op !== 'insert' || one.expected !== 1 || one.seen !== 0) return false;
  const polls = new Set(normal.setting.background.map(callKey));
  const work = normal.calls.filter((call) => call.isJob && call.write && tableOf(call) !== one.table);
  // A deletion that has left the row is a cleanup, and so is the poll of a service that has no part in the job.
  const isPolled = normal.repeats[0]?.calls.some(
    (call) =>
      polls.has(callKey(call)) &&
      tableOf(call) === one.table &&
      !isDelete(call) &&
      work.some(({ from }) => from === call.from),
  );
  const inserts = normal.calls.filter((call) => isInsert(call) && tableOf(call) === one.table);
  const isQueuedByRequest = inserts.length > 0 && inserts.every(({ isJob }) => !isJob);
  const fillsOtherJobTable = (call: UsualCall): boolean =>
    isInsert(call) && tableOf(call) !== one.table && normal.jobTables.has(placeUsedBy(call));
  const hasOtherQueue = normal.calls.some(
    (call) => !call.isJob && (normal.isQueue(call.to) || normal.isUnreadable(call.to) || fillsOtherJobTable(call)),
  );
  return isQueuedByRequest && isPolled === true && !hasOtherQueue && work.every((call) => !unserved.includes(call));
}

/**
 * The same for a queue in Redis that keeps its finished jobs. Its calls do not name their job, so of two that were to be queued,
 * one without a visible result could be lost.
 */
export function isSwept(normal: NormalOutcome, unserved: readonly UsualCall[], { store }: Difference): boolean {
  const isMove = (call: UsualCall): boolean => call.to === store && mayMoveJob(call);
  const { job = [], request = [] } = Object.groupBy(normal.calls.filter(isWrite), ({ isJob }) =>
    isJob ? 'job' : 'request',
  );
  const [enqueue, second] = request.filter(isMove);
  const workers = new Set(job.filter(isMove).map(({ from }) => from));
  return (
    enqueue !== undefined &&
    second === undefined &&
    unserved.includes(enqueue) &&
    job.some(({ from, to }) => workers.has(from) && to !== store) &&
    job.every((call) => !workers.has(call.from) || isMove(call) || !unserved.includes(call))
  );
}

/** Whether a job with all its results is only missing from the list of finished ones, and stands in another. */
export function isOnlyUnfinished(
  normal: NormalOutcome,
  unserved: readonly UsualCall[],
  { differences, remarks }: Record<'differences' | 'remarks', Difference[]>,
): boolean {
  const isEntry = ({ store, op, expected, seen }: Difference, more: number): boolean =>
    normal.isQueue(store) && op === 'insert' && Number(seen) - Number(expected) === more;
  return (
    hasJobs(normal) &&
    unserved.every(({ isJob, to }) => isJob && normal.isQueue(to)) &&
    differences.length === 1 &&
    differences.every((one) => isEntry(one, -1)) &&
    remarks.some((one) => isEntry(one, 1))
  );
}
