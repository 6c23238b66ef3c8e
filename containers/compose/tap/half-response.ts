/**
 * Chooses where a response breaks off. The place is inside a frame, so that the caller's tap can tell the rest is
 * missing, and after the headers, because many clients apply their timeout only up to there. Pure.
 */
import type { TapProtocol } from '../../shared/protocol/tap.ts';
import { startsWith } from './decoders/decoder.ts';
import { u16, u32 } from './decoders/frames.ts';
import { headEndAt } from './decoders/http-framing.ts';
import { u24At } from './decoders/mysql.ts';
import type { Packet } from './packet.ts';

type Frame = { start: number; end: number };

const LF = 10;
const HTTP2 = { headerBytes: 9, data: 0, headers: 1, endStream: 1 } as const;
/** The length of the frame that starts at an offset, with its header. */
const FRAME_BYTES: Partial<Record<TapProtocol, (bytes: Uint8Array, at: number) => number>> = {
  postgres: (bytes, at) => 1 + u32(bytes, at + 1),
  mysql: (bytes, at) => 4 + u24At(bytes, at),
  http2: (bytes, at) => HTTP2.headerBytes + (u32(bytes, at) >>> 8),
  tls: (bytes, at) => 5 + u16(bytes, at + 3),
};

/**
 * Returns how many bytes of the segment arrive, or null if all do, because it holds only headers.
 * @param isIncomplete whether the segment starts a response that is known to continue
 */
export function keptBytesOf(protocol: TapProtocol, packet: Packet, isIncomplete = false): number | null {
  const { bytes, payloadStart: start, payloadEnd: end } = packet;
  const part =
    protocol === 'http' ? httpBody(packet, isIncomplete) : frameToBreak(protocol, packet, framesOf(protocol, packet));
  if (part === null) return null;
  const middle = Math.floor((part.start + Math.min(end, part.end)) / 2);
  // In a text protocol, the end of a line may be the end of a chunk or a value.
  const endsLine = FRAME_BYTES[protocol] === undefined && middle > part.start && bytes[middle - 1] === LF;
  return middle - start - Number(endsLine);
}

/** The body's bytes in the segment, or the whole segment if the response has no body. */
function httpBody({ bytes, payloadStart: start, payloadEnd: end }: Packet, isIncomplete: boolean): Frame | null {
  const bodyAt = startsWith(bytes, start, end, 'HTTP/1.') ? headEndAt(bytes, start, end) : start;
  if (bodyAt < end) return { start: bodyAt, end };
  return isIncomplete ? null : { start, end };
}

function framesOf(protocol: TapProtocol, { bytes, payloadStart, payloadEnd }: Packet): Frame[] {
  const frames: Frame[] = [];
  for (let start = payloadStart; start < payloadEnd;) {
    const end = start + Math.max(1, FRAME_BYTES[protocol]?.(bytes, start) ?? Infinity);
    frames.push({ start, end });
    start = end;
  }
  return frames;
}

function frameToBreak(protocol: TapProtocol, packet: Packet, frames: readonly Frame[]): Frame | null {
  const { bytes, payloadStart, payloadEnd } = packet;
  // Only a whole record can be decrypted, and earlier ones may hold the headers.
  if (protocol === 'tls') return frames.at(-1) ?? null;
  if (protocol !== 'http2') return frames.find(({ end }) => end > (payloadStart + payloadEnd) / 2) ?? null;
  const data = frames.find(({ start, end }) => bytes[start + 3] === HTTP2.data && end - start > HTTP2.headerBytes);
  if (data !== undefined) return { start: data.start + HTTP2.headerBytes, end: data.end };
  const endsStream = ({ start }: Frame) =>
    (bytes[start + 3] ?? 0) <= HTTP2.headers && ((bytes[start + 4] ?? 0) & HTTP2.endStream) !== 0;
  return frames.find(endsStream) ?? null;
}
