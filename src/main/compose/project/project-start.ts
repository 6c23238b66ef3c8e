/** Watches a project's start, and rolls it back if it fails. */
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { ClosedProject, DiscoveredProject } from '#contract/contract.ts';
import type { ProjectInfo } from '#core/shared/services/project.ts';
import { pause } from '../../shared/engine/concurrency.ts';
import type { ComposeRunner, RunTarget } from './compose-runner.ts';
import { NOTHING_STARTED } from './compose-error.ts';
import { withContainerLogs } from './failure-logs.ts';

/** How to close a project: leave it running, take it down, or restore the state that it had before it was opened. */
export type End = 'leave' | 'down' | 'as-before';
/**
 * An `open` call in progress. If the call is cancelled, the project is closed in the way that `then` specifies, and the
 * result is stored in `closed`.
 */
export type Opening = { cancelling: AbortController; done: Promise<unknown>; then: End; closed: ClosedProject | null };

export const endOf = (then: End, before: ProjectInfo['before']): ClosedProject['end'] =>
  then === 'as-before' ? ({ running: 'leave', stopped: 'stop', absent: 'down' } as const)[before] : then;

/** Poll interval for a starting project's first running container. */
const POLL_MS = 300;

/** Polls until one of the project's containers is running. Returns the project, or null if `signal` aborts first. */
export async function firstRunning(
  findProject: () => Promise<DiscoveredProject | undefined>,
  signal: AbortSignal,
): Promise<DiscoveredProject | null> {
  while (!signal.aborted) {
    const discovered = await findProject().catch(() => undefined);
    if (discovered !== undefined && discovered.running > 0) return discovered;
    await pause(POLL_MS, signal);
  }
  return null;
}

/** Rolls back a failed start. Returns the error to throw, extended with container logs or the missing profiles. */
export async function rollBack(
  compose: ComposeRunner,
  cause: unknown,
  target: RunTarget,
  { partlyStarted, end }: { partlyStarted: DiscoveredProject | undefined; end: ClosedProject['end'] },
): Promise<unknown> {
  const error = partlyStarted === undefined ? cause : await withContainerLogs(cause, target.docker, partlyStarted.name);
  if (end !== 'leave') await compose.run(target, [end]).catch(() => undefined);
  const isNothingStarted = String(toOrreryError(cause).details['reason']).startsWith(NOTHING_STARTED);
  const profileNames = isNothingStarted ? await compose.profiles(target.place) : [];
  return profileNames.length === 0 ? error : new OrreryError('profiles-needed', { profiles: profileNames.join(', ') });
}
