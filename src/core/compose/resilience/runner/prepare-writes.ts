/** Has the preparing steps of the user's writes sent ahead of the observation or a fault. Pure. */
import type { Procedure, Run } from './run.ts';

/** How long the copies must last. After the fault, further ones are prepared as they are needed. */
const STOCK_MS = 45_000;
/** The jobs of the steps end within this time. */
const JOBS_MS = 1_000;

export function* prepareWrites(run: Run): Procedure {
  if (!run.timeline.responses.hasSteps) return;
  yield* run.perform({ type: 'send-writes', requests: [] });
  yield* run.perform({ type: 'prepare-writes', forMs: STOCK_MS });
  yield* run.wait(JOBS_MS);
}
