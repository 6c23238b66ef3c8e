/**
 * Inverts the phi accrual failure detector's formula to compute how long a node can stay silent before it is suspected
 * (φ reaches `thresholdRoute`), and before it is probed to confirm its death (φ reaches `thresholdDead`).
 */
import { phi, silenceUntil } from '#containers/cluster/algorithms/phi-accrual.ts';
import type { DetectorParameters, Suspicion } from '#protocol/stream.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { monitorOf } from '#core/shared/state/node-names.ts';
import { beatsOf, detectorOf, sampledAtMsOf, suspicionOf } from '../../shared/stores/samples-store.ts';
import { missedBeats } from './beat-scale.ts';

type Deadline = {
  threshold: number;
  /** The acceptable heartbeat pause, which is added to the mean heartbeat interval. */
  pauseMs: number;
  /** Current suspicion level. */
  phi: number;
  /** Time without a heartbeat after which φ reaches the threshold. */
  afterMs: number;
  /** Time left until φ reaches the threshold; 0 once it has. */
  leftMs: number;
};

export type Countdown = { silentMs: number; meanMs: number; sigmaMs: number; suspect: Deadline; dead: Deadline };

type Thresholds = Pick<DetectorParameters, 'thresholdRoute' | 'thresholdDead' | 'pauseMs'>;

/** Computes a node's suspect and dead deadlines. */
export function countdownOf(suspicion: Suspicion, parameters: Thresholds): Countdown {
  const { meanMs, sigmaMs, lastBeatAgoMs: silentMs } = suspicion;
  const deadline = (threshold: number, pauseMs: number, earliestMs = 0): Deadline => {
    const afterMs = Math.max(earliestMs, silenceUntil(threshold, meanMs + pauseMs, sigmaMs));
    return {
      threshold,
      pauseMs,
      phi: phi(silentMs, meanMs + pauseMs, sigmaMs),
      afterMs,
      leftMs: Math.max(0, afterMs - silentMs),
    };
  };
  const suspect = deadline(parameters.thresholdRoute, 0);
  // Only a suspect is probed.
  const dead = deadline(parameters.thresholdDead, parameters.pauseMs, suspect.afterMs);
  return { silentMs, meanMs, sigmaMs, suspect, dead };
}

/** Whether the next heartbeat is later than its normal variation explains. */
export const isOverdue = ({ silentMs, meanMs, sigmaMs }: Countdown): boolean => silentMs > meanMs + sigmaMs;

/**
 * Returns the failure detector parameters of the node's monitor (master or headnode), or undefined until that monitor
 * has reported them.
 */
export function parametersOf({ role }: Pick<NodeSnapshot, 'role'>): DetectorParameters | undefined {
  const monitor = monitorOf(role);
  return monitor === null ? undefined : detectorOf(monitor);
}

/**
 * Returns a node's deadlines as of its monitor's last sample, or undefined if there is none or the node is dead. The
 * sample's age is not silence: a busy or idle window gets samples seconds late, with the heartbeats of that time.
 */
export function latestCountdown(node: Pick<NodeSnapshot, 'node' | 'role' | 'state'>): Countdown | undefined {
  const suspicion = suspicionOf(node.node);
  const parameters = parametersOf(node);
  if (suspicion === undefined || parameters === undefined || node.state === 'dead') return undefined;
  return countdownOf(suspicion, parameters);
}

/** How many heartbeats a node has missed in the minute before its monitor's last sample; undefined if unknown. */
export function missedBy(
  node: Pick<NodeSnapshot, 'node' | 'role' | 'state' | 'sinceMs' | 'external'>,
): number | undefined {
  const monitor = monitorOf(node.role);
  const nowMs = monitor === null ? undefined : sampledAtMsOf(monitor);
  const intervalMs = parametersOf(node)?.heartbeatIntervalMs;
  if (nowMs === undefined || intervalMs === undefined || node.external !== undefined) return undefined;
  const beats = [...beatsOf(node.node)];
  if (beats.length > 0) return missedBeats(beats, intervalMs, nowMs);
  // Its last heartbeat is older than the history.
  return node.state === 'dead' ? missedBeats([{ atMs: node.sinceMs, intervalMs }], intervalMs, nowMs) : undefined;
}
