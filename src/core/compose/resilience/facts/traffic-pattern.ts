/** Describes what a connection carries in normal operation, and how often. A check adapts its waits to that. Pure. */
import type { TimeRange } from '../recording/timeline.ts';

/**
 * A kind of traffic on a connection.
 * - `calls`: requests from the caller, with responses.
 * - `sent`: messages from the caller that get no response, such as publishes.
 * - `pushed`: messages from the callee, such as deliveries to a consumer, server-sent events or WebSocket frames.
 */
export type Flow = 'calls' | 'sent' | 'pushed';

export type TrafficPattern = {
  /** The kinds of traffic that the connection carries. All must work again after a fault. None if it is idle. */
  flows: Flow[];
  /**
   * The longest normal gap between requests or messages, such as a poller's interval. Null if the traffic was not seen
   * to repeat.
   */
  intervalMs: number | null;
};

type Pace = Pick<TrafficPattern, 'intervalMs'>;

/** Traffic with longer pauses than this is *rare*: a check waits for single requests instead of sampling many. */
const MAX_FREQUENT_INTERVAL_MS = 4_000;
/** The longest polling interval that a check waits for. It covers jobs that run once a minute, and their jitter. */
export const MAX_INTERVAL_MS = 80_000;
/**
 * Length of the period, at the end of the observation, that determines whether traffic is frequent. Earlier traffic may
 * have gaps, because services start one by one.
 */
const RECENT_MS = 10_000;
/** Multiplier that allows for jitter in a measured polling interval. */
const JITTER_FACTOR = 1.25;

export const isRare = ({ intervalMs }: Pace): boolean => intervalMs === null || intervalMs > MAX_FREQUENT_INTERVAL_MS;

export const isIdle = ({ flows }: TrafficPattern): boolean => flows.length === 0;
export const hasCalls = ({ flows }: TrafficPattern): boolean => flows.includes('calls');

/**
 * Longest time that a check may have to wait for the connection's next request or message. 0 if its traffic is
 * frequent.
 */
export function nextRequestWithinMs(pattern: Pace): number {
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

/** The longest normal gap between events: recently if they are frequent, else their period. Null if they do not repeat. */
export function intervalOf(timesMs: readonly number[], observed: TimeRange): number | null {
  const recent = pausesIn(timesMs, { ...observed, startMs: Math.max(observed.startMs, observed.endMs - RECENT_MS) });
  const recentMs = Math.max(recent.innerMs, recent.outerMs);
  if (recentMs <= MAX_FREQUENT_INTERVAL_MS) return Math.round(recentMs);
  // The traffic is not periodic if the silence before the first event or after the last is clearly the longest.
  const { innerMs, outerMs } = pausesIn(timesMs, observed);
  return innerMs > MAX_FREQUENT_INTERVAL_MS && outerMs <= JITTER_FACTOR * innerMs ? Math.round(innerMs) : null;
}

/** The events of one run of a job count once. */
const burstsIn = (timesMs: readonly number[]): number =>
  timesMs.filter((atMs, index) => atMs - (timesMs[index - 1] ?? -Infinity) > MAX_FREQUENT_INTERVAL_MS).length;

/** A connection's pattern has its frequent kinds of traffic or, if there are none, the first that occurs most often. */
export function patternOf(timesByFlow: ReadonlyMap<Flow, readonly number[]>, observed: TimeRange): TrafficPattern {
  const all = [...timesByFlow]
    .toSorted(([, a], [, b]) => burstsIn(b) - burstsIn(a))
    .map(([flow, timesMs]) => ({ flow, intervalMs: intervalOf(timesMs, observed) }));
  const frequent = all.filter((one) => !isRare(one));
  if (frequent.length === 0) return { flows: [all[0]?.flow ?? 'calls'], intervalMs: all[0]?.intervalMs ?? null };
  const intervalMs = Math.max(...frequent.map((one) => one.intervalMs ?? 0));
  return { flows: frequent.map(({ flow }) => flow).toSorted(), intervalMs };
}
