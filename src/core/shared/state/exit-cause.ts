/** Determines why a node exited, from the request that preceded the exit and from the exit code. */
import type { ExitCause } from './journal.ts';

const REQUESTED_CAUSES = { stop: 'stopped', remove: 'removed', kill: 'killed' } as const;
/** Placeholder for an exit code that the engine did not report. */
export const UNKNOWN_EXIT_CODE = -1;
/** Exit code after SIGKILL. SIGTERM gives 143, or 0 after a graceful shutdown. */
const SIGKILLED = 137;
const CAUSES_BY_EXIT_CODE: Partial<Record<number, ExitCause>> = {
  [SIGKILLED]: 'killed',
  143: 'stopped',
  0: 'stopped',
  [UNKNOWN_EXIT_CODE]: 'unknown',
};

/**
 * The facts about a container's exit. `request` is the request that preceded it, if any. `outOfMemory` means that the
 * engine saw an OOM kill since the container started, which may have hit only a child process.
 */
type Exit = { request: keyof typeof REQUESTED_CAUSES | null; exitCode: number; outOfMemory: boolean };

export function exitCause({ request, exitCode, outOfMemory }: Exit): ExitCause {
  if (request !== null) return REQUESTED_CAUSES[request];
  return outOfMemory && exitCode === SIGKILLED ? 'out-of-memory' : (CAUSES_BY_EXIT_CODE[exitCode] ?? 'crashed');
}
