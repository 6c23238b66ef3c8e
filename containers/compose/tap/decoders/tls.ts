/** Infers requests and responses from the timing of TLS records, skipping the handshake. Pure. */
import type { DecodedResponses, Decoder, Protocol, DecodedRequests } from './decoder.ts';
import { FrameReader, u16, u32 } from './frames.ts';

const HEADER_BYTES = 5;
/** Record content types. */
const CIPHER_CHANGE = 20;
const ALERT = 21;
const HANDSHAKE = 22;
const DATA = 23;
const CLIENT_HELLO = 1;
/**
 * Length of an encrypted close_notify alert in TLS 1.3. It is sent as an application data record, so only its length
 * identifies it.
 */
const CLOSE_NOTIFY_BYTES = 19;
/** Length of a plaintext alert, sent during the handshake. Later alerts are encrypted and usually mean close_notify. */
const PLAIN_ALERT_BYTES = 2;
const RECORD_BYTES_MAX = 2 ** 14 + 256;
/**
 * The number of bytes that a TLS record adds to the session ticket that it carries: lifetime, nonce, extensions and
 * authentication tag.
 */
const TICKET_EXTRA_BYTES = { min: 34, max: 80 } as const;
/** ClientHello extension that carries a session ticket. */
const PRE_SHARED_KEY = 41;
/** MySQL's SSLRequest: its header (32 bytes of content, sequence id 1) and its whole length. */
const SSL_REQUEST = { header: 0x20_00_00_01, bytes: 36 } as const;
/** The result for a segment that completes no response. */
const NOT_YET: DecodedResponses = { errors: 0, count: 0, isExact: false };

type Header = { headerBytes: number; length: number; kind: number };

export const tls: Protocol = { isRequest: isTls, decoder };

function decoder(): Decoder {
  const clientReader = new FrameReader<Header>({ headerAt });
  const serverReader = new FrameReader<Header>({ headerAt });
  /**
   * The stage of the connection. A capture that begins mid-connection starts in `open`.
   * - `handshake`: begins with a ClientHello.
   * - `established` (TLS 1.3 only): from the handshake to the first response. The server may send session tickets.
   * - `open`: every data record is a request or a response.
   */
  let stage: 'handshake' | 'established' | 'open' = 'open';
  /** Whether the handshake is encrypted (TLS 1.3), so that the client's first data record is its Finished message. */
  let isHandshakeEncrypted = false;
  /**
   * Length of the server's first record after the handshake, or 0 until that record arrives. The record may be a
   * session ticket instead of a response.
   */
  let ticketBytes = 0;
  /** Length of the session ticket that the client presented to resume a session, or 0 if it presented none. */
  let presentedBytes = 0;
  let isClosing = false;

  /** Reads server records and returns the data records that follow the handshake. */
  function readServerRecords(bytes: Uint8Array, start: number, end: number, length: number): readonly Header[] {
    const records = serverReader.read(bytes, start, end, length);
    isClosing ||= records.some(isCloseNotify);
    const data = records.filter(({ kind }) => kind === DATA);
    if (stage === 'handshake' && data.length > 0) isHandshakeEncrypted = true;
    return stage === 'handshake' ? [] : data;
  }
  /**
   * Whether a record of this length could be a session ticket. All tickets of one server have the same length. So if
   * the client sent an earlier ticket to resume its session, the record must be about as long as that ticket.
   */
  const mayBeTicket = (length: number): boolean =>
    presentedBytes === 0 ||
    (length >= presentedBytes + TICKET_EXTRA_BYTES.min && length <= presentedBytes + TICKET_EXTRA_BYTES.max);
  return {
    request(bytes, start, end, length = end - start): DecodedRequests | 'ignore' | null {
      const hello = tlsHelloAt(bytes, start, end);
      const first = hello ?? start;
      const records = clientReader.read(bytes, first, end, length - (first - start));
      if (records.length === 0) return null;
      if (hello !== null) {
        stage = 'handshake';
        presentedBytes = ticketIn(bytes, hello, end);
      }
      const data = records.filter(({ kind }) => kind === DATA);
      if (stage === 'handshake' && data.length > 0) {
        stage = isHandshakeEncrypted ? 'established' : 'open';
        if (isHandshakeEncrypted) data.shift();
      }
      isClosing ||= records.some(isCloseNotify);
      const isRequest = data.some((record) => !isCloseNotify(record));
      return isRequest ? { count: 1, isTimed: true, startsAfter: 'response' } : 'ignore';
    },
    response(bytes, start, end, length = end - start): DecodedResponses | null {
      const records = readServerRecords(bytes, start, end, length);
      if (records.length === 0) return null;
      if (stage === 'established') {
        const isFirst = ticketBytes === 0;
        ticketBytes ||= records[0]?.length ?? 0;
        const areTickets = records.every((record) => record.length === ticketBytes) && mayBeTicket(ticketBytes);
        // Servers usually send two session tickets, so two records of equal length are taken for tickets. A single
        // record could also be the response, so mark it as tentative.
        if (areTickets) return { ...NOT_YET, isTentative: isFirst && records.length === 1 };
        stage = 'open';
      }
      return { errors: 0, count: 1, isExact: false };
    },
    unsolicited(bytes, start, end, length = end - start) {
      const [record] = readServerRecords(bytes, start, end, length);
      if (stage === 'established') ticketBytes ||= record?.length ?? 0;
      return null;
    },
    miss: (isOfCaller) => (isOfCaller ? clientReader : serverReader).miss(),
    owesBytes: () => serverReader.needsMore,
    isClosing: () => isClosing,
  };
}

