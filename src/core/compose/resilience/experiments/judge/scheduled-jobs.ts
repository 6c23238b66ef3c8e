/** A queue keeps a failed job with the time of its next attempt. Until that has been made, the outcome is not final. Pure. */
import { formatRoundedMs, message, type ResilienceMessage } from '../../message.ts';
import type { Experiment } from '../../recording/experiment-events.ts';
import { placeOf } from '../model/places.ts';
import { endsProcess } from '../model/plans.ts';
import { ARRIVAL_MS, RETRY_MS } from '../model/times.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';

/** A later time says how long a job that has been given up is kept. */
const DUE_MS_MAX = 86_400_000;

/** After an exit, such a time is the lease of the job that was running. */
function retryIn(
  { repeats }: NormalOutcome,
  experiment: Experiment,
): NonNullable<Experiment['scheduled']>[0] | undefined {
  const isUsual = (place: string): boolean => repeats.some(({ changes }) => changes.map(placeOf).includes(place));
  const entries = endsProcess(experiment) ? [] : (experiment.scheduled ?? []);
  return entries
    .filter(({ place, dueMs: ms }) => ms <= DUE_MS_MAX && !isUsual(place))
    .toSorted((a, b) => a.dueMs - b.dueMs)[0];
}

/** How long to wait for such an attempt. Zero if there is none within the longest wait. */
export function dueMs(normal: NormalOutcome, experiment: Experiment, longMs = ARRIVAL_MS): number {
  const { dueMs: ms = Infinity } = retryIn(normal, experiment) ?? {};
  return ms <= longMs ? ms + RETRY_MS : 0;
}

/** Why missing work is no weak spot yet. */
export function scheduledDoubtOf(normal: NormalOutcome, experiment: Experiment): ResilienceMessage | undefined {
  const retry = retryIn(normal, experiment);
  return retry && message('resilience.write.scheduled', { places: retry.place, time: formatRoundedMs(retry.dueMs) });
}
