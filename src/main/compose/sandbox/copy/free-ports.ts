/** Retries what needs a port of the host that has just been given up. */
import { toOrreryError } from '#protocol/errors.ts';
import { pause } from '../../../shared/engine/concurrency.ts';

/** An engine in a virtual machine gives a port of the host back with a delay. */
const [PORT_RETRY_MS, PORT_TRIES] = [200, 25];

export async function whenPortsAreFree<Result>(work: () => Promise<Result>): Promise<Result> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await work();
    } catch (error) {
      if (tries === PORT_TRIES || toOrreryError(error).code !== 'port-taken') throw error;
      await pause(PORT_RETRY_MS);
    }
  }
}
