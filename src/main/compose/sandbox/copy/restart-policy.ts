/** Applies the restart policies of a copy's containers, as Docker would. */
import { COMPOSE_LABELS, RESTART_BACKOFF_MAX_MS, RESTART_LABEL } from '#core/shared/services/container.ts';
import { pause } from '../../../shared/engine/concurrency.ts';
import type { DockerProjects } from '../../../shared/engine/docker/docker-engine-projects.ts';

const FIRST_BACKOFF_MS = 100;
/** After a run of this length, the backoff begins anew. */
const STABLE_MS = 10_000;
const RETRY_MS = 1_000;

/** Runs until `signal` aborts. Never rejects. */
export async function applyRestartPolicies(
  docker: Pick<DockerProjects, 'watchCrashes' | 'act'>,
  copy: string,
  signal: AbortSignal,
): Promise<void> {
  const restarts = new Map<string, { count: number; backoffMs: number; startedMs: number }>();
  const restart = async (id: string, exitCode: number, labels: Record<string, string>): Promise<void> => {
    const [policy = 'no', attempts = Infinity] = labels[RESTART_LABEL]?.split(':') ?? [];
    const { count = 0, backoffMs: earlierMs = 0, startedMs = 0 } = restarts.get(id) ?? {};
    const isDue = policy === 'on-failure' ? exitCode !== 0 && count < Number(attempts) : policy !== 'no';
    if (!isDue || labels[COMPOSE_LABELS.oneOff] === 'True') return;
    const isLooping = Date.now() - startedMs < STABLE_MS;
    const backoffMs = isLooping ? Math.min(2 * earlierMs, RESTART_BACKOFF_MAX_MS) : FIRST_BACKOFF_MS;
    restarts.set(id, { count: count + 1, backoffMs, startedMs: Date.now() + backoffMs });
    await pause(backoffMs, signal);
    if (!signal.aborted) await docker.act(id, id, 'start');
  };
  for (; !signal.aborted; await pause(RETRY_MS, signal))
    await docker
      .watchCrashes(copy, signal, (...crash) => void restart(...crash).catch(() => undefined))
      .catch(() => undefined);
}
