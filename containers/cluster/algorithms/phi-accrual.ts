/**
 * Phi-accrual failure detector (Hayashibara et al. 2004), with Akka's logistic approximation of the normal tail. It
 * derives two suspicion levels from one heartbeat history: `phiRoute` decides when to stop sending work to a node, and
 * `phiDead`, which tolerates an extra pause, decides when to suspect that the node is dead.
 *
 * All times are in ms on a monotonic clock, never a wall clock.
 */
import type { DetectorParameters, Suspicion } from '../../shared/protocol/stream.ts';

/**
 * Default detector settings. A threshold of 8 means one false positive in 10^8 heartbeat gaps, if gaps are normally
 * distributed.
 */
export const PHI_DEFAULTS: Omit<DetectorParameters, 'heartbeatIntervalMs'> = {
  windowSize: 100,
  sigmaMinMs: 200,
  pauseMs: 2_000,
  thresholdRoute: 8,
  thresholdDead: 8,
};

/**
 * If the monitor's periodic timer is late by at least this much, the monitor assumes that its own process was paused.
 * The delay is then not counted against the nodes.
 */
export const LOCAL_PAUSE_MS = 1_000;

/** The heartbeat history of one incarnation of a node. */
export type PhiDetector = {
  /** The most recent intervals between heartbeats, oldest first. Holds at most `windowSize` values. */
  gapsMs: number[];
  lastBeatMs: number;
  /** When the last heartbeat or other message arrived from the node. Silence is measured from this time. */
  lastSeenMs: number;
  /** Sequence number of the last accepted heartbeat; 0 before the first one. */
  lastSeq: number;
  meanMs: number;
  sigmaMs: number;
};

/** Creates a detector for a node first seen now. The history is seeded with 0.75 and 1.25 × the heartbeat interval. */
export function createDetector(settings: DetectorParameters, nowMs: number): PhiDetector {
  const { heartbeatIntervalMs } = settings;
  const gapsMs = [0.75 * heartbeatIntervalMs, 1.25 * heartbeatIntervalMs];
  const detector = { gapsMs, lastBeatMs: nowMs, lastSeenMs: nowMs, lastSeq: 0, meanMs: 0, sigmaMs: 0 };
  updateStatistics(detector);
  return detector;
}

/**
 * Records a heartbeat and returns the gap since the previous one (`gapMs` is null for the first). Ignores a heartbeat
 * whose `seq` is not above the last one, and returns null for it. A gap that is long enough for the node to count as
 * dead is left out of the history. It would inflate the expected gap, and the detector would then miss the next outage.
 */
export function recordBeat(
  detector: PhiDetector,
  seq: number,
  nowMs: number,
  settings: DetectorParameters,
): { gapMs: number | null } | null {
  if (seq <= detector.lastSeq) return null;
  const first = detector.lastSeq === 0;
  const gapMs = Math.max(0, nowMs - detector.lastBeatMs);
  // Keep outliers out of the history. `gapMs` is the time since the last heartbeat; other messages from the node do not
  // shorten it.
  const sigmaMs = Math.max(detector.sigmaMs, settings.sigmaMinMs);
  const isTypicalGap = !first && phi(gapMs, detector.meanMs + settings.pauseMs, sigmaMs) < settings.thresholdDead;
  detector.lastSeq = seq;
  detector.lastBeatMs = Math.max(nowMs, detector.lastBeatMs);
  detector.lastSeenMs = Math.max(nowMs, detector.lastSeenMs);
  if (isTypicalGap) {
    detector.gapsMs.push(gapMs);
    while (detector.gapsMs.length > settings.windowSize) detector.gapsMs.shift();
    updateStatistics(detector);
  }
  return { gapMs: first ? null : gapMs };
}

/**
 * Records a message other than a heartbeat, such as a reply or a result. This resets the silence but does not change
 * the history, because only heartbeats arrive at a fixed rate.
 */
export function recordSignOfLife(detector: PhiDetector, nowMs: number): void {
  detector.lastSeenMs = Math.max(nowMs, detector.lastSeenMs);
}

