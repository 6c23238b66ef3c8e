/** A sender delivers a request with an identity again after a failure. After a success it need not. Pure. */
import type { Action, Experiment } from '../recording/experiment-events.ts';
import type { Judgement } from './judge.ts';
import type { NormalOutcome } from './normal-outcome.ts';
import { isFaulted } from './points.ts';

/**
 * How often such a request is sent in the first experiment with this fault. A job's fault usually comes after the response. What
 * the job keeps in a key that expires shows only in a second delivery.
 */
export const firstDeliveriesOf = (normal: NormalOutcome, action: Action): number =>
  !action.isInRepeat &&
  normal.calls.some((call) => isFaulted({ action }, call) && call.isJob && !normal.mayExpire(call))
    ? 1
    : 2;

/** Whether it must also be sent the other number of times. A second delivery would repair what an acknowledged one has lost. */
export const needsOtherDeliveries = ({ action, sent, responses: [first], isInForce }: Experiment): boolean =>
  isInForce && !action?.isInRepeat && first?.isAcknowledged === sent.length > 1;

/** Whether it has failed and was not delivered again, so that its outcome is not final. */
export const awaitsRedelivery = ({ action, sent, responses: [first] }: Experiment): boolean =>
  sent.length === 1 && !first?.isAcknowledged && !action?.isUnavailable;

/**
 * A receiver may ask its provider for the present state, in place of trusting the event. No restore reaches that provider, so if
 * one of the writes changes it, a late delivery copies what another experiment has left there. Added rows still count.
 */
export function withoutRefetched(normals: readonly NormalOutcome[], { calls }: Experiment, late: Judgement): Judgement {
  const changed = new Set(normals.flatMap(({ counted }) => counted.map(({ to }) => to)));
  const asksProvider = calls.some(({ role, to }) => role === 'read' && changed.has(to));
  const isCopy = late.differences.every((one) => one.op === 'update' && one.seen?.by === undefined);
  return asksProvider && isCopy
    ? { kind: null, differences: [], remarks: [...late.differences, ...late.remarks] }
    : late;
}
