/** The experiments on replicas: a database replica that lags, and a job that every replica of a service runs. Pure. */
import type { Action, Experiment } from '../../recording/experiment-events.ts';
import type { NormalOutcome, UsualCall } from '../noise/normal-outcome.ts';
import { callKey, isWrite, uses } from '../model/calls.ts';
import { POLL_PERIOD_MS } from '../model/times.ts';
import { tableOf } from '../model/places.ts';
import { holdsOf } from './hold-points.ts';
import { hasJobs } from '../noise/steps.ts';

/** The services of a replicated store. They are the same if its members are replicas of one service. */
export type ReplicaSet = { primary: string; followers: string[] };

/** Common under load, and below the timeouts of an application that waits for its replica. */
const LAG_MS = 1_000;
const LAG_MS_MAX = 10_000;
const JOB_HOLDS_MAX = 2;

function at(type: Action['type'], { from, to, port, name, nth, command }: UsualCall, previous?: UsualCall): Action {
  return { type, point: { from, to, port, name, nth, command, previous: previous?.command ?? null } };
}

/** One for each store from whose replica the write or its job reads after writing. `background` has call keys. */
export function lagsOf(
  { calls }: NormalOutcome,
  sets: readonly ReplicaSet[],
  background: ReadonlySet<string>,
): Action[] {
  return sets.flatMap(({ primary, followers }) => {
    const writes = calls.filter((call) => isWrite(call) && call.to === primary);
    const before = (read: UsualCall): UsualCall[] => writes.filter((call) => calls.indexOf(call) < calls.indexOf(read));
    const sourceOf = (read: UsualCall) => before(read).findLast((call) => uses(read, tableOf(call)));
    const reads = calls.filter(
      (call) =>
        call.role === 'read' &&
        followers.includes(call.to) &&
        !background.has(callKey(call)) &&
        before(call).length > 0,
    );
    const read = reads.find(sourceOf) ?? reads[0];
    return read === undefined ? [] : at('lag', read, sourceOf(read) ?? before(read).at(-1));
  });
}

/** The replica must still be behind when the write's last job reads it. */
export function lagMsOf(normal: NormalOutcome): number {
  const jobMs = hasJobs(normal) ? Math.max(POLL_PERIOD_MS, normal.lateMs) : 0;
  return Math.min(LAG_MS_MAX, LAG_MS + jobMs);
}

/** The write calls of its jobs that several replicas of a service have made within one of these experiments. */
export function sharedCalls({ calls: usual }: NormalOutcome, experiments: readonly Experiment[]): UsualCall[] {
  const isShared = (key: string): boolean =>
    experiments.some(
      ({ calls }) => new Set(calls.flatMap((call) => (callKey(call) === key ? (call.replica ?? []) : []))).size > 1,
    );
  return usual.filter((call) => call.isJob && isWrite(call) && call.nth === 0 && isShared(callKey(call)));
}

/** One replica waits before its job's first write, so that the others meet the same work. */
export function jobHoldsOf(normal: NormalOutcome): Action[] {
  const held = new Set(holdsOf(normal).map(({ point }) => callKey(point)));
  const firsts = normal.calls.filter(
    (call) => call.isJob && call.replica !== undefined && call.nth === 0 && held.has(callKey(call)),
  );
  const calls = firsts.length > 0 ? firsts : sharedCalls(normal, normal.repeats);
  return calls.slice(0, JOB_HOLDS_MAX).map((call) => at('replicas', call));
}
