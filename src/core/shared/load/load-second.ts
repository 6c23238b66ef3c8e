/** One second of a run, as it is measured, sent to the window and stored. */
import { mergeAll, type Counts } from './latency-counts.ts';

export type LoadSecond = {
  /** Index of this second in run time, which excludes pauses. Negative during the warm-up. */
  second: number;
  /** Wall-clock start of this second, in ms. */
  atMs: number;
  /** Requests that were due in this second. */
  offered: number;
  sent: number;
  /** Requests that were due in this second, but were dropped because the in-flight limit was reached. */
  notSent: number;
  /** Successful responses in this second. */
  ok: number;
  /** Requests due in this second that failed or were not sent. */
  failed: number;
  /**
   * Error counts by kind. An error counts in the second in which it occurred. For a warm-up request, it counts in the
   * second in which the request was due instead.
   */
  errors: Record<string, number>;
  /**
   * Redirects among the successful requests due in this second, counted by labels such as `302 → /login`. Absent if
   * there were none.
   */
  redirects?: Record<string, number>;
  /**
   * Closed loop only: the time in ms during which no request succeeded. Each failed request adds its part of the outage
   * to the second in which it was due. Absent if zero.
   */
  outageMs?: number;
  /**
   * Successful requests due in this second that were sent again, because their reused connection closed before the
   * response began. Absent if there were none.
   */
  resent?: number;
  /** In-flight count at the last observation. */
  inFlight: number;
  /** Integral of the in-flight count (requests · ms) over the observed time `watchedMs`. */
  inFlightMs: number;
  watchedMs: number;
  /** Sum of the latencies (send time to response), in milliseconds, of all requests that ended in this second. */
  serviceMs: number;
  /** Latencies of the successful requests due in this second, from the scheduled time to the response. */
  intended: Counts;
  /** Latencies of the same requests, from the actual send time to the response. */
  service: Counts;
  /**
   * The `service` latencies that a single closed-loop client would see. Such a client waits for each response, so it
   * misses the requests sent meanwhile.
   */
  naive: Counts;
  /** Send lag (scheduled time to send time) of the requests due in this second. */
  lag: Counts;
  /** Histogram of how late the generator's timer fired. */
  wake: Counts;
  /** The `intended` latencies for each worker, if the responses name the worker. */
  workers: Record<string, Counts>;
  /** Number of ready workers; null if the target is not the built-in cluster. */
  ready: number | null;
};

const COUNTED = ['offered', 'sent', 'notSent', 'ok', 'failed', 'inFlightMs', 'watchedMs', 'serviceMs'] as const;
const HISTOGRAMS = ['intended', 'service', 'naive', 'lag', 'wake'] as const;
type CountField = (typeof COUNTED)[number];

const fieldsOf = <Field extends string, Value>(fields: readonly Field[], read: (field: Field) => Value) =>
  Object.fromEntries(fields.map((field) => [field, read(field)])) as Record<Field, Value>;

export const histogramsOf = <Value>(read: (field: (typeof HISTOGRAMS)[number]) => Value) => fieldsOf(HISTOGRAMS, read);

export const total = (rows: readonly LoadSecond[], field: CountField): number =>
  rows.reduce((sum, row) => sum + row[field], 0);

const sumByKey = (rows: readonly (Record<string, number> | undefined)[]): Record<string, number> => {
  const counts: Record<string, number> = {};
  for (const row of rows)
    for (const [kind, times] of Object.entries(row ?? {})) counts[kind] = (counts[kind] ?? 0) + times;
  return counts;
};

export const errorsIn = (rows: readonly LoadSecond[]): Record<string, number> =>
  sumByKey(rows.map(({ errors }) => errors));

export const redirectsIn = (rows: readonly LoadSecond[]): Record<string, number> =>
  sumByKey(rows.map(({ redirects }) => redirects));

export const redirectCount = (rows: readonly Pick<LoadSecond, 'redirects'>[]): number =>
  rows.flatMap(({ redirects = {} }) => Object.values(redirects)).reduce((sum, times) => sum + times, 0);

export const outageMsIn = (rows: readonly LoadSecond[]): number =>
  rows.reduce((sum, { outageMs = 0 }) => sum + outageMs, 0);

export const resentIn = (rows: readonly LoadSecond[]): number => rows.reduce((sum, { resent = 0 }) => sum + resent, 0);

/** Merges the measurements of several seconds into one row that gives the same sums, percentiles and maxima. */
export function mergeSeconds(first: LoadSecond, later: readonly LoadSecond[]): LoadSecond {
  const rows = [first, ...later];
  const workers = new Set(rows.flatMap((row) => Object.keys(row.workers)));
  const redirects = redirectsIn(rows);
  const outageMs = outageMsIn(rows);
  const resent = resentIn(rows);
  return {
    ...first,
    ...fieldsOf(COUNTED, (field) => total(rows, field)),
    ...histogramsOf((field) => mergeAll(rows.map((row) => row[field]))),
    errors: errorsIn(rows),
    ...(Object.keys(redirects).length > 0 && { redirects }),
    ...(outageMs > 0 && { outageMs }),
    ...(resent > 0 && { resent }),
    inFlight: Math.max(...rows.map((row) => row.inFlight)),
    workers: Object.fromEntries(
      [...workers].map((name) => [name, mergeAll(rows.map((row) => row.workers[name] ?? []))]),
    ),
    ready: rows.findLast((row) => row.ready !== null)?.ready ?? null,
  };
}
