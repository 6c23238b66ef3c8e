import { EXIT_RESTART } from '#protocol/roles.ts';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Role } from '#protocol/roles.ts';
import {
  afterExit,
  desiredNode,
  withoutDesiredNode,
  initialDesired,
  validateNodeRequest,
  resumed,
  withSpawned,
  withHeldDown,
  withIntent,
  type DesiredCluster,
  type Intent,
} from './desired.ts';
import { exitCause } from '../../shared/state/exit-cause.ts';
import { monitorOf } from '../../shared/state/node-names.ts';
import {
  PLAN_TIMINGS,
  plan,
  restartBackoffMs,
  unobservedNode,
  type Action,
  type Observed,
  type ObservedNode,
} from './plan.ts';

const NOW = 1_000_000;
const desired = initialDesired({ worker: 1, datanode: 1 });

function observed(nodes: (Partial<ObservedNode> & { node: string })[], more: Partial<Observed> = {}): Observed {
  return {
    engineLost: false,
    stopping: false,
    monitors: { master: true, headnode: true },
    nodes: new Map(nodes.map((node) => [node.node, { ...unobservedNode(node.node), ...node }])),
    strays: [],
    ...more,
  };
}

const up = (node: string): ObservedNode => ({
  ...unobservedNode(node),
  engineState: 'running',
  monitorState: 'ready',
  wasReady: true,
  launchedAtMs: NOW - 100_000,
});
const allUp = (...changes: (Partial<ObservedNode> & { node: string })[]) =>
  observed(
    ['master', 'headnode', 'worker-1', 'datanode-1'].map((node) => ({
      ...up(node),
      ...changes.find((change) => change.node === node),
    })),
  );
const actionsOf = (wanted: DesiredCluster, seen: Observed, nowMs = NOW) => plan(wanted, seen, nowMs).actions;

