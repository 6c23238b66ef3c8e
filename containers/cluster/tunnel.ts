/** Opens one side of a tunnel through the master (see master/service/tunnel-relay.ts). */
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { TUNNEL_SIDES } from '../shared/protocol/functions.ts';

/** Resolves once the other side has connected too. */
export async function openTunnel(
  { base, secret }: { base: string; secret: string },
  side: keyof typeof TUNNEL_SIDES,
  signal: AbortSignal,
): Promise<Socket> {
  const headers = { Authorization: `Bearer ${secret}` };
  const outgoing = request(base, { method: 'CONNECT', path: TUNNEL_SIDES[side], headers, agent: false });
  outgoing.on('error', () => undefined).end();
  try {
    const [response, socket, head] = (await once(outgoing, 'connect', { signal })) as [IncomingMessage, Socket, Buffer];
    if (response.statusCode !== 200) throw new Error(`the master refused the tunnel with ${response.statusCode}`);
    if (head.length > 0) socket.unshift(head);
    return socket.setNoDelay(true);
  } catch (error) {
    outgoing.destroy();
    throw error;
  }
}
