/** `--in-place`: says what a run may do to the project itself, before it begins. */
import type { ResilienceStart } from '#contract/resilience-schema.ts';
import { serviceOf } from '#core/compose/resilience/recording/recorder.ts';
import { isDown, type ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';

const RESTARTING = ['restarted', 'stop', 'start'];

export function describeInPlace(
  { project, nodes }: ClusterSnapshot,
  { faults }: Pick<ResilienceStart, 'faults'>,
): string {
  const services = [...new Set(nodes.filter((node) => !isDown(node)).map(serviceOf))].sort().join(', ');
  const when = faults.some((fault) => RESTARTING.includes(fault)) ? '' : ' if they do not recover';
  return `Testing ${project?.name} in place. These may be restarted${when}, and lose what they have in memory: ${services}.`;
}
