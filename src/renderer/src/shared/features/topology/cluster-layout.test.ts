import { describe, expect, test } from 'vitest';
import { assignSlots, cellOf, layOutCluster } from './cluster-layout.ts';
import { encloses, inflate, overlaps, type Box, type Size } from './geometry.ts';
import { AREA, clusterLayout, clusterNodes, numbered } from './graph.testing.ts';
import { boxOf } from './layout.ts';
import { fitBox, textScaleAt, type Viewport } from './viewport.ts';

describe('slots', () => {
  test('a lane fills from slot 0 and each lane has its own slots', () => {
    const slots = assignSlots(new Map(), clusterNodes(2, 2));
    expect([slots.get('worker-1'), slots.get('worker-2'), slots.get('datanode-1')]).toEqual([0, 1, 0]);
  });

  test('a removed node frees its slot for the next one; the others keep theirs', () => {
    const before = assignSlots(new Map(), numbered('worker', 3));
    const after = assignSlots(before, [
      { node: 'worker-1', role: 'worker' },
      { node: 'worker-3', role: 'worker' },
      { node: 'worker-4', role: 'worker' },
    ]);
    expect(Object.fromEntries(after)).toEqual({ 'worker-1': 0, 'worker-3': 2, 'worker-4': 1 });
  });
});

describe('cells', () => {
  test('a row is in order from left to right, around its centre', () => {
    expect([0, 1, 2, 3].map((at) => cellOf(at, 4, 9).column)).toEqual([-1.5, -0.5, 0.5, 1.5]);
  });

  test('odd rows hold one item fewer, and lie between the columns of the row before', () => {
    expect(cellOf(8, 30, 9)).toEqual({ row: 0, column: 4 });
    expect(cellOf(9, 30, 9)).toEqual({ row: 1, column: -3.5 });
    expect(cellOf(17, 30, 9).row).toBe(2);
    expect(Number.isInteger(cellOf(9, 12, 9).column)).toBe(false);
  });

  test('no two items share a cell', () => {
    const cells = new Set(Array.from({ length: 100 }, (_, at) => JSON.stringify(cellOf(at, 100, 9))));
    expect(cells.size).toBe(100);
  });
});

describe('layout', () => {
  test('nodes are in order of their numbers', () => {
    const nodes = clusterNodes(6, 4);
    const { elementOf } = layOutCluster(nodes, assignSlots(new Map(), nodes), AREA);
    for (const role of ['worker', 'datanode'] as const) {
      const xs = numbered(role, role === 'worker' ? 6 : 4).map(({ node }) => elementOf.get(node)?.x ?? NaN);
      expect(xs).toEqual(xs.toSorted((a, b) => a - b));
    }
  });

  test('workers are above the master, datanodes below the headnode', () => {
    const nodes = clusterNodes(12, 12);
    const { elementOf } = layOutCluster(nodes, assignSlots(new Map(), nodes), AREA);
    const y = (node: string): number => elementOf.get(node)?.y ?? NaN;
    expect(y('worker-12')).toBeLessThan(y('worker-1'));
    expect(y('worker-1')).toBeLessThan(y('master'));
    expect(y('master')).toBeLessThan(y('headnode'));
    expect(y('headnode')).toBeLessThan(y('datanode-1'));
    expect(y('datanode-1')).toBeLessThan(y('datanode-12'));
  });

  test('a thousand workers become groups of 25, every worker in exactly one', () => {
    const nodes = clusterNodes(1_000, 3);
    const { placed, elementOf } = layOutCluster(nodes, assignSlots(new Map(), nodes), AREA);
    const groups = placed.filter((element) => element.kind === 'group');
    expect(groups).toHaveLength(40);
    expect(groups.flatMap((group) => group.members)).toHaveLength(1_000);
    expect(elementOf.get('worker-26')?.id).toBe('worker:1');
    expect(placed.filter((element) => element.kind === 'node')).toHaveLength(5);
  });

  test.each([1, 3, 7, 13, 14, 36, 37, 500])(
    'with %i workers and as many datanodes, no two elements overlap',
    (count) => {
      const nodes = clusterNodes(count, count);
      const boxes = layOutCluster(nodes, assignSlots(new Map(), nodes), AREA).placed.map(boxOf);
      expect(boxes.filter((box, index) => boxes.slice(0, index).some((other) => overlaps(box, other)))).toEqual([]);
    },
  );

  test('everything lies inside the box', () => {
    const nodes = clusterNodes(60, 14);
    const { placed, box } = layOutCluster(nodes, assignSlots(new Map(), nodes), AREA);
    for (const { x, y } of placed) {
      expect(x).toBeGreaterThan(box.left);
      expect(x).toBeLessThan(box.right);
      expect(y).toBeGreaterThan(box.top);
      expect(y).toBeLessThan(box.bottom);
    }
  });
});

/** The graph's area at 1280 × 720 with the tour's banner and the inspector. */
const SMALLEST = { width: 808, height: 444 };

function isInView(box: Box, { x, y, zoom }: Viewport, { width, height }: Size): boolean {
  const view = { left: -x / zoom, top: -y / zoom, right: (width - x) / zoom, bottom: (height - y) / zoom };
  return encloses(inflate(view, 1), box);
}

test.each([1, 4, 6, 9, 30, 500])('with %i workers in the smallest area, text measures at least 11 px', (workers) => {
  const { zoom } = fitBox(clusterLayout(workers, 4, SMALLEST).box, SMALLEST);
  expect(12 * textScaleAt(zoom) * zoom).toBeGreaterThanOrEqual(11);
});

test.each([1, 4, 6, 9])('%i workers wrap so that they fit the smallest area', (workers) => {
  const { box } = clusterLayout(workers, 4, SMALLEST);
  expect(isInView(box, fitBox(box, SMALLEST), SMALLEST)).toBe(true);
});

test('a graph that does not fit is panned to the element in focus', () => {
  const { box, placed } = clusterLayout(30, 12, SMALLEST);
  const cards = placed.map(boxOf);
  expect(cards.every((card) => isInView(card, fitBox(box, SMALLEST), SMALLEST))).toBe(false);
  expect(cards.every((card) => isInView(card, fitBox(box, SMALLEST, card), SMALLEST))).toBe(true);
});

test('the graph is stretched in a wide area, and nothing leaves its box', () => {
  const narrow = clusterLayout(3, 4, { width: 800, height: 900 });
  const wide = clusterLayout(3, 4, { width: 1_840, height: 880 });
  expect(wide.box.right).toBeGreaterThan(1.3 * narrow.box.right);
  expect(wide.box.right).toBeGreaterThan(Math.max(...wide.placed.map(({ x }) => x)));
  expect(wide.elementOf.get('master')?.x).toBe(0);
});
