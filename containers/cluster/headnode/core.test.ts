import { beforeEach, describe, expect, test } from 'vitest';
import { headnodeEntries, replayHeadnode, stepHeadnode } from './core.ts';
import { HeadnodeRig as Rig, START_MS } from './headnode.testing.ts';

const THREE = ['datanode-1', 'datanode-2', 'datanode-3'];
let rig: Rig;
beforeEach(() => (rig = new Rig()));

function running(nodes = THREE): void {
  for (const node of nodes) rig.hello(node);
  rig.pass(2_000, nodes);
  rig.effects = [];
}

describe('the initial views', () => {
  test('wait for the nodes to join, then give every shard three replicas, including its primary', () => {
    rig.hello('datanode-1');
    rig.pass(5_000, ['datanode-1']);
    expect(rig.views).toEqual([]);
    rig.hello('datanode-2');
    rig.pass(1_200, THREE);
    expect(rig.views).toEqual([]);
    rig.hello('datanode-3');
    rig.pass(400, THREE);
    expect(rig.views).toHaveLength(8);
    for (const { epoch, primary, members } of rig.views) {
      expect([epoch, members.length, members.includes(primary ?? '')]).toEqual([1, 3, true]);
    }
    const led = THREE.map((node) => rig.views.filter(({ primary }) => primary === node).length);
    expect(led.toSorted()).toEqual([2, 3, 3]);
  });

  test('are created with two nodes if no third joins; a late third gets replicas at once', () => {
    running(['datanode-1', 'datanode-2']);
    expect(rig.views.every(({ members }) => members.length === 2)).toBe(true);
    rig.hello('datanode-3');
    rig.pass(200, THREE);
    expect(rig.ofKind('send').length).toBe(2);
  });

  test('are persisted before they are announced', () => {
    for (const node of THREE) rig.hello(node);
    rig.nowMs += 1_000;
    const { effects } = stepHeadnode(rig.state, { kind: 'tick' }, rig.nowMs);
    expect(effects.map(({ kind }) => kind)).toEqual(['persist']);
    expect(rig.state.announced.size).toBe(0);
  });

  test('are not created over the data of a cluster whose views were lost', () => {
    for (const node of THREE) rig.hello(node, { epoch: 4 });
    rig.pass(10_000, THREE);
    expect(rig.views).toEqual([]);
  });

  test('are not created for an existing store, even if the first datanodes to join are empty', () => {
    const again = new Rig({ storeExists: true });
    for (const node of THREE) again.hello(node);
    again.pass(10_000, THREE);
    expect(again.views).toEqual([]);
    for (const node of THREE) again.receive(node, { t: 'blocks', reports: [] });
    expect(again.events.at(-1)).toEqual({ type: 'views-lost', waitingFor: ['all datanodes'] });
  });

  test('wait up to a minute for all expected datanodes, since one with records starts last', () => {
    const again = new Rig({ datanodes: 4 });
    for (const node of THREE) again.hello(node);
    again.pass(20_000, THREE);
    expect(again.views).toEqual([]);
    again.hello('datanode-4', { epoch: 4 });
    again.pass(60_000, [...THREE, 'datanode-4']);
    expect(again.views).toEqual([]);
    const fresh = new Rig({ datanodes: 4 });
    for (const node of THREE) fresh.hello(node);
    fresh.pass(61_000, THREE);
    expect(fresh.views).toHaveLength(8);
  });

  test.each([1, 7])(
    'are not created over existing data after a second restart, when datanode-%i joins first',
    (first) => {
      for (const node of THREE) rig.hello(node, { epoch: 4 });
      const again = new Rig();
      for (const entry of rig.log) replayHeadnode(again.state, entry, again.nowMs);
      for (const at of [0, 1, 2]) again.hello(`datanode-${first + at}`, { epoch: first === 1 ? 4 : 0 });
      again.pass(10_000);
      expect(again.views).toEqual([]);
    },
  );
});

