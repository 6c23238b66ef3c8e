import { describe, expect, test } from 'vitest';
import { edgeName } from '#core/shared/faults/fault-rules.ts';
import { routeEdges } from './edge-routing.ts';
import { contains, inflate, pointAt, pointsAlong } from './geometry.ts';
import { clusterLayout, linksIn, numbered, projectLayout, SHOP } from './graph.testing.ts';
import { boxOf, type Layout } from './layout.ts';
import { clusterLinks, hiddenLinks, type Link } from './links.ts';
import { positionOf, trackFinder } from './motion-draw.ts';

const small = clusterLayout(2, 2);
const names = (layout: Layout, active: string): string[] => clusterLinks(layout, linksIn(active)).map(edgeName);

describe('the links of a cluster', () => {
  test('an idle cluster links each monitor to its members, and the clients to the monitors', () => {
    expect(clusterLinks(small, []).map(edgeName)).toEqual([
      'master→worker-1',
      'master→worker-2',
      'headnode→datanode-1',
      'headnode→datanode-2',
      'client→master',
      'client→headnode',
    ]);
  });

  test('traffic in the reverse direction uses the existing link', () => {
    const found = names(small, 'datanode-1>datanode-2 datanode-2>datanode-1 worker-1>master');
    expect(found.slice(6)).toEqual(['datanode-1→datanode-2']);
  });

  test('a removed node has no links', () => {
    expect(names(small, 'master>worker-9')).not.toContain('master→worker-9');
  });

  test('a group has one link for all its members', () => {
    const found = names(clusterLayout(62, 2), 'master>worker-40');
    expect(found.filter((name) => name.startsWith('master→'))).toEqual(
      [0, 1, 2].map((group) => `master→worker:${group}`),
    );
  });

  test('the links between datanodes are hidden by default only if there are many', () => {
    const folded = (count: number): number => {
      const nodes = numbered('datanode', count).map(({ node }) => node);
      const pairs = nodes.flatMap((from) => nodes.map((to) => ({ from, to })));
      return hiddenLinks(clusterLinks(clusterLayout(1, count), pairs), { hubs: new Map() }).length;
    };
    expect([folded(6), folded(7)]).toEqual([0, 21]);
  });
});

/** The edges that run through a card. */
function collisions(layout: Layout, links: readonly Link[]): string[] {
  return routeEdges(layout, links).flatMap(({ id, curve }) =>
    layout.placed
      .filter((element) => pointsAlong(curve).some((point) => contains(boxOf(element), point)))
      .map((element) => `${id} crosses ${element.id}`),
  );
}

describe('routing', () => {
  test.each([
    [3, 1],
    [3, 4],
    [6, 5],
    [13, 9],
    [36, 20],
    [500, 100],
  ])('no edge crosses a card with %i workers and %i datanodes', (workers, datanodes) => {
    const layout = clusterLayout(workers, datanodes);
    const reads = numbered('datanode', datanodes).map(({ node }) => ({ from: 'master', to: node }));
    expect(collisions(layout, clusterLinks(layout, reads))).toEqual([]);
  });

  test('an edge that skips columns passes between their cards', () => {
    const links = [...SHOP, ...linksIn('visitors>store web>queue')];
    expect(collisions(projectLayout(links), links)).toEqual([]);
  });

  test('an edge runs from the caller to the callee, and edges to one card end at different points', () => {
    const layout = projectLayout(SHOP);
    const edges = routeEdges(layout, SHOP);
    const cardsNear = (curve: (typeof edges)[number]['curve'], position: number): string[] =>
      layout.placed.filter((card) => contains(inflate(boxOf(card), 10), pointAt(curve, position))).map(({ id }) => id);
    for (const { from, to, curve } of edges) expect([cardsNear(curve, 0), cardsNear(curve, 1)]).toEqual([[from], [to]]);
    const ends = edges.filter(({ to }) => to === 'queue').map(({ curve }) => pointAt(curve, 1).y);
    expect(new Set(ends).size).toBe(2);
  });
});

describe('the position of a particle', () => {
  const edges = routeEdges(small, clusterLinks(small, []));
  const trackOf = trackFinder(small, edges);
  const request = { from: 'master', to: 'worker-1', startMs: 1_000, endMs: 1_200 };
  const [start, end] = [0, 1].map((position) => edges[0] && pointAt(edges[0].curve, position));

  test('a request follows its edge', () => {
    expect([positionOf(trackOf, request, 1_000), positionOf(trackOf, request, 1_200)]).toEqual([start, end]);
  });

  test('a response follows the same edge in reverse', () => {
    const response = { ...request, from: 'worker-1', to: 'master' };
    expect([positionOf(trackOf, response, 1_000), positionOf(trackOf, response, 1_200)]).toEqual([end, start]);
  });

  test('it has none before it leaves, or without an edge', () => {
    expect(positionOf(trackOf, request, 999)).toBeNull();
    expect(positionOf(trackOf, { ...request, to: 'worker-9' }, 1_100)).toBeNull();
  });
});
