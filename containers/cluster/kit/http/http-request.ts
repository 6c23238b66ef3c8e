/** Parses and validates a request's peer address, query and JSON body. */
import { isUtf8 } from 'node:buffer';
import type { z } from 'zod';
import { OrreryError, messageOf } from '../../../shared/protocol/errors.ts';
import { describeIssues } from '../../../shared/protocol/schema-issues.ts';

export const JSON_BYTES_MAX = 1024 * 1024;

/** The peer's address, with an IPv4-mapped IPv6 address converted to plain IPv4. */
export function peerOf({ remoteAddress = '' }: { remoteAddress?: string | undefined }): string {
  return remoteAddress.replace(/^::ffff:/, '');
}

/** Parses JSON with `parse` and validates it against `schema`. Throws `bad-json`, `unprocessable`. */
export function readJsonBytes<T>(bytes: Uint8Array, schema: z.ZodType<T>, parse = JSON.parse): T {
  const result = schema.safeParse(parseJson(bytes, parse));
  if (!result.success) throw new OrreryError('unprocessable', { reason: describeIssues(result.error.issues) });
  return result.data;
}

/** Validates a request value against its schema. Throws `bad-request`. */
export function checked<T>(value: unknown, schema: z.ZodType<T>): T {
  const parsed = schema.safeParse(value);
  if (!parsed.success) throw new OrreryError('bad-request', { reason: describeIssues(parsed.error.issues) });
  return parsed.data;
}

/**
 * Parses and validates a query string. Unknown or repeated parameters are rejected, because silently ignoring a filter
 * would return too many results. Names that start with `_` are treated as cache busters and ignored.
 */
export function readQuery<T>(query: URLSearchParams, schema: z.ZodObject<z.ZodRawShape> & z.ZodType<T>): T {
  const names = Object.keys(schema.shape);
  for (const name of new Set(query.keys())) {
    if (name.startsWith('_')) continue;
    const reason = names.includes(name)
      ? `the query has ${name} more than once`
      : `the query parameter ${name} is not known; there are ${names.join(', ')}`;
    if (!names.includes(name) || query.getAll(name).length > 1) throw new OrreryError('bad-request', { reason });
  }
  return checked(Object.fromEntries(query), schema);
}

/** Parses bytes as JSON. Throws `bad-json` for invalid JSON or an invalid encoding. */
export function parseJson(bytes: Uint8Array, parse = JSON.parse): unknown {
  return parseJsonText(decodeBody(bytes), parse);
}

/**
 * Decodes a body as UTF-8, or as UTF-16 if it has that byte order mark (Windows PowerShell saves files that way).
 * Strips the byte order mark.
 */
function decodeBody(bytes: Uint8Array): string {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (isUtf8(bytes)) {
    const text = buffer.toString('utf8');
    return text.startsWith('\ufeff') ? text.slice(1) : text;
  }
  const mark = buffer.toString('hex', 0, 2);
  if (mark !== 'fffe' && mark !== 'feff') throw new OrreryError('bad-json', { reason: 'it is not UTF-8' });
  if (buffer.length % 2 !== 0) throw new OrreryError('bad-json', { reason: 'it is not UTF-16' });
  // Convert big-endian to little-endian on a copy, because `swap16` modifies its buffer.
  return (mark === 'fffe' ? buffer : Buffer.from(buffer).swap16()).toString('utf16le', 2);
}

/** Parses text as JSON. Throws `bad-json`. */
export function parseJsonText(text: string, parse = JSON.parse): unknown {
  try {
    return parse(text);
  } catch (error) {
    if (error instanceof OrreryError) throw error;
    throw new OrreryError('bad-json', { reason: messageOf(error) });
  }
}
