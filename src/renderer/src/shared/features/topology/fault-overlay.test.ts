import { expect, test } from 'vitest';
import type { ActiveFault, FaultSpec } from '#core/shared/faults/fault.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { faultOverlayOf } from './fault-overlay.ts';
import { clusterLayout, projectLayout, SHOP } from './graph.testing.ts';
import type { Layout } from './layout.ts';
import { clusterLinks, type Link } from './links.ts';

const forMs = 30_000;
const delay = (from: string, to: string[] | 'all'): FaultSpec => ({
  kind: 'link',
  from: [from],
  to,
  bothWays: true,
  delayMs: 200,
  forMs,
});
const partition = (sideA: string[], sideB: string[], oneWay = false): FaultSpec => ({
  kind: 'partition',
  sideA,
  sideB,
  oneWay,
  forMs,
});

function overlayOf(spec: FaultSpec, layout: Layout, links: readonly Link[], dead = '') {
  const nodes = layout.placed.flatMap((element) => {
    if (element.kind !== 'node') return [];
    const states =
      element.id === dead ? { state: 'dead', engineState: 'exited' } : { state: 'ready', engineState: 'running' };
    return { node: element.id, role: element.role, ...states } as NodeSnapshot;
  });
  const { marks, affected, badges } = faultOverlayOf([{ spec } as ActiveFault], nodes, layout, links);
  return {
    marks: [...marks.keys()],
    affected: [...affected].sort(),
    badges: badges.map(({ node, text }) => `${node}: ${text}`).sort(),
  };
}

const inShop = (spec: FaultSpec, dead?: string) => overlayOf(spec, projectLayout(SHOP), SHOP, dead);

test('a delay to all marks the existing edges, badges the node, and affects only the path to it', () => {
  expect(inShop(delay('store', 'all'))).toEqual({
    marks: ['api→store'],
    affected: ['api→store', 'visitors→web', 'web→api'],
    badges: ['store: +200 ms to all'],
  });
});

test('a fault on one edge needs a badge only if that edge is not drawn', () => {
  expect(inShop(delay('api', ['store']))).toMatchObject({ marks: ['api→store'], badges: [] });
  expect(inShop(delay('web', ['store']))).toEqual({ marks: [], affected: [], badges: ['web: +200 ms to store'] });
  expect(inShop(partition(['web'], ['store'])).badges).toEqual(['web: cut from store']);
});

test('a partition badges its smaller side', () => {
  const others = ['api', 'packer', 'visitors', 'web'];
  expect(inShop(partition(others, ['queue', 'store'])).badges).toEqual(['queue: partitioned', 'store: partitioned']);
  expect(inShop(partition(['store'], [...others, 'queue'])).badges).toEqual(['store: isolated']);
  expect(inShop(partition(['store'], others, true)).badges).toEqual(['store: outgoing blocked']);
  expect(inShop(partition(others, ['store'], true)).badges).toEqual(['store: incoming blocked']);
});

test('a dead node has no marks and no badge', () => {
  expect(inShop(delay('store', 'all'), 'store')).toEqual({ marks: [], affected: [], badges: [] });
  expect(inShop(delay('api', 'all'), 'store').marks).toEqual(['web→api', 'api→queue']);
});

test('isolating a datanode affects no worker', () => {
  const layout = clusterLayout(2, 2);
  const spec = partition(['datanode-1'], ['master', 'headnode', 'datanode-2']);
  expect(overlayOf(spec, layout, clusterLinks(layout, []))).toEqual({
    marks: ['headnode→datanode-1'],
    affected: ['client→headnode', 'headnode→datanode-1'],
    badges: ['datanode-1: isolated'],
  });
});

test('a paused node affects the edges upstream of it', () => {
  expect(inShop({ kind: 'pause', nodes: ['web'], forMs })).toEqual({
    marks: [],
    affected: ['visitors→web'],
    badges: [],
  });
});
