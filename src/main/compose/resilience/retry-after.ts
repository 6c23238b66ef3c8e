/** Reads `Retry-After` and the headers that rate limiters send in its place. */
import type { HttpResponse } from '#core/compose/resilience/recording/response-classifier.ts';

/** A larger number of seconds is a Unix time. */
const EPOCH_SECONDS = 1e9;

const listOf = (value: string | string[] | undefined): string[] =>
  value === undefined ? [] : String(value).split(',');

/**
 * The policies of a rate limiter, each with its remaining quota and its reset. `RateLimit` lists them as
 * `"day";r=900;t=79200, "burst";r=0;t=30`, or in earlier drafts has one as `limit=9, remaining=0, reset=30`.
 */
function policiesIn(headers: HttpResponse['headers']): { remaining: number; reset: string }[] {
  for (const prefix of ['ratelimit', 'x-ratelimit']) {
    const [remaining, reset] = [listOf(headers[`${prefix}-remaining`]), String(headers[`${prefix}-reset`] ?? '')];
    // A date has a comma too.
    const resets = /^[\d.,\s]+$/.test(reset) ? listOf(reset) : [reset];
    if (reset !== '') return resets.map((one, index) => ({ remaining: Number(remaining[index] ?? 0), reset: one }));
  }
  const field = String(headers['ratelimit'] ?? '').replaceAll(/"(?:[^"\\]|\\.)*"/g, '');
  return (/\breset=/.test(field) ? [field] : listOf(field)).flatMap((policy) => {
    const reset = /\b(?:reset|t)=(\d+)/.exec(policy)?.[1];
    return reset === undefined ? [] : { remaining: Number(/\br=(\d+)/.exec(policy)?.[1] ?? 0), reset };
  });
}

/** How long a throttled response asks its client to wait; null if it does not say. */
export function retryAfterMs(headers: HttpResponse['headers'], nowMs: number): number | null {
  const retryAfter = headers['retry-after'];
  if (retryAfter !== undefined) return msUntil(String(retryAfter).trim(), headers, nowMs);
  // A request passes once every policy that is used up has been reset.
  const policies = policiesIn(headers);
  const least = Math.min(...policies.map(({ remaining }) => remaining));
  const waitsMs = policies.flatMap(({ remaining, reset }) =>
    remaining > least ? [] : (msUntil(reset.trim(), headers, nowMs) ?? []),
  );
  return waitsMs.length === 0 ? null : Math.max(...waitsMs);
}

/** `value` is a number of seconds, a Unix time or a date. */
function msUntil(value: string, headers: HttpResponse['headers'], nowMs: number): number | null {
  const number = /^-?[\d.]+$/.test(value) ? Number(value) : Date.parse(value);
  if (Number.isNaN(number)) return null;
  if (number < EPOCH_SECONDS) return Math.max(0, number * 1_000);
  // The clock of a virtual machine may differ from this one.
  const serverMs = Date.parse(String(headers['date'])) || nowMs;
  return Math.max(0, (number < EPOCH_SECONDS * 1_000 ? number * 1_000 : number) - serverMs);
}