const isCloseNotify = ({ kind, length }: Header): boolean =>
  (kind === DATA && length === CLOSE_NOTIFY_BYTES) || (kind === ALERT && length > PLAIN_ALERT_BYTES);

function isTls(bytes: Uint8Array, start: number): boolean {
  return [CIPHER_CHANGE, HANDSHAKE, DATA].includes(bytes[start] ?? 0) && bytes[start + 1] === 3;
}

/**
 * The offset of the segment's ClientHello, or null. It may come mid-connection, as when PostgreSQL upgrades to TLS.
 * MySQL's clients send it right after their SSLRequest, so the two can share a segment.
 */
export function tlsHelloAt(bytes: Uint8Array, start: number, end: number): number | null {
  const at = u32(bytes, start) === SSL_REQUEST.header ? start + SSL_REQUEST.bytes : start;
  const isHello = bytes[at] === HANDSHAKE && bytes[at + 1] === 3 && bytes[at + HEADER_BYTES] === CLIENT_HELLO;
  return isHello && at + HEADER_BYTES < end ? at : null;
}

/** Length of the session ticket in a ClientHello; 0 if there is none. */
function ticketIn(bytes: Uint8Array, start: number, end: number): number {
  // Skip the handshake header, version and random (38 bytes), then three variable-length fields.
  const session = start + HEADER_BYTES + 38;
  const ciphers = session + 1 + (bytes[session] ?? 0);
  const compression = ciphers + 2 + u16(bytes, ciphers);
  let extension = compression + 1 + (bytes[compression] ?? 0) + 2;
  while (extension + 8 <= end && u16(bytes, extension) !== PRE_SHARED_KEY) extension += 4 + u16(bytes, extension + 2);
  return extension + 8 <= end ? u16(bytes, extension + 6) : 0;
}

function headerAt(bytes: Uint8Array, at: number, end: number): Header | null | 'incomplete' {
  if (at + HEADER_BYTES > end) return 'incomplete';
  const kind = bytes[at] ?? 0;
  const length = u16(bytes, at + 3);
  const isRecord = kind >= CIPHER_CHANGE && kind <= DATA && bytes[at + 1] === 3 && length <= RECORD_BYTES_MAX;
  return isRecord ? { headerBytes: HEADER_BYTES, length, kind } : null;
}
