import { describe, expect, test } from 'vitest';
import { textVariants } from './edge-label.ts';
import { routeEdges } from './edge-routing.ts';
import { boxAt, contains, overlaps, pointsAlong } from './geometry.ts';
import { AREA, linksIn, projectLayout, SHOP } from './graph.testing.ts';
import { labelSpaceOf, placeLabels } from './label-placement.ts';
import { hiddenLinks, neighbourhoodOf } from './links.ts';
import { boxOf, type Layout } from './layout.ts';
import { layOutProject } from './project-layout.ts';
import { fitBox, textScaleAt } from './viewport.ts';

/** The names in each column, from left to right and top to bottom. */
const columns = ({ placed }: Layout): string[][] =>
  [...Map.groupBy(placed, ({ x }) => x)]
    .sort(([a], [b]) => a - b)
    .map(([, column]) => column.toSorted((a, b) => a.y - b.y).map(({ id }) => id));

test('callers are left of their callees, and a consumer is next to its queue', () => {
  expect(columns(projectLayout(SHOP)).map((column) => column.toSorted())).toEqual([
    ['visitors'],
    ['web'],
    ['api', 'packer'],
    ['queue', 'store'],
  ]);
});

test('the graph uses the width of its area', () => {
  const { box } = projectLayout(linksIn('web>api api>db'));
  expect((box.right - box.left) * fitBox(box, AREA).zoom).toBeGreaterThan(AREA.width * 0.95);
});

test('services are ordered so that edges do not cross needlessly', () => {
  expect(columns(projectLayout(linksIn('result>db vote>redis worker>db worker>redis')))).toEqual([
    ['result', 'worker', 'vote'],
    ['db', 'redis'],
  ]);
});

test('external callers are on the left, and external servers on the right', () => {
  expect(columns(projectLayout(linksIn('(outside)>web web>db')))).toEqual([['(outside)'], ['web'], ['db']]);
  expect(columns(projectLayout(linksIn('web>(outside)')))).toEqual([['web'], ['(outside)']]);
});

test('a layer with many services continues in further columns', () => {
  const nodes = Array.from({ length: 20 }, (_, index) => ({ node: `worker-${index + 1}`, service: 'worker' }));
  const layout = layOutProject({ nodes, links: [], dependencies: [], stores: [] }, AREA);
  expect(columns(layout).map(({ length }) => length)).toEqual([13, 7]);
});

describe('24 services with a registry and a collector', () => {
  const direct = ['accounts', 'catalog', 'orders', 'reviews', 'recommendations', 'shipping', 'search'];
  const services = [...direct, 'places', 'prices'];
  const links = linksIn(
    [
      '(outside)>gateway search>places search>prices',
      ...direct.map((name) => `gateway>${name}`),
      ...services.filter((name) => name !== 'search').map((name) => `${name}>mongodb-${name}`),
      ...['catalog', 'orders', 'reviews', 'prices'].map((name) => `${name}>memcached-${name}`),
      ...['gateway', ...services].map((name) => `${name}>registry ${name}>collector`),
    ].join(' '),
  );
  const layout = projectLayout(links);
  const hidden = hiddenLinks(links, layout);
  const edges = routeEdges(
    layout,
    links.filter((link) => !hidden.includes(link)),
  );
  const { zoom } = fitBox(layout.box, AREA);

  test('all cards fit a window of 1280 × 720 without overlapping', () => {
    const boxes = layout.placed.map(boxOf);
    expect(boxes).toHaveLength(25);
    expect(boxes.filter((box, index) => boxes.slice(0, index).some((other) => overlaps(box, other)))).toEqual([]);
    expect((layout.box.right - layout.box.left) * zoom).toBeLessThan(AREA.width + 1);
    expect((layout.box.bottom - layout.box.top) * zoom).toBeLessThan(AREA.height + 1);
  });

  test('only the edges to the two hubs are hidden, and a small project has no hubs', () => {
    expect([...new Set(hidden.map(({ to }) => to))]).toEqual(['registry', 'collector']);
    expect(projectLayout(linksIn(direct.map((name) => `${name}>db`).join(' '))).hubs.size).toBe(0);
  });

  test('no two edges cross, and none passes a column', () => {
    expect(edges.filter(({ curve }) => curve.length > 1)).toEqual([]);
    const ends = edges.map(({ id, curve: [[start, , , end]] }) => ({ id, start, end }));
    const crossing = ends.filter((a) =>
      ends.some((b) => a.start.x === b.start.x && (a.start.y - b.start.y) * (a.end.y - b.end.y) < 0),
    );
    expect(crossing.map(({ id }) => id)).toEqual([]);
  });

  test('labels appear only where they cover no other edge', () => {
    const variants = textVariants([{ text: '10 req/s', tone: 'plain' }], textScaleAt(zoom));
    const requests = edges.map((edge) => ({ edge, variants, priority: 0, isOptional: true }));
    const labels = placeLabels(requests, labelSpaceOf(layout, edges));
    const covering = labels.filter(({ edge, centre, label }) =>
      edges.some(
        (other) => other !== edge && pointsAlong(other.curve).some((point) => contains(boxAt(centre, label), point)),
      ),
    );
    expect(covering).toEqual([]);
    expect(labels.length).toBeGreaterThan(4);
  });

  test('a selection touches its callers and callees, including hubs', () => {
    const near = ['search', 'gateway', 'places', 'prices', 'registry', 'collector'];
    expect(neighbourhoodOf(['search'], null, links)).toEqual(new Set(near));
    expect(neighbourhoodOf([], { from: 'search', to: 'places' }, links)).toEqual(new Set(['search', 'places']));
    expect(neighbourhoodOf([], null, links)).toBeNull();
  });
});

describe('a replicated store', () => {
  const store = { store: 'main', data: ['one', 'three', 'two'], monitors: ['watch-1', 'watch-2'] };
  const monitoring = linksIn('watch-1>one watch-1>two watch-2>three watch-2>watch-1 app>watch-1', 'monitoring');
  const before = projectLayout(
    [...monitoring, ...linksIn('app>one'), ...linksIn('one>two one>three', 'replication')],
    [store],
  );

  test('its frame holds its members and nothing else', () => {
    const [frame] = before.stores;
    const inside = before.placed.filter((card) => frame !== undefined && overlaps(frame.box, boxOf(card)));
    expect(inside.map(({ id }) => id)).toEqual([...store.data, ...store.monitors]);
    expect(inside.every((card) => frame !== undefined && contains(frame.box, card))).toBe(true);
    expect(columns(before)).toEqual([['app'], store.data, store.monitors]);
  });

  test('no node moves at a failover, or while there is no leader', () => {
    const after = [...monitoring, ...linksIn('app>one app>two'), ...linksIn('two>one two>three', 'replication')];
    for (const links of [after, monitoring]) {
      const { placed, box } = projectLayout(links, [store]);
      expect({ placed, box }).toEqual({ placed: before.placed, box: before.box });
    }
  });
});
