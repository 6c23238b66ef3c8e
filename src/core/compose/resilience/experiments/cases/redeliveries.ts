/** A sender delivers a request with an identity again after a failure. After a success it need not. Pure. */
import type { Action, Experiment } from '../../recording/experiment-events.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';
import { isFaulted } from '../model/plans.ts';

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
