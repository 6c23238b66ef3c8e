/** Implements the node operations of `OpenSystem` (kill, respawn, pause, logs, faults) for the built-in cluster. */
import type { Actor } from '#core/shared/state/journal.ts';
import { containerName } from '../../shared/engine/engine-names.ts';
import { clusterFaultSite } from '../faults/cluster-fault-site.ts';
import { clusterResidue } from '../faults/cluster-residue.ts';
import { verifyCleanup } from '../../shared/faults/verify-cleanup.ts';
import type { OpenSystem, SystemServices } from '../../shared/system/open-system.ts';
import type { Clusters } from './clusters.ts';
import { endNodes, pauseAll, removeNodes, respawnNodes } from './node-requests.ts';
import type { SampleHub } from '../../shared/system/samples.ts';

export function clusterSystem(
  clusters: Clusters,
  { samples, ...services }: SystemServices & { samples: SampleHub },
): OpenSystem {
  const { journal } = services;
  const requestBy = (actor: Actor) => ({ session: clusters.session, journal, actor });
  return {
    kill: async (nodes, by) => endNodes(requestBy(by), nodes, 'killed'),
    respawn: async (nodes, by) => respawnNodes(requestBy(by), nodes),
    remove: async (nodes, by) => removeNodes(requestBy(by), nodes),
    pause: async (isPaused, by) => pauseAll(requestBy(by), isPaused),
    container(node) {
      const { session } = clusters;
      const ref = session.ref(node);
      return { engine: session.engine.hosts?.of(ref)?.engine ?? session.engine, id: containerName(ref) };
    },
    logs(node, options) {
      const { session } = clusters;
      return session.engine.logs(session.ref(node), options);
    },
    running() {
      const { phase, nodes } = journal.snapshot();
      if (phase !== 'starting' && phase !== 'running') return null;
      try {
        const { session } = clusters;
        return nodes
          .filter(({ engineState }) => engineState === 'running')
          .map(({ node }) => {
            const ref = session.ref(node);
            return { key: `${ref.run}/${node}`, node, stats: (signal) => session.engine.stats(ref, signal) };
          });
        // `clusters.session` and `session.ref` throw if the cluster is stopping or a node has been removed.
      } catch {
        return null;
      }
    },
    faultSite: (fault, by) =>
      clusterFaultSite(fault, {
        ...services,
        ...requestBy(by),
        beats: samples.heartbeats,
        nodes: journal.snapshot().nodes,
      }),
    async verifyCleanup() {
      const { session } = clusters;
      return verifyCleanup(journal, () => clusterResidue(session, journal));
    },
  };
}
