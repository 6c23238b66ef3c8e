/** Exit codes, and the error messages printed on stderr. */
import { isErrorCode, OrreryError, toOrreryError, type ErrorCode, type ErrorDetails } from '#protocol/errors.ts';
import type { NodeOutcome } from '#contract/contract.ts';
import type { LoadVerdict } from '#core/shared/load/load-summary.ts';

export const EXIT = { done: 0, failed: 1, usage: 2, inconclusive: 3, invalid: 4 } as const;
export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

/**
 * Converts a command's result to an exit code. Any result other than a number means success. Checking for undefined is
 * not enough, because a function typed as `void` may return any value.
 */
export const toExitCode = (result: ExitCode | void): ExitCode => (typeof result === 'number' ? result : EXIT.done);

/** Exit code for each verdict of a load test or scenario. The verdict is `none` if there were no expectations. */
export const EXIT_OF_VERDICT: Record<LoadVerdict, ExitCode> = {
  pass: EXIT.done,
  fail: EXIT.failed,
  'all-failed': EXIT.failed,
  inconclusive: EXIT.inconclusive,
  invalid: EXIT.invalid,
  none: EXIT.done,
};

/** Errors that indicate bad usage rather than a failure. */
const USAGE_ERRORS: ReadonlySet<ErrorCode> = new Set([
  'bad-usage',
  'bad-request',
  'bad-fault',
  'function-refused',
  'bad-scenario',
  'project-ambiguous',
  'unknown-role',
]);

/** Formats an error for stderr as `code: message — remedy`. */
export function describeFailure(cause: unknown): string {
  const { code, error, todo } = toOrreryError(cause, 'the command line').toBody();
  // A traceback has to stay as it is.
  return error.includes('\n') ? `${code}: ${error}` : `${code}: ${error.replace(/\.+$/, '')} — ${todo}`;
}

/** Formats an error for stderr as `code: message — remedy`, from a code and a message instead of a thrown error. */
export function describeOutcome(code: string, error: string, details?: ErrorDetails): string {
  const todo = isErrorCode(code) ? new OrreryError(code, details).toBody().todo : 'See the window for details.';
  return `${code}: ${error.replace(/\.+$/, '')} — ${todo}`;
}

export function describeRejectedNodes(outcomes: readonly NodeOutcome[]): string {
  return outcomes
    .filter(({ ok }) => !ok)
    .map(
      ({ node, code, error, details }) =>
        `${describeOutcome(code ?? 'internal', error ?? `${node} refused`, details)}\n`,
    )
    .join('');
}

/** Errors of the runtime or of Orrery, which say nothing about the system under test. */
const TOOL_ERRORS: ReadonlySet<ErrorCode> = new Set([
  'engine-unavailable',
  'engine-failed',
  'compose-slow',
  'registry-unreachable',
  'image-build-failed',
  'sandbox-failed',
  'store-client-failed',
  'store-call-failed',
  'journal-failed',
  'panel-ended',
  'disconnected',
  'internal',
]);

export const isToolError = (error: unknown): boolean => TOOL_ERRORS.has(toOrreryError(error).code);

/** For a command that `givesVerdict`, 1 means that the system under test has failed. */
export function exitCodeOf(error: unknown, givesVerdict = false): ExitCode {
  if (error instanceof OrreryError && USAGE_ERRORS.has(error.code)) return EXIT.usage;
  return givesVerdict && isToolError(error) ? EXIT.inconclusive : EXIT.failed;
}

export function usageError({ message }: Error): OrreryError {
  const text = message.replace(/^error: /, '').replace(/\.+$/, '');
  return new OrreryError('bad-usage', { reason: text.charAt(0).toUpperCase() + text.slice(1) });
}
