/** Has the preparing steps of the user's writes sent ahead of the observation or a fault. Pure. */
import type { FaultName } from '../recording/events.ts';
import { countOnce, hasSteps } from './count-writes.ts';
import type { Procedure, Run } from './run.ts';

/** How long the copies must last. After the fault, further ones are prepared as they are needed. */
const [LONG_MS, SHORT_MS] = [45_000, 5_000];
/** The jobs of the steps end within this time. */
const JOBS_MS = 1_000;

/** `twice` prepares its own few copies. */
export function* prepareWrites(run: Run, faults: readonly FaultName[]): Procedure {
  if (!hasSteps(run)) return;
  yield* run.perform({ type: 'send-writes', requests: [] });
  // What a number moves between these two readings is the work of the steps.
  const hasCounters = run.assessment.audit.destinations.some(({ counter }) => counter !== null);
  if (hasCounters) yield* countOnce(run);
  yield* run.perform({
    type: 'prepare-writes',
    forMs: faults.every((fault) => fault === 'twice') ? SHORT_MS : LONG_MS,
  });
  yield* run.wait(JOBS_MS);
  if (hasCounters) yield* countOnce(run);
}
