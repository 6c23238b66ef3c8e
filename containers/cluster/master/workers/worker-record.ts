/** The balancer's statistics for one worker. Health is tracked separately. */

export class WorkerRecord {
  /** Exponentially weighted moving average of the response time; null before the first response. */
  ewmaMs: number | null = null;
  ewmaAtMs: number;
  /** Peak EWMA: jumps to a higher sample immediately and decays over time. Null before the first response. */
  peakMs: number | null = null;
  peakAtMs: number;
  dispatched = 0;
  /** The worker's current credit in smooth weighted round robin. */
  roundRobinCredit = 0;
  /** Start of the slow-start period. */
  slowStartFromMs: number;
  consecutiveErrors = 0;
  ejections = 0;
  ejectedUntilMs = 0;

  constructor(nowMs: number) {
    this.ewmaAtMs = nowMs;
    this.peakAtMs = nowMs;
    this.slowStartFromMs = nowMs;
  }
}

/**
 * Adds a response time to a worker's averages, which decay with `tauMs`. For a lost task, the response time is the time
 * until the loss. The peak follows Finagle's peak EWMA: it rises immediately and falls slowly.
 */
export function recordResponse(record: WorkerRecord, responseMs: number, nowMs: number, tauMs: number): void {
  const decay = record.ewmaMs === null ? 0 : Math.exp(-(nowMs - record.ewmaAtMs + 1) / tauMs);
  record.ewmaMs = (record.ewmaMs ?? 0) * decay + responseMs * (1 - decay);
  record.ewmaAtMs = nowMs;
  const peakMs = record.peakMs ?? 0;
  if (responseMs > peakMs) record.peakMs = responseMs;
  else {
    const peakDecay = Math.exp(-(nowMs - record.peakAtMs + 1) / tauMs);
    record.peakMs = peakMs * peakDecay + responseMs * (1 - peakDecay);
  }
  record.peakAtMs = nowMs;
}

const WEIGHT_MIN = 0.1;

/**
 * Returns the worker's slow-start weight, which rises linearly from 0.1 to 1 over `windowMs` (as in Envoy with
 * aggression 1).
 */
export function weightOf({ slowStartFromMs }: WorkerRecord, nowMs: number, windowMs: number): number {
  const ageMs = nowMs - slowStartFromMs;
  return ageMs >= windowMs ? 1 : Math.max(WEIGHT_MIN, ageMs / windowMs);
}
