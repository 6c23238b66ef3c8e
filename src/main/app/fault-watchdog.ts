/**
 * Entry point of the watchdog process for one pause fault. The last argument is the lease file. When the lease expires,
 * the watchdog resumes the nodes and exits. If the panel resumes them first, it deletes the file, and the watchdog just
 * exits. Failover trials and staged restarts also use a watchdog, to start a container if the panel dies, and so does
 * a project's copy, to bring the original back.
 */
import { existsSync, rmSync, writeSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type { ContainerEngine } from '../shared/engine/engine.ts';
import { findEngine } from './find-engine.ts';
import type { KilledMember } from '../compose/failover/restart-member.ts';
import { findBundlesFolder } from '../shared/own-files.ts';
import { HELD, readLease, type PauseLease } from '../shared/faults/pause-lease.ts';

/**
 * How long the watchdog waits after the lease expires, so that a panel that is still running can end the fault itself.
 */
const PANEL_GRACE_MS = 1_000;
const POLL_MS = 200;
/** How long to wait for the panel to set the lease's end. */
const UNUSED_LEASE_MS = 60_000;
/** How long to keep retrying while the engine is down. */
const GIVE_UP_MS = 3_600_000;

const file = process.argv.at(-1) ?? '';
const lease = readLease(file);
if (lease !== null) await hold(lease);

async function hold(lease: PauseLease): Promise<void> {
  const { engine: kind, home, killed, stopped, copy } = lease;
  // The panel pauses the nodes once it reads HELD. Connect to the engine first, so that nodes are paused only if the
  // watchdog can resume them. With `onWaiting`, the search waits for a busy engine instead of skipping it.
  const engine = await findEngine(kind, { home, bundlesFolder: findBundlesFolder(), onWaiting: () => undefined });
  let isTerminated = false;
  process.once('SIGTERM', () => (isTerminated = true));
  writeSync(process.stdout.fd, `${HELD}\n`);
  const isReleased = (): boolean => !existsSync(file);
  // The panel sets the lease's end only after the watchdog has started.
  let { endsAtMs } = lease;
  const readEnd = (): number | null => (endsAtMs ??= readLease(file)?.endsAtMs ?? null);
  const unusedAtMs = Date.now() + UNUSED_LEASE_MS;
  const hasExpired = (): boolean => Date.now() >= (readEnd() ?? unusedAtMs) + PANEL_GRACE_MS;
  // A container that is down is started as soon as the panel has exited. Paused nodes wait until the lease expires.
  const panelPid = (killed ?? stopped ?? copy)?.panelPid;
  const isAbandoned = (): boolean => panelPid !== undefined && !isRunning(panelPid);
  while (!isTerminated && !isReleased() && !hasExpired() && !isAbandoned()) await delay(POLL_MS);
  // The fault was never applied, so there is nothing to undo. Its nodes may be paused by another fault.
  if (readEnd() === null) rmSync(file, { force: true });
  if (killed !== undefined && !isReleased()) {
    const { restartAbandoned } = await import('../compose/failover/restart-member.ts');
    await restartAbandoned(engine, killed as KilledMember).catch(() => undefined);
  }
  if (stopped !== undefined && !isReleased()) await restartStopped(engine, stopped).catch(() => undefined);
  if (copy !== undefined && !isReleased()) {
    const { restoreAfterKill } = await import('../compose/sandbox/copy/restore.ts');
    await restoreAfterKill(engine, copy.name);
  }
  const giveUpAtMs = Date.now() + GIVE_UP_MS;
  while (!isReleased()) {
    const isNothingPaused = await resumeLeasedNodes(engine, lease);
    if (isNothingPaused || Date.now() >= giveUpAtMs) break;
    await delay(POLL_MS);
  }
  rmSync(file, { force: true });
  await engine.close();
}

async function restartStopped(engine: ContainerEngine, stopped: NonNullable<PauseLease['stopped']>): Promise<void> {
  const { projects: docker } = engine;
  const { project, containers: ids } = stopped;
  // A restart also outlasts a stop that is still in progress, which a start would not.
  for (const id of ids) await docker?.act(id, id, 'restart').catch(() => undefined);
  if (docker === undefined || project === undefined) return;
  const hooks = (await import('../compose/project/service-hooks.ts')).hooksOfProject({ engine, docker }, project);
  const restarted = (await docker.containers(project)).filter(({ id }) => ids.includes(id));
  await Promise.allSettled(restarted.map((container) => hooks.run(container.service, container, 'post_start')));
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/**
 * Resumes the leased nodes that are still paused, and returns true if there were none. A call that resumes a node
 * therefore returns false, and the next call confirms the resume. A removed node counts as resumed.
 */
async function resumeLeasedNodes(engine: ContainerEngine, { nodes, containers }: PauseLease): Promise<boolean> {
  try {
    const paused = (await engine.list()).filter(
      (listed) =>
        listed.state === 'paused' && nodes.some(({ run, node }) => run === listed.run && node === listed.node),
    );
    for (const node of paused) await engine.unpause(node);
    const resumedContainers = await engine.projects?.resume(containers);
    return paused.length === 0 && (resumedContainers ?? 0) === 0;
  } catch {
    return false;
  }
}
