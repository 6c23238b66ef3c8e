/** Finds an idempotency key that protects nothing, because the client's retry gets a new one. Pure. */
import type { Change, Experiment } from '../recording/experiment-events.ts';
import { judgeSingle, type Judgement } from './judge.ts';
import { keyedCallsIn } from './lasting-calls.ts';
import type { NormalOutcome } from './normal-outcome.ts';
import { isOnlyStamped } from './stamps.ts';

/** Such as a count of requests. */
const isTally = ({ op, cells }: Change): boolean => op === 'update' && Object.values(cells).every(({ by }) => by === 1);

/** Whether the request has failed after such a call, and has stored nothing that records it. */
export const mayRenewKey = (normal: NormalOutcome, experiment: Experiment): boolean =>
  experiment.responses.every(({ isAcknowledged }) => !isAcknowledged) &&
  keyedCallsIn(normal, experiment).length > 0 &&
  normal.compared(experiment.changes).every((change) => isOnlyStamped(change) || isTally(change));

/** Null unless a failed request and its retry have left the rows of one, and the calls of two. */
export function judgeRenewedKey(normal: NormalOutcome, experiment: Experiment): Judgement | null {
  const judgement = judgeSingle(normal, experiment);
  const keyed = keyedCallsIn(normal, experiment);
  const renewed = judgement.differences.filter(({ store, table }) =>
    keyed.some(({ to, command }) => to === store && command === table),
  );
  const isRenewed =
    experiment.responses[0]?.isAcknowledged === false &&
    judgement.kind === 'repeated-write' &&
    judgement.differences.every((one) => one.op === 'call' || (one.op === 'update' && one.expected?.by === 1)) &&
    renewed.length > 0;
  return isRenewed ? { ...judgement, differences: renewed, trigger: 'renewed-key' } : null;
}
