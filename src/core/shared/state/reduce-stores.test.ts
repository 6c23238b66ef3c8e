import { expect, test } from 'vitest';
import { storeLinkOf } from './replicated-store.ts';
import { afterPoll, applying, membersWith, REDIS_PROJECT } from './store-snapshot.testing.ts';

test('a poll without changes journals nothing', () => {
  expect(afterPoll(REDIS_PROJECT, 'leader', 'follower').snapshot).toBe(REDIS_PROJECT);
});

test('killing the leader leads to a leaderless period, then to a new leader', () => {
  const killed = afterPoll(REDIS_PROJECT, 'unreachable', 'follower');
  expect(killed.events).toEqual([{ type: 'store-no-leader', store: 'a', previous: 'a' }]);
  const elected = afterPoll(killed.snapshot, 'unreachable', 'leader');
  expect(elected.events).toEqual([{ type: 'store-leader-changed', store: 'a', leader: 'b', previous: 'a' }]);
});

test('a partitioned leader causes a split brain until it steps down', () => {
  const split = afterPoll(REDIS_PROJECT, 'leader', 'leader');
  expect(split.events).toMatchObject([
    { type: 'store-leader-changed', leader: 'b', previous: 'a' },
    { type: 'store-split-brain', leaders: ['b', 'a'] },
  ]);
  expect(afterPoll(split.snapshot, 'follower', 'leader').events).toEqual([
    { type: 'store-split-brain-ended', store: 'a', leader: 'b' },
  ]);
});

test('a deposed leader that is resumed does not count as elected', () => {
  const elected = afterPoll(REDIS_PROJECT, 'unreachable', 'leader').snapshot;
  expect(afterPoll(elected, 'leader', 'leader').events).toEqual([
    { type: 'store-split-brain', store: 'a', leaders: ['b', 'a'] },
  ]);
});

test('a missed poll does not swap the old and the new leader', () => {
  const split = afterPoll(REDIS_PROJECT, 'leader', 'leader').snapshot;
  for (const before of [split, REDIS_PROJECT]) {
    const missed = afterPoll(before, 'leader', 'unreachable').snapshot;
    expect(afterPoll(missed, 'leader', 'leader').snapshot.replicatedStores).toMatchObject([{ leaders: ['b', 'a'] }]);
  }
});

test('a store replaces the stores that were detected among its members', () => {
  const members = membersWith({ app: 'follower', b: 'leader' });
  const merged = applying(REDIS_PROJECT, {
    type: 'store-detected',
    store: 'app',
    system: 'redis',
    product: 'Redis',
    members,
  });
  expect(merged.replicatedStores?.map(({ id }) => id)).toEqual(['app']);
});

test('links within a store, and from Patroni to its coordinator, are distinguished from calls', () => {
  const members = membersWith({ 'pg-a': 'leader', 'pg-b': 'follower', watcher: 'monitor' });
  const patroni = { system: 'postgres', product: 'PostgreSQL', manager: 'Patroni', members } as const;
  const snapshot = applying(REDIS_PROJECT, { type: 'store-detected', store: 'pg-a', ...patroni });
  expect(storeLinkOf(snapshot, 'b', 'a')).toBe('replication');
  expect(storeLinkOf(snapshot, 'watcher', 'pg-a')).toBe('monitoring');
  expect(storeLinkOf(snapshot, 'pg-a', 'etcd', 2379)).toBe('monitoring');
  expect(storeLinkOf(snapshot, 'app', 'a')).toBeNull();
  expect(storeLinkOf(snapshot, 'pg-a', 'a', 6379)).toBeNull();
});
