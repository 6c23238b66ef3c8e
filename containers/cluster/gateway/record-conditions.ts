/**
 * Evaluates conditional request headers (RFC 9110, section 13), and rejects content headers that the store does not
 * support.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { OrreryError } from '../../shared/protocol/errors.ts';

/** Validators of a record: the version is the ETag, `atMs` becomes Last-Modified. */
type Validators = { version: number; atMs: number };

/**
 * Rejects a write with Content-Range (`bad-request`) or Content-Encoding (`unsupported-encoding`), because the content
 * would not be stored as the client intended.
 */
export function checkContentHeaders(headers: IncomingHttpHeaders): void {
  // RFC 9110, 14.5: ignoring Content-Range would replace the record by a part of it.
  if (headers['content-range'] !== undefined) {
    throw new OrreryError('bad-request', { reason: 'a record is written as a whole, without Content-Range' });
  }
  const encoding = String(headers['content-encoding'] ?? 'identity').trim();
  if (!/^(?:identity)?$/i.test(encoding))
    throw new OrreryError('unsupported-encoding', { encoding: encoding.slice(0, 40) });
}

/** Evaluates the preconditions of a GET or HEAD, in the order of RFC 9110, 13.2.2. */
export function evaluateReadConditions(
  headers: IncomingHttpHeaders,
  validators: Validators,
): 'whole' | 'not-modified' | 'failed' {
  const { 'if-match': match, 'if-none-match': noneMatch } = headers;
  if (match !== undefined) {
    if (!hasTag(match, validators.version, false)) return 'failed';
  } else if (isModifiedSince(headers['if-unmodified-since'], validators) === true) return 'failed';
  if (noneMatch !== undefined) return hasTag(noneMatch, validators.version, true) ? 'not-modified' : 'whole';
  return isModifiedSince(headers['if-modified-since'], validators) === false ? 'not-modified' : 'whole';
}

/** Whether a write has an If-Unmodified-Since condition that applies. The header is ignored if If-Match is present. */
export function hasTimeCondition(headers: IncomingHttpHeaders): boolean {
  return headers['if-match'] === undefined && timeOf(headers['if-unmodified-since']) !== null;
}

/** Whether the record was modified after the header's date; null if the header is absent or invalid. */
export function isModifiedSince(header: string | undefined, { atMs }: Pick<Validators, 'atMs'>): boolean | null {
  const sinceMs = timeOf(header);
  // HTTP dates have a resolution of one second, so compare whole seconds.
  return sinceMs === null ? null : Math.floor(atMs / 1_000) * 1_000 > sinceMs;
}

function timeOf(header: string | undefined): number | null {
  // A date in the asctime format is in GMT without saying so.
  const date = header?.replace(/^\w{3} \w{3} [ \d]\d [\d:]{8} \d{4}$/, '$& GMT') ?? '';
  const atMs = date.endsWith('GMT') ? Date.parse(date) : NaN;
  return Number.isFinite(atMs) ? atMs : null;
}

/** Whether an If-Match or If-None-Match header matches the version. If `weak` is set, `W/"3"` also matches 3. */
function hasTag(header: string, version: number, weak: boolean): boolean {
  if (header.trim() === '*') return true;
  const tags = [...header.matchAll(/(W\/)?"([^"]*)"/g)];
  return tags.some(([, isWeak, tag]) => tag === String(version) && (weak || isWeak === undefined));
}
