/** A server that kills a stuck worker may still send an error page, which looks just like a timeout. Pure. */
import { WORKER_KILL_MS } from '../facts/waiting-calls.ts';
import type { Procedure, Run } from './run.ts';

const POLL_MS = 1_000;

/** Once a hang has lasted long enough, lists the workers until `isOver`, and once more for one that was still exiting. */
export function* watchWorkers(run: Run, service: string, isOver: () => boolean): Procedure {
  const list = () => run.perform({ type: 'list-workers', service });
  if (yield* run.until(isOver, WORKER_KILL_MS - 2 * POLL_MS)) return;
  yield* list();
  if (!run.timeline.workerLists.some((one) => one.service === service)) return;
  while (!(yield* run.until(isOver, POLL_MS))) yield* list();
  yield* run.wait(POLL_MS);
  yield* list();
}
