import { expect, onTestFinished, test, vi } from 'vitest';
import type { MemberStatus } from '#protocol/store-client.ts';
import type { ReplicatedStore } from '#core/compose/failover/store.ts';
import { applying, REDIS_PROJECT } from '#core/shared/state/store-snapshot.testing.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { JournalBody } from '#core/shared/state/journal.ts';
import { EventQueue } from '../../shared/engine/event-queue.ts';
import type { RoleUpdate } from './project-stores.ts';
import type { Journal } from '../../shared/store/journal.ts';
import { faultSpec } from '#core/shared/faults/fault-kinds.ts';
import { StoreMonitor } from './store-monitor.ts';

const storeOf = (...nodes: string[]): ReplicatedStore => ({
  id: nodes[0] ?? '',
  system: 'redis',
  product: 'Redis',
  version: '8',
  manager: 'Sentinel',
  group: 'main',
  members: nodes.map((node) => ({ node, port: 6379 })),
  monitors: [],
  unknownPeers: [],
});

/** A monitor of the containers `a`, `b` and `c`, whose detections and polls the test controls. */
function monitored(detected: ReplicatedStore[]) {
  let snapshot: ClusterSnapshot = { ...REDIS_PROJECT, replicatedStores: undefined };
  const types: string[] = [];
  const record = (body: JournalBody) => {
    types.push(body.type);
    snapshot = applying(snapshot, body);
  };
  const updates = new EventQueue<RoleUpdate>();
  const running = { state: 'running' as 'running' | 'exited', startedAtMs: 1 };
  const containers = ['a', 'b', 'c'].map((node) => ({ node, container: { id: node, ...running } }));
  const stores = {
    detect: async () => ({ stores: detected, skipped: [] }),
    watchRoles: vi.fn((_: ReplicatedStore, signal: AbortSignal) => updates.read(signal) as AsyncGenerator<RoleUpdate>),
    failoverBlocker: async () => null,
  };
  const session = { project: { name: 'shop' }, stores, taps: { waitUntilStarted: async () => null }, containers };
  const monitor = new StoreMonitor(session, { record, snapshot: () => snapshot } as unknown as Journal);
  onTestFinished(() => monitor.close());
  const poll = (roles: Record<string, MemberStatus['role']>) =>
    updates.push({ atMs: 0, members: Object.entries(roles).map(([node, role]) => ({ node, role, upstream: null })) });
  return { monitor, stores, containers, types, poll, record };
}

test('a store keeps its id and its members while its leader is down, and only changes are journaled', async () => {
  const detected = [storeOf('a', 'b', 'c')];
  const { monitor, stores, containers, types, poll } = monitored(detected);
  monitor.containersChanged();
  poll({ a: 'leader', b: 'replica', c: 'replica' });
  await expect.poll(() => monitor.problem()).toBeNull();
  for (const { container } of containers.slice(0, 1)) container.state = 'exited';
  detected[0] = storeOf('b', 'c');
  monitor.containersChanged();
  monitor.containersChanged();
  expect(await monitor.problem()).toBe('Redis is not healthy: it has no leader');
  poll({ a: 'unreachable', b: 'leader', c: 'replica' });
  await expect.poll(() => monitor.problem()).toBe('Redis is not healthy: a is unreachable');
  expect(types).toEqual(['store-detected', 'store-roles', 'store-no-leader', 'store-roles', 'store-leader-changed']);
  expect(stores.watchRoles).toHaveBeenCalledTimes(1);
});

test('a partitioned store is not healthy, although its members still report their old roles', async () => {
  const { monitor, poll, record } = monitored([storeOf('a', 'b', 'c')]);
  monitor.containersChanged();
  poll({ a: 'leader', b: 'replica', c: 'replica' });
  await expect.poll(() => monitor.problem()).toBeNull();
  const spec = { kind: 'partition', sideA: ['a'], sideB: ['b', 'c'], oneWay: false, forMs: 60_000 } as const;
  record({ type: 'fault-asked', fault: 'cut', spec: faultSpec.parse(spec), by: 'user', endsAtMs: 60_000 });
  expect(await monitor.problem()).toBe('Redis is not healthy: its members are partitioned');
  record({ type: 'fault-ended', fault: 'cut', reason: 'healed' });
  expect(await monitor.problem()).toBeNull();
});

test('a project without a replicated store is not polled, and is not healthy', async () => {
  const { monitor, stores, types } = monitored([]);
  monitor.containersChanged();
  expect(await monitor.problem()).toContain('no container runs a supported database');
  expect(stores.watchRoles).not.toHaveBeenCalled();
  expect(types).toEqual([]);
});
