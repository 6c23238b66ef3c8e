/** Rows alone cannot tell half a write from one that is still open, so Orrery asks the application: it sends the client's retry. Pure. */
import { isOtherState, type Difference } from '../model/differences.ts';
import { placeOf, placeUsedBy } from '../model/places.ts';
import { createdIn } from './lasting-calls.ts';
import { reactionsIn } from './leftovers.ts';
import { isWrite } from '../model/calls.ts';
import { comparesReads, isInterruption } from '../model/plans.ts';
import { judge } from './judge.ts';
import type { Case, Verdict } from './verdict.ts';

/** Whether it takes away what was there before. Its client need not retry, so no retry makes up for that. */
const destroys = (difference: Difference): boolean =>
  difference.op === 'delete' ||
  (difference.op === 'call' && difference.table.startsWith('DELETE /')) ||
  (difference.op === 'update' &&
    !difference.seen?.wasNull &&
    (!difference.seen?.isLabel || difference.seen.wasSet === true));

/** All that a failed request has left. */
const leftIn = ({ comparisons }: Case): Difference[] =>
  comparisons.find(({ isNothing }) => isNothing)?.differences ?? [];

/** Whether a retry that completes the write would turn its weak outcome into one to review. */
function isRepairable(judged: Case, { differences }: Verdict): boolean {
  const { experiment } = judged;
  if (experiment.responses.every(({ isAcknowledged }) => !isAcknowledged)) {
    return leftIn(judged).length > 0 && !leftIn(judged).some(destroys);
  }
  // Only a failure that its job has recorded gives the client a reason to retry.
  const records = differences.filter(isOtherState).map(placeOf);
  return reactionsIn(experiment).some((call) => call.isJob && isWrite(call) && records.includes(placeUsedBy(call)));
}

export function needsRetry(judged: Case, verdict: Verdict): boolean {
  const { experiment, normals } = judged;
  const { action, responses, isInForce } = experiment;
  if (!isInForce || !isInterruption(experiment) || comparesReads(experiment)) return false;
  if (action?.isRetried ?? action?.isProbe ?? action?.isUnavailable ?? action?.isInRepeat ?? action?.isBusy)
    return false;
  if (verdict.state === 'weak') return isRepairable(judged, verdict);
  // A second charge is the damage, so a failure after the first is always retried.
  const hasCreated = responses.length === 1 && !responses[0]?.isAcknowledged && createdIn(normals[0], experiment);
  // A file or a key that is left may keep the retry out, as a row may. So may a key that is gone.
  const hasFailed = responses.length === 1 && !responses[0]?.isAcknowledged;
  const hasMovedKey = hasFailed && verdict.loose.some(({ by }) => by === 'expiring');
  return hasCreated || hasMovedKey || verdict.reviews.some(({ by }) => by === 'record' || by === 'file');
}

/** `retry` has the same fault, followed by the retry. Without one, nothing says that a charge comes only once. */
export function afterRetry(judged: Case, verdict: Verdict, retry: Case | undefined): Verdict {
  if (retry === undefined) {
    const calls = leftIn(judged).flatMap((difference) =>
      difference.op === 'call' ? { by: 'call' as const, difference } : [],
    );
    return verdict.state === 'fine' ? { ...verdict, state: 'review', reviews: calls } : verdict;
  }
  // Only the normal outcome, exactly once, completes the write.
  const { state, reviews: left } = judge({ ...retry, comparisons: [retry.comparisons[0]] });
  const isCompleted = ['fine', 'review'].includes(state) && left.every(({ by }) => by !== 'record');
  if (verdict.state !== 'weak' || !isCompleted || !isRepairable(judged, verdict)) return verdict;
  const reviews = verdict.differences.map((difference) => ({ by: 'retry' as const, difference }));
  return { ...verdict, state: 'review', differences: [], reviews: [...reviews, ...verdict.reviews] };
}
