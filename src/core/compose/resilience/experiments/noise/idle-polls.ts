/** Tells a job's calls from the polls that follow it. Pure. */
import type { Experiment } from '../../recording/experiment-events.ts';
import { callKey, isWrite } from '../model/calls.ts';
import type { UsualCall } from './normal-outcome.ts';

/** Sidekiq acknowledges nothing: it pops the next job right after its work. What follows is its heartbeat. */
function popsNextJob({ calls }: Experiment, worker: string, queues: ReadonlySet<string>): boolean {
  const jobWrites = calls.filter((call) => call.from === worker && call.isJob && isWrite(call));
  return jobWrites[jobWrites.findLastIndex(({ to }) => !queues.has(to)) + 1]?.command === 'BRPOP';
}

/** A worker's job is over once it has acknowledged it, and blocks for the next. Later calls only depend on how long it was watched. */
export function withoutIdlePolls(
  calls: readonly UsualCall[],
  queues: ReadonlySet<string>,
  repeats: readonly Experiment[],
): UsualCall[] {
  const workers = Map.groupBy(
    calls.filter(({ isJob }) => isJob),
    ({ from }) => from,
  );
  const idle = [...workers].flatMap(([worker, jobWrites]) => {
    const work = jobWrites.findLastIndex((call) => isWrite(call) && !queues.has(call.to));
    if (work >= 0 && repeats.every((experiment) => popsNextJob(experiment, worker, queues)))
      return jobWrites.slice(work + 1);
    const acknowledgement = jobWrites.findIndex((call, index) => index > work && isWrite(call) && !call.isBlocking);
    const wait = jobWrites.findIndex((call, index) => index > Math.max(work, acknowledgement) && call.isBlocking);
    // One that runs several jobs at once is blocked already, and polls again only after its timeout.
    const before = jobWrites.slice(0, work);
    const polls = new Set(
      acknowledgement >= 0 && before.some(({ isBlocking }) => isBlocking) ? before.map(callKey) : [],
    );
    const isIdle = (call: UsualCall, index: number): boolean =>
      index > wait || (index > acknowledgement && polls.has(callKey(call)));
    return work < 0 || wait < 0 ? [] : jobWrites.filter(isIdle);
  });
  return calls.filter((call) => !idle.includes(call));
}
