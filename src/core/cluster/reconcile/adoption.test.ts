import { describe, expect, test } from 'vitest';
import { isComplete, missingEvents, wasLaunchIncomplete } from './adoption.ts';
import type { NodeSnapshot } from '../../shared/state/cluster-snapshot.ts';
import { initialDesired, withSpawned, withIntent } from './desired.ts';
import { newNodeSnapshot } from '../../shared/state/reduce-node.ts';

const desired = initialDesired({ worker: 2, datanode: 0 });
const READY: Partial<NodeSnapshot> = { state: 'ready', engineState: 'running', launchedAtMs: 10, readyTookMs: 5 };

function picturesOf(but: Record<string, Partial<NodeSnapshot>> = {}): NodeSnapshot[] {
  return desired.nodes.map(({ node, role }) => ({ ...newNodeSnapshot(node, role, 0), ...READY, ...but[node] }));
}

describe('events missing from the journal', () => {
  test('are none if the snapshot matches the desired state', () => {
    expect(missingEvents(desired, picturesOf())).toEqual([]);
  });

  test('add unknown nodes, and remove nodes that are no longer desired', () => {
    const { desired: more } = withSpawned(desired, 'worker', 1);
    expect(missingEvents(more, picturesOf())).toEqual([
      { type: 'node-wanted', node: 'worker-3', role: 'worker', by: 'supervisor' },
    ]);
    const fewer = { ...desired, nodes: desired.nodes.filter(({ node }) => node !== 'worker-2') };
    expect(missingEvents(fewer, picturesOf())).toEqual([{ type: 'node-removed', node: 'worker-2' }]);
  });
});

test.each<[string, Partial<NodeSnapshot>, boolean]>([
  ['launched, and no more is known', { engineState: 'launched', readyTookMs: null }, true],
  ['started, but never ready', { readyTookMs: null }, true],
  ['it was ready', {}, false],
  ['it has exited', { engineState: 'exited', readyTookMs: null }, false],
  ['it was never launched', { engineState: 'none', launchedAtMs: null, readyTookMs: null }, false],
  ['launched by this panel', { engineState: 'launched', launchedAtMs: 30, readyTookMs: null }, false],
])('detects a launch that the previous panel left incomplete: %s', (_, change, is) => {
  const [node] = picturesOf({ master: change });
  expect(node && wasLaunchIncomplete(node, 20)).toBe(is);
});

describe('a cluster is complete', () => {
  test('when all desired nodes are up', () => {
    expect(isComplete(desired, picturesOf())).toBe(true);
    expect(isComplete(desired, picturesOf({ 'worker-2': { state: 'standby' } }))).toBe(true);
    expect(isComplete(desired, picturesOf({ 'worker-2': { state: 'suspect' } }))).toBe(false);
    expect(isComplete(desired, picturesOf().slice(0, -1))).toBe(false);
  });

  test('without the nodes that are killed or draining', () => {
    const drains: Partial<NodeSnapshot> = { state: 'draining', leaving: true };
    expect(isComplete(desired, picturesOf({ 'worker-2': drains }))).toBe(true);
    expect(isComplete(withIntent(desired, 'worker-2', 'killed'), picturesOf({ 'worker-2': { state: 'dead' } }))).toBe(
      true,
    );
  });
});