/** Excludes `lateMs` from the node's silence, because the monitor itself was paused for that long. */
export function discountLocalPause(detector: PhiDetector, lateMs: number): void {
  detector.lastBeatMs += lateMs;
  detector.lastSeenMs += lateMs;
}

/**
 * Resets the history after the heartbeat interval changed, because the old gaps no longer apply. The node's next
 * heartbeat still follows the old interval. If the old interval was longer, the extra wait does not count as silence.
 */
export function changeInterval(
  detector: PhiDetector,
  settings: DetectorParameters,
  oldIntervalMs: number,
  nowMs: number,
): void {
  const { heartbeatIntervalMs } = settings;
  if (heartbeatIntervalMs === oldIntervalMs) return;
  detector.gapsMs = [0.75 * heartbeatIntervalMs, 1.25 * heartbeatIntervalMs];
  detector.lastSeenMs = Math.max(detector.lastSeenMs, nowMs) + Math.max(0, oldIntervalMs - heartbeatIntervalMs);
  updateStatistics(detector);
}

/** Returns the node's two suspicion levels. They are always finite, and never decrease while the node is silent. */
export function readPhi(detector: PhiDetector, nowMs: number, settings: DetectorParameters): Omit<Suspicion, 'node'> {
  const lastBeatAgoMs = Math.max(0, nowMs - detector.lastSeenMs);
  const { meanMs } = detector;
  const sigmaMs = Math.max(detector.sigmaMs, settings.sigmaMinMs);
  return {
    phiRoute: phi(lastBeatAgoMs, meanMs, sigmaMs),
    phiDead: phi(lastBeatAgoMs, meanMs + settings.pauseMs, sigmaMs),
    lastBeatAgoMs,
    meanMs,
    sigmaMs,
  };
}

/**
 * Returns −log10 of the probability that a normally distributed heartbeat gap exceeds `silentMs`. It is computed as
 * log(1 + e^x), so that a long silence gives a large number instead of Infinity.
 */
export function phi(silentMs: number, meanMs: number, sigmaMs: number): number {
  const y = (silentMs - meanMs) / sigmaMs;
  const x = y * (1.5976 + 0.070566 * y * y);
  return (x > 0 ? x + Math.log1p(Math.exp(-x)) : Math.log1p(Math.exp(x))) / Math.LN10;
}

/** Returns how many ms of silence it takes for `phi` to reach `threshold`, for countdowns. Bisects to within 0.1 ms. */
export function silenceUntil(threshold: number, meanMs: number, sigmaMs: number): number {
  let low = meanMs - 10 * sigmaMs;
  let high = meanMs + 10 * sigmaMs;
  while (phi(high, meanMs, sigmaMs) < threshold) high += 10 * sigmaMs;
  while (high - low > 0.1) {
    const middle = (low + high) / 2;
    if (phi(middle, meanMs, sigmaMs) < threshold) low = middle;
    else high = middle;
  }
  return Math.max(0, high);
}

/**
 * Whether a node with regular heartbeats reaches the threshold for a probe before the one for suspicion. Only a suspect
 * is probed, so `thresholdDead` and `pauseMs` would then have no effect.
 */
export function isProbeDueFirst(settings: DetectorParameters): boolean {
  const { heartbeatIntervalMs, sigmaMinMs, pauseMs, thresholdRoute, thresholdDead } = settings;
  const suspectedMs = silenceUntil(thresholdRoute, heartbeatIntervalMs, sigmaMinMs);
  return silenceUntil(thresholdDead, heartbeatIntervalMs + pauseMs, sigmaMinMs) < suspectedMs;
}

function updateStatistics(detector: PhiDetector): void {
  const { gapsMs } = detector;
  let sum = 0;
  for (const gap of gapsMs) sum += gap;
  const mean = sum / gapsMs.length;
  let squares = 0;
  for (const gap of gapsMs) squares += (gap - mean) ** 2;
  detector.meanMs = mean;
  detector.sigmaMs = Math.sqrt(squares / gapsMs.length);
}
