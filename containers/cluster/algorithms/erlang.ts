/**
 * Capacity planning with the M/M/n queue (Erlang 1917). The mean wait is corrected for non-exponential service times
 * (Allen and Cunneen). Response times use the measured service time distribution, because an exponential model would
 * predict a long tail even for constant service times.
 */

/**
 * The measured distribution of service times: the mean, the squared coefficient of variation (`cv2`), and a histogram
 * (`parts`) of durations with the fraction of requests that took each.
 */
export type ServiceShape = { meanMs: number; cv2: number; parts: readonly (readonly [ms: number, share: number])[] };

/** Largest acceptable fraction of responses that are slower than the latency threshold. */
const LATE_RATIO_MAX = 0.05;
/** If at most this fraction of arrivals has to queue, adding servers no longer improves response times. */
const WAITING_RATIO_MIN = 0.01;
/** The largest server count that `serversNeeded` tries or returns. */
const SERVERS_MAX = 5_000;

/**
 * Erlang C formula: the probability that an arrival has to queue, or 1 under overload. `load` is the offered load:
 * arrivals per second × mean service time in seconds.
 */
export function erlangC(servers: number, load: number): number {
  if (load <= 0) return 0;
  if (load >= servers) return 1;
  // Compute Erlang B with its recurrence, because the closed form overflows.
  let blocked = 1;
  for (let n = 1; n <= servers; n++) blocked = (load * blocked) / (n + load * blocked);
  return blocked / (1 - (load / servers) * (1 - blocked));
}

/** Returns the fraction of requests whose service time alone, without any queueing, exceeds `thresholdMs`. */
export function lateWithoutQueueing({ parts }: ServiceShape, thresholdMs: number): number {
  let late = 0;
  // Index the pair instead of destructuring it. Destructuring allocates an iterator, which dominates the run time here.
  for (const part of parts) if (part[0] > thresholdMs) late += part[1];
  return late;
}

/** Fraction of response times (wait plus service) above the threshold, with `servers` servers at `ratePerS`. */
export function lateRatio(ratePerS: number, service: ServiceShape, servers: number, thresholdMs: number): number {
  const load = (ratePerS * service.meanMs) / 1_000;
  if (load >= servers) return 1;
  const waitProbability = erlangC(servers, load);
  // The wait in the queue is exponentially distributed. Its rate is the spare capacity (service rate minus arrival
  // rate), corrected for the variability of service times (Allen-Cunneen).
  const drainPerMs = ((servers / service.meanMs - ratePerS / 1_000) * 2) / (1 + service.cv2);
  let late = 0;
  for (const part of service.parts) {
    const spareMs = thresholdMs - part[0];
    late += part[1] * (spareMs < 0 ? 1 : waitProbability * Math.exp(-drainPerMs * spareMs));
  }
  return late;
}

function isEnough(ratePerS: number, service: ServiceShape, servers: number, thresholdMs: number): boolean {
  return (
    lateRatio(ratePerS, service, servers, thresholdMs) <= LATE_RATIO_MAX ||
    erlangC(servers, (ratePerS * service.meanMs) / 1_000) <= WAITING_RATIO_MIN
  );
}

/**
 * Returns the smallest number of servers with which 95 % of responses are within the threshold, or at most 1 % of
 * requests have to queue. Returns null if more than 5 % of requests exceed the threshold even without queueing.
 */
export function serversNeeded(ratePerS: number, service: ServiceShape, thresholdMs: number): number | null {
  if (lateWithoutQueueing(service, thresholdMs) > LATE_RATIO_MAX) return null;
  const load = (ratePerS * service.meanMs) / 1_000;
  for (let servers = Math.max(1, Math.floor(load)); servers <= SERVERS_MAX; servers++) {
    if (isEnough(ratePerS, service, servers, thresholdMs)) return servers;
  }
  return SERVERS_MAX;
}

/**
 * Returns the highest arrival rate per second that `servers` servers can handle within the threshold, accurate to 1 %.
 * Returns 0 if the threshold cannot be met at any rate.
 */
export function rateSustained(service: ServiceShape, servers: number, thresholdMs: number): number {
  if (lateWithoutQueueing(service, thresholdMs) > LATE_RATIO_MAX || !(service.meanMs > 0)) return 0;
  let low = 0;
  let high = (servers * 1_000) / service.meanMs;
  while (high - low > high / 100) {
    const middle = (low + high) / 2;
    if (isEnough(middle, service, servers, thresholdMs)) low = middle;
    else high = middle;
  }
  return low;
}
