/** Runs in the copy what `docker compose exec` has started in the original, such as a queue's worker. */
import { pause } from '../../../shared/engine/concurrency.ts';
import type { CopyEngine } from './copy-engine.ts';
import type { Survey } from './survey.ts';

const RETRY_MS = 1_000;

/** Starts them now, and after each start of their container until `signal` aborts. A shell has no input, and ends at once. */
export async function keepExecs(
  { docker, copies }: CopyEngine,
  copy: string,
  { execs }: Survey,
  signal: AbortSignal,
): Promise<void> {
  if ([...execs.values()].flat().length === 0) return;
  const startIn = async (only?: string): Promise<void> => {
    for (const { id, service, oneOff } of await docker.containers(copy))
      for (const exec of !oneOff && id === (only ?? id) ? (execs.get(service) ?? []) : [])
        await copies.exec(id, exec).catch(() => undefined);
  };
  const follow = async (): Promise<void> => {
    for (; !signal.aborted; await pause(RETRY_MS, signal))
      await docker
        .watchRuns(copy, signal, (id, hasStarted) => hasStarted && void startIn(id).catch(() => undefined))
        .catch(() => undefined);
  };
  await startIn();
  follow().catch(() => undefined);
}
