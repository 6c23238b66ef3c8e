import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { autoscalerDefaults, type AutoscalerSnapshot } from '#protocol/autoscaler.ts';
import { EMPTY_SNAPSHOT, type ClusterSnapshot, type NodeSnapshot } from '../../shared/state/cluster-snapshot.ts';
import { afterExit, initialDesired, withSpawned, withIntent, type DesiredCluster } from './desired.ts';
import { reduceAll } from '../../shared/state/reducer.ts';
import { newNodeSnapshot } from '../../shared/state/reduce-node.ts';
import type { JournalBody } from '../../shared/state/journal.ts';
import { scalingPlan } from './scaling-plan.ts';

const NOW_MS = 1_000_000;
const LIVE: Partial<NodeSnapshot> = { engineState: 'running', monitorState: 'ready', state: 'ready' };

const autoscaler = (wanted: number, enabled = true): AutoscalerSnapshot =>
  ({ settings: { ...autoscalerDefaults(8), enabled }, wanted }) as AutoscalerSnapshot;

function clusterOf(workers: number): DesiredCluster {
  return initialDesired({ worker: workers, datanode: 0 });
}

/** All nodes are ready, except as overridden in `but`. */
function pictureOf(desired: DesiredCluster, but: Record<string, Partial<NodeSnapshot>> = {}): ClusterSnapshot {
  const nodes = desired.nodes.map(({ node, role }) => ({ ...newNodeSnapshot(node, role, 0), ...LIVE, ...but[node] }));
  return { ...EMPTY_SNAPSHOT, phase: 'running', nodes };
}

