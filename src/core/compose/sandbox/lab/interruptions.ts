/** The faults that meet a single call: cuts, a failed statement, a kill and a delay. */
import type { Action } from '../../resilience/recording/experiment-events.ts';
import { untilQuiet } from './bench.ts';
import type { SeenCall } from '../calls/gates.ts';
import { StatementFailure } from './statement-failure.ts';
import type { Fault, Schedule, Trial } from './trial.ts';

/** Some clients retry without end. */
export const CUTS_MAX = 12;

/** Until a worker has reacted to a message. */
const DELIVERY_MS = 300;

export const cutOnce = (trial: Trial, { type, isUnavailable }: Action): Fault => ({
  decide(seen) {
    if (!trial.hold.isCall(seen)) return 'pass';
    trial.isInForce = true;
    trial.crashes.addCut(seen);
    if (type === 'cut-after') return type;
    seen.call.isUnserved = true;
    return isUnavailable ? 'unavailable' : 'cut-before';
  },
  around: (send) => send(),
});

export const cutAlways = (trial: Trial, { isProbe, isRetried }: Action): Fault => ({
  decide(seen) {
    const hasEnded = (isProbe ?? isRetried) ? trial.respondedMs.length > 0 : trial.inFlight === 0;
    if (!trial.hold.count(seen) || trial.hold.later >= CUTS_MAX || hasEnded) return 'pass';
    [seen.call.isUnserved, trial.isInForce] = [true, true];
    return 'cut-before';
  },
  around: (send) => send(),
});

export function failStatement(trial: Trial): Fault {
  let failure: StatementFailure | undefined;
  return {
    decide(seen) {
      if (trial.hold.count(seen)) failure ??= new StatementFailure(trial.bench, seen);
      return failure?.verdictOn(seen) ?? 'pass';
    },
    async around(send) {
      const response = await send();
      if (failure) trial.isInForce = await failure.hasFailed;
      return response;
    },
  };
}

/** Holds the action's call, and runs `work` on its container. */
export const atHeldCall = (
  trial: Trial,
  work: (caller: string, leaveUnserved: () => void, held: SeenCall) => Promise<void>,
): Fault => ({
  decide: (seen) => trial.holdOnce(seen),
  async around(send) {
    const response = send();
    const held = await trial.untilReached(response);
    if (!held?.caller) return (trial.release(), response);
    // A relay that dies before it has cleared its outbox would deliver a lost job again.
    if (held.call.isJob) await untilQuiet(trial.bench, 0);
    await work(
      held.caller,
      () => {
        held.call.isUnserved = true;
        trial.hold.release('cut-before');
      },
      held,
    );
    trial.isInForce = true;
    await trial.bench.services.awaitRunning();
    return response;
  },
});

export const kill = (trial: Trial): Fault =>
  atHeldCall(trial, (caller, leaveUnserved) => trial.bench.services.kill(caller).then(leaveUnserved));

/** Sends the write again while its job is held, and kills the worker before either job has done its work. */
export function killWhenBusy(trial: Trial): Schedule {
  const { bench, hold, plan } = trial;
  const held: SeenCall[] = [];
  return {
    decide: (seen) => (hold.count(seen) && !hold.isReleased ? (held.push(seen), hold.verdict) : 'pass'),
    async run() {
      const first = await trial.send(plan.write);
      const caller = (await trial.untilReached(Promise.resolve()))?.caller;
      if (!caller) trial.release();
      const responses = [first, await trial.send(plan.write)];
      if (!caller) return responses;
      await untilQuiet(bench, DELIVERY_MS);
      await bench.services.kill(caller);
      for (const seen of held) seen.call.isUnserved = true;
      hold.release('cut-before');
      trial.isInForce = !trial.hasFailed;
      await bench.services.awaitRunning();
      return responses;
    },
  };
}

/** Holds the call while the workers run. */
export const delayCall = (trial: Trial): Fault => ({
  decide: (seen) => trial.holdOnce(seen),
  async around(send) {
    const response = send();
    trial.isInForce = (await trial.untilReached(response)) !== null;
    if (trial.isInForce) await untilQuiet(trial.bench, trial.timing.jobsMs);
    trial.release();
    return response;
  },
});

/** Delays the replica from which the action's call reads. */
export const lag = (trial: Trial, { point }: Action): Fault => ({
  decide: (seen) => (trial.hold.count(seen), 'pass'),
  around: (send) =>
    trial.bench.gates.replication.delay(point.to, trial.timing.lagMs, async (isComplete) => {
      const response = await send();
      await untilQuiet(trial.bench, trial.timing.jobsMs);
      // A read that comes after the delay has met a replica that is up to date.
      trial.isInForce = isComplete && trial.hold.later >= 0;
      return response;
    }),
});
