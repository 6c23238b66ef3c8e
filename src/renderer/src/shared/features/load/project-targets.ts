/** Targets of a load test while a Compose project is open: its published ports. */
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { Draft } from './draft.ts';

export type PortTarget = { url: string; label: string };

/** One target per published TCP port. The label includes the container port if a service has several. */
export function portTargets(nodes: readonly Pick<NodeSnapshot, 'node' | 'service'>[]): PortTarget[] {
  return nodes.flatMap(({ node, service }) => {
    const ports = (service?.ports ?? []).filter(({ protocol }) => protocol === 'tcp');
    return ports.map(({ container, host }) => ({
      url: `http://localhost:${host}/`,
      label: `${ports.length === 1 ? node : `${node} ${container}`}: localhost:${host}`,
    }));
  });
}

/**
 * Points a draft at the project's first published port, unless it already has an HTTP target. Task and record targets
 * do not exist in a Compose project.
 */
export function fitToProject(draft: Draft, targets: readonly PortTarget[]): Draft {
  if (draft.target === 'http') return draft;
  return { ...draft, target: 'http', url: targets[0]?.url ?? draft.url };
}
