/**
 * Helpers for taking over a running cluster after its panel process was killed. The desired state is saved before it is
 * acted on, but the journal is written slightly later. The journal may therefore lack its last events, and actions that
 * were in progress are unfinished.
 */
import type { ClusterSnapshot, NodeSnapshot } from '../../shared/state/cluster-snapshot.ts';
import { desiredNode, type DesiredCluster } from './desired.ts';
import type { JournalBody } from '../../shared/state/journal.ts';

/** Reconstructs the events lost in a crash. Appending them makes the snapshot list exactly the desired nodes. */
export function missingEvents(desired: DesiredCluster, nodes: readonly NodeSnapshot[]): JournalBody[] {
  const observed = new Set(nodes.map(({ node }) => node));
  const missing = desired.nodes.filter(({ node }) => !observed.has(node));
  const gone = nodes.filter(({ node }) => desiredNode(desired, node) === undefined);
  return [
    ...missing.map(({ node, role }): JournalBody => ({ type: 'node-wanted', node, role, by: 'supervisor' })),
    ...gone.map(({ node }): JournalBody => ({ type: 'node-removed', node })),
  ];
}

/**
 * Whether a built-in cluster may still be running while the snapshot shows a Compose project. When the user opens a
 * project, the cluster keeps running until the project is up.
 */
export const mayClusterStillRun = ({ project, phase, startFailure }: ClusterSnapshot): boolean =>
  project !== null && (phase === 'starting' || startFailure !== null);

/** Whether the previous panel, which exited at `untilMs`, launched the node but never saw it become ready. */
export function wasLaunchIncomplete(
  { engineState, launchedAtMs, readyTookMs }: NodeSnapshot,
  untilMs: number,
): boolean {
  const isLaunching = engineState === 'launched' || engineState === 'running';
  return isLaunching && readyTookMs === null && launchedAtMs !== null && launchedAtMs < untilMs;
}

/** Whether all desired nodes are up. Ignores nodes that are meant to be down or are draining. */
export function isComplete(desired: DesiredCluster, nodes: readonly NodeSnapshot[]): boolean {
  const observed = new Map(nodes.map((node) => [node.node, node]));
  return desired.nodes.every(({ node, intent, heldDown }) => {
    const snapshot = observed.get(node);
    const isUp = snapshot?.state === 'ready' || snapshot?.state === 'standby';
    return isUp || intent !== 'running' || heldDown || snapshot?.leaving === true;
  });
}
