/** Waits until a copy serves what its original did, so that a script can use it at once. */
import type { ProjectContainer } from '#core/shared/services/container.ts';
import { pause } from '../../../shared/engine/concurrency.ts';
import type { ProjectSession } from '../../project/project-session.ts';

/** After this long the copy is used as it is. The original may not have been healthy either. */
const READY_WITHIN_MS = 180_000;
/** The same for a port that is only known to be published. */
const PUBLISHED_WITHIN_MS = 60_000;
const POLL_MS = 100;
/** Higher ports are chosen anew at each start. */
const EPHEMERAL_PORTS_FROM = 32_768;

/** Returns the nodes that are not ready. `listening`: the ports that each of the original's services listened on. */
export async function untilReady(
  session: ProjectSession,
  listening: ReadonlyMap<string, readonly number[]>,
  signal: AbortSignal,
): Promise<string[]> {
  const [deadline, published] = [AbortSignal.timeout(READY_WITHIN_MS), AbortSignal.timeout(PUBLISHED_WITHIN_MS)];
  const isStarting = (node: string, container: ProjectContainer): boolean => {
    const { state, alwaysRestarts, healthy, unhealthy, service, addresses, facts } = container;
    if (facts.service === '' || state !== 'running')
      return facts.service !== '' && alwaysRestarts && listening.has(service);
    if (healthy === false && unhealthy === null) return true;
    if (addresses.length === 0) return false;
    const [ports, expected] = [session.taps.listeningPorts(node), listening.get(service)];
    if (ports === null) return true;
    const isFixed = (port: number): boolean =>
      port < EPHEMERAL_PORTS_FROM || facts.ports.some((declared) => declared.container === port);
    if (expected !== undefined) return expected.some((port) => isFixed(port) && !ports.includes(port));
    return !published.aborted && ports.length === 0 && facts.ports.some(({ protocol }) => protocol === 'tcp');
  };
  for (;;) {
    signal.throwIfAborted();
    const starting = session.containers.flatMap(({ node, container }) => (isStarting(node, container) ? node : []));
    if (starting.length === 0 || deadline.aborted) return starting;
    await pause(POLL_MS, signal);
  }
}
