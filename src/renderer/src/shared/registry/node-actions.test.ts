import { expect, test } from 'vitest';
import { EMPTY_SNAPSHOT, type NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { reduce } from '#core/shared/state/reducer.ts';
import type { JournalBody } from '#core/shared/state/journal.ts';
import { NODE_ACTIONS, availableActions } from './node-actions.ts';

const launched = (node: string, role: 'master' | 'worker' | 'datanode'): JournalBody[] => [
  { type: 'node-wanted', node, role, by: 'user' },
  { type: 'node-launched', node, role },
  { type: 'node-started', node, atMs: 1 },
];

function nodesAfter(bodies: readonly JournalBody[]): NodeSnapshot[] {
  const events = bodies.map((body, at) => ({ seq: at + 1, hlc: '', atMs: at, body }));
  return events.reduce(reduce, EMPTY_SNAPSHOT).nodes;
}

const offered = (nodes: readonly NodeSnapshot[]): Record<string, string[]> =>
  Object.fromEntries(availableActions(nodes).map(({ action, nodes: on }) => [action.id, on]));

test('each action is offered for exactly the selected nodes that it applies to', () => {
  const nodes = nodesAfter([
    ...launched('master', 'master'),
    ...launched('worker-1', 'worker'),
    ...launched('worker-2', 'worker'),
    ...launched('datanode-1', 'datanode'),
    { type: 'node-exited', node: 'worker-2', cause: 'killed', exitCode: 137, atMs: 9 },
  ]);
  expect(offered(nodes)).toMatchObject({
    respawn: ['worker-2'],
    kill: ['master', 'worker-1', 'datanode-1'],
    pause: ['master', 'worker-1', 'datanode-1'],
    'slow-disk': ['master', 'datanode-1'],
    'hold-down': ['master'],
    remove: ['worker-1', 'worker-2', 'datanode-1'],
  });
  expect(offered(nodes.filter(({ node }) => node === 'worker-1'))).not.toHaveProperty('respawn');
});

test('external programs have no actions', () => {
  const externals = nodesAfter(launched('worker-1', 'worker')).map((node) => ({
    ...node,
    external: 'webhook' as const,
  }));
  expect(availableActions(externals)).toEqual([]);
});

test('no two actions share an id or a shortcut', () => {
  const ids = NODE_ACTIONS.map(({ id }) => id);
  const shortcuts = NODE_ACTIONS.flatMap(({ shortcut }) => shortcut ?? []);
  expect(new Set(ids).size).toBe(ids.length);
  expect(new Set(shortcuts).size).toBe(shortcuts.length);
});
