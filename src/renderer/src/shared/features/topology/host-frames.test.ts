import { expect, test } from 'vitest';
import { AREA } from './graph.testing.ts';
import { byHost, hostFrames } from './host-frames.ts';
import { assignSlots, layOutCluster, type LaneNode } from './cluster-layout.ts';

const hosts = new Map([
  ['worker-1', 'home'],
  ['worker-2', 'lab2'],
  ['worker-3', 'home'],
  ['datanode-1', 'lab2'],
]);
const nodes: LaneNode[] = [
  { node: 'master', role: 'master' },
  { node: 'worker-1', role: 'worker' },
  { node: 'worker-2', role: 'worker' },
  { node: 'worker-3', role: 'worker' },
  { node: 'datanode-1', role: 'datanode' },
];

test('the nodes of a host are adjacent, in a frame for each lane, and no two frames touch', () => {
  const known = nodes.map((node) => ({ ...node, host: hosts.get(node.node) ?? '' }));
  const frames = hostFrames(layOutCluster(byHost(known, 'home'), new Map(), AREA).placed, hosts);
  expect(frames.map(({ host, role, nodes: framed }) => [host, role, framed])).toEqual([
    ['home', 'worker', ['worker-1', 'worker-3']],
    ['lab2', 'worker', ['worker-2']],
    ['lab2', 'datanode', ['datanode-1']],
  ]);
  const [home, lab] = frames;
  expect((home?.left ?? 0) + (home?.width ?? 0)).toBeLessThan(lab?.left ?? 0);
});

test('in a grouped lane, each group has the nodes of one host and its own frame', () => {
  const many = Array.from({ length: 60 }, (_, at) => ({
    node: `worker-${at + 1}`,
    role: 'worker' as const,
    host: at % 2 === 0 ? 'home' : 'lab2',
  }));
  const slots = assignSlots(new Map(), many);
  const hostOf = new Map(many.map(({ node, host }) => [node, host]));
  const frames = hostFrames(layOutCluster(many, slots, AREA).placed, hostOf);
  expect(frames.map(({ host, nodes: { length } }) => [host, length])).toEqual([
    ['home', 25],
    ['lab2', 25],
    ['home', 5],
    ['lab2', 5],
  ]);
  for (const { host, nodes: framed } of frames)
    expect(new Set(framed.map((node) => hostOf.get(node)))).toEqual(new Set([host]));

  const moved = many.map((node) => (node.node === 'worker-1' ? { ...node, host: 'lab2' } : node));
  expect(assignSlots(slots, moved).get('worker-1')).toBeGreaterThan(25);
});

test('a cluster on one host has no frames', () => {
  expect(hostFrames(layOutCluster(nodes, new Map(), AREA).placed, new Map())).toEqual([]);
});
