/**
 * Accepts non-ASCII request targets. curl sends `/weather?city=München` as typed, which node:http rejects, so the
 * request is percent-encoded and replayed.
 */
import type { Server } from 'node:http';
import { duplexPair, type Duplex } from 'node:stream';

/** Error of a request that node:http cannot parse, with the bytes that it read. */
export type ClientError = Error & { code?: string; rawPacket?: Buffer; bytesParsed?: number };

/**
 * Percent-encodes the target of a request that node:http rejected. Returns the repaired request and all bytes received
 * after it. Returns null if the request was rejected for another reason.
 */
export function withEncodedTarget({ code, rawPacket, bytesParsed = 0 }: ClientError): Buffer | null {
  if (code !== 'HPE_INVALID_URL' || rawPacket === undefined) return null;
  const start = rawPacket.lastIndexOf('\n', bytesParsed) + 1;
  const end = rawPacket.indexOf('\n', bytesParsed);
  if (end < 0) return null;
  const line = rawPacket.toString('latin1', start, end);
  const encoded = line.replace(/[\x80-\xff]/g, (letter) => `%${letter.charCodeAt(0).toString(16).toUpperCase()}`);
  return encoded === line ? null : Buffer.concat([Buffer.from(encoded, 'latin1'), rawPacket.subarray(end)]);
}

/**
 * Restarts HTTP parsing on a socket. The server sees a new connection that starts with `bytes` and continues with the
 * socket's data.
 */
export function replay(server: Server, socket: Duplex, bytes: Buffer): void {
  const [clientSide, serverSide] = duplexPair();
  Object.assign(serverSide, { remoteAddress: 'remoteAddress' in socket ? socket.remoteAddress : undefined });
  // Detach the parser that rejected the request.
  socket.removeAllListeners('data');
  clientSide.write(bytes);
  socket.pipe(clientSide).pipe(socket);
  socket.once('close', () => serverSide.destroy());
  server.emit('connection', serverSide);
}
