/**
 * Lays out a Compose project in columns, with callers to the left of the services they call. A replicated store is
 * placed as one block regardless of its members' roles, so that a failover does not move any node.
 */
import { familyOf, layersOf } from '#core/shared/services/layers.ts';
import { OUTSIDE } from '#core/shared/services/traffic.ts';
import { edgeName } from '#core/shared/faults/fault-rules.ts';
import { withFewCrossings } from './column-order.ts';
import { alignColumns, hubsOf } from './dense-layout.ts';
import { boundsOf, inflate, type Box, type Size } from './geometry.ts';
import { boxOf, CARD, CLIENT_CARD, layoutOf, STORE_TITLE_HEIGHT } from './layout.ts';
import type { Layout, Placed, StoreFrame } from './layout.ts';
import type { Link, Pair } from './links.ts';
import { areaInGraphPixels } from './viewport.ts';

export type ServiceNode = { node: string; service: string };
/**
 * The members of a replicated store. `data` members hold data. `monitors`, such as Sentinels, only watch the data
 * members.
 */
export type StoreNodes = { store: string; data: string[]; monitors: string[] };

export type ProjectGraph = {
  nodes: readonly ServiceNode[];
  links: readonly Link[];
  /** Pairs of services from Compose's `depends_on`. They determine the columns until there is traffic. */
  dependencies: readonly Pair[];
  stores: readonly StoreNodes[];
};

/**
 * A unit of the layout: either one node, or a replicated store. A store's monitors, such as Sentinels, are placed in a
 * second column. Blocks of the same `family`, such as the replicas of a service, stay adjacent.
 */
type Block = { id: string; family: string; store: string | null; nodes: string[]; monitors: string[] };

/**
 * Sizes in pixels. `gap` is the usual space between columns, which holds the edge labels, and between the cards of a
 * column. Services beyond `columnCardsMax` at the same call depth continue in another column.
 */
type Style = { cardHeight: number; gap: Size; columnCardsMax: number };
const ROOMY: Style = { cardHeight: CARD.height, gap: { width: 136, height: 28 }, columnCardsMax: 8 };
const DENSE: Style = { cardHeight: 42, gap: { width: 136, height: 10 }, columnCardsMax: 13 };
/** A project with more nodes than this is laid out densely. */
const ROOMY_NODES_MAX = 14;
/** Columns move this close together before the graph has to be panned. A short label still fits between them. */
const GAP_WIDTH_MIN = 100;
const GAP_MAX: Size = { width: 280, height: 116 };
const GAP_STEP = 4;
/**
 * Space reserved to the right of a column, in pixels, for edges that connect two nodes of that column, such as
 * replication edges.
 */
const ARCS_WIDTH = 148;
const FRAME_PADDING = 16;
const MARGIN = 28;
/**
 * Widths in pixels, used to widen a card for a long name. `character` is the width of one character of enlarged text.
 * `surroundings` is the width of everything on the card except the name.
 */
const NAME = { character: 9.4, surroundings: 48 };
const CARD_WIDTH_MAX = 300;

function blocksOf({ nodes, links, stores }: ProjectGraph): Block[] {
  const exists = (member: string): boolean => nodes.some(({ node }) => node === member);
  const storeBlocks = stores.flatMap(({ store, data, monitors }): Block[] => {
    const block = { store, nodes: data.filter(exists), monitors: monitors.filter(exists) };
    const [id] = [...block.nodes, ...block.monitors];
    return id === undefined ? [] : [{ ...block, id, family: id }];
  });
  const members = new Set(storeBlocks.flatMap(nodesIn));
  const outside = links.some(({ from, to }) => from === OUTSIDE || to === OUTSIDE);
  const singles = [...nodes, ...(outside ? [{ node: OUTSIDE, service: OUTSIDE }] : [])]
    .filter(({ node }) => !members.has(node))
    .map(({ node, service }) => ({ id: node, family: familyOf(service), store: null, nodes: [node], monitors: [] }));
  return [...singles, ...storeBlocks];
}

const nodesIn = ({ nodes, monitors }: Block): string[] => [...nodes, ...monitors];
const rowsOf = ({ nodes, monitors }: Block): number => Math.max(nodes.length, monitors.length);

/**
 * Returns the distinct caller and callee pairs among the blocks (single nodes or whole stores). Replication links are
 * ignored, because their direction changes at a failover.
 */
function callsBetween(blocks: readonly Block[], links: readonly Link[]): Pair[] {
  const blockOf = new Map(blocks.flatMap((block) => nodesIn(block).map((node) => [node, block.id] as const)));
  const pairs = links.flatMap((link) => {
    const [from, to] = [blockOf.get(link.from), blockOf.get(link.to)];
    return link.kind === 'replication' || from === undefined || to === undefined || from === to ? [] : [{ from, to }];
  });
  return [...new Map(pairs.map((pair) => [edgeName(pair), pair])).values()];
}

