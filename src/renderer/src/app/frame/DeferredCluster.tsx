/**
 * Gives its children each cluster update only after the browser has painted it elsewhere. The inspector and the
 * timeline use it, so that rendering them does not delay a change on the page, such as a killed node on the graph.
 */
import { useEffect, useState, type ReactNode } from 'react';
import { createStore } from 'zustand/vanilla';
import { ClusterSource, clusterStore } from '../../shared/stores/cluster-store.ts';

export function DeferredCluster({ children }: { children: ReactNode }) {
  const [deferred] = useState(() => createStore(clusterStore.getState));
  useEffect(() => {
    const catchUp = (): void => deferred.setState(clusterStore.getState(), true);
    catchUp();
    // Runs `catchUp` after the next paint. A timer set inside an animation frame fires once that frame has been
    // painted.
    const afterPaint = (): void => void requestAnimationFrame(() => setTimeout(catchUp));
    // Update immediately while the window is hidden, because it then gets no animation frames.
    return clusterStore.subscribe(() => (document.hidden ? catchUp() : afterPaint()));
  }, [deferred]);
  return <ClusterSource value={deferred}>{children}</ClusterSource>;
}
