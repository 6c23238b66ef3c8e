/** Serves the HTTP requests of workers, which arrive through tunnels at the master. It listens on no port. */
import { createServer, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { openTunnel } from '#containers/cluster/kit/http/tunnel.ts';
import { messageOf } from '#protocol/errors.ts';
import { pause } from '../../../shared/engine/concurrency.ts';
import type { ControlEndpoint } from '../../../shared/system/node-http.ts';

const RETRY_MS = 20;

/** Gets the segments of the request's path. The message of a rejection is the worker's error. */
export type TunnelHandler = (segments: string[], request: IncomingMessage) => Promise<string | Buffer | Readable>;

/** Always offers the master one more tunnel, until `signal` aborts. */
export async function serveTunnels(
  master: () => ControlEndpoint,
  handle: TunnelHandler,
  signal: AbortSignal,
): Promise<void> {
  const server = createServer({ keepAliveTimeout: 0, requestTimeout: 0 }, (request, response) => {
    handle((request.url ?? '').split('/').slice(1), request)
      .then(
        (body) =>
          typeof body === 'string' || Buffer.isBuffer(body) ? void response.end(body) : pipeline(body, response),
        (error: unknown) => void response.writeHead(409).end(messageOf(error)),
      )
      // The worker sees the broken connection, and tries again.
      .catch(() => undefined);
  });
  const sockets = new Set<Socket>();
  for (let failures = 0; !signal.aborted;) {
    try {
      const socket = await openTunnel(master(), 'panel', signal);
      sockets.add(socket.once('close', () => sockets.delete(socket)));
      server.emit('connection', socket);
      failures = 0;
    } catch {
      await pause(RETRY_MS * Math.min(++failures, 10), signal);
    }
  }
  for (const socket of sockets) socket.destroy();
}
