/** Reads `Retry-After` and the headers that rate limiters send in its place. */
import type { HttpResponse } from '#core/compose/resilience/recording/response-classifier.ts';

/** A larger number of seconds is a Unix time. */
const EPOCH_SECONDS = 1e9;

/** How long a throttled response asks its client to wait; null if it does not say. */
export function retryAfterMs(headers: HttpResponse['headers'], nowMs: number): number | null {
  const value = String(
    headers['retry-after'] ??
      headers['ratelimit-reset'] ??
      headers['x-ratelimit-reset'] ??
      /\b(?:reset|t)=(\d+)/.exec(String(headers['ratelimit']))?.[1] ??
      '',
  ).trim();
  const number = /^-?[\d.]+$/.test(value) ? Number(value) : Date.parse(value);
  if (Number.isNaN(number)) return null;
  if (number < EPOCH_SECONDS) return Math.max(0, number * 1_000);
  // The clock of a virtual machine may differ from this one.
  const serverMs = Date.parse(String(headers['date'])) || nowMs;
  return Math.max(0, (number < EPOCH_SECONDS * 1_000 ? number * 1_000 : number) - serverMs);
}
