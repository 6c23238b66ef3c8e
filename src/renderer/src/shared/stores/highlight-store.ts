/** The hops of the selected trace, which the graph highlights. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';

export type HighlightedHop = { from: string; to: string };

const highlightStore = createStore<{ hops: readonly HighlightedHop[] }>(() => ({ hops: [] }));

/** Highlights `hops` until the returned function is called. */
export function highlightHops(hops: readonly HighlightedHop[]): () => void {
  highlightStore.setState({ hops });
  return () => {
    if (highlightStore.getState().hops === hops) highlightStore.setState({ hops: [] });
  };
}

export const useHighlightedHops = (): readonly HighlightedHop[] => useStore(highlightStore, ({ hops }) => hops);
