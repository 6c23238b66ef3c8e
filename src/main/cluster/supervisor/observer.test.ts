import { expect, test } from 'vitest';
import { EMPTY_SNAPSHOT } from '#core/shared/state/cluster-snapshot.ts';
import { desiredNode, initialDesired, withHost } from '#core/cluster/reconcile/desired.ts';
import { reduce } from '#core/shared/state/reducer.ts';
import type { JournalBody, JournalEvent } from '#core/shared/state/journal.ts';
import type { EngineNode } from '../../shared/engine/engine.ts';
import { ClusterState } from './cluster-state.ts';
import { Observer } from './observer.ts';

const header = { cluster: 'c', run: 'r', name: null };
const worker: EngineNode = {
  cluster: 'c',
  run: 'r',
  node: 'worker-1',
  role: 'worker',
  state: 'exited',
  exitCode: 0,
  startedAtMs: 1,
};

/** A worker that was stopped and is launched again. */
function relaunched(nowMs = () => 1) {
  const desired = initialDesired({ worker: 1, datanode: 0 });
  const file = { ...header, secret: '', engine: 'fake' as const, running: true, coursePorts: [], desired };
  const files = { all: () => [], save: () => undefined, drop: () => undefined };
  const state = new ClusterState({ ...file, ports: { master: 1, headnode: 2 } }, files);
  let snapshot = EMPTY_SNAPSHOT;
  const record = (body: JournalBody): JournalEvent => {
    const event = { seq: snapshot.seq + 1, hlc: '', atMs: 2, body };
    snapshot = reduce(snapshot, event);
    return event;
  };
  record({ type: 'cluster-starting', ...header, engine: 'fake', engineTitle: '', adopted: false });
  record({ type: 'node-wanted', node: 'worker-1', role: 'worker', by: 'user' });
  const launch = () => record({ type: 'node-launched', node: 'worker-1', role: 'worker' });
  launch();
  const journal = { snapshot: () => snapshot, record };
  const observer = new Observer(state, journal, { nowMs, monotonicMs: () => 1 });
  const word = () => snapshot.nodes[0]?.engineState;
  const intent = () => desiredNode(state.desired, 'worker-1')?.intent;
  const cause = () => snapshot.nodes[0]?.tombstone?.cause;
  return { state, observer, word, intent, cause, launch, snapshot: journal.snapshot };
}

test('a node list requested before a launch finished is ignored for that node', () => {
  const { observer, word, intent } = relaunched();
  const mark = observer.listMark();
  // The start event is still in flight.
  observer.invalidate('worker-1');
  observer.engineList([worker], mark, false);
  expect([word(), intent()]).toEqual(['launched', 'running']);
  // A list requested after the launch does count.
  observer.engineList([worker], observer.listMark(), false);
  expect([word(), intent()]).toEqual(['exited', 'killed']);
});

test('an exit is detected even if the clock was set back since the previous exit', () => {
  let nowMs = 7_200_000;
  const { observer, word, launch } = relaunched(() => nowMs);
  observer.engineList([worker], observer.listMark(), false);
  launch();
  nowMs = 3_600_000;
  observer.engineList([worker], observer.listMark(), false);
  expect(word()).toBe('exited');
});

test('a node on an unreachable host is not treated as exited', () => {
  const { state, observer, word } = relaunched();
  state.setDesired(withHost(state.desired, 'worker-1', 'lab2'));
  observer.engineList([{ ...worker, host: 'lab2', state: 'running', exitCode: null }], observer.listMark(), false);
  observer.hostsSilent(new Set(['lab2']), observer.listMark(), () => 'no answer');
  observer.engineList([], observer.listMark(), false);
  expect(word()).toBe('running');
  observer.hostsSilent(new Set(), observer.listMark(), () => '');
  observer.engineList([], observer.listMark(), false);
  expect(word()).toBe('exited');
});

test('a node that exited with its host’s Docker is marked for restart', () => {
  const { state, observer, word, intent } = relaunched();
  state.setDesired(withHost(state.desired, 'worker-1', 'lab2'));
  const there = { ...worker, host: 'lab2' };
  observer.engineEvent({ ...there, type: 'started', atMs: 1 });
  // Docker stops its containers before it exits.
  observer.engineEvent({ ...there, type: 'exited', atMs: 2, exitCode: 0, outOfMemory: false });
  expect(intent()).toBe('killed');
  const before = observer.listMark();
  observer.hostLost('lab2', 'its events ended');
  expect(intent()).toBe('running');
  // A stale result: requested before the host was lost, received afterwards.
  observer.hostsSilent(new Set(), before, () => '');
  expect([...state.silentHosts]).toEqual(['lab2']);
  observer.hostsSilent(new Set(), observer.listMark(), () => '');
  observer.engineList([there], observer.listMark(), false);
  expect([word(), intent(), state.silentHosts.size]).toEqual(['exited', 'running', 0]);
});

test('a node that was killed with its host is marked for restart', () => {
  const { state, observer, word, intent } = relaunched();
  state.setDesired(withHost(state.desired, 'worker-1', 'lab2'));
  observer.engineEvent({ ...worker, host: 'lab2', type: 'started', atMs: 1 });
  observer.hostLost('lab2', 'its events ended');
  observer.hostsSilent(new Set(), observer.listMark(), () => '');
  observer.engineList([{ ...worker, host: 'lab2' }], observer.listMark(), false);
  expect([word(), intent()]).toEqual(['exited', 'running']);
});

test.each(['exited', 'removed'] as const)('a pod that is %s with its lost machine is relaunched anywhere', (type) => {
  const { state, observer, word, intent, snapshot } = relaunched();
  const isHostSilent = () => state.observed(snapshot()).nodes.get('worker-1')?.isHostSilent;
  observer.engineEvent({ ...worker, type: 'started', atMs: 1, machine: 'machine-2' });
  observer.hostsSilent(new Set(['machine-2']), observer.listMark(), () => '');
  observer.engineList([], observer.listMark(), false);
  expect([snapshot().nodes[0]?.host, word(), isHostSilent()]).toEqual(['machine-2', 'running', true]);
  observer.engineEvent({ ...worker, type, atMs: 2, exitCode: -1, outOfMemory: false });
  expect([word(), intent(), isHostSilent()]).toEqual(['exited', 'running', false]);
});

test('a container of the same node on another host is a stray', () => {
  const { state, observer } = relaunched();
  state.setDesired(withHost(state.desired, 'worker-1', 'lab2'));
  observer.engineList([{ ...worker, host: 'lab3', state: 'running' }], observer.listMark(), false);
  expect([...state.strays]).toEqual(['worker-1']);
});

test('an OOM kill is also detected from the node list', () => {
  const { observer, cause } = relaunched();
  observer.engineList([{ ...worker, exitCode: 137, outOfMemory: true }], observer.listMark(), false);
  expect(cause()).toBe('out-of-memory');
});
