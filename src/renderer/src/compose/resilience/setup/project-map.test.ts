import { expect, test } from 'vitest';
import { overlaps } from '../../../shared/features/topology/geometry.ts';
import { boxOf } from '../../../shared/features/topology/layout.ts';
import { layOutMap, linksOf } from './project-map.ts';

const node = (name: string, service: string, ...needs: string[]) =>
  ({ node: name, service: { service, dependsOn: needs.map((other) => ({ service: other })) } }) as never;
const NODES = [node('web-1', 'web', 'mail'), node('web-2', 'web'), ...['db', 'db2', 'mail'].map((id) => node(id, id))];
const TRAFFIC = [
  { from: '(outside)', to: 'web-1', requestsPerS: 1 },
  { from: 'web-1', to: 'db', requestsPerS: 0 },
  { from: 'web-2', to: 'db', requestsPerS: 2 },
  { from: 'web-2', to: 'db2', requestsPerS: 0 },
];

test('only a request reaches a link, and a dependency without traffic is shown too', () => {
  expect(linksOf(NODES, TRAFFIC, ['web → db2:5432'])).toEqual([
    { from: 'web', to: 'db', reach: 'background' },
    { from: 'web', to: 'db2', reach: 'reached' },
    { from: 'web', to: 'mail', reach: 'unreached' },
  ]);
});

test('callers come first, and no two services overlap', () => {
  const { placed } = layOutMap(['db', 'db2', 'mail', 'web'], linksOf(NODES, TRAFFIC, []));
  expect(placed.toSorted((a, b) => a.x - b.x)[0]?.id).toBe('web');
  expect(placed.filter((a) => placed.some((b) => a !== b && overlaps(boxOf(a), boxOf(b))))).toEqual([]);
});
