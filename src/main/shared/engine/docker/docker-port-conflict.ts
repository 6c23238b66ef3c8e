/** Finds out which port was already in use when a container failed to start. */
import { OrreryError } from '#protocol/errors.ts';
import { isFree } from '../host-port.ts';
import { dockerError, isPortConflict } from './docker-errors.ts';

/**
 * Returns a `port-taken` error for a port conflict whose message omits the port number, as in Docker 28.5. Finds the
 * port by probing those in `published`. Returns null for other errors.
 */
export async function takenPortError(error: unknown, published: readonly number[]): Promise<OrreryError | null> {
  const { code, details } = dockerError(error);
  if (code !== 'engine-failed' || !isPortConflict(String(details['reason']))) return null;
  for (const port of published)
    if (!(await isFree(port))) return new OrreryError('port-taken', { port }, { cause: error });
  return null;
}
