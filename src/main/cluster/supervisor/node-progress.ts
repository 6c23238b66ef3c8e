import { isDeepStrictEqual } from 'node:util';
import type { ProgressState } from '#contract/contract.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { Latest } from '../../shared/latest.ts';

/** Reports the number of ready nodes as progress while the cluster starts. */
export function reportNodeProgress(progress: Latest<ProgressState>, { phase, nodes, project }: ClusterSnapshot): void {
  // Do not overwrite the progress of another step, such as building the image.
  if (progress.value !== null && progress.value.step !== 'nodes') return;
  const ready = nodes.filter((node) => node.state === 'ready' || node.state === 'standby').length;
  const isStarting = phase === 'starting' && project === null;
  const next: ProgressState = isStarting ? { step: 'nodes', done: ready, total: nodes.length } : null;
  if (!isDeepStrictEqual(progress.value, next)) progress.set(next);
}
