import { afterEach, expect, test } from 'vitest';
import { clearSelection, pruneSelection, selectEdge, selectionStore, selectNodes } from './selection-store.ts';

afterEach(clearSelection);

test('a removed node is deselected, and the others stay selected', () => {
  selectNodes(['master', 'worker-4']);
  pruneSelection((node) => node === 'master');
  expect(selectionStore.getState().nodes).toEqual(['master']);
});

test('a selected edge stays selected when nodes are removed', () => {
  selectEdge('client', 'master');
  pruneSelection(() => false);
  expect(selectionStore.getState().edge).toEqual({ from: 'client', to: 'master' });
});
