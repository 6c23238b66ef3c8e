/** The selection, shared by all pages: one or more nodes, an edge, a request or a trace. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';

export type SelectionState = {
  nodes: readonly string[];
  edge: { from: string; to: string } | null;
  /** ID of the selected request, which the user sent from a form such as the calculator. */
  request: string | null;
  /** ID of the selected trace. */
  trace: string | null;
};

const NOTHING: SelectionState = { nodes: [], edge: null, request: null, trace: null };

export const selectionStore = createStore<SelectionState>(() => NOTHING);

export function selectNodes(nodes: readonly string[]): void {
  const current = selectionStore.getState();
  if (!current.edge && !current.request && !current.trace && current.nodes.join(' ') === nodes.join(' ')) return;
  selectionStore.setState({ ...NOTHING, nodes });
}

export function toggleNode(node: string): void {
  const { nodes } = selectionStore.getState();
  selectNodes(nodes.includes(node) ? nodes.filter((id) => id !== node) : [...nodes, node]);
}

/** Deselects nodes that no longer exist. */
export function pruneSelection(exists: (node: string) => boolean): void {
  const { nodes } = selectionStore.getState();
  if (!nodes.every(exists)) selectNodes(nodes.filter(exists));
}

export function selectEdge(from: string, to: string): void {
  selectionStore.setState({ ...NOTHING, edge: { from, to } });
}

export function selectRequest(request: string): void {
  selectionStore.setState({ ...NOTHING, request });
}

export function selectTrace(trace: string): void {
  selectionStore.setState({ ...NOTHING, trace });
}

export function clearSelection(): void {
  selectionStore.setState(NOTHING);
}

export const useSelection = (): SelectionState => useStore(selectionStore);
export const useIsSelected = (node: string): boolean =>
  useStore(selectionStore, (selection) => selection.nodes.includes(node));
