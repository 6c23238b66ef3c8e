/** Pure functions that convert errors of the Docker client into `OrreryError`s. */
import { OrreryError, messageOf } from '#protocol/errors.ts';

/** Matches the port conflict messages of Docker, Docker Desktop and Windows, including Windows's reserved ports. */
const PORT_TAKEN =
  /port is already allocated|address already in use|ports are not available|only one usage of each socket address|forbidden by its access permissions/i;

/** Whether an engine's error message reports a port conflict, with or without the port number. */
export const isPortConflict = (reason: string): boolean => PORT_TAKEN.test(reason);

/** The conflicting port named in an engine's error message; null if there is none. */
export function takenPort(reason: string): number | null {
  const port = PORT_TAKEN.test(reason) ? /(?:[\d\]]|::):(\d+)/.exec(reason)?.[1] : undefined;
  return port === undefined ? null : Number(port);
}

/**
 * Converts an error of the Docker client.
 * @param node the node that the request concerned; a 404 then becomes unknown-node
 */
export function dockerError(error: unknown, node?: string): OrreryError {
  if (error instanceof OrreryError) return error;
  const status = statusOf(error);
  const reason = reasonOf(error);
  const cause = { cause: error };
  if (status === null) return new OrreryError('engine-unavailable', { reason }, cause);
  if (status === 404 && node !== undefined) return new OrreryError('unknown-node', { node }, cause);
  const port = takenPort(reason);
  if (port !== null) return new OrreryError('port-taken', { port }, cause);
  return new OrreryError('engine-failed', { reason }, cause);
}

/** A `catch` handler that returns null if the container does not exist, and rethrows any other error. */
export function nullIfUnknown(error: unknown): null {
  if (dockerError(error).code === 'unknown-node') return null;
  throw error;
}

/** A `catch` handler that ignores HTTP 304, which means that the container was already started or stopped. */
export function ignoreNotModified(error: unknown): void {
  if (statusOf(error) !== 304) throw error;
}

/** The HTTP status of the engine's response, or null if there was no response. */
function statusOf(error: unknown): number | null {
  const status: unknown = typeof error === 'object' && error !== null ? Reflect.get(error, 'statusCode') : null;
  return typeof status === 'number' ? status : null;
}

function reasonOf(error: unknown): string {
  // Strip the prefix that the Docker client adds to the engine's message, such as "(HTTP code 409) conflict - ".
  const text = messageOf(error).replace(/^\(HTTP code \d+\) [^-]*- /, '');
  return text.trim() || 'no answer';
}