describe('the scaling plan', () => {
  test.each([
    ['enough', 3, 3, { start: 0, remove: [] }],
    ['one missing', 3, 4, { start: 1, remove: [] }],
    ['many missing', 1, 9, { start: 8, remove: [] }],
    ['surplus workers: the master chooses which to drain', 5, 2, { start: 0, remove: [] }],
  ])('%s', (_, have, wanted, plan) => {
    const desired = clusterOf(have);
    expect(scalingPlan(autoscaler(wanted), desired, pictureOf(desired), NOW_MS)).toEqual(plan);
  });

  test('does nothing while the autoscaler is off, so a stopped worker stays as a tombstone', () => {
    const desired = clusterOf(2);
    const snapshot = pictureOf(desired, { 'worker-2': { monitorState: 'left', leaving: true } });
    expect(scalingPlan(autoscaler(5, false), desired, snapshot, NOW_MS)).toEqual({ start: 0, remove: [] });
  });

  test('removes workers that are draining or have left, and does not count them', () => {
    const desired = clusterOf(3);
    const snapshot = pictureOf(desired, {
      'worker-2': { monitorState: 'draining', leaving: true },
      'worker-3': { monitorState: 'left', leaving: true },
    });
    expect(scalingPlan(autoscaler(2), desired, snapshot, NOW_MS)).toEqual({
      start: 1,
      remove: ['worker-2', 'worker-3'],
    });
  });

  test('removes a worker that died while draining, but not one that is already being removed', () => {
    let desired = withIntent(clusterOf(3), 'worker-2', 'killed');
    desired = withIntent(desired, 'worker-3', 'draining');
    const gone: Partial<NodeSnapshot> = { monitorState: 'dead', leaving: true, engineState: 'exited', state: 'dead' };
    const snapshot = pictureOf(desired, { 'worker-2': gone, 'worker-3': { monitorState: 'draining', leaving: true } });
    expect(scalingPlan(autoscaler(1), desired, snapshot, NOW_MS)).toEqual({ start: 0, remove: ['worker-2'] });
  });

  test('removes a worker that dies while draining, in whatever order its events arrive', () => {
    const alive = clusterOf(2);
    const incarnation = 5;
    const node = 'worker-2';
    const heard = (event: object) => ({ type: 'monitor-event', monitor: 'master', hlc: '', event }) as JournalBody;
    const says = (type: string, more: object = {}) => heard({ type, node, incarnation, ...more });
    const before: JournalBody[] = [
      ...alive.nodes.map(({ node: name, role }): JournalBody => ({
        type: 'node-wanted',
        node: name,
        role,
        by: 'user',
      })),
      { type: 'node-launched', node, role: 'worker' },
      { type: 'node-started', node, atMs: 1 },
      says('member-ready'),
    ];
    const exited: JournalBody = { type: 'node-exited', node, cause: 'killed', exitCode: 137, atMs: 9 };
    // Signals from the connection, the heartbeats and the engine may arrive in any order, or not at all.
    const doubts = fc.array(fc.constantFrom('member-suspect', 'member-trusted'), { maxLength: 3 });
    const words = fc.tuple(doubts, fc.constantFrom('member-dead', 'member-left', null), doubts, fc.nat(), fc.boolean());
    fc.assert(
      fc.property(words, ([early, end, late, at, asked]) => {
        const said = [...early, 'member-draining', ...late, ...(end === null ? [] : [end])].map((type) => says(type));
        const bodies = [...before, ...said.toSpliced(at % (said.length + 1), 0, exited)];
        const snapshot = reduceAll(bodies.map((body, seq) => ({ seq, hlc: '', atMs: seq, body })));
        const desired = afterExit(asked ? withIntent(alive, node, 'draining') : alive, node);
        const { remove } = scalingPlan(autoscaler(1), desired, snapshot, NOW_MS);
        expect(remove).toEqual(asked ? [] : [node]);
      }),
    );
  });

  test('counts starting workers, and removes the newest first if they are surplus', () => {
    const { desired } = withSpawned(clusterOf(2), 'worker', 9);
    const starting: Partial<NodeSnapshot> = { monitorState: null, state: 'starting' };
    const but = Object.fromEntries(Array.from({ length: 9 }, (_, at) => [`worker-${at + 3}`, starting]));
    expect(scalingPlan(autoscaler(11), desired, pictureOf(desired, but), NOW_MS)).toEqual({ start: 0, remove: [] });
    const { remove } = scalingPlan(autoscaler(9), desired, pictureOf(desired, but), NOW_MS);
    expect(remove).toEqual(['worker-11', 'worker-10']);
  });

  test('does not mistake workers that reconnect to a restarted master for new ones', () => {
    const desired = clusterOf(6);
    const returning: Partial<NodeSnapshot> = { monitorState: null, state: 'suspect', readyTookMs: 300 };
    const but = Object.fromEntries([2, 3, 4, 5, 6].map((at) => [`worker-${at}`, returning]));
    expect(scalingPlan(autoscaler(2), desired, pictureOf(desired, but), NOW_MS)).toEqual({ start: 0, remove: [] });
  });

  test('replaces dead workers, and keeps a killed one as a tombstone', () => {
    const desired = withIntent(clusterOf(3), 'worker-3', 'killed');
    const silent: Partial<NodeSnapshot> = { monitorState: 'dead', state: 'dead' };
    const snapshot = pictureOf(desired, { 'worker-2': silent, 'worker-3': { engineState: 'exited', state: 'dead' } });
    expect(scalingPlan(autoscaler(3), desired, snapshot, NOW_MS)).toEqual({ start: 2, remove: [] });
  });

  test('starts no workers for a while after repeated crashes', () => {
    const desired = ['worker-1', 'worker-2', 'worker-3'].reduce(
      (all, node) => withIntent(all, node, 'killed'),
      clusterOf(4),
    );
    const fallen = (by: 'user' | null): Partial<NodeSnapshot> => ({
      engineState: 'exited',
      state: 'dead',
      tombstone: { cause: 'crashed', atMs: NOW_MS - 5_000, exitCode: 1, by },
    });
    const all = (by: 'user' | null) =>
      pictureOf(desired, { 'worker-1': fallen(by), 'worker-2': fallen(by), 'worker-3': fallen(by) });
    expect(scalingPlan(autoscaler(3), desired, all(null), NOW_MS).start).toBe(0);
    expect(scalingPlan(autoscaler(3), desired, all(null), NOW_MS + 60_000).start).toBe(2);
    expect(scalingPlan(autoscaler(3), desired, all('user'), NOW_MS).start).toBe(2);
  });
});
