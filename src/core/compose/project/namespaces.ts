/**
 * Detects stranded containers. A container can join another's network, PID or IPC namespace, as with `network_mode:
 * service:x`. When that owner restarts, it gets new namespaces, and the container is stranded in the old ones until it
 * is restarted too.
 */
import type { NodeSnapshot } from '../../shared/state/cluster-snapshot.ts';
import type { JournalBody } from '../../shared/state/journal.ts';
import type { ProjectContainer } from '../../shared/services/container.ts';

/** The exit code after SIGKILL. */
const KILLED = 137;
/**
 * Containers that share a PID namespace die together, but the exit times that Docker records may differ by up to this
 * much.
 */
const SAME_EXIT_MS = 5_000;

const isUp = ({ state }: ProjectContainer): boolean => state === 'running' || state === 'paused';

export const joins = ({ networkOf, pidOf, ipcOf }: ProjectContainer, owner: ProjectContainer): boolean =>
  [networkOf, pidOf, ipcOf].includes(owner.id);

/** Whether `member` still runs in a namespace of the owner's previous run, or was killed when that run ended. */
export function isStranded(member: ProjectContainer, owner: ProjectContainer): boolean {
  if (!joins(member, owner)) return false;
  if (isUp(member)) return !isUp(owner) || member.startedAtMs < owner.startedAtMs;
  const endedTogether = Math.abs(member.finishedAtMs - owner.finishedAtMs) < SAME_EXIT_MS;
  return member.pidOf === owner.id && member.exitCode === KILLED && endedTogether;
}

/**
 * Returns events for running containers that have lost a shared network namespace. Skips containers that the snapshot
 * already marks as having no network.
 */
export function lostNetworks(
  containers: ReadonlyMap<string, ProjectContainer>,
  nodes: readonly Pick<NodeSnapshot, 'node' | 'measuring'>[],
): JournalBody[] {
  return [...containers].flatMap(([node, member]): JournalBody[] => {
    const [name, owner] = [...containers].find(([, { id }]) => id === member.networkOf) ?? [];
    if (owner === undefined || !isUp(member) || !isStranded(member, owner)) return [];
    const measuring = { state: 'off', reason: 'it has no network' } as const;
    const current = nodes.find((candidate) => candidate.node === node)?.measuring;
    if (current?.state === 'off' && current.reason === measuring.reason) return [];
    const reason = `lost its network when ${name} stopped; restart ${node} once ${name} runs`;
    return [
      { type: 'node-failed', node, code: 'unreachable', reason },
      { type: 'service-measuring', node, measuring },
    ];
  });
}
