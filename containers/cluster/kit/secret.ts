import { createHash, timingSafeEqual } from 'node:crypto';

/** Compares two secrets in constant time. */
export function secretsEqual(actual: string, expected: string): boolean {
  return timingSafeEqual(digest(actual), digest(expected));
}

function digest(text: string): Uint8Array {
  return createHash('sha256').update(text).digest();
}
