/** Implements the node operations of `OpenSystem` (kill, respawn, pause, logs, faults) for a Compose project. */
import { OrreryError } from '#protocol/errors.ts';
import { verifyCleanup } from '../../shared/faults/verify-cleanup.ts';
import type { OpenSystem, SystemServices } from '../../shared/system/open-system.ts';
import { projectFaultSite, projectResidue } from './project-faults.ts';
import type { ProjectSession } from './project-session.ts';

/**
 * Returns `project`. Throws `run-in-progress` if another Orrery process is running a resilience test on the project.
 */
function unlocked(project: ProjectSession): ProjectSession {
  project.faultLock.check();
  return project;
}

export const projectSystem = (project: ProjectSession, services: SystemServices): OpenSystem => ({
  kill: async (nodes, by) => unlocked(project).act(nodes, 'kill', by),
  respawn: async (nodes, by) => unlocked(project).act(nodes, 'start', by),
  remove: () =>
    Promise.reject(new OrreryError('bad-request', { reason: 'Compose removes containers: scale their service' })),
  pause: async (isPaused, by) => unlocked(project).pauseAll(isPaused, by),
  container: (node) => ({ engine: project.engine, id: project.container(node).id }),
  logs: (node, options) => project.logs(node, options),
  running: () => project.running,
  faultSite: (fault, actor) => projectFaultSite(fault, { ...services, project: unlocked(project), actor }),
  verifyCleanup: () => verifyCleanup(services.journal, () => projectResidue(project), 0),
});
