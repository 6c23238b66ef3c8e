/** Has the preparing steps of the user's writes sent ahead of the observation or a fault. Pure. */
import type { FaultName } from '../recording/events.ts';
import type { Procedure, Run } from './run.ts';

/** How long the copies must last. After the fault, further ones are prepared as they are needed. */
const [LONG_MS, SHORT_MS] = [45_000, 5_000];
/** The jobs of the steps end within this time. */
const JOBS_MS = 1_000;

/** `twice` prepares its own few copies. */
export function* prepareWrites(run: Run, faults: readonly FaultName[]): Procedure {
  if (!run.assessment.audit.ledger.setup?.requests.some(({ hasSteps }) => hasSteps)) return;
  yield* run.perform({ type: 'send-writes', requests: [] });
  yield* run.perform({
    type: 'prepare-writes',
    forMs: faults.every((fault) => fault === 'twice') ? SHORT_MS : LONG_MS,
  });
  yield* run.wait(JOBS_MS);
}
