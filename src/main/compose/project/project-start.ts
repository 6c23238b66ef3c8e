/** Watches a project's start, and rolls it back if it fails. */
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { ClosedProject, DiscoveredProject } from '#contract/contract.ts';
import { pause } from '../../shared/engine/concurrency.ts';
import type { ComposeRunner, RunTarget } from './compose-runner.ts';
import { NOTHING_STARTED } from './compose-tool.ts';
import { withContainerLogs } from './failure-logs.ts';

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
