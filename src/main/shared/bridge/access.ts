/** Authentication helpers of the web host: pure checks of request headers. */
import { createHash, timingSafeEqual } from 'node:crypto';

/** The value of a cookie in a Cookie header; null without one. */
export function readCookie(header: string | undefined, name: string): string | null {
  const pairs = (header ?? '').split(';').map((pair) => pair.trim());
  return pairs.find((pair) => pair.startsWith(`${name}=`))?.slice(name.length + 1) ?? null;
}

/** The token of an `Authorization: Bearer` header; null without one. */
export function readBearer(header: string | undefined): string | null {
  return header?.match(/^Bearer (\S+)$/)?.[1] ?? null;
}

/** Compares in constant time. */
export function equalSecrets(actual: string | null, expected: string): boolean {
  const digest = (text: string) => createHash('sha256').update(text).digest();
  return actual !== null && timingSafeEqual(digest(actual), digest(expected));
}
