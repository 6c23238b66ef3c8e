/** The positions of everything in the graph except edges. cluster-layout.ts and project-layout.ts compute them. */
import type { Role } from '#protocol/roles.ts';
import type { OUTSIDE } from '#core/shared/services/traffic.ts';
import type { NodeRole } from '#core/shared/state/node-role.ts';
import { boxAt, type Box, type Point, type Size } from './geometry.ts';

/** The pseudo-node for all clients of the built-in cluster. */
export const CLIENT = 'client';

export const CARD: Size = { width: 184, height: 64 };
export const CLIENT_CARD: Size = { width: 88, height: 64 };

/** An element of the graph with its centre and size. A `group` is a tile that stands for many nodes. */
export type Placed = Point &
  Size &
  // If `hasArcsLeft` is true, edges between nodes of the same column are drawn to the left of the column instead of the
  // right.
  (
    | { kind: 'node'; id: string; role: NodeRole; hasArcsLeft?: boolean }
    | { kind: 'group'; id: string; role: Role; members: string[] }
    | { kind: 'client'; id: typeof CLIENT | typeof OUTSIDE }
  );

/** The frame around the members of a replicated store. Its title takes the top STORE_TITLE_HEIGHT pixels. */
export type StoreFrame = { store: string; box: Box };
export const STORE_TITLE_HEIGHT = 32;

export type Layout = {
  /** The axis along which edges leave and enter nodes: vertical in a cluster, horizontal in a project. */
  flow: 'down' | 'right';
  placed: Placed[];
  /** Whether the project is so large that its cards are low, and labels appear only clear of other edges. */
  isDense: boolean;
  /** The callers of each hub: a service that nearly everything calls, and whose edges are hidden by default. */
  hubs: ReadonlyMap<string, readonly string[]>;
  stores: StoreFrame[];
  box: Box;
  /**
   * Maps a node's name to the element that displays it: its own card, or its group's tile. Also maps each group's ID to
   * its tile.
   */
  elementOf: ReadonlyMap<string, Placed>;
};

export const boxOf = (element: Placed): Box => boxAt(element, element);

/** The nodes that an element stands for. */
export const membersOf = (element: Placed): readonly string[] =>
  element.kind === 'group' ? element.members : [element.id];

/** Adds the `elementOf` lookup map to a layout. */
export function layoutOf(parts: Omit<Layout, 'elementOf'>): Layout {
  const entries = parts.placed.flatMap((element) =>
    [element.id, ...membersOf(element)].map((id) => [id, element] as const),
  );
  return { ...parts, elementOf: new Map(entries) };
}
