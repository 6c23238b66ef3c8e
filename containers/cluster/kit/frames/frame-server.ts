/** Accepts framed connections. A peer without the cluster's secret is disconnected after its hello. */
import { createServer, type Socket } from 'node:net';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import { FRAMES_VERSION } from '../../protocol/version.ts';
import { SocketConnection } from './connection.ts';
import type { FaultShim } from '../fault-shim.ts';
import { HANDSHAKE_TIMEOUT_MS, drawHandshakeLoss, readHello, type Hello, type Self } from './handshake.ts';
import { listen } from '../listen.ts';
import type { Clock, FrameConnection, Frame } from '../ports.ts';

export type { Hello, Self } from './handshake.ts';

export type FrameServerOptions = {
  bind: string;
  /** Port to listen on; 0 selects any free port. */
  port: number;
  self: Self;
  shim: FaultShim;
  clock: Clock;
  /**
   * Called after a peer's valid hello frame. Must set the connection's listeners synchronously. Returns extra fields
   * for the welcome frame, or throws an OrreryError to reject the peer with that error's code.
   */
  onPeer(connection: FrameConnection, hello: Hello): Record<string, unknown>;
  onRefused(peer: string, code: string, reason: string): void;
};

/** Resolves when listening. Rejects with `bad-config` if the port cannot be bound. */
export async function serveFrames(options: FrameServerOptions): Promise<{ port: number; close(): Promise<void> }> {
  const connections = new Set<SocketConnection>();
  const server = createServer((socket) => awaitHello(socket, options, connections));
  const port = await listen(server, options.bind, options.port);
  return {
    port,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        for (const connection of connections) connection.close('the node stops');
      }),
  };
}

function awaitHello(socket: Socket, options: FrameServerOptions, connections: Set<SocketConnection>): void {
  const { clock, shim } = options;
  const connection = new SocketConnection({ socket, shim, clock });
  connections.add(connection);
  const cancelTimer = clock.after(HANDSHAKE_TIMEOUT_MS, () => connection.close('no hello came'));
  connection.onClose(() => {
    cancelTimer();
    connections.delete(connection);
  });
  connection.onFrame((frame) => {
    cancelTimer();
    respondToHello(connection, frame, options);
  });
}

function respondToHello(connection: SocketConnection, frame: Frame, options: FrameServerOptions): void {
  const { self, shim } = options;
  try {
    const hello = readHello(frame.head, self);
    if (drawHandshakeLoss(shim, hello.node)) return connection.close('lost by a fault');
    connection.accept(hello.node);
    const extra = options.onPeer(connection, hello);
    const { node, role, incarnation } = self;
    connection.sendFirst({ t: 'welcome', protocol: FRAMES_VERSION, node, role, incarnation, ...extra });
  } catch (error) {
    if (!(error instanceof OrreryError)) throw error;
    const { code, message } = error;
    connection.sendFirst({ t: 'refused', code, reason: message });
    connection.close(message);
    const { node } = frame.head;
    options.onRefused(typeof node === 'string' ? node : 'unknown', code, message);
  }
}