describe('membership', () => {
  test('a silent node is suspect until its next heartbeat, and dead only if a probe fails', () => {
    running();
    rig.pass(3_000, ['datanode-1', 'datanode-2']);
    expect(rig.kinds()).toEqual(['member-suspect']);
    rig.beat('datanode-3');
    expect(rig.kinds()).toEqual(['member-suspect', 'member-trusted']);
    rig.pass(20_000, ['datanode-1', 'datanode-2']);
    expect(rig.ofKind('probe')).toHaveLength(1);
    rig.dispatch({ kind: 'probed', node: 'datanode-3', incarnation: START_MS, isAlive: true });
    expect(rig.kinds()).not.toContain('member-dead');
    rig.pass(20_000, ['datanode-1', 'datanode-2']);
    rig.dispatch({ kind: 'probed', node: 'datanode-3', incarnation: START_MS, isAlive: false });
    expect(rig.events.find(({ type }) => type === 'member-dead')).toMatchObject({
      node: 'datanode-3',
      cause: 'phi-and-probe',
    });
    expect(rig.views.every(({ members }) => !members.includes('datanode-3'))).toBe(true);
  });

  test('an exit reported by the engine marks a node dead, unless it predates the current process', () => {
    running();
    rig.dispatch({ kind: 'engine-event', node: 'datanode-1', type: 'exited', atMs: START_MS - 1 });
    expect(rig.kinds()).toEqual([]);
    rig.dispatch({ kind: 'engine-event', node: 'datanode-1', type: 'exited', atMs: START_MS + 1 });
    expect(rig.kinds()[0]).toBe('member-dead');
    for (const { epoch, members, primary } of rig.views) {
      expect(members).not.toContain('datanode-1');
      expect([epoch, members.includes(primary ?? '')]).toEqual([2, true]);
    }
  });

  test('a dead incarnation is rejected, and the node must rejoin with a higher one', () => {
    running();
    rig.dispatch({ kind: 'engine-event', node: 'datanode-1', type: 'exited', atMs: START_MS + 1 });
    rig.effects = [];
    rig.beat('datanode-1');
    rig.hello('datanode-1');
    expect(rig.effects).toEqual([
      { kind: 'send', to: 'datanode-1', message: { t: 'outdated', known: START_MS } },
      { kind: 'send', to: 'datanode-1', message: { t: 'outdated', known: START_MS } },
    ]);
    rig.hello('datanode-1', { incarnation: START_MS + 9 });
    expect(rig.kinds()).toEqual(['member-joined', 'member-ready']);
  });

  test('an older incarnation changes nothing', () => {
    running();
    rig.hello('datanode-1', { incarnation: START_MS - 1 });
    expect(rig.effects).toEqual([{ kind: 'send', to: 'datanode-1', message: { t: 'outdated', known: START_MS } }]);
    expect(rig.state.members.get('datanode-1')?.health).toBe('ready');
  });

  test('a paused headnode suspects no node when it resumes', () => {
    running();
    rig.nowMs += 3_600_000;
    rig.dispatch({ kind: 'tick' });
    expect(rig.effects).toEqual([]);
    rig.pass(1_000, THREE);
    expect(rig.kinds()).toEqual([]);
  });

  test('a node is suspect as soon as it disconnects, and trusted when it reconnects', () => {
    running();
    rig.dispatch({ kind: 'disconnected', node: 'datanode-2', incarnation: START_MS });
    rig.hello('datanode-2');
    expect(rig.kinds()).toEqual(['member-suspect', 'member-trusted']);
    expect(rig.views.every(({ epoch }) => epoch === 1)).toBe(true);
  });

  test('a node that missed an announcement gets all views after its next heartbeat', () => {
    running();
    rig.beat('datanode-1');
    const [sent] = rig.ofKind('send-views');
    expect([sent?.to, sent?.views.length]).toEqual(['datanode-1', 8]);
  });
});

describe('a restarted node', () => {
  test('is no longer a primary, and its shards get new epochs with the same members', () => {
    running();
    const before = new Map(rig.views.map((view) => [view.shard, view]));
    rig.hello('datanode-1', { incarnation: START_MS + 5 });
    expect(rig.kinds().slice(0, 3)).toEqual(['member-dead', 'member-joined', 'member-ready']);
    for (const { shard, epoch, primary, members } of rig.views) {
      expect([epoch, members]).toEqual([2, before.get(shard)?.members]);
      expect(primary).not.toBe('datanode-1');
    }
  });

  test('that lost its disk is removed from its views and gets new replicas at once', () => {
    running();
    rig.hello('datanode-1', { incarnation: START_MS + 5, store: 'a new disk' });
    expect(rig.views.every(({ members }) => members.length === 2 && !members.includes('datanode-1'))).toBe(true);
    rig.pass(200, THREE);
    expect(rig.ofKind('send').length).toBeGreaterThan(0);
  });

  test('stays in a view as its last member; if it lost its disk, the shard is lost rather than empty', () => {
    running();
    for (const node of THREE) rig.dispatch({ kind: 'engine-event', node, type: 'exited', atMs: START_MS + 1 });
    const [last] = rig.views[0]?.members ?? [];
    expect(rig.views.every(({ members }) => members.length === 1)).toBe(true);
    rig.hello(last ?? '', { incarnation: START_MS + 9, store: 'a new disk' });
    expect(rig.views.every(({ members, primary }) => members.length === 0 && primary === null)).toBe(true);
  });
});