/**
 * Returns each block's layer (its depth in the call graph), by block ID. Layer numbers may be negative and need not be
 * consecutive.
 */
function layersOfBlocks(graph: ProjectGraph, blocks: readonly Block[], calls: readonly Pair[]): Map<string, number> {
  const services = new Map(graph.nodes.map(({ node, service }) => [node, service]));
  const serviceOf = (node: string): string => services.get(node) ?? OUTSIDE;
  const serviceCalls = calls.map(({ from, to }) => ({ from: serviceOf(from), to: serviceOf(to) }));
  const storeServices = blocks.filter(({ store }) => store !== null).map((block) => nodesIn(block).map(serviceOf));
  const byService = layersOf([...services.values()], [...serviceCalls, ...graph.dependencies], storeServices);
  const layers = new Map(blocks.map(({ id }) => [id, byService.get(serviceOf(id)) ?? 0]));
  const layerOf = (id: string): number => layers.get(id) ?? 0;
  for (const [family, members] of Map.groupBy(blocks, ({ family }) => family)) {
    const ids = members.map(({ id }) => id);
    const calleeLayers = calls.filter(({ from }) => ids.includes(from)).map(({ to }) => layerOf(to));
    const callerLayers = calls.filter(({ to }) => ids.includes(to)).map(({ from }) => layerOf(from));
    const hasCallees = calleeLayers.length > 0;
    const beforeCallees = Math.min(...calleeLayers) - 1;
    if (family === OUTSIDE) {
      // The `OUTSIDE` card represents everything outside the project. Place it to the left of the services that it
      // calls. If it calls none, place it to the right of its callers.
      layers.set(OUTSIDE, hasCallees ? beforeCallees : Math.max(...callerLayers) + 1);
    } else if (hasCallees && callerLayers.length === 0) {
      // Move services without callers, such as a queue's consumers, next to their callees, to shorten their edges.
      for (const id of ids) layers.set(id, Math.max(layerOf(id), beforeCallees));
    }
  }
  return layers;
}

/** What does not depend on the area. `calls` excludes those to hubs. */
type Plan = Pick<Layout, 'isDense' | 'hubs'> & {
  columns: Block[][];
  calls: Pair[];
  links: readonly Link[];
  style: Style;
};

function planOf(graph: ProjectGraph): Plan {
  const isDense = graph.nodes.length > ROOMY_NODES_MAX;
  const style = isDense ? DENSE : ROOMY;
  const blocks = blocksOf(graph);
  const allCalls = callsBetween(blocks, graph.links);
  const hubs = hubsOf(isDense ? allCalls : []);
  // A replicated store keeps its edges, which show where the leader is.
  for (const { id, store } of blocks) if (store !== null || id === OUTSIDE) hubs.delete(id);
  const calls = allCalls.filter(({ to }) => !hubs.has(to));
  const layers = layersOfBlocks(graph, blocks, calls);
  const layerOf = (id: string): number => layers.get(id) ?? 0;
  // A hub goes left of most of its callers, where there is room, so that its edges are short when they are shown.
  for (const [hub, callers] of hubs)
    layers.set(hub, (callers.map(layerOf).sort((a, b) => a - b)[Math.floor(callers.length / 2)] ?? 0) - 1);
  const byLayer = [...Map.groupBy(blocks, ({ id }) => layerOf(id))].sort(([a], [b]) => a - b);
  const ordered = withFewCrossings(
    byLayer.map(([, layer]) => layer),
    calls,
  ).map((layer) => layer.toSorted((a, b) => Number(hubs.has(a.id)) - Number(hubs.has(b.id))));
  const links = graph.links.filter(({ to }) => !hubs.has(to));
  return { isDense, hubs, columns: wrapped(ordered, style), calls, links, style };
}

function wrapped(ordered: readonly Block[][], { columnCardsMax }: Style): Block[][] {
  return ordered.flatMap((layer) => {
    const columns: Block[][] = [];
    // Starts at Infinity, so that the first block opens a column.
    let rows = Infinity;
    for (const block of layer) {
      rows += rowsOf(block);
      if (rows > columnCardsMax) {
        columns.push([]);
        rows = rowsOf(block);
      }
      columns.at(-1)?.push(block);
    }
    return columns;
  });
}

function widthFor(nodes: readonly string[]): number {
  if (nodes.every((node) => node === OUTSIDE)) return CLIENT_CARD.width;
  const longest = Math.max(...nodes.map(({ length }) => length));
  return Math.min(CARD_WIDTH_MAX, Math.max(CARD.width, Math.ceil(longest * NAME.character + NAME.surroundings)));
}

