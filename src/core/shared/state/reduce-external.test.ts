import { expect, test } from 'vitest';
import type { MonitorEvent } from '#protocol/stream.ts';
import { EMPTY_SNAPSHOT } from './cluster-snapshot.ts';
import { reduceAll } from './reducer.ts';
import type { JournalBody, JournalEvent } from './journal.ts';

const bodies = (...all: JournalBody[]): JournalEvent[] =>
  all.map((body, at) => ({ seq: at + 1, hlc: '', atMs: at + 1, body }));
const says = (event: MonitorEvent, monitor: 'master' | 'headnode' = 'master'): JournalBody => ({
  type: 'monitor-event',
  monitor,
  hlc: '',
  event,
});
const shown = (...all: JournalBody[]) =>
  reduceAll(bodies(...all), EMPTY_SNAPSHOT).externals.map(({ node, state, external }) => [node, state, external]);

const node = 'slave-1a2b3c4d';
const joined = says({ type: 'member-joined', node, role: 'worker', incarnation: 5, external: 'webhook' });
const ready = says({ type: 'member-ready', node, incarnation: 5 });
const dead = says({ type: 'member-dead', node, incarnation: 5, cause: 'health-check', phi: 0, silentMs: 1 });
const left = says({ type: 'member-left', node, incarnation: 5 });

test('an external program joins, becomes ready, dies, rejoins and leaves', () => {
  const again = says({ type: 'member-joined', node, role: 'worker', incarnation: 9, external: 'webhook' });
  expect(shown(joined)).toEqual([[node, 'starting', 'webhook']]);
  expect(shown(joined, ready)).toEqual([[node, 'ready', 'webhook']]);
  expect(shown(joined, ready, dead)).toEqual([[node, 'dead', 'webhook']]);
  expect(shown(joined, ready, dead, ready)).toEqual([[node, 'dead', 'webhook']]);
  expect(shown(joined, ready, dead, again)).toEqual([[node, 'starting', 'webhook']]);
  expect(shown(joined, ready, left)).toEqual([]);
});

test('a monitor’s snapshot replaces its own external programs, not the other monitor’s', () => {
  const socket = says(
    { type: 'member-joined', node: 'socket-1', role: 'datanode', incarnation: 1, external: 'socket' },
    'headnode',
  );
  const snapshot: JournalBody = {
    type: 'monitor-picture',
    monitor: 'master',
    members: [
      { node: 'worker-1', health: 'ready', incarnation: 1 },
      { node: 'pull-w1', health: 'ready', incarnation: 1, role: 'worker', external: 'pulling' },
    ],
    views: [],
  };
  expect(shown(joined, socket, snapshot)).toEqual([
    ['pull-w1', 'ready', 'pulling'],
    ['socket-1', 'starting', 'socket'],
  ]);
});

test('external programs are not nodes, and are cleared when the cluster stops', () => {
  const stopped: JournalBody = { type: 'cluster-stopped', left: { nodes: 0, networks: 0, volumes: 0 } };
  expect(reduceAll(bodies(joined, ready), EMPTY_SNAPSHOT).nodes).toEqual([]);
  expect(shown(joined, ready, stopped)).toEqual([]);
});
