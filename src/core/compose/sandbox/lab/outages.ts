/** The faults that last for seconds: a connection is refused or hangs, a service is stopped, or a queue is restarted. */
import { connectionKey } from '../../resilience/edge.ts';
import { callKey } from '../../resilience/experiments/model/calls.ts';
import type { Action } from '../../resilience/recording/experiment-events.ts';
import { untilQuiet } from './bench.ts';
import type { SeenCall } from '../calls/gates.ts';
import { atHeldCall, CUTS_MAX } from './interruptions.ts';
import type { Fault, Trial } from './trial.ts';
import { TIMEOUT_MS_MIN } from '../../resilience/experiments/model/times.ts';

/** How long a refusal outlasts the response. It exhausts retries without a backoff, but not the usual ones with one. */
const REFUSED_MS = 2_000;
/** Some clients keep their request waiting until the connection is back. */
const RESPONSE_MS_MAX = 4_000;
/** Just above the common timeout of 10 s. */
const HUNG_MS_MAX = 11_000;
/** A service that has not exited this long after SIGTERM is taken to be draining, and gets its response. */
const DRAINING_MS = 3_000;
/** Podman may not report the signal. */
const SIGNAL_MS_MAX = 5_000;

/** Whether `event` settles within that time. */
const within = ({ bench }: Trial, ms: number, event: Promise<unknown>): Promise<boolean> =>
  Promise.race([event.then(() => true), bench.clock.sleep(ms).then(() => false)]);

const isBackground = ({ bench }: Trial, { call }: SeenCall): boolean => bench.gates.background.has(callKey(call));

/**
 * Each call is reset at both ends. Refused handshakes would leave the server with the caller's earlier connections, and so with
 * their locks and their waits for a job.
 */
export function refuse(trial: Trial, { point }: Action): Fault {
  const attempts = new Map<string, number>();
  const exhausted = Promise.withResolvers<void>();
  let isOver = false;
  return {
    decide(seen) {
      const { call } = seen;
      trial.hold.count(seen);
      const isRefused = !isOver && trial.hold.later >= 0 && connectionKey(call) === connectionKey(point);
      if (!isRefused || call.role === 'login' || call.role === 'setup') return 'pass';
      const count = (attempts.get(callKey(call)) ?? 0) + 1;
      attempts.set(callKey(call), count);
      // A reset comes at once, so a client that would wait for a connection spends its retries too quickly.
      if (count >= CUTS_MAX && !isBackground(trial, seen)) exhausted.resolve();
      [call.isUnserved, trial.isInForce] = [true, true];
      trial.crashes.addCut(seen);
      return 'cut-before';
    },
    async around(send) {
      const response = send();
      const limit = Promise.race([response, exhausted.promise]);
      if (await trial.untilReached(response)) {
        await within(trial, RESPONSE_MS_MAX, limit);
        await within(trial, REFUSED_MS, exhausted.promise);
      }
      isOver = true;
      return response;
    },
  };
}

/** A caller has given up when it closes the connection, responds, or calls the same service again. That call is served after the held one. */
export function hang(trial: Trial): Fault {
  const { clock } = trial.bench;
  const gaveUp = Promise.withResolvers<void>();
  let held: { seen: SeenCall; sinceMs: number } | undefined;
  /** When the held call has had the time to be served. */
  let deliveredMs = Infinity;
  const isLate = (): boolean => held !== undefined && clock.now() - held.sinceMs >= TIMEOUT_MS_MIN;
  return {
    decide(seen) {
      if (trial.hold.isCall(seen)) return ((held = { seen, sinceMs: clock.now() }), trial.hold.verdict);
      const isNext = seen.caller === held?.seen.caller && seen.call.to === held.seen.call.to;
      if (!isNext || clock.now() > deliveredMs || !isLate() || isBackground(trial, seen)) return 'pass';
      if (seen.call.role === 'login' || seen.call.role === 'setup') return 'pass';
      gaveUp.resolve();
      return clock.sleep(TIMEOUT_MS_MIN).then(() => 'pass' as const);
    },
    async around(send) {
      const response = send();
      const reached = await trial.untilReached(response);
      response.then(() => isLate() && !reached?.call.isJob && gaveUp.resolve(), gaveUp.resolve);
      if (reached)
        trial.isStillWaiting = !(await within(trial, HUNG_MS_MAX, Promise.race([gaveUp.promise, reached.abandoned])));
      if (reached) trial.crashes.addCut(reached);
      [trial.isInForce, deliveredMs] = [reached !== null, clock.now() + TIMEOUT_MS_MIN];
      trial.release();
      return response;
    },
  };
}

export const stop = (trial: Trial): Fault =>
  atHeldCall(trial, async (caller, leaveUnserved, { abandoned }) => {
    const signalled = Promise.withResolvers<void>();
    const stopped = trial.bench.services.stop(caller, signalled.resolve);
    // The runtime reports an exit seconds late on a busy machine, but the connection closes at once.
    const gone = Promise.race([stopped, abandoned]);
    await within(trial, SIGNAL_MS_MAX, Promise.race([signalled.promise, stopped]));
    if (await within(trial, DRAINING_MS, gone)) leaveUnserved();
    trial.release();
    await stopped;
  });

/** A broker pushes a job to a worker that is only held or paused, so the workers are down meanwhile. */
export const restart = (trial: Trial, { point, workers = [] }: Action): Fault => ({
  decide: (seen) => (trial.hold.count(seen), 'pass'),
  around: (send) =>
    trial.bench.services.without(workers, async () => {
      const response = await send();
      const isQueued = (await trial.untilReached(Promise.resolve())) !== null;
      trial.isInForce = isQueued && response.isAcknowledged;
      await untilQuiet(trial.bench, 0);
      if (trial.isInForce) await trial.bench.services.restart(point.to);
      return response;
    }),
});
