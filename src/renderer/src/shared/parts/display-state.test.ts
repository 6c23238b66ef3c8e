import { expect, test } from 'vitest';
import { EMPTY_SNAPSHOT } from '#core/shared/state/cluster-snapshot.ts';
import { reduce } from '#core/shared/state/reducer.ts';
import type { JournalBody } from '#core/shared/state/journal.ts';
import { isNodeDown, displayStateOf } from './display-state.ts';

const running: JournalBody[] = [
  { type: 'node-wanted', node: 'worker-1', role: 'worker', by: 'user' },
  { type: 'node-launched', node: 'worker-1', role: 'worker' },
  { type: 'node-started', node: 'worker-1', atMs: 1 },
];
const declaredDead = {
  type: 'member-dead',
  node: 'worker-1',
  incarnation: 1,
  cause: 'phi-and-probe',
  phi: 9,
  silentMs: 4_000,
} as const;

test.each([
  ['killed', 'dead', [{ type: 'node-exited', node: 'worker-1', cause: 'killed', exitCode: 137, atMs: 2 }]],
  ['crashed', 'crashed', [{ type: 'node-exited', node: 'worker-1', cause: 'crashed', exitCode: 1, atMs: 2 }]],
  [
    'cut off',
    'unheard',
    [
      { type: 'monitor-event', monitor: 'master', hlc: '', event: { ...declaredDead, type: 'member-ready' } },
      { type: 'monitor-event', monitor: 'master', hlc: '', event: declaredDead },
    ],
  ],
  ['frozen', 'paused', [{ type: 'node-paused', node: 'worker-1', paused: true, atMs: 2 }]],
] satisfies [string, string, JournalBody[]][])(
  'a node that was %s has its own display state',
  (_what, look, bodies) => {
    const events = [...running, ...bodies].map((body, at) => ({ seq: at + 1, hlc: '', atMs: at, body }));
    const [node] = events.reduce(reduce, EMPTY_SNAPSHOT).nodes;
    expect(node && displayStateOf(node)).toBe(look);
    expect(node && isNodeDown(node)).toBe(true);
  },
);

test('a node that ran to completion is not down', () => {
  const done: JournalBody = { type: 'node-exited', node: 'worker-1', cause: 'finished', exitCode: 0, atMs: 2 };
  const [node] = [...running, done]
    .map((body, at) => ({ seq: at + 1, hlc: '', atMs: at, body }))
    .reduce(reduce, EMPTY_SNAPSHOT).nodes;
  expect(node && { look: displayStateOf(node), out: isNodeDown(node) }).toEqual({ look: 'finished', out: false });
});
