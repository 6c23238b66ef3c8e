import { expect, test } from 'vitest';
import { textVariants, type LabelLine } from './edge-label.ts';
import { routeEdges } from './edge-routing.ts';
import { boxAt, overlaps } from './geometry.ts';
import { clusterLayout, linksIn, projectLayout, SHOP } from './graph.testing.ts';
import { labelSpaceOf, placeLabels } from './label-placement.ts';
import { boxOf, type Layout } from './layout.ts';
import { clusterLinks, touches, type Link } from './links.ts';

const lines = (...texts: string[]): LabelLine[] => texts.map((text) => ({ text, tone: 'plain' }));

/** Labels every link with `texts`, and checks that no label covers another label or a card. */
function labelled(layout: Layout, links: readonly Link[], texts: string[], urgent?: string) {
  const edges = routeEdges(layout, links);
  const variants = textVariants(lines(...texts), 1);
  const requests = edges.map((edge) => ({ edge, variants, priority: edge.id === urgent ? 1 : 0 }));
  const labels = placeLabels(requests, labelSpaceOf(layout, edges));
  const boxes = [...layout.placed.map(boxOf), ...labels.map(({ centre, label }) => boxAt(centre, label))];
  expect(boxes.filter((box, index) => boxes.slice(0, index).some((other) => overlaps(box, other)))).toEqual([]);
  return new Map(labels.map(({ edge, label }) => [edge.id, label.lines.map(({ text }) => text)]));
}

test('every edge of the shop has room for a fault and its latency change', () => {
  const texts = ['+200 ms', '12.2 → 218 ms'];
  expect([...labelled(projectLayout(SHOP), SHOP, texts).values()]).toEqual(SHOP.map(() => texts));
});

test('a long text is wrapped to fit between two columns', () => {
  const labels = labelled(projectLayout(SHOP), SHOP, ['100 % of connections refused']);
  expect(labels.get('api→store')).toEqual(['100 % of', 'connections', 'refused']);
});

test.each(['master', 'headnode', 'datanode-2'])(
  'in the default cluster, a delay of %s fits on all its edges',
  (node) => {
    const layout = clusterLayout(3, 4);
    const all = clusterLinks(
      layout,
      linksIn('master>datanode-1 master>datanode-2 master>datanode-3 master>datanode-4'),
    );
    const links = all.filter((link) => touches(link, [node]));
    expect(labelled(layout, links, ['+200 ms', '46.3 → 467 ms']).size).toBe(links.length);
  },
);

test('in a crowded graph labels are shortened or left out, but a high-priority label stays complete', () => {
  const [callers, callees] = ['web shop admin gate', 'db cache queue store'].map((names) => names.split(' '));
  const links = linksIn((callers ?? []).flatMap((from) => (callees ?? []).map((to) => `${from}>${to}`)).join(' '));
  const texts = ['120 req/s', '5.0 pushed/s', 'p50 3.12 ms'];
  const labels = labelled(projectLayout(links), links, texts, 'gate→store');
  expect(labels.get('gate→store')).toEqual(texts);
  expect([...labels.values()].filter((shown) => shown.length === texts.length).length).toBeLessThan(links.length);
});

test('with 500 workers, most groups keep their rate', () => {
  const layout = clusterLayout(500, 0);
  expect(labelled(layout, clusterLinks(layout, []), ['100 tasks/s']).size).toBeGreaterThan(15);
});
