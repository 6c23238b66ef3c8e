/** The faults that meet a statement to SQLite. No gate sees it, so triggers and the write lock take its place. */
import { callKey } from '../../resilience/experiments/model/calls.ts';
import type { Action } from '../../resilience/recording/experiment-events.ts';
import { inProcessCall, pastCall } from '../calls/gates.ts';
import type { Fault, Response, Schedule, Trial } from './trial.ts';

/** Nothing shows that a request waits for the lock, so it gets its usual time, a half more, and this. */
const MARGIN_MS = 50;

const reachMs = ({ bench }: Trial, write: number): number => 1.5 * bench.writes.usualMsOf(write) + MARGIN_MS;

/** The statement is set to fail or to stall while `during` runs, which says whether it was met. */
function atStatement(
  trial: Trial,
  { point }: Action,
  stalls: boolean,
  during: (response: Promise<Response>, jobsMs: number) => Promise<boolean>,
): Fault {
  const { bench, log, timing } = trial;
  const { from, to: store, name: command, nth } = point;
  const isJob = bench.gates.jobs.has(callKey(point));
  return {
    decide: (seen) => (trial.hold.count(seen), 'pass'),
    async around(send) {
      await bench.stores.files.call('fail', { store, fault: { command, nth, stalls } });
      const response = send();
      const isMet = await during(response, isJob ? timing.jobsMs : 0).finally(() =>
        bench.stores.files.call('fail', { store, fault: null }),
      );
      await bench.gates.catchUp();
      // A rollback takes the log of its statements with it, so the fault shows only by the absence of this one.
      trial.isInForce = isMet && trial.hold.later < 0;
      const call = { ...inProcessCall(from, store, command), isUnserved: true as const, ...(isJob && { isJob }) };
      if (trial.isInForce)
        log.add(pastCall(call, Math.max(0, ...log.seen.map(({ atMs }) => atMs)) + Number.EPSILON), true);
      if (stalls) await bench.services.awaitRunning();
      return response;
    },
  };
}

/** It fails at every retry too, until the request has its response, or the job has had its time. */
export const failInSqlite = (trial: Trial, action: Action): Fault =>
  atStatement(trial, action, false, async (response, jobsMs) => {
    await response;
    await trial.bench.clock.sleep(jobsMs);
    return true;
  });

export const killInSqlite = (trial: Trial, action: Action): Fault =>
  atStatement(trial, action, true, async (_, jobsMs) => {
    const [{ stores, services, clock }, { from, to: store }] = [trial.bench, action.point];
    await clock.sleep(2 * reachMs(trial, trial.plan.write) + jobsMs);
    const isStalled = (await stores.files.call('isLocked', { store })) === true;
    for (const node of isStalled ? services.nodesOf(from) : []) await services.kill(node);
    return isStalled;
  });

/** While Orrery has the write lock, both requests make their reads, and wait at their first statement. */
export const holdInSqlite = (trial: Trial, { point: { to: store } }: Action): Schedule => ({
  decide: () => 'pass',
  async run() {
    const { stores, clock } = trial.bench;
    const responses: Promise<Response>[] = [];
    let hasFirstEnded = false;
    await stores.files.call('lock', { store, isTaken: true });
    try {
      for (const write of trial.plan.sent) {
        const response = trial.send(write);
        if (responses.push(response) === 1) response.then(() => (hasFirstEnded = true)).catch(() => undefined);
        await Promise.race([response, clock.sleep(reachMs(trial, write))]);
      }
      trial.isInForce = !hasFirstEnded;
    } finally {
      await stores.files.call('lock', { store, isTaken: false });
    }
    return Promise.all(responses);
  },
});
