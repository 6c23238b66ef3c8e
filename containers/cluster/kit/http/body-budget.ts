/**
 * A process-wide memory budget for requests in flight. Several copies of a large body may stay in memory until the
 * response is sent.
 */
import { OrreryError } from '../../../shared/protocol/errors.ts';
import { memoryLimitBytes } from '../memory-limit.ts';

/**
 * Bodies below this size are read without a memory reservation. A route that holds many small requests open must call
 * `reserveRequest` itself.
 */
const COUNTED_BYTES_MIN = 64 * 1024;
const MEMORY_RATIO = 1 / 16;
const MEBIBYTE = 1024 * 1024;

let reservedBytes = 0;
let limitBytes = 0;

/** The no-op release function that `reserveBody` returns for small bodies. */
export const NOT_COUNTED = (): void => undefined;

/** Reserves memory for reading a body. Returns the release function, or null if the budget is exhausted. */
export function reserveBody(bytes: number): (() => void) | null {
  return bytes < COUNTED_BYTES_MIN ? NOT_COUNTED : reserve(bytes);
}

/**
 * Reserves memory for a long-running request and returns the release function. Throws `too-many` if the budget is
 * exhausted. `restBytes` is the memory that the request needs apart from its body. `bodyBytes` is ignored for a large
 * body, which `reserveBody` has already reserved.
 */
export function reserveRequest({
  restBytes = 0,
  bodyBytes = 0,
}: {
  restBytes?: number;
  bodyBytes?: number;
}): () => void {
  const release = reserve(restBytes + (bodyBytes < COUNTED_BYTES_MIN ? bodyBytes : 0));
  if (release === null) throw budgetExceeded();
  return release;
}

/**
 * Returns the release function, or null if the budget is exhausted. If nothing else is reserved, even a reservation
 * larger than the budget succeeds.
 */
function reserve(bytes: number): (() => void) | null {
  limitBytes ||= memoryLimitBytes() * MEMORY_RATIO;
  if (reservedBytes > 0 && reservedBytes + bytes > limitBytes) return null;
  reservedBytes += bytes;
  let isReserved = true;
  return () => {
    if (isReserved) reservedBytes -= bytes;
    isReserved = false;
  };
}

/** The error for a request that exceeds the budget. */
export function budgetExceeded(): OrreryError {
  const limit = `${Math.round(limitBytes / MEBIBYTE)} MiB`;
  return new OrreryError('too-many', { what: 'The memory for requests', limit, retryAfterS: 1 });
}