/**
 * Places a column with its left side at `left`, centred on y = 0. In the result, `right` is the right side of the
 * column's cards and frames. `arcsRight` also includes the space for edges between nodes of this column.
 */
function placeColumn(column: readonly Block[], left: number, gap: number, { links, style: { cardHeight } }: Plan) {
  const width = widthFor(column.flatMap(nodesIn));
  // Vertical distance between the centres of two neighbouring cards.
  const pitch = cardHeight + gap;
  const framing = ({ store }: Block) =>
    store === null ? { above: 0, below: 0 } : { above: STORE_TITLE_HEIGHT + 12, below: FRAME_PADDING };
  const heightOf = (block: Block): number => rowsOf(block) * pitch + framing(block).above + framing(block).below;
  const stack = (nodes: readonly string[], x: number, middle: number, hasArcsLeft = false): Placed[] =>
    nodes.map((id, index) => {
      const centre = { x, y: middle + (index - (nodes.length - 1) / 2) * pitch };
      if (id === OUTSIDE) return { kind: 'client', id, ...centre, ...CLIENT_CARD, height: cardHeight };
      return { kind: 'node', id, role: 'service', ...centre, width, height: cardHeight, hasArcsLeft };
    });
  const placed: Placed[] = [];
  const stores: StoreFrame[] = [];
  let top = (gap - column.reduce((sum, block) => sum + heightOf(block), 0)) / 2;
  for (const block of column) {
    const cardsHeight = rowsOf(block) * pitch - gap;
    const middle = top + framing(block).above + cardsHeight / 2;
    placed.push(...stack(block.nodes, left + width / 2, middle));
    // Place a store's monitors, such as Sentinels, in a second stack to the right of its data nodes. Edges within
    // either stack are drawn in the space between the two stacks.
    placed.push(...stack(block.monitors, left + width * 1.5 + ARCS_WIDTH, middle, true));
    if (block.store !== null) {
      const right = left + width + ARCS_WIDTH + (block.monitors.length > 0 ? width + FRAME_PADDING : 0);
      const bottom = middle + cardsHeight / 2 + FRAME_PADDING;
      stores.push({ store: block.store, box: { left: left - FRAME_PADDING, right, top, bottom } });
    }
    top += heightOf(block);
  }
  const inColumn = column.flatMap(({ nodes }) => nodes);
  const hasArcs = links.some(({ from, to }) => inColumn.includes(from) && inColumn.includes(to));
  const right = Math.max(left + width, ...stores.map(({ box }) => box.right));
  return { placed, stores, right, arcsRight: hasArcs ? left + width + ARCS_WIDTH : right };
}

function placeColumns(plan: Plan, gap: Size): Layout {
  const { isDense, hubs, calls, style } = plan;
  const extents: Box[] = [{ left: 0, right: 0, top: 0, bottom: 0 }];
  let left = 0;
  const columns = plan.columns.map((blocks) => {
    const column = placeColumn(blocks, left, gap.height, plan);
    extents.push({ left, right: column.arcsRight, top: 0, bottom: 0 });
    left = column.right + gap.width;
    return column;
  });
  if (isDense) alignColumns(columns, calls, hubs, style.cardHeight + gap.height);
  const placed = columns.flatMap((column) => column.placed);
  const stores = columns.flatMap((column) => column.stores);
  const bounds = boundsOf([...extents, ...placed.map(boxOf), ...stores.map(({ box }) => box)]);
  return layoutOf({ flow: 'right', placed, stores, box: inflate(bounds, MARGIN), isDense, hubs });
}

/** Lays the project out, with gaps that are widened or narrowed to fill `area`. */
export function layOutProject(graph: ProjectGraph, area: Size): Layout {
  const plan = planOf(graph);
  const { columns, style } = plan;
  const { box } = placeColumns(plan, style.gap);
  const room = areaInGraphPixels(box, area);
  // Distribute the unused or missing space evenly among the gaps, in multiples of `GAP_STEP`.
  const adjusted = (side: keyof Size, used: number, gapCount: number, min: number): number => {
    const sparePerGap = Math.round(room[side] - used) / Math.max(1, gapCount);
    return Math.max(min, Math.min(GAP_MAX[side], style.gap[side] + Math.floor(sparePerGap / GAP_STEP) * GAP_STEP));
  };
  const rows = Math.max(0, ...columns.map((column) => column.reduce((sum, block) => sum + rowsOf(block), 0)));
  return placeColumns(plan, {
    width: adjusted('width', box.right - box.left, columns.length - 1, GAP_WIDTH_MIN),
    height: adjusted('height', box.bottom - box.top, rows - 1, style.gap.height),
  });
}
