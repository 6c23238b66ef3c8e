/**
 * Lays out a cluster from top to bottom: workers, master, headnode, datanodes. The workers and the datanodes each form
 * a horizontal band, called a lane. A lane with many nodes is drawn as tiles, each of which groups several nodes. A
 * node keeps its position (slot) in its tile for as long as it exists.
 */
import type { Role } from '#protocol/roles.ts';
import { boundsOf, inflate, type Point, type Size } from './geometry.ts';
import { FITTED_ZOOM_MIN, stretchIn } from './viewport.ts';
import { boxOf, CARD, CLIENT, CLIENT_CARD, layoutOf, type Layout, type Placed } from './layout.ts';

export const GROUP_SIZE = 25;
/** A lane with more nodes than this is shown as groups. */
const UNGROUPED_MAX = 36;
const ROW_CAPACITY_MIN = 4;
const TILE: Size = { width: 132, height: 148 };
/** Space between the cards or tiles of a lane, in pixels. Edges to the outer rows pass through this space. */
const GAP = { x: 28, y: 36 };
/**
 * Space between the master or headnode and the first row of its workers or datanodes, in pixels. The edge labels are
 * placed in this space.
 */
const LANE_GAP = 80;
const HEADNODE_Y = CARD.height + 24;
/** Minimum distance, in pixels, from the left side of the clients' card to the centre of the master and headnode. */
const CLIENT_DISTANCE = 360;
/** Space reserved below the datanodes for datanode-to-datanode edges, in pixels. */
const PEER_EDGES_HEIGHT = 48;
const MARGIN = 22;

/** A node to lay out. `host` is set only in a multi-host cluster. */
export type LaneNode = { node: string; role: Role; host?: string };
export type Slots = ReadonlyMap<string, number>;

/**
 * Assigns each node a slot, which determines its group and its position in that group. Nodes keep their slots from
 * `before`, and new nodes take the lowest free slot in their lane. A group never mixes nodes of different hosts.
 */
export function assignSlots(before: Slots, nodes: readonly LaneNode[]): Slots {
  const slots = new Map<string, number>();
  for (const lane of Map.groupBy(nodes, ({ role }) => role).values()) {
    const taken = new Set<number>();
    const hostOfGroup = new Map<number, string | undefined>();
    const tryAssign = ({ node, host }: LaneNode, slot: number): boolean => {
      const group = Math.floor(slot / GROUP_SIZE);
      const isGroupOfOtherHost = hostOfGroup.has(group) && hostOfGroup.get(group) !== host;
      if (taken.has(slot) || isGroupOfOtherHost) return false;
      hostOfGroup.set(group, host);
      taken.add(slot);
      slots.set(node, slot);
      return true;
    };
    const byPreviousGroup = Map.groupBy(
      lane,
      ({ node, host }) => `${Math.floor((before.get(node) ?? NaN) / GROUP_SIZE)} ${host}`,
    );
    // First, give nodes their previous slots. If a group's former members are now on different hosts, the host with the
    // most members keeps the group. Otherwise, one node that changed host could evict all the others.
    for (const formerMembers of [...byPreviousGroup.values()].sort((a, b) => b.length - a.length))
      for (const node of formerMembers) {
        const slot = before.get(node.node);
        if (slot !== undefined) tryAssign(node, slot);
      }
    // Each remaining node takes the lowest slot that is free and not in another host's group.
    for (const node of lane) for (let slot = 0; !slots.has(node.node); slot += 1) tryAssign(node, slot);
  }
  return slots;
}

/**
 * Returns the row and column of the item at index `at`, in a centred lane of `count` items. Even rows hold `capacity`
 * items. Odd rows hold one fewer, and are offset by half a column. Column 0 is the centre of the lane.
 */
export function cellOf(at: number, count: number, capacity: number): { row: number; column: number } {
  let row = 0;
  let rowStart = 0;
  let rowSize = capacity;
  while (at >= rowStart + rowSize) {
    rowStart += rowSize;
    row += 1;
    rowSize = row % 2 === 1 ? capacity - 1 : capacity;
  }
  const rowLength = Math.min(rowSize, count - rowStart);
  const firstRowLength = Math.min(capacity, count);
  // Each row is offset from the previous one by half a column. Centring a partly filled row can undo that offset, so
  // restore it with `shift`.
  const shift = (firstRowLength - rowLength + row) % 2 === 0 ? 0 : 0.5;
  return { row, column: at - rowStart - (rowLength - 1) / 2 + shift };
}

