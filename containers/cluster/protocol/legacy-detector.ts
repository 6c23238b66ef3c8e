import type { DetectorParameters } from '../../shared/protocol/stream.ts';

/**
 * Failure-detector parameters as stored in data version 1. If `thresholdDead` is absent, `threshold` applies to both
 * the suspect and the dead state.
 */
type LegacyParameters = { threshold: number; thresholdDead?: number; deadPauseMs: number };
type OtherFields = Omit<DetectorParameters, 'thresholdRoute' | 'thresholdDead' | 'pauseMs'>;

/** Migrates failure-detector parameters read from the master's or headnode's log. */
export function upgradedDetector(stored: DetectorParameters | (LegacyParameters & OtherFields)): DetectorParameters {
  if (!('threshold' in stored)) return stored;
  const { threshold, thresholdDead = threshold, deadPauseMs, ...rest } = stored;
  return { ...rest, thresholdRoute: threshold, thresholdDead, pauseMs: deadPauseMs };
}
