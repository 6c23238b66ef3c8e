/** Builds the "What happened?" diagram of a node's failure from its recorded events. */
import { formatMs } from '#core/shared/format.ts';
import { ofType, type NodeFailure, type ShardRecovery } from '#core/shared/sequence/node-failure.ts';
import { lanesOf, type Lane, type Sequence, type Step } from '#core/shared/sequence/sequence.ts';
import { t } from '../messages/i18n.ts';
import { formatTimestamp } from '../../shared/ui/format-clock.ts';
import { detectionSpans, detectionSteps, startOf } from './detection-steps.ts';
import { RUNTIME_LANE } from './failure-steps.ts';
import { repairSteps, type RepairSettings } from './repair-steps.ts';
import { retrySteps } from './retry-steps.ts';

export type FailureContext = RepairSettings & {
  /** The name of the runtime that runs the nodes, such as Docker. */
  runtime: string;
  /**
   * `shards` has the recovery of each shard that the failed datanode held. `followed` is the one shard whose transfer
   * is drawn.
   */
  shards: readonly ShardRecovery[];
  followed: ShardRecovery | undefined;
};

export function failureSequence(failure: NodeFailure, context: FailureContext): Sequence {
  const steps = [...detectionSteps(failure, context.runtime), ...consequenceSteps(failure, context)];
  return {
    title: t('outage.title', { node: failure.node }),
    zeroMs: startOf(failure),
    lanes: lanesFor(steps, failure, context.runtime),
    steps,
    spans: detectionSpans(failure),
    legend: { fault: t('sequence.legend.fault') },
  };
}

/** Task retries if a worker failed (its monitor is the master), or shard repairs if a datanode did. */
function consequenceSteps(failure: NodeFailure, { shards, followed, ...settings }: FailureContext): Step[] {
  const { monitor } = failure;
  if (monitor === 'master') return retrySteps({ ...failure, monitor });
  return monitor === null || followed === undefined
    ? []
    : repairSteps({ ...failure, monitor }, shards, followed, settings);
}

/**
 * Returns the diagram's lanes in order: the runtime, the failed node, its monitor (master or headnode), then other
 * nodes as they appear. Lanes without steps are omitted.
 */
function lanesFor(steps: readonly Step[], { node, monitor }: NodeFailure, runtime: string): Lane[] {
  const used = new Set(steps.flatMap(lanesOf));
  return [...new Set([RUNTIME_LANE, node, monitor ?? node, ...used])]
    .filter((id) => used.has(id))
    .map((id) => (id === RUNTIME_LANE ? { id, title: runtime, kind: 'client' } : { id, title: id, kind: 'node' }));
}

/** Returns a one-line summary of when the failure began, and how long its detection and repair took. */
export function summarizeFailure(failure: NodeFailure, shards: readonly ShardRecovery[]): string {
  const startMs = startOf(failure);
  const [death] = ofType(failure.ownEvents, 'member-dead');
  const finishesMs = shards.flatMap(({ finish }) => finish?.atMs ?? []);
  const parts = [t('outage.summary.began', { at: formatTimestamp(startMs, true) })];
  if (death !== undefined) parts.push(t('outage.summary.dead', { took: formatMs(death.atMs - startMs) }));
  if (finishesMs.length < shards.length)
    parts.push(t('outage.replaced', { done: finishesMs.length, count: shards.length }));
  else if (shards.length > 0)
    parts.push(t('outage.summary.repaired', { took: formatMs(Math.max(...finishesMs) - startMs) }));
  return parts.join(' · ');
}
