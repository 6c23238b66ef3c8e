/** A server that kills a stuck worker may still send an error page, which looks just like a timeout. Pure. */
import type { Procedure, Run } from './run.ts';

const POLL_MS = 1_000;

/** Lists the service's workers until `isOver`, and once more for one that was still exiting. Ends at once if it has none. */
export function* watchWorkers(run: Run, service: string, isOver: () => boolean): Procedure {
  const list = () => run.perform({ type: 'list-workers', service });
  yield* list();
  if (!run.timeline.workerLists.some((one) => one.service === service)) return;
  while (!(yield* run.until(isOver, POLL_MS))) yield* list();
  yield* run.wait(POLL_MS);
  yield* list();
}
