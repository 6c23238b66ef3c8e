/** Decides which calls to unreadable services must not be served by a request that stores nothing. Pure. */
import type { Experiment, ExperimentCall } from '../recording/experiment-events.ts';
import type { Difference } from './differences.ts';
import { givesUp } from './kept-amounts.ts';
import { callKey, isWrite, type NormalOutcome } from './normal-outcome.ts';

/**
 * - `created`: the write stores a new id from each of its responses, as from a charge. With an idempotency key, a retry finds that again.
 * - `final`: a mail, or the deletion of something whose row the write deletes too.
 */
type Lasting = 'created' | 'final';

/** Null for a call that may only ask a question, or leave a file to which nothing refers. */
function effectOf({ repeats, effect }: NormalOutcome, call: ExperimentCall): Lasting | null {
  const isMail = call.isOneWay && call.command === 'message';
  if (isMail || (call.command?.startsWith('DELETE /') && effect.some(({ op }) => op === 'delete'))) return 'final';
  const [first, second] = repeats.map(({ calls }) => calls.find((one) => callKey(one) === callKey(call))?.receipt);
  return call.write === 'once' && first !== undefined && second !== undefined && first !== second ? 'created' : null;
}

/** The calls with an idempotency key from whose response the write stores an id, and that the experiment has had served. */
export const keyedCallsIn = (normal: NormalOutcome, { calls }: Experiment): ExperimentCall[] =>
  standingCallsIn(normal, calls).filter(
    ({ write, hash, receipt }) => write === 'idempotent' && hash !== undefined && receipt !== undefined,
  );

/** What a served call has left behind. */
export const lastingCallIn = (normal: NormalOutcome, { calls }: Experiment): Lasting | undefined =>
  standingCallsIn(normal, calls).flatMap((call) => effectOf(normal, call) ?? [])[0];

/**
 * The call, such as a charge, that a request has neither undone nor stored the id of when it gave up. `isInDoubt`: its response
 * was lost, so the request could not have done either.
 */
export function abandonedCallIn(
  normal: NormalOutcome,
  experiment: Experiment,
  differences: readonly Difference[],
): { call: ExperimentCall; isInDoubt: boolean } | undefined {
  const { calls, action } = experiment;
  const isStored = (usual: ExperimentCall): boolean =>
    calls.some((one) => callKey(one) === callKey(usual) && one.receipt !== undefined);
  const call = standingCallsIn(normal, calls).find((one) => effectOf(normal, one) === 'created' && !isStored(one));
  if (!call || !action || !givesUp(experiment, differences)) return undefined;
  return { call, isInDoubt: callKey(action.point) === callKey(call) };
}

/** The usual calls that were served. An unusual write that the same service has served is taken to undo them. */
function standingCallsIn(normal: NormalOutcome, calls: readonly ExperimentCall[]): ExperimentCall[] {
  const usual = new Set(normal.calls.map(callKey));
  const served = calls.filter((call) => isWrite(call) && !call.isUnserved);
  return normal.counted
    .filter((call) => served.some((one) => callKey(one) === callKey(call)))
    .filter(({ to }) => served.every((one) => one.to !== to || usual.has(callKey(one))));
}
