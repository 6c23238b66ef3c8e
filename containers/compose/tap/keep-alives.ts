/** Recognizes keepalives on a connection without a decoder, so that they do not count as messages. Pure. */
import { textAt } from './decoders/decoder.ts';

const BYTES_MAX = 140;
/**
 * Matches a server's keepalive: a NATS ping, or a comment line in server-sent events, which may be wrapped in an HTTP
 * chunk.
 */
const OF_CALLEE = /^(?:PING\r\n|(?:[\da-f]{1,2}\r\n)?:[ -~]*[\r\n]+)$/;
/** First bytes of WebSocket frames: ping, pong and text. */
const [PING, PONG, TEXT] = [0x89, 0x8a, 0x81];
const MASKED = 0x80;
const MASK_BYTES = 4;
/** Socket.IO has its own keepalives, which are text frames of one character. */
const SOCKET_IO_PING = '2'.charCodeAt(0);
const SOCKET_IO_PONG = '3'.charCodeAt(0);

export function isKeepAlive(isOfCaller: boolean, bytes: Uint8Array, start: number, end: number): boolean {
  if (end - start > BYTES_MAX) return false;
  // A short WebSocket frame starts with its type and its payload length. A client also sets the `MASKED` bit in the
  // length byte and inserts a mask before the payload. A server does neither.
  const frameType = bytes[start];
  const lengthByte = bytes[start + 1] ?? 0;
  const isMasked = lengthByte >= MASKED;
  const payloadBytes = isMasked ? lengthByte - MASKED : lengthByte;
  const headerBytes = isMasked ? 2 + MASK_BYTES : 2;
  const isOneFrame = isMasked === isOfCaller && end - start === headerBytes + payloadBytes;
  if (isOneFrame && (frameType === PING || frameType === PONG)) return true;
  const isOneCharacter = isOneFrame && frameType === TEXT && payloadBytes === 1;
  if (!isOfCaller)
    return isOneCharacter ? bytes[start + 2] === SOCKET_IO_PING : OF_CALLEE.test(textAt(bytes, start, end));
  if (isOneCharacter) {
    const unmasked = (bytes[start + 2] ?? 0) ^ (bytes[start + headerBytes] ?? 0);
    return unmasked === SOCKET_IO_PONG;
  }
  // A NATS client's response to the server's ping.
  return end - start === 6 && textAt(bytes, start, end) === 'PONG\r\n';
}

/**
 * Whether a segment is a single PING or PONG line. Many protocols use such lines, so they do not identify a protocol.
 */
export const isPingOrPong = (bytes: Uint8Array, start: number, end: number): boolean =>
  end - start === 6 && /^P[IO]NG\r\n$/.test(textAt(bytes, start, end));
