/** TCP server for line mode, in which each request and each response is one line of text (the course's protocol D). */
import { createServer, type Socket } from 'node:net';
import { listen } from '../../kit/listen.ts';
import type { RoleContext } from '../../kit/role-main.ts';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import type { MasterService } from '../../master/service/master-service.ts';
import { lineOfError } from './line-responses.ts';
import { LineSession } from './line-session.ts';

const CONNECTIONS_MAX = 1_000;

/** Starts the line-mode server. Returns null if no port is configured for it. */
export async function serveLines(
  { config, clock }: RoleContext,
  service: MasterService,
): Promise<{ port: number; close(): Promise<void> } | null> {
  const { ORRERY_PORT_LINES: port, ORRERY_BIND: bind } = config;
  if (port === undefined) return null;
  const sockets = new Set<Socket>();
  const noNewlinePeers = new Set<string>();
  // A client may half-close the connection and still read the responses.
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    const counts = service.telemetry.lineCounts;
    counts.connections = sockets.add(socket).size;
    socket.on('close', () => {
      sockets.delete(socket);
      counts.connections = sockets.size;
    });
    if (sockets.size <= CONNECTIONS_MAX) {
      new LineSession(socket, service, clock, noNewlinePeers);
      return;
    }
    socket.on('error', () => undefined);
    const error = new OrreryError('too-many', { what: 'Line mode', limit: CONNECTIONS_MAX, retryAfterS: 1 });
    socket.end(lineOfError(error, 0), () => socket.destroy());
  });
  return {
    port: await listen(server, bind, port),
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        for (const socket of sockets) socket.destroy();
      }),
  };
}
