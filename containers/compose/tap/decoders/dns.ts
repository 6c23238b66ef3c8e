/** Decodes DNS queries and responses (RFC 1035). Pure. */
import { textAt, type DecodedResponses, type Protocol, type DecodedRequests } from './decoder.ts';

export const DNS_PORT = 53;

const HEADER_BYTES = 12;
const ANSWER_COUNT_AT = 6;
const POINTER = 0xc0;
const IS_RESPONSE = 0x80;
const RCODE_MASK = 0x0f;
/** Record types A and AAAA. */
const ADDRESS_TYPES = [1, 28];

export const dns: Protocol = {
  // DNS is recognized by its UDP port, not by its content.
  isRequest: () => false,
  datagramPort: DNS_PORT,
  decoder: () => ({ request, response }),
};

function request(bytes: Uint8Array, start: number, end: number): DecodedRequests | null {
  return end - start <= HEADER_BYTES || isResponse(bytes, start) ? null : { count: 1, isTimed: true };
}

function response(bytes: Uint8Array, start: number, end: number): DecodedResponses | null {
  if (end - start < HEADER_BYTES || !isResponse(bytes, start)) return null;
  return { errors: isFailure(bytes, start) ? 1 : 0, count: 1, isExact: true };
}

/** The host name and result of an A or AAAA response; null for anything else. */
export function lookupIn(
  bytes: Uint8Array,
  start: number,
  end: number,
): { host: string; isFound: boolean; addresses: number[][] } | null {
  if (end - start <= HEADER_BYTES || !isResponse(bytes, start)) return null;
  const question = questionIn(bytes, start, end);
  if (question === null || !ADDRESS_TYPES.includes(question.type)) return null;
  const addresses = addressesIn(bytes, question.end, end, u16(bytes, start + ANSWER_COUNT_AT));
  return { host: question.host, isFound: !isFailure(bytes, start), addresses };
}

/** The first question of a query or response, with the position at which it ends. */
export function questionIn(
  bytes: Uint8Array,
  start: number,
  end: number,
): { host: string; type: number; end: number } | null {
  const labels: string[] = [];
  let at = start + HEADER_BYTES;
  for (let length = bytes[at] ?? 0; length > 0 && at + length < end; length = bytes[at] ?? 0) {
    labels.push(textAt(bytes, at + 1, at + 1 + length));
    at += length + 1;
  }
  // The question ends with an empty label, its type and its class.
  return labels.length === 0 ? null : { host: labels.join('.').toLowerCase(), type: u16(bytes, at + 1), end: at + 5 };
}

/** A record is a name, which may end in a pointer, then type (2 bytes), class (2), TTL (4), length (2) and data. */
function addressesIn(bytes: Uint8Array, start: number, end: number, count: number): number[][] {
  const addresses: number[][] = [];
  for (let [at, left] = [start, count]; left > 0 && at < end; left -= 1) {
    for (let length = bytes[at] ?? 0; length > 0 && length < POINTER && at < end; length = bytes[at] ?? 0)
      at += length + 1;
    at += bytes[at] === 0 ? 1 : 2;
    const [type, dataAt] = [u16(bytes, at), at + 10];
    at = dataAt + u16(bytes, at + 8);
    if (ADDRESS_TYPES.includes(type) && at <= end) addresses.push([...bytes.subarray(dataAt, at)]);
  }
  return addresses;
}

const u16 = (bytes: Uint8Array, at: number): number => (bytes[at] ?? 0) * 256 + (bytes[at + 1] ?? 0);

const isResponse = (bytes: Uint8Array, start: number): boolean => ((bytes[start + 2] ?? 0) & IS_RESPONSE) !== 0;
const isFailure = (bytes: Uint8Array, start: number): boolean => ((bytes[start + 3] ?? 0) & RCODE_MASK) !== 0;
