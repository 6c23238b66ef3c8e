/** Record limits and key rules. Separate from the schemas so that the window needs no schema library. */
import { OrreryError } from '../../shared/protocol/errors.ts';

export const KEY_BYTES_MAX = 512;
export const VALUE_BYTES_MAX = 256 * 1024;
export const CONTENT_TYPE_BYTES_MAX = 255;
export const IDEMPOTENCY_KEY_LENGTH_MAX = 200;
export const LIST_LIMIT_MAX = 1_000;
export const LIST_LIMIT_DEFAULT = 100;
export const BULK_RECORDS_MAX = 1_000;
/** Maximum size of a bulk write's request body. */
export const BULK_BYTES_MAX = 16 * 1024 * 1024;
export const CONTENT_TYPE_DEFAULT = 'application/octet-stream';

const encoder = new TextEncoder();

/** Returns the key if it is 1 to 512 bytes of UTF-8; throws bad-key otherwise. */
export function checkKey(key: string): string {
  if (!key.isWellFormed()) throw new OrreryError('bad-key', { reason: 'it is not UTF-8' });
  // A UTF-16 code unit takes one to three bytes in UTF-8, so a very short or very long key needs no encoding to check.
  const lengthDecides = key.length > KEY_BYTES_MAX || 3 * key.length <= KEY_BYTES_MAX;
  const bytes = lengthDecides ? key.length : encoder.encode(key).length;
  if (bytes === 0) throw new OrreryError('bad-key', { reason: 'it is empty' });
  if (bytes > KEY_BYTES_MAX) throw new OrreryError('bad-key', { reason: `it has more than ${KEY_BYTES_MAX} bytes` });
  return key;
}

/** Compares keys by their UTF-8 bytes, the order in which records are listed. JavaScript's `<` can give another order. */
export function compareKeys(a: string, b: string): number {
  const length = Math.min(a.length, b.length);
  for (let at = 0; at < length; at++) {
    const left = a.charCodeAt(at);
    const right = b.charCodeAt(at);
    if (left === right) continue;
    const isLeftSurrogate = left >= 0xd800 && left <= 0xdfff;
    const isRightSurrogate = right >= 0xd800 && right <= 0xdfff;
    if (isLeftSurrogate === isRightSurrogate) return left - right;
    // A surrogate belongs to a code point above U+FFFF, so it sorts after all other UTF-16 units.
    return isLeftSurrogate ? 1 : -1;
  }
  return a.length - b.length;
}
