/** A restart shows whether a broker keeps its messages only if some are waiting. Pure. */
import { isSuccess } from '../audit/destinations.ts';
import { writersOn } from '../audit/write-path.ts';
import { isBroker } from '../facts/calls.ts';
import { takesJobs, type Usage } from '../facts/usage.ts';
import { readsQueue, type Job } from '../planning/schedule.ts';
import type { Procedure, Run } from './run.ts';

/** How many writes leave a message, and the longest wait for them at the usual rate. */
const [WAITING_WRITES, WAITING_MS] = [5, 5_000];

/** The connections on which workers take the jobs of audited writes from the service that the job restarts. */
export function consumersOf({ assessment: { audit, normal, writePath } }: Run, { restarts, writes }: Job): Usage[] {
  if (normal === null || writes !== 'audited') return [];
  return [...writePath].filter(
    (usage) =>
      usage.to === restarts &&
      (isBroker(usage.protocol) || (usage.protocol === 'redis' && takesJobs(usage))) &&
      readsQueue(usage) &&
      // Holding back a consumer that is also the producer would stop the messages too.
      writersOn(normal, usage, audit.writers).length === 0,
  );
}

export function* awaitMessages(run: Run): Procedure {
  const [{ responses }, sinceMs] = [run.timeline, run.nowMs];
  const sent = (): number =>
    [...responses.writes.values()].filter((one) => one.startMs >= sinceMs && isSuccess(one)).length;
  yield* run.until(() => sent() >= WAITING_WRITES, WAITING_MS + 2 * responses.roundMs);
}
