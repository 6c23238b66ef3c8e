/**
 * Graph shortcuts: arrows move the focus, Enter selects, Shift+Enter adds, E selects the focused node's next edge, K
 * kills, R respawns, F opens the fault menu, A selects all.
 */
import type { KeyboardEvent } from 'react';
import { selectRole } from '../../actions.ts';
import { NODE_ACTIONS, availableActions } from '../../registry/node-actions.ts';
import { clusterStore } from '../../stores/cluster-store.ts';
import { selectEdge, selectionStore, selectNodes, toggleNode } from '../../stores/selection-store.ts';
import { openActionMenu } from '../../parts/ActionMenu.tsx';
import { isDialogOver } from '../../parts/dialog-keys.ts';
import { acceptsFaults, touches } from './links.ts';
import { directionOf, neighbour, type ArrowDirection } from './spatial-navigation.ts';
import type { Topology } from './use-topology.ts';
import { fireAndForget } from '../../event-handlers.ts';

/** The ID of the node or group that has the keyboard focus. Focusable elements carry their ID in `data-walk`. */
const focusedElement = (): string | null => {
  const { activeElement } = document;
  return activeElement instanceof HTMLElement ? (activeElement.dataset['walk'] ?? null) : null;
};

/** The selected nodes, or else the focused one. */
function targetNodes(): readonly string[] {
  const { nodes } = selectionStore.getState();
  const focusedId = focusedElement();
  return nodes.length > 0 ? nodes : focusedId ? [focusedId] : [];
}

/** Applies the action with this shortcut to the selection, or to the focused node. */
function actByKey(key: string): void {
  const targets = targetNodes();
  const { nodes } = clusterStore.getState().snapshot;
  const offers = availableActions(nodes.filter(({ node }) => targets.includes(node)));
  const offer = offers.find(({ action }) => action.shortcut === key);
  if (offer) fireAndForget(offer.action.perform(offer.nodes));
}

/** Opens the action menu of the selected edge or the target nodes, next to the focused element. */
function openMenu({ layout }: Topology): void {
  const { edge } = selectionStore.getState();
  const { left = 0, bottom = 0 } = document.activeElement?.getBoundingClientRect() ?? {};
  const nodes = targetNodes();
  if (edge !== null && acceptsFaults(edge, layout)) openActionMenu(edge, left, bottom);
  else if (edge === null && nodes.length > 0) openActionMenu({ nodes }, left, bottom);
}

/** Selects the next edge of the focused element, including edges that are hidden by default. */
function selectNextEdge({ links }: Topology): void {
  const focusedLinks = links.filter((link) => touches(link, [focusedElement() ?? '']));
  const { edge } = selectionStore.getState();
  const index = focusedLinks.findIndex(({ from, to }) => from === edge?.from && to === edge.to);
  const next = focusedLinks[(index + 1) % focusedLinks.length];
  if (next !== undefined) selectEdge(next.from, next.to);
}

function moveFocus({ layout }: Topology, direction: ArrowDirection): void {
  const elements = layout.placed.filter(({ kind }) => kind !== 'client');
  const points = new Map(elements.map((element) => [element.id, element]));
  const current = focusedElement();
  const first = points.has('master') ? 'master' : elements[0]?.id;
  const next = current === null ? first : neighbour(points, current, direction);
  if (next) document.querySelector<HTMLElement>(`[data-walk="${CSS.escape(next)}"]`)?.focus();
}

const LETTERS: Record<string, (topology: Topology) => void> = {
  f: openMenu,
  e: selectNextEdge,
  a: () => selectRole('all'),
  ...Object.fromEntries(
    NODE_ACTIONS.flatMap(({ shortcut }) => (shortcut ? [[shortcut, () => actByKey(shortcut)]] : [])),
  ),
};

/** Handles a key that is pressed while the focus is in the graph. */
export function handleGraphKey(event: KeyboardEvent, topology: Topology): void {
  if (event.target instanceof HTMLInputElement || event.ctrlKey || event.metaKey || event.altKey) return;
  if (isDialogOver(event.target)) return;
  const focused = topology.layout.elementOf.get(focusedElement() ?? '');
  const direction = directionOf(event.key);
  const act = LETTERS[event.key];
  if (direction) moveFocus(topology, direction);
  else if ((event.key === 'Enter' || event.key === ' ') && focused?.kind === 'node') {
    if (event.shiftKey) toggleNode(focused.id);
    else selectNodes([focused.id]);
  } else if (act) act(topology);
  else return;
  event.preventDefault();
}