describe('plan', () => {
  test('launches all missing desired nodes at once', () => {
    expect(actionsOf(desired, observed([]))).toEqual(
      ['master', 'headnode', 'worker-1', 'datanode-1'].map((node) => ({ kind: 'launch', node })),
    );
  });

  test('replaces a worker on an unreachable host once it is dead, and waits for a datanode', () => {
    const silent = (monitorState: 'suspect' | 'dead' | null) =>
      allUp(...['worker-1', 'datanode-1'].map((node) => ({ node, monitorState, isHostSilent: true })));
    expect(actionsOf(desired, silent('suspect'))).toEqual([]);
    for (const verdict of ['dead', null] as const)
      expect(actionsOf(desired, silent(verdict))).toEqual([{ kind: 'replace', node: 'worker-1' }]);
    const pinned = withSpawned(initialDesired({ worker: 0, datanode: 1 }), 'worker', 1, 'lab2').desired;
    expect(actionsOf(pinned, silent('dead'))).toEqual([]);
  });

  test('removes nothing from an unreachable host until it responds', () => {
    const wanted = withIntent(desired, 'worker-1', 'removed');
    expect(actionsOf(wanted, allUp({ node: 'worker-1', isHostSilent: true }))).toEqual([]);
    expect(actionsOf(wanted, allUp())).toEqual([{ kind: 'remove', node: 'worker-1' }]);
  });

  test('does nothing when the observed state matches the desired state', () => {
    expect(plan(desired, allUp(), NOW)).toEqual({ actions: [], wakeAtMs: null });
  });

  test('does nothing while the engine is unreachable, or while the cluster stops', () => {
    expect(plan(desired, observed([], { engineLost: true }), NOW)).toEqual({ actions: [], wakeAtMs: null });
    expect(plan(desired, observed([], { stopping: true }), NOW)).toEqual({ actions: [], wakeAtMs: null });
  });

  test.each<[string, Intent, Partial<ObservedNode>, Action['kind'][]]>([
    ['kills a running node that should be dead', 'killed', {}, ['kill']],
    ['kills a paused node', 'killed', { engineState: 'paused' }, ['kill']],
    ['leaves a tombstone alone', 'killed', { engineState: 'exited', exitedAtMs: NOW }, []],
    [
      'respawns an exited node at once if it should run',
      'running',
      { engineState: 'exited', exitedAtMs: NOW },
      ['launch'],
    ],
    ['drains first', 'draining', {}, ['drain']],
    [
      'does not drain twice',
      'draining',
      { monitorState: 'draining', drain: { firstRequestedAtMs: NOW - 9, retryAtMs: NOW } },
      [],
    ],
    [
      'waits before it repeats a drain request',
      'draining',
      { drain: { firstRequestedAtMs: NOW, retryAtMs: NOW + 9 } },
      [],
    ],
    [
      'repeats a drain request, which a restarted monitor may have lost',
      'draining',
      { drain: { firstRequestedAtMs: NOW - 9, retryAtMs: NOW } },
      ['drain'],
    ],
    ['removes a node that has left', 'draining', { monitorState: 'left' }, ['remove']],
    ['removes a node that never registered', 'draining', { monitorState: null, wasReady: false }, ['remove']],
    ['drains a ready node that its restarted monitor has forgotten', 'draining', { monitorState: null }, ['drain']],
    ['removes a tombstone without draining', 'draining', { engineState: 'exited' }, ['remove']],
    [
      'removes when draining took too long',
      'draining',
      { drain: { firstRequestedAtMs: NOW - 80_000, retryAtMs: 0 } },
      ['remove'],
    ],
    ['removes', 'removed', {}, ['remove']],
    ['does nothing while an action is in progress', 'removed', { busy: true }, []],
    ['waits after a failure', 'removed', { notBeforeMs: NOW + 1 }, []],
  ])('%s', (_, intent, change, kinds) => {
    const actions = actionsOf(withIntent(desired, 'worker-1', intent), allUp({ node: 'worker-1', ...change }));
    expect(actions.map((action) => action.kind)).toEqual(kinds);
  });

  test('restarts the master shortly after it exits, unless it is held down', () => {
    const dead = allUp({ node: 'master', engineState: 'exited', exitedAtMs: NOW });
    expect(plan(desired, dead, NOW)).toEqual({ actions: [], wakeAtMs: NOW + PLAN_TIMINGS.restartDelayMs });
    expect(actionsOf(desired, dead, NOW + PLAN_TIMINGS.restartDelayMs)).toEqual([{ kind: 'launch', node: 'master' }]);
    expect(plan(withHeldDown(desired, 'master', true), dead, NOW + 1e9)).toEqual({ actions: [], wakeAtMs: null });
  });

  test('backs off when the master crashes repeatedly', () => {
    const waits = [0, 1, 2, 3, 20].map((failures) => restartBackoffMs(failures, PLAN_TIMINGS));
    expect(waits).toEqual([250, 500, 1_000, 2_000, 30_000]);
    const dead = allUp({ node: 'master', engineState: 'exited', exitedAtMs: NOW, failures: 3 });
    expect(plan(desired, dead, NOW).wakeAtMs).toBe(NOW + 2_000);
  });

  test('backs off after a failed launch', () => {
    const failed = allUp({ node: 'worker-1', engineState: 'none', failures: 2, failedAtMs: NOW });
    expect(plan(desired, failed, NOW)).toEqual({ actions: [], wakeAtMs: NOW + 1_000 });
  });

  test('notifies the monitor of an exit before respawning, but waits only for a grace period', () => {
    const dead = { node: 'worker-1', engineState: 'exited', exitedAtMs: NOW, notified: false } as const;
    expect(actionsOf(desired, allUp(dead))).toEqual([
      { kind: 'forward-engine-event', monitor: 'master', node: 'worker-1', type: 'exited', atMs: NOW },
    ]);
    expect(actionsOf(desired, allUp({ ...dead, notified: true, notifying: true }))).toEqual([]);
    expect(actionsOf(desired, allUp({ ...dead, notified: true }))).toEqual([{ kind: 'launch', node: 'worker-1' }]);
    expect(actionsOf(desired, allUp({ ...dead, notified: true, notifying: true }), NOW + 1_000)).toEqual([
      { kind: 'launch', node: 'worker-1' },
    ]);
    const deaf = { ...allUp(dead), monitors: { master: false, headnode: true } };
    expect(actionsOf(desired, deaf)).toEqual([{ kind: 'launch', node: 'worker-1' }]);
  });

  test.each<[string, Partial<ObservedNode>, boolean, string]>([
    ['worker-1', { engineState: 'launched', monitorState: null }, true, 'its container to start'],
    ['worker-1', { monitorState: null }, true, 'its registration with the master'],
    ['worker-1', { monitorState: 'joining' }, true, 'the master to report it ready'],
    ['worker-1', { monitorState: null }, false, 'the master, which is not responding either'],
    ['master', { monitorState: null }, false, 'the master to respond to Orrery'],
  ])('reports %s as not ready, %o', (node, change, monitor, awaited) => {
    const late = { node, wasReady: false, launchedAtMs: NOW - 30_000, ...change };
    const seen = { ...allUp(late), monitors: { master: monitor, headnode: true } };
    const report = { kind: 'report-not-ready', node, awaited, waitedMs: 30_000 };
    expect(actionsOf(desired, seen)).toEqual([report]);
    expect(plan(desired, seen, NOW - 1).wakeAtMs).toBe(NOW);
    const notified = { ...allUp({ ...late, notReadyReported: true }), monitors: seen.monitors };
    expect(actionsOf(desired, notified)).toEqual([]);
  });

  test('removes stray containers', () => {
    expect(actionsOf(desired, { ...allUp(), strays: ['worker-7'] })).toEqual([
      { kind: 'remove-stray', node: 'worker-7' },
    ]);
  });
});