/** Returns the length of a full row: the shortest that needs no more rows than the available `width` does. */
function rowCapacity(count: number, size: Size, width: number): number {
  const rowsAt = (capacity: number): number => cellOf(count - 1, count, capacity).row;
  let capacity = Math.max(ROW_CAPACITY_MIN, Math.floor((width - 2 * MARGIN + GAP.x) / (size.width + GAP.x)));
  while (capacity > ROW_CAPACITY_MIN && rowsAt(capacity - 1) === rowsAt(capacity)) capacity -= 1;
  return capacity;
}

type LaneFrame = {
  /** The y coordinate of the master (for the workers' lane) or the headnode (for the datanodes' lane). */
  monitorY: number;
  /** The direction in which rows are added: -1 is up. */
  rowDirection: 1 | -1;
  stretch: number;
  /** The width at which rows wrap, in graph pixels. */
  width: number;
};

function placeLane(nodes: readonly LaneNode[], slots: Slots, frame: LaneFrame): Placed[] {
  const { monitorY, rowDirection, stretch, width } = frame;
  const isGrouped = nodes.length > UNGROUPED_MAX;
  const size = isGrouped ? TILE : CARD;
  const groups = Map.groupBy(nodes, ({ node }) => Math.floor((slots.get(node) ?? 0) / GROUP_SIZE));
  const count = isGrouped ? Math.max(...groups.keys()) + 1 : nodes.length;
  const firstRowDistance = CARD.height / 2 + LANE_GAP + size.height / 2;
  const capacity = rowCapacity(count, size, width);
  const positionAt = (at: number): Point & Size => {
    const { row, column } = cellOf(at, count, capacity);
    const distance = firstRowDistance + row * (size.height + GAP.y);
    return { x: column * (size.width + GAP.x) * stretch, y: monitorY + rowDirection * distance, ...size };
  };
  if (!isGrouped) return nodes.map(({ node, role }, at) => ({ kind: 'node', id: node, role, ...positionAt(at) }));
  return [...groups].map(([group, members]) => {
    const role = members[0]?.role ?? 'worker';
    const id = `${role}:${group}`;
    return { kind: 'group', id, role, members: members.map(({ node }) => node), ...positionAt(group) };
  });
}

/** Lays out the whole cluster with the master at the origin. Lanes wrap or spread out to suit `area`. */
export function layOutCluster(nodes: readonly LaneNode[], slots: Slots, area: Size): Layout {
  const width = area.width / FITTED_ZOOM_MIN;
  return placeCluster(nodes, slots, width, stretchIn(placeCluster(nodes, slots, width, 1).box, area));
}

function placeCluster(nodes: readonly LaneNode[], slots: Slots, width: number, stretch: number): Layout {
  const withRole = (role: Role): LaneNode[] => nodes.filter((node) => node.role === role);
  const monitor = (role: Role, y: number): Placed[] =>
    withRole(role).map(({ node }) => ({ kind: 'node', id: node, role, x: 0, y, ...CARD }));
  const members = [
    ...placeLane(withRole('worker'), slots, { monitorY: 0, rowDirection: -1, stretch, width }),
    ...monitor('master', 0),
    ...monitor('headnode', HEADNODE_Y),
    ...placeLane(withRole('datanode'), slots, { monitorY: HEADNODE_Y, rowDirection: 1, stretch, width }),
  ];
  // Place the clients' card at the far left, away from the edges between the master and the datanodes.
  const left = Math.min(-CLIENT_DISTANCE * stretch, ...members.map((member) => boxOf(member).left));
  const client: Placed = { kind: 'client', id: CLIENT, x: left + CLIENT_CARD.width / 2, y: 0, ...CLIENT_CARD };
  const placed = [...members, client];
  // Reserve the height of one row even for an empty lane, so that its first node does not move the others.
  const laneHeight = CARD.height * 1.5 + LANE_GAP;
  const minimumBox = { left: 0, right: CLIENT_DISTANCE * stretch, top: -laneHeight, bottom: HEADNODE_Y + laneHeight };
  const bounds = inflate(boundsOf([minimumBox, ...placed.map(boxOf)]), MARGIN);
  const box = { ...bounds, bottom: bounds.bottom - MARGIN + PEER_EDGES_HEIGHT };
  return layoutOf({ flow: 'down', placed, stores: [], box, isDense: false, hubs: new Map() });
}
