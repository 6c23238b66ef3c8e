/** Derives a node's display state from its lifecycle state and exit cause. */
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { NodeState } from '#core/shared/state/journal.ts';
import { HOME_HOST } from '#core/shared/state/node-names.ts';
import { t } from '../messages/i18n.ts';

/**
 * A node's state as the window shows it. `dead` means killed or stopped on request, `crashed` means exited
 * unexpectedly, and `finished` means ran to completion. An `unhealthy` node is failing its health check, and a `paused`
 * node is frozen. An `unheard` node is running, but its failure detector has declared it dead.
 */
export type DisplayState = NodeState | 'crashed' | 'finished' | 'unheard' | 'unhealthy';

export function displayStateOf({ state, engineState, tombstone, trouble }: NodeSnapshot): DisplayState {
  // Show a paused node as paused, even if the failure detector has since declared it dead.
  if (engineState === 'paused') return 'paused';
  if (state === 'suspect' && trouble?.code === 'unhealthy') return 'unhealthy';
  if (state !== 'dead') return state;
  if (engineState === 'running') return 'unheard';
  if (tombstone?.cause === 'finished') return 'finished';
  return tombstone?.cause === 'crashed' || tombstone?.cause === 'out-of-memory' ? 'crashed' : 'dead';
}

/** States in which a node does no work and needs intervention to recover. */
export const DOWN_STATES: ReadonlySet<DisplayState> = new Set(['dead', 'crashed', 'unheard', 'paused']);

/** A standby is as healthy as a ready node; it only gets no work yet. */
export const isNodeUp = ({ state }: NodeSnapshot): boolean => state === 'ready' || state === 'standby';

export const isNodeDown = (node: NodeSnapshot): boolean => DOWN_STATES.has(displayStateOf(node));

/** Returns a host's display name. The local host has no name, so it gets a translated label. */
export const hostName = (host: string): string => (host === HOME_HOST ? t('topology.this-machine') : host);

export const roleName = ({ role, external }: NodeSnapshot): string =>
  t(external === undefined ? `role.${role}` : `external.${external}`);