describe('repair', () => {
  /** Starts a cluster in which datanode-3 has died and datanode-4 has joined. */
  function wounded(): void {
    running([...THREE]);
    rig.hello('datanode-4');
    rig.dispatch({ kind: 'engine-event', node: 'datanode-3', type: 'exited', atMs: START_MS + 1 });
    rig.effects = [];
  }
  const ALIVE = ['datanode-1', 'datanode-2', 'datanode-4'];

  test('waits for the lost node to return, then re-replicates to another node', () => {
    running();
    rig.dispatch({ kind: 'engine-event', node: 'datanode-3', type: 'exited', atMs: START_MS + 1 });
    rig.nowMs += 200;
    rig.hello('datanode-4');
    rig.effects = [];
    rig.state.lostAtMs = new Map(rig.views.map(({ shard }) => [shard, rig.nowMs + 1]));
    rig.pass(4_000, ALIVE);
    expect(rig.ofKind('send')).toEqual([]);
    rig.pass(1_400, ALIVE);
    expect(rig.ofKind('send').length).toBeGreaterThan(0);
  });

  test('runs at most two transfers per node, and resends the commands', () => {
    wounded();
    rig.pass(5_200, ALIVE);
    expect(rig.state.joins.size).toBe(2);
    expect([...rig.state.joins.values()].every(({ node }) => node === 'datanode-4')).toBe(true);
    const before = rig.ofKind('send').length;
    rig.pass(1_000, ALIVE);
    expect(rig.ofKind('send').length).toBe(before + 2);
  });

  test("adds a caught-up replica under the next epoch, once, and only if the request's epoch is current", () => {
    wounded();
    rig.pass(5_200, ALIVE);
    const join = [...rig.state.joins.values()][0];
    if (join === undefined) throw new Error('no copy was started');
    const { shard, epoch, from } = join;
    const add = { t: 'add', shard, epoch, node: 'datanode-4', store: join.store, records: 5, bytes: 50 } as const;
    rig.receive('datanode-9', add);
    rig.receive(from, { ...add, epoch: epoch - 1 });
    expect(rig.state.views.get(shard)?.epoch).toBe(epoch);
    rig.receive(from, add);
    rig.receive(from, add);
    expect(rig.state.views.get(shard)).toMatchObject({ epoch: epoch + 1, primary: from });
    expect(rig.state.views.get(shard)?.members).toContain('datanode-4');
    expect(rig.events.filter(({ type }) => type === 'repair-finished')).toMatchObject([
      { shard, to: 'datanode-4', records: 5, bytes: 50 },
    ]);
  });

  test('rejects a replica on a replaced disk with a new epoch, even if the headnode forgot the transfer', () => {
    wounded();
    rig.pass(5_200, ALIVE);
    const join = [...rig.state.joins.values()][0];
    if (join === undefined) throw new Error('no copy was started');
    const { shard, epoch, node, store, from } = join;
    rig.state.joins.clear();
    rig.hello(node, { incarnation: START_MS + 7, store: 'a new disk' });
    rig.receive(from, { t: 'add', shard, epoch, node, store, records: 5, bytes: 50 });
    const view = rig.state.views.get(shard);
    expect(view?.epoch).toBe(epoch + 1);
    expect(view?.members).not.toContain(node);
  });

  test('aborts a transfer to a dead node with a new epoch, so that the primary stops waiting', () => {
    wounded();
    rig.pass(5_200, ALIVE);
    const join = [...rig.state.joins.values()][0];
    if (join === undefined) throw new Error('no copy was started');
    rig.dispatch({ kind: 'engine-event', node: 'datanode-4', type: 'exited', atMs: rig.nowMs });
    const view = rig.state.views.get(join.shard);
    expect([view?.epoch, view?.members.includes('datanode-4')]).toEqual([join.epoch + 1, false]);
  });

  test('removes a member that the primary keeps reporting as silent, unless only two are left', () => {
    running();
    const [view] = rig.views;
    if (view === undefined) throw new Error('no view');
    const { shard, epoch, primary, members } = view;
    const node = members.find((member) => member !== primary) ?? '';
    const complain = { t: 'complain', shard, epoch, node, reason: 'silent' } as const;
    for (let second = 0; second < 3; second++) {
      rig.receive(primary ?? '', complain);
      rig.pass(1_000, THREE);
      expect(rig.state.views.get(shard)?.members).toContain(node);
    }
    rig.receive(primary ?? '', complain);
    expect(rig.state.views.get(shard)?.members).not.toContain(node);
    expect(rig.state.lagReports.size).toBe(0);
    // Two members are left: neither is removed, or writes would be impossible.
    const rest = rig.state.views.get(shard);
    const other = rest?.members.find((member) => member !== rest.primary) ?? '';
    for (let second = 0; second < 6; second++) {
      rig.receive(rest?.primary ?? '', { ...complain, epoch: rest?.epoch ?? 0, node: other });
      rig.pass(1_000, THREE);
    }
    expect(rig.state.views.get(shard)?.members).toContain(other);
  });

  test('draining moves replicas to another node first; the node leaves once it holds none', () => {
    running([...THREE, 'datanode-4']);
    rig.dispatch({ kind: 'drain', node: 'datanode-1' });
    const nodes = [...THREE, 'datanode-4'];
    for (let round = 0; round < 20; round++) {
      rig.pass(200, nodes);
      for (const { shard, epoch, node, store, from } of rig.state.joins.values()) {
        rig.receive(from, { t: 'add', shard, epoch, node, store, records: 0, bytes: 0 });
      }
      for (const { members } of rig.views) expect(members.length).toBeGreaterThanOrEqual(3);
    }
    expect(rig.kinds()).toContain('member-left');
    expect(rig.views.every(({ members }) => members.length === 3 && !members.includes('datanode-1'))).toBe(true);
  });

  test('remembers only the last 1,000 departed datanodes, plus those that are still in a view', () => {
    running();
    for (const node of THREE) rig.dispatch({ kind: 'engine-event', node, type: 'exited', atMs: START_MS + 1 });
    const holders = new Set(rig.views.flatMap(({ members }) => members));
    for (let at = 4; at < 1_104; at += 1) {
      rig.hello(`datanode-${at}`);
      rig.dispatch({ kind: 'engine-event', node: `datanode-${at}`, type: 'exited', atMs: START_MS + 1 });
    }
    expect(rig.state.members.size).toBeLessThanOrEqual(1_001 + holders.size);
    for (const node of holders) expect(rig.state.members.has(node)).toBe(true);
    rig.effects = [];
    // The forgotten datanode-4 was only paused, and its connection is still open.
    rig.beat('datanode-4');
    expect(rig.ofKind('send')).toMatchObject([{ to: 'datanode-4', message: { t: 'outdated', known: START_MS } }]);
  });

  test('removes a node with a full disk from views that have enough other members', () => {
    running();
    rig.receive('datanode-2', { t: 'disk-trouble', code: 'disk-full', reason: 'no space' });
    expect(rig.kinds()[0]).toBe('disk-trouble');
    rig.pass(1_000, THREE);
    expect(rig.views.every(({ members }) => !members.includes('datanode-2') && members.length === 2)).toBe(true);
  });
});

describe('a headnode restart', () => {
  test('restores the views, and the known members as suspect', () => {
    running();
    rig.dispatch({ kind: 'engine-event', node: 'datanode-1', type: 'exited', atMs: START_MS + 1 });
    for (const entries of [rig.log, headnodeEntries(rig.state)]) {
      const { state: again } = new Rig();
      for (const entry of entries) replayHeadnode(again, entry, rig.nowMs);
      expect(again.views).toEqual(rig.state.views);
      expect([...again.members.values()].map(({ health }) => health)).toEqual(['suspect', 'suspect', 'suspect']);
    }
  });

  test('keeps the epochs if a node kept running, and bumps them if a node restarted meanwhile', () => {
    running();
    const again = new Rig();
    for (const entry of rig.log) replayHeadnode(again.state, entry, again.nowMs);
    again.hello('datanode-1');
    expect(again.views.every(({ epoch }) => epoch === 1)).toBe(true);
    again.hello('datanode-2', { incarnation: START_MS + 77 });
    expect(again.views.every(({ epoch }) => epoch === 2)).toBe(true);
  });
});
