/** Types and helpers shared by the modules that build the steps of the "What happened?" diagram. */
import { briefMs } from '#core/shared/format.ts';
import type { FailureEvent, NodeFailure } from '#core/shared/sequence/node-failure.ts';
import { t } from '../messages/i18n.ts';
import { formatTimestamp } from '../../shared/ui/format-clock.ts';

/**
 * ID of the diagram lane for the container runtime. It cannot collide with a node's lane, because no node can have this
 * name.
 */
export const RUNTIME_LANE = '(runtime)';

/**
 * A failure of a node that the master or headnode monitors. Every worker and datanode is monitored once it has joined
 * the cluster.
 */
export type MonitoredFailure = NodeFailure & { monitor: string };

/** Minimum journal delay worth showing. This is the time from an event until the journal records it. */
const DELAY_SHOWN_MS = 5;

/**
 * Returns a step's time and the details to show with it: the time of day, and the delay until the journal recorded the
 * event.
 */
export function timesOf({ atMs, recordedAtMs }: FailureEvent, ...more: string[]): { atMs: number; details: string[] } {
  const delayMs = recordedAtMs - atMs;
  const delay = delayMs < DELAY_SHOWN_MS ? [] : [t('outage.recorded-later', { delay: briefMs(delayMs) })];
  return { atMs, details: [formatTimestamp(atMs, true), ...more, ...delay] };
}
