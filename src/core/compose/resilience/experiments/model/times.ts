/** The times that every part of a sandbox assumes. */
import type { Cell } from '#protocol/store-changes.ts';

export const RESPONSE_TIMEOUT_MS = 30_000;
/** No timeout is shorter than this, so what a caller does sooner is concurrent with its call. */
export const TIMEOUT_MS_MIN = 200;
/** Most workers poll at least this often. */
export const POLL_PERIOD_MS = 2_200;
/** For work that a service finishes after its response. */
export const SETTLE_MS = 300;
/** For a retry of which nothing in the stores gives notice. */
export const SUSPICION_MS = 3_000;
/** For the retry of a job that has failed without a trace, or has done its work and has not been acknowledged. */
export const RETRY_MS = 10_000;
/** Most schedulers cannot run a sweep more often than every minute. */
export const SWEEP_MS = 65_000;
/** A job that a worker has taken returns only when its lock has expired. BullMQ takes up to 90 s. */
export const ARRIVAL_MS = 100_000;

const DAY_MS = 86_400_000;
/** Swedish dates are those of ISO 8601. */
const ISO_DAY = new Intl.DateTimeFormat('sv', { timeZone: 'UTC' });

/** Null unless the value could be the seconds, milliseconds or microseconds since 1970. */
export function epochMsOf(value: Cell | undefined): number | null {
  const [, digits] = /^([12]\d{9}(?:\d{3}){0,2})(?:\.\d+)?$/.exec(String(value)) ?? [];
  return digits === undefined ? null : Number(value) / 10 ** (digits.length - 13);
}

/** Whether the value is a time that is more than a day ahead, in whichever time zone it is stored. */
export const isFuture = (value: Cell | undefined, nowMs: number): boolean =>
  /^\d{4}-\d\d-\d\d/.test(String(value))
    ? String(value) > ISO_DAY.format(nowMs + 2 * DAY_MS)
    : (epochMsOf(value) ?? 0) > nowMs + DAY_MS;
