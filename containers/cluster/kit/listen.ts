import { once } from 'node:events';
import type { Server } from 'node:net';
import { messageOf, OrreryError } from '../../shared/protocol/errors.ts';

/**
 * Binds a server and resolves with the bound port. A `port` of 0 selects any free port. Rejects with `bad-config` if
 * binding fails.
 */
export async function listen(server: Server, bind: string, port: number): Promise<number> {
  try {
    await once(server.listen(port, bind), 'listening');
  } catch (cause) {
    const reason = `cannot listen on ${bind}:${port} (${messageOf(cause)})`;
    throw new OrreryError('bad-config', { reason }, { cause });
  }
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : port;
}
