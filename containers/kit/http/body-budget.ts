/** Bounds what requests take together: each is in memory, a large one several times over, until it is answered. */
import { OrreryError } from '../../protocol/errors.ts';
import { memoryLimitBytes } from '../memory-limit.ts';

/** Smaller bodies are not counted when they are read: who lets many of them wait reserves room for them. */
const COUNTED_BYTES_MIN = 64 * 1024;
const SHARE = 1 / 16;
const MEBIBYTE = 1024 * 1024;

let reservedBytes = 0;
let limitBytes = 0;

/** Returned for small bodies, which are not counted. */
export const NOT_COUNTED = (): void => undefined;

/** Takes room for a body that is read; gives back how to return it, or null when there is none. */
export function reserveBody(bytes: number): (() => void) | null {
  return bytes < COUNTED_BYTES_MIN ? NOT_COUNTED : reserve(bytes);
}

/**
 * Takes room for a request that may have to wait for long: `restBytes`, and `bodyBytes` of a body if that was not counted
 * when it was read. Gives back how to return it. Throws `too-many` when there is none.
 */
export function takeRoom({ restBytes = 0, bodyBytes = 0 }: { restBytes?: number; bodyBytes?: number }): () => void {
  const release = reserve(restBytes + (bodyBytes < COUNTED_BYTES_MIN ? bodyBytes : 0));
  if (release === null) throw noRoom();
  return release;
}

/** Reserves memory for a body; a single one is always admitted. */
function reserve(bytes: number): (() => void) | null {
  limitBytes ||= memoryLimitBytes() * SHARE;
  if (reservedBytes > 0 && reservedBytes + bytes > limitBytes) return null;
  reservedBytes += bytes;
  let isReserved = true;
  return () => {
    if (isReserved) reservedBytes -= bytes;
    isReserved = false;
  };
}

/** The refusal of a request for which there is no room. */
export function noRoom(): OrreryError {
  const limit = `${Math.round(limitBytes / MEBIBYTE)} MiB`;
  return new OrreryError('too-many', { what: 'The memory for requests', limit, retryAfterS: 1 });
}
