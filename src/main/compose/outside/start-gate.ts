/**
 * Pauses each container that starts, until its new tap blocks the outside. A restart creates a network namespace
 * without rules, and a worker would send its backlog in the second that a tap needs to start.
 */
import { randomUUID } from 'node:crypto';
import type { LeaseHolder } from '../../shared/faults/pause-lease.ts';
import type { ProjectSession } from '../project/project-session.ts';
import { membersOf } from './members.ts';
import type { OutsideBlock } from './outside-block.ts';

export type GateContext = { leases: LeaseHolder; home: string };

/** Longer than any run. If Orrery dies, the watchdog resumes the containers at once. */
const LEASE_MS = 24 * 3_600_000;

/** Throws `fault-not-held`. */
export async function gateStarts(
  session: ProjectSession,
  block: OutsideBlock,
  { leases, home }: GateContext,
): Promise<AsyncDisposable> {
  const { docker, hooks, composeName } = session;
  const [lease, containers] = [`outside-${randomUUID()}`, membersOf(session).map(({ container }) => container.id)];
  const passing = new Map<string, Promise<void>>();
  async function pauseUntilBlocked(id: string): Promise<void> {
    await docker.act(id, id, 'pause');
    try {
      await session.refresh();
      await block.renew();
    } finally {
      await docker.act(id, id, 'unpause');
    }
  }
  // The container may have exited again. A tap that fails is reported by the block.
  const pass = async (id: string): Promise<void> => {
    if (containers.includes(id) && !passing.has(id))
      passing.set(
        id,
        pauseUntilBlocked(id)
          .catch(() => undefined)
          .finally(() => passing.delete(id)),
      );
    await passing.get(id);
  };

  await using undo = new AsyncDisposableStack();
  await leases.hold(lease, {
    engine: 'docker',
    home,
    nodes: [],
    containers,
    stopped: { panelPid: process.pid, containers: [] },
  });
  undo.defer(() => leases.release(lease));
  leases.setEnd(lease, Date.now() + LEASE_MS);
  const closing = new AbortController();
  undo.defer(async () => {
    closing.abort();
    hooks.afterStart = null;
    await Promise.all(passing.values());
  });
  hooks.afterStart = pass;
  // A restart policy starts containers too.
  const onRun = (id: string, hasStarted: boolean): void => {
    if (hasStarted) pass(id).catch(() => undefined);
    else for (const { node, container } of session.containers) if (container.id === id) block.noteExit(node);
  };
  docker.watchRuns(composeName, closing.signal, onRun).catch(() => undefined);
  return undo.move();
}
