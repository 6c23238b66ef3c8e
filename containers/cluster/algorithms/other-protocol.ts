/**
 * Detects cross-protocol requests. A web page can send HTTP, TLS or STUN with a payload of its choice to any port, so a
 * plain-text server must close the connection before it interprets more than the first bytes.
 */

/** Number of leading bytes to inspect: enough for any HTTP method and the start of the request target. */
export const PROTOCOL_START_BYTES = 16;
const HTTP = /^(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS|CONNECT|TRACE|PRI) +(?:[/*]|http|\S+:\d)/;

/**
 * Matches data that starts like text: with white space or any character that is not a control character. TLS (first
 * byte 0x16) and STUN (0x00) do not match.
 */
const BEGINS_TEXT = /^(?:\s|\P{Cc})/u;

/**
 * Classifies the first bytes of a connection, decoded as latin1, as HTTP or a binary protocol. Returns null for any
 * other text.
 */
export function otherProtocol(start: string): 'HTTP' | 'binary' | null {
  if (HTTP.test(start)) return 'HTTP';
  return start !== '' && !BEGINS_TEXT.test(start) ? 'binary' : null;
}
