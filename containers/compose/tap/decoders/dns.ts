/** Decodes DNS queries and responses (RFC 1035). Pure. */
import { textAt, type DecodedResponses, type Protocol, type DecodedRequests } from './decoder.ts';

export const DNS_PORT = 53;

const HEADER_BYTES = 12;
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
export function lookupIn(bytes: Uint8Array, start: number, end: number): { host: string; isFound: boolean } | null {
  if (end - start <= HEADER_BYTES || !isResponse(bytes, start)) return null;
  const labels: string[] = [];
  let at = start + HEADER_BYTES;
  for (let length = bytes[at] ?? 0; length > 0 && at + length < end; length = bytes[at] ?? 0) {
    labels.push(textAt(bytes, at + 1, at + 1 + length));
    at += length + 1;
  }
  if (!ADDRESS_TYPES.includes(bytes[at + 2] ?? 0) || labels.length === 0) return null;
  return { host: labels.join('.').toLowerCase(), isFound: !isFailure(bytes, start) };
}

const isResponse = (bytes: Uint8Array, start: number): boolean => ((bytes[start + 2] ?? 0) & IS_RESPONSE) !== 0;
const isFailure = (bytes: Uint8Array, start: number): boolean => ((bytes[start + 3] ?? 0) & RCODE_MASK) !== 0;
