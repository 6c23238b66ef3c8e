/** Describes what a connection carries in normal operation, and how often. A check adapts its waits to that. Pure. */
import type { TimeRange } from './evidence.ts';

/**
 * A kind of traffic on a connection.
 * - `calls`: requests from the caller, with responses.
 * - `sent`: messages from the caller that get no response, such as publishes.
 * - `pushed`: messages from the callee, such as deliveries to a consumer, server-sent events or WebSocket frames.
 */
export type Flow = 'calls' | 'sent' | 'pushed';

export type TrafficPattern = {
  /** The kinds of traffic that the connection carries. All of them must work again after a fault. */
  flows: Flow[];
  /**
   * The longest normal gap between requests or messages, such as a poller's interval. Null if the traffic was not seen
   * to repeat.
   */
  intervalMs: number | null;
};

/** Traffic with longer pauses than this is *rare*: a check waits for single requests instead of sampling many. */
const MAX_FREQUENT_INTERVAL_MS = 4_000;
const VERY_RARE_MS = 25_000;
/** The longest polling interval that a check waits for. It covers jobs that run once a minute, and their jitter. */
export const MAX_INTERVAL_MS = 80_000;
/**
 * Length of the period, at the end of the observation, that determines whether traffic is frequent. Earlier traffic may
 * have gaps, because services start one by one.
 */
export const RECENT_MS = 10_000;
/** Multiplier that allows for jitter in a measured polling interval. */
const JITTER_FACTOR = 1.25;

export const isRare = ({ intervalMs }: TrafficPattern): boolean =>
  intervalMs === null || intervalMs > MAX_FREQUENT_INTERVAL_MS;

/** Whether the caller polls so rarely that a check may skip waiting for the next poll to confirm recovery. */
export const isVeryRare = ({ intervalMs }: TrafficPattern): boolean => (intervalMs ?? Infinity) > VERY_RARE_MS;

export const hasCalls = ({ flows }: TrafficPattern): boolean => flows.includes('calls');

/**
 * Longest time that a check may have to wait for the connection's next request or message. 0 if its traffic is
 * frequent.
 */
export function nextRequestWithinMs(pattern: TrafficPattern): number {
  if (!isRare(pattern)) return 0;
  return Math.min(MAX_INTERVAL_MS, JITTER_FACTOR * (pattern.intervalMs ?? MAX_INTERVAL_MS));
}

/**
 * Measures the gaps between events in a time range. `innerMs` is the longest gap between two events. `outerMs` is the
 * longer of the gaps before the first event and after the last.
 */
function pausesIn(timesMs: readonly number[], { startMs, endMs }: TimeRange): { innerMs: number; outerMs: number } {
  const sorted = timesMs.filter((atMs) => atMs >= startMs).toSorted((a, b) => a - b);
  const innerMs = sorted.reduce((longest, atMs, index) => Math.max(longest, atMs - (sorted[index - 1] ?? atMs)), 0);
  return { innerMs, outerMs: Math.max((sorted[0] ?? endMs) - startMs, endMs - (sorted.at(-1) ?? startMs)) };
}

/** The longest part of the range without an event. */
export function longestPauseMs(timesMs: readonly number[], range: TimeRange): number {
  const { innerMs, outerMs } = pausesIn(timesMs, range);
  return Math.max(innerMs, outerMs);
}

/**
 * Derives a connection's traffic pattern from the times of its requests and messages. Of the kinds of traffic (`calls`,
 * `sent`, `pushed`), the pattern includes only the frequent ones, because the others are usually keepalives or
 * handshakes. If no kind is frequent, it includes the busiest one.
 */
export function patternOf(timesByFlow: ReadonlyMap<Flow, readonly number[]>, observed: TimeRange): TrafficPattern {
  const recent = { startMs: Math.max(observed.startMs, observed.endMs - RECENT_MS), endMs: observed.endMs };
  const frequent = [...timesByFlow]
    .map(([flow, timesMs]) => ({ flow, intervalMs: longestPauseMs(timesMs, recent) }))
    .filter(({ intervalMs }) => intervalMs <= MAX_FREQUENT_INTERVAL_MS);
  if (frequent.length > 0) {
    const intervalMs = Math.round(Math.max(...frequent.map((one) => one.intervalMs)));
    return { flows: frequent.map(({ flow }) => flow).toSorted(), intervalMs };
  }
  const [busiest] = [...timesByFlow].toSorted(([, a], [, b]) => b.length - a.length);
  const [flow, timesMs] = busiest ?? (['calls', []] as const);
  const { innerMs, outerMs } = pausesIn(timesMs, observed);
  // Take the longest gap between events as the period. If the silence before the first event or after the last is
  // clearly longer than that, the traffic is not periodic.
  const isPeriodic = innerMs > MAX_FREQUENT_INTERVAL_MS && outerMs <= JITTER_FACTOR * innerMs;
  return { flows: [flow], intervalMs: isPeriodic ? Math.round(innerMs) : null };
}
