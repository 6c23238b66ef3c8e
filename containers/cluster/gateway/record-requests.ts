/** Parses and validates HTTP record requests: key, preconditions and content. */
import { randomBytes } from 'node:crypto';
import { exactJson, parseExactJson } from '../../shared/algorithms/exact-json.ts';
import { readJsonBytes, readQuery } from '../kit/http/http-request.ts';
import type { HttpRequest } from '../kit/http/http-types.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';
import {
  checkKey,
  CONTENT_TYPE_BYTES_MAX,
  CONTENT_TYPE_DEFAULT,
  IDEMPOTENCY_KEY_LENGTH_MAX,
  VALUE_BYTES_MAX,
} from '../protocol/record-limits.ts';
import { bulkBody, recordListQuery, type BulkRecord } from '../protocol/records.ts';
import type { ListRequest, Precondition } from '../protocol/store-messages.ts';
import type { WriteEntry } from '../protocol/record-codec.ts';

export const RECORDS_PATH = '/records/';

/** Returns the key: everything after /records/, percent-decoded, so that `a%2Fb` and `a/b` are the same. */
export function keyOf({ path }: Pick<HttpRequest, 'path'>): string {
  const encoded = path.slice(RECORDS_PATH.length);
  let key: string;
  try {
    key = decodeURIComponent(encoded);
  } catch {
    throw new OrreryError('bad-key', { reason: 'it is not percent-encoded UTF-8' });
  }
  return checkKey(key);
}

/**
 * Converts If-Match or If-None-Match to a condition on the record's version. Returns null if neither header is present.
 */
export function preconditionOf({ headers }: Pick<HttpRequest, 'headers'>): Precondition | null {
  const { 'if-match': ifMatch, 'if-none-match': ifNoneMatch } = headers;
  if (ifMatch !== undefined && ifNoneMatch !== undefined) {
    throw new OrreryError('bad-request', { reason: 'If-Match and If-None-Match are mutually exclusive' });
  }
  if (ifNoneMatch !== undefined) {
    if (ifNoneMatch.trim() !== '*') throw new OrreryError('bad-request', { reason: 'If-None-Match can only be *' });
    return { match: 'none' };
  }
  if (ifMatch === undefined) return null;
  if (ifMatch.trim() === '*') return { match: 'any' };
  const versions = ifMatch.split(',').map((tag) => /^\s*"(\d{1,15})"\s*$/.exec(tag)?.[1]);
  if (versions.some((version) => version === undefined)) {
    throw new OrreryError('bad-request', { reason: 'If-Match must be * or versions in quotes, like "3"' });
  }
  return { match: versions.map(Number) };
}

/** Returns the client's Idempotency-Key, or else a new id, so that a write that the gateway retries is applied once. */
export function opIdOf({ headers }: Pick<HttpRequest, 'headers'>): string {
  const header = headers['idempotency-key'];
  if (header === undefined) return retryId();
  const key = Array.isArray(header) ? header.join(',') : header;
  if (key.length === 0 || key.length > IDEMPOTENCY_KEY_LENGTH_MAX || !/^[\x21-\x7d][\x20-\x7e]*$/.test(key)) {
    const reason = `Idempotency-Key must be 1 to ${IDEMPOTENCY_KEY_LENGTH_MAX} printable ASCII characters, not beginning with ~`;
    throw new OrreryError('bad-request', { reason });
  }
  return key;
}

let retryPrefix = '';
let retries = 0;

/** Returns a cluster-wide unique operation id: a random prefix, generated once per process, plus a counter. */
export function retryId(): string {
  if (retryPrefix === '') retryPrefix = `~${randomBytes(9).toString('base64url')}`;
  retries += 1;
  return `${retryPrefix}.${retries.toString(36)}`;
}

export function contentTypeOf(header: string | undefined): string {
  if (header === undefined || header.trim() === '') return CONTENT_TYPE_DEFAULT;
  if (header.length > CONTENT_TYPE_BYTES_MAX || !/^[\x20-\x7e]+$/.test(header)) {
    throw new OrreryError('bad-request', {
      reason: `Content-Type must be at most ${CONTENT_TYPE_BYTES_MAX} printable ASCII characters`,
    });
  }
  return header.trim();
}

export type ListQuery = Omit<ListRequest, 't' | 'shards'> & { isExact: boolean };

/** Parses the query of a list request. `isExact` is set if the client wants all values as base64. */
export function listQueryOf({ query }: Pick<HttpRequest, 'query'>): ListQuery {
  const { values, ...rest } = readQuery(query, recordListQuery);
  return { ...rest, withValues: values !== 'false', isExact: values === 'base64' };
}

/** Reads the body of a bulk write. Numbers in values keep all their digits. */
export const readBulk = (body: Uint8Array): BulkRecord[] => readJsonBytes(body, bulkBody, parseExactJson).records;

/**
 * Converts one record of a bulk write to bytes and a content type. `valueBase64` is decoded. A string is stored as text
 * unless its content type is JSON, and any other value is stored as JSON.
 */
export function bulkContent(record: BulkRecord): { key: string; value: Uint8Array; contentType: string } {
  const key = checkKey(record.key);
  const { value, valueBase64, contentType } = record;
  if ((value === undefined) === (valueBase64 === undefined)) {
    throw new OrreryError('unprocessable', { reason: 'a record has either value or valueBase64' });
  }
  const content = contentOf(value, valueBase64, contentType);
  if (content.value.length > VALUE_BYTES_MAX) throw new OrreryError('too-large', { limit: VALUE_BYTES_MAX });
  return { key, ...content };
}

function contentOf(
  value: unknown,
  valueBase64: string | undefined,
  header: string | undefined,
): { value: Uint8Array; contentType: string } {
  if (valueBase64 !== undefined)
    return { value: Buffer.from(valueBase64, 'base64'), contentType: contentTypeOf(header) };
  if (typeof value === 'string' && !isJson(header ?? '')) {
    return { value: Buffer.from(value, 'utf8'), contentType: contentTypeOf(header ?? 'text/plain; charset=utf-8') };
  }
  return { value: Buffer.from(exactJson(value), 'utf8'), contentType: contentTypeOf(header ?? 'application/json') };
}

/** Converts a stored value for a list response: to JSON or text if it is valid for its content type, else to base64. */
export function displayValue(
  entry: Pick<WriteEntry, 'value' | 'contentType'>,
): { value: unknown } | { valueBase64: string } {
  const bytes = Buffer.from(entry.value.buffer, entry.value.byteOffset, entry.value.byteLength);
  const isText = entry.contentType.startsWith('text/');
  if (isText || isJson(entry.contentType)) {
    const text = utf8(bytes);
    if (text !== null && isText) return { value: text };
    if (text !== null) {
      try {
        return { value: parseExactJson(text) };
      } catch {
        // The content type is JSON but the value is not, so fall back to base64.
      }
    }
  }
  return exactValue(entry);
}

export function exactValue({ value }: Pick<WriteEntry, 'value'>): { valueBase64: string } {
  return { valueBase64: Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString('base64') };
}

function utf8(bytes: Uint8Array): string | null {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return null;
  }
}

function isJson(contentType: string): boolean {
  return /^application\/(?:[\w.-]+\+)?json\b/i.test(contentType);
}
