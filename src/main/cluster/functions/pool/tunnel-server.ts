/** Serves the HTTP requests of workers, which arrive through tunnels at the master. It listens on no port. */
import type { FileHandle } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { openTunnel } from '#containers/cluster/tunnel.ts';
import { messageOf } from '#protocol/errors.ts';
import { pause } from '../../../shared/engine/concurrency.ts';
import type { ControlEndpoint } from '../../../shared/system/node-http.ts';

const RETRY_MS = 20;
const PART_BYTES = 1024 * 1024;

/** The server closes the file. */
export type FileBody = { file: FileHandle; size: number };

/** Gets the segments of the request's path. The message of a rejection is the worker's error. */
export type TunnelHandler = (segments: string[], request: IncomingMessage) => Promise<string | Buffer | FileBody>;

/** Always offers the master one more tunnel, until `signal` aborts. */
export async function serveTunnels(
  master: () => ControlEndpoint,
  handle: TunnelHandler,
  signal: AbortSignal,
): Promise<void> {
  /** Reused, because collecting a buffer for each file takes longer than sending the file. */
  const buffers = new WeakMap<Socket, Buffer>();
  const bufferOf = (socket: Socket): Buffer => {
    const buffer = buffers.get(socket) ?? Buffer.allocUnsafeSlow(PART_BYTES);
    buffers.set(socket, buffer);
    return buffer;
  };
  const server = createServer({ keepAliveTimeout: 0, requestTimeout: 0 }, (request, response) => {
    handle((request.url ?? '').split('/').slice(1), request)
      .then(
        (body) =>
          typeof body === 'object' && 'file' in body
            ? sendFile(body, bufferOf(request.socket), response)
            : void response.end(body),
        (error: unknown) => void response.writeHead(409).end(messageOf(error)),
      )
      // The worker sees the broken connection, and tries again.
      .catch(() => response.destroy());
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

async function sendFile({ file, size }: FileBody, buffer: Buffer, response: ServerResponse): Promise<void> {
  await using closing = file;
  response.writeHead(200, { 'Content-Length': size });
  for (let sent = 0; sent < size;) {
    const { bytesRead } = await closing.read(buffer, 0, Math.min(buffer.length, size - sent), sent);
    if (bytesRead === 0) throw new Error('the file has become shorter');
    await new Promise<void>((resolve, reject) =>
      response.write(buffer.subarray(0, bytesRead), (error) => (error ? reject(error) : resolve())),
    );
    sent += bytesRead;
  }
  response.end();
}
