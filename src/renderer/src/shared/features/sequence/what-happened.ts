/** Opens and closes "What happened?", the sequence diagram of a node's failure in Orrery's own cluster. */
import { createStore } from 'zustand/vanilla';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';

/**
 * Identifies the failure to show. `atMs` is the time of any event in that failure, or null for the node's latest
 * failure.
 */
export type FailureQuery = { node: string; atMs: number | null };

export const whatHappenedStore = createStore<FailureQuery | null>(() => null);

export const showWhatHappened = (node: string, atMs: number | null = null): void =>
  whatHappenedStore.setState({ node, atMs }, true);

export const closeWhatHappened = (): void => whatHappenedStore.setState(null, true);

/**
 * Whether to offer "What happened?" for a node. It must be dead and one of Orrery's own nodes, because Orrery records
 * heartbeats and exits only for those.
 */
export const hasFailureToExplain = ({
  role,
  state,
  external,
}: Pick<NodeSnapshot, 'role' | 'state' | 'external'>): boolean =>
  role !== 'service' && external === undefined && state === 'dead';