describe('the desired state', () => {
  test('never reuses node numbers', () => {
    const more = withSpawned(desired, 'worker', 2);
    expect(more.nodes).toEqual(['worker-2', 'worker-3']);
    expect(withSpawned(withoutDesiredNode(more.desired, 'worker-3'), 'worker', 1).nodes).toEqual(['worker-4']);
  });

  test('after an exit keeps a worker down, restarts the master, and keeps a draining node draining', () => {
    expect(desiredNode(afterExit(desired, 'worker-1'), 'worker-1')?.intent).toBe('killed');
    expect(desiredNode(afterExit(desired, 'worker-1', EXIT_RESTART), 'worker-1')?.intent).toBe('running');
    expect(desiredNode(afterExit(withIntent(desired, 'master', 'killed'), 'master'), 'master')?.intent).toBe('running');
    expect(desiredNode(afterExit(withIntent(desired, 'worker-1', 'draining'), 'worker-1'), 'worker-1')?.intent).toBe(
      'draining',
    );
  });

  test('of a resumed cluster has all its datanodes, and the requested number of workers', () => {
    const kept = withIntent(initialDesired({ worker: 3, datanode: 3 }), 'datanode-2', 'killed');
    const names = (cluster: DesiredCluster) => cluster.nodes.map((node) => node.node).sort();
    expect(names(resumed(kept, { worker: 1, datanode: 1 }))).toEqual([
      'datanode-1',
      'datanode-2',
      'datanode-3',
      'headnode',
      'master',
      'worker-1',
    ]);
    expect(names(resumed(kept, { worker: 4, datanode: 4 }))).toContain('worker-4');
    expect(names(resumed(kept, { worker: 4, datanode: 4 }))).toContain('datanode-4');
    expect(resumed(kept, { worker: 0, datanode: 0 }).nodes.every((node) => node.intent === 'running')).toBe(true);
  });

  test('rejects invalid node requests with an error code', () => {
    expect(validateNodeRequest(desired, 'worker-9', 'kill', false)).toEqual({
      code: 'unknown-node',
      details: { node: 'worker-9' },
    });
    expect(validateNodeRequest(desired, 'master', 'remove', false)?.code).toBe('node-busy');
    expect(validateNodeRequest(withIntent(desired, 'worker-1', 'killed'), 'worker-1', 'respawn', false)?.code).toBe(
      'node-busy',
    );
    expect(validateNodeRequest(withIntent(desired, 'worker-1', 'killed'), 'worker-1', 'respawn', true)).toBeNull();
    expect(validateNodeRequest(withIntent(desired, 'worker-1', 'draining'), 'worker-1', 'respawn', true)?.code).toBe(
      'node-busy',
    );
    expect(validateNodeRequest(desired, 'worker-1', 'hold-down', false)?.code).toBe('node-busy');
    expect(validateNodeRequest(desired, 'master', 'hold-down', false)).toBeNull();
  });
});

test.each<[Parameters<typeof exitCause>[0], string]>([
  [{ request: 'stop', exitCode: 137, outOfMemory: false }, 'stopped'],
  [{ request: 'remove', exitCode: 137, outOfMemory: false }, 'removed'],
  [{ request: 'kill', exitCode: 137, outOfMemory: true }, 'killed'],
  [{ request: null, exitCode: 137, outOfMemory: true }, 'out-of-memory'],
  [{ request: null, exitCode: 137, outOfMemory: false }, 'killed'],
  [{ request: null, exitCode: 143, outOfMemory: false }, 'stopped'],
  [{ request: null, exitCode: 0, outOfMemory: false }, 'stopped'],
  [{ request: null, exitCode: 1, outOfMemory: false }, 'crashed'],
  [{ request: null, exitCode: -1, outOfMemory: false }, 'unknown'],
  [{ request: 'kill', exitCode: -1, outOfMemory: false }, 'killed'],
])('the exit %o has the cause %s', (exit, cause) => {
  expect(exitCause(exit)).toBe(cause);
});

describe('the control loop, when every action succeeds', () => {
  const roleOf = (node: string): Role =>
    node === 'master' || node === 'headnode' ? node : node.startsWith('worker') ? 'worker' : 'datanode';
  const names = ['master', 'headnode', 'worker-1', 'worker-2', 'datanode-1'];
  const intentFor = (node: string) =>
    monitorOf(roleOf(node)) === null
      ? fc.constantFrom<Intent>('running')
      : fc.constantFrom<Intent>('running', 'killed', 'draining', 'removed');
  const world = fc.record({
    intents: fc.tuple(...names.map(intentFor)),
    held: fc.tuple(fc.boolean(), fc.boolean()),
    nodes: fc.tuple(
      ...names.map((node) =>
        fc.record({
          node: fc.constant(node),
          engineState: fc.constantFrom('none', 'launched', 'running', 'paused', 'exited'),
          monitorState: fc.constantFrom('ready', 'suspect', 'dead', 'left', null),
          wasReady: fc.boolean(),
          launchedAtMs: fc.constant(NOW - 5_000),
          exitedAtMs: fc.constantFrom(null, NOW - 10),
          failures: fc.nat(6),
          failedAtMs: fc.constantFrom(null, NOW - 10),
          notified: fc.boolean(),
        }),
      ),
    ),
    monitors: fc.record({ master: fc.boolean(), headnode: fc.boolean() }),
    strays: fc.constantFrom<string[]>([], ['worker-9']),
  });
  type World = typeof world extends fc.Arbitrary<infer W> ? W : never;

  function build({ intents, held, nodes, monitors, strays }: World) {
    let wanted = initialDesired({ worker: 2, datanode: 1 });
    names.forEach((node, index) => (wanted = withIntent(wanted, node, intents[index] ?? 'running')));
    wanted = withHeldDown(withHeldDown(wanted, 'master', held[0]), 'headnode', held[1]);
    return { wanted, seen: observed(nodes as ObservedNode[], { monitors, strays }) };
  }

  /** Executes an action as a correct engine and monitors would. */
  function obey(wanted: DesiredCluster, seen: Observed, action: Action, nowMs: number) {
    const nodes = new Map(seen.nodes);
    const set = (change: Partial<ObservedNode>) =>
      nodes.set(action.node, { ...(nodes.get(action.node) ?? unobservedNode(action.node)), ...change });
    let next = wanted;
    let { strays } = seen;
    switch (action.kind) {
      case 'launch':
        set({
          engineState: 'running',
          monitorState: 'ready',
          wasReady: true,
          launchedAtMs: nowMs,
          exitedAtMs: null,
          notified: true,
        });
        break;
      case 'kill':
        set({ engineState: 'exited', exitedAtMs: nowMs, notified: false });
        next = afterExit(wanted, action.node);
        break;
      case 'remove':
        nodes.delete(action.node);
        next = withoutDesiredNode(wanted, action.node);
        break;
      case 'drain':
        set({ monitorState: 'left' });
        break;
      case 'remove-stray':
        strays = strays.filter((node) => node !== action.node);
        break;
      case 'forward-engine-event':
        set({ notified: true });
        break;
      case 'report-not-ready':
      case 'report-crashes':
        set({ notReadyReported: true });
        break;
    }
    return { wanted: next, seen: { ...seen, nodes, strays } };
  }

  test('is deterministic, and does not mutate its input', () => {
    fc.assert(
      fc.property(world, (any) => {
        const { wanted, seen } = build(any);
        const before = structuredClone({ wanted, seen });
        const first = plan(wanted, seen, NOW);
        expect(plan(wanted, seen, NOW)).toEqual(first);
        expect({ wanted, seen }).toEqual(before);
      }),
    );
  });

  test('plans at most one container action per node, and none for a busy node', () => {
    const onContainer = new Set<Action['kind']>(['launch', 'kill', 'remove', 'drain']);
    fc.assert(
      fc.property(world, (any) => {
        const { wanted, seen } = build(any);
        const touched = plan(wanted, seen, NOW).actions.filter((action) => onContainer.has(action.kind));
        expect(new Set(touched.map((action) => action.node)).size).toBe(touched.length);
        const busy = new Map([...seen.nodes].map(([name, node]) => [name, { ...node, busy: true }]));
        const then = plan(wanted, { ...seen, nodes: busy }, NOW).actions;
        expect(then.filter((action) => onContainer.has(action.kind))).toEqual([]);
      }),
    );
  });

  test('converges to the desired state', () => {
    fc.assert(
      fc.property(world, (any) => {
        let { wanted, seen } = build(any);
        let nowMs = NOW;
        for (let round = 0; ; round++) {
          expect(round).toBeLessThan(30);
          const { actions, wakeAtMs } = plan(wanted, seen, nowMs);
          for (const action of actions) ({ wanted, seen } = obey(wanted, seen, action, nowMs));
          if (actions.length > 0) continue;
          if (wakeAtMs === null) break;
          expect(wakeAtMs).toBeGreaterThan(nowMs);
          nowMs = wakeAtMs;
        }
        for (const node of wanted.nodes) {
          const word = seen.nodes.get(node.node)?.engineState ?? 'none';
          const lives = word !== 'none' && word !== 'exited';
          expect([node.node, node.intent, lives || node.heldDown]).toEqual([
            node.node,
            node.intent,
            node.intent === 'running' || node.heldDown,
          ]);
          expect(['running', 'killed']).toContain(node.intent);
        }
        expect(seen.strays).toEqual([]);
      }),
    );
  });
});
